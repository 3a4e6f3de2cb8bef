package dev.pleach.android;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Mapping;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.WatchStart;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.security.Provider;
import java.security.Security;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Syncs a typed document between an encrypted and a plain folder. R8 shrinks this program. */
public final class SampleApp {
  /** A document class. */
  public static final class Task {
    public String title = "";
    public Map<Priority, List<Step>> steps = Map.of();
  }

  enum Priority {
    LOW,
    HIGH
  }

  sealed interface Step {}

  /** The components have one type and are not in alphabetical order, so a swap would be visible. */
  record Move(String to, String from) implements Step {}

  record Wait(Range<ZonedDateTime> period) implements Step {}

  record Range<T>(T start, T end) {}

  private static final Mapping<Task> TASKS =
      Mapping.of(Task.class).withSubtype(Move.class, "Move").withSubtype(Wait.class, "Wait");

  private SampleApp() {}

  public static void main(String[] arguments) throws Exception {
    removePlatformChaCha20();
    Path folder = Paths.get(arguments[0]);
    Consumer<PleachOptions.Builder> loopback = options -> options.listen("/ip4/127.0.0.1/tcp/0");
    try (Pleach alice = Pleach.open(folder.resolve("alice"), new byte[] {1}, loopback);
        Pleach bob = Pleach.open(folder.resolve("bob"), loopback)) {
      Database garden = alice.publicDatabase("garden");
      garden.createCollection("tasks");
      Task task = new Task();
      task.title = "trim the hedge";
      ZonedDateTime noon = ZonedDateTime.parse("2026-05-01T12:00+02:00[Europe/Paris]");
      task.steps =
          Map.of(
              Priority.HIGH,
              List.of(new Move("hedge", "shed"), new Wait(new Range<>(noon, noon.plusDays(1)))));
      garden.collection("tasks").as(TASKS).insertOne(task);

      CompletableFuture<Document> arrived = new CompletableFuture<>();
      bob.join(garden.invite().link())
          .awaitCollection("tasks", Duration.ofMinutes(1))
          .watch(
              Filter.eq("title", task.title),
              WatchStart.EXISTING,
              event -> event.after().ifPresent(arrived::complete));
      Document synced = arrived.get(1, TimeUnit.MINUTES);
      System.out.println("synced " + synced);
      System.out.println("equal steps: " + TASKS.toObject(synced).steps.equals(task.steps));
    }
    System.exit(0); // ART can crash in an orderly shutdown.
  }

  /** Removes the cipher that Android 8 lacks, so that Pleach must use its fallback. */
  private static void removePlatformChaCha20() {
    Provider android = Security.getProvider("Conscrypt");
    if (android != null) {
      android.stringPropertyNames().stream()
          .filter(name -> name.toLowerCase(Locale.ROOT).contains("chacha"))
          .forEach(android::remove);
    } else {
      Provider original = Security.getProvider("SunJCE");
      Security.removeProvider("SunJCE");
      Security.addProvider(new ProviderWithoutChaCha20(original));
    }
  }

  private static final class ProviderWithoutChaCha20 extends Provider {
    private static final long serialVersionUID = 1;
    private final Provider original;

    @SuppressWarnings("deprecation") // Android and JDK 8 have only this constructor.
    ProviderWithoutChaCha20(Provider original) {
      super("WithoutChaCha20", 1.0, "");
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
