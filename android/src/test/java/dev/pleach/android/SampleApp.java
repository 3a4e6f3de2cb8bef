package dev.pleach.android;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.WatchStart;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.security.Provider;
import java.security.Security;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Syncs a typed document between an encrypted and a plain folder. R8 shrinks this program. */
public final class SampleApp {
  /** A document class. */
  public static final class Task {
    public String title = "";
  }

  private SampleApp() {}

  public static void main(String[] arguments) throws Exception {
    removePlatformChaCha20();
    Path folder = Paths.get(arguments[0]);
    Consumer<PleachOptions.Builder> loopback = options -> options.listen("/ip4/127.0.0.1/tcp/0");
    try (Pleach alice = Pleach.open(folder.resolve("alice"), new byte[] {1}, loopback);
        Pleach bob = Pleach.open(folder.resolve("bob"), loopback)) {
      Database garden = alice.database("garden");
      garden.createCollection("tasks");
      Task task = new Task();
      task.title = "trim the hedge";
      garden.collection("tasks", Task.class).insertOne(task);

      CompletableFuture<Document> arrived = new CompletableFuture<>();
      bob.join(garden.invite().link())
          .awaitCollection("tasks", Duration.ofMinutes(1))
          .watch(
              Filter.eq("title", task.title),
              WatchStart.EXISTING,
              event -> event.after().ifPresent(arrived::complete));
      System.out.println("synced " + arrived.get(1, TimeUnit.MINUTES));
    }
  }

  /** Removes the cipher that Android 8 lacks, so that Pleach must use its fallback. */
  private static void removePlatformChaCha20() {
    Provider original = Security.getProvider("SunJCE");
    Security.removeProvider("SunJCE");
    Security.addProvider(new ProviderWithoutChaCha20(original));
  }

  private static final class ProviderWithoutChaCha20 extends Provider {
    private static final long serialVersionUID = 1;
    private final Provider original;

    ProviderWithoutChaCha20(Provider original) {
      super("WithoutChaCha20", "1", "");
      this.original = original;
    }

    @Override
    public Service getService(String type, String algorithm) {
      return algorithm.toLowerCase(Locale.ROOT).contains("chacha")
          ? null
          : original.getService(type, algorithm);
    }
  }
}
