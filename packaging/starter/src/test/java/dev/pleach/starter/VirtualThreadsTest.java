package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.EphemeralValues;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Calls Pleach from virtual threads on JDK 21, where a thread that waits inside a monitor keeps its
 * carrier thread. JDK 17 and JDK 25 cannot show the resulting deadlock.
 */
@Tag("integration")
@Tag("interop")
@Tag("extended")
class VirtualThreadsTest {
  private static final int THREADS = 32;
  private static final int REQUESTS = 10;

  @Test
  void blockingCalls_moreThreadsThanCarriers_finishWithoutPinning(@TempDir Path folder)
      throws Exception {
    String installed = System.getProperty("pleach.root") + "/target/interop/jdk21";
    Path java = Path.of(System.getenv().getOrDefault("JAVA21_HOME", installed), "bin", "java");
    assumeTrue(
        Files.isExecutable(java), "JDK 21 is missing: set JAVA21_HOME, or run .ci/interop-setup");
    Path output = folder.resolve("output");

    Process process =
        new ProcessBuilder(
                java.toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djdk.virtualThreadScheduler.parallelism=2",
                "-Djdk.tracePinnedThreads=short",
                "-Dpleach.listen=/ip4/127.0.0.1/tcp/0",
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName(),
                folder.resolve("data").toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      process.waitFor(3, TimeUnit.MINUTES);
      assertThat(Files.readString(output))
          .contains("JDK 21 sold " + THREADS * REQUESTS)
          .doesNotContainPattern("dev\\.pleach.* <== monitors");
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  public static void main(String[] arguments) throws Exception {
    Executor threads =
        (Executor) Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
    try (Pleach pleach = Pleach.open(Path.of(arguments[0]))) {
      Database shop = pleach.privateDatabase("shop");
      Collection stock = shop.createCollection("stock");
      stock.insertMany(IntStream.range(0, 500).mapToObj(id -> Document.of("_id", id)).toList());
      shop.createCollection("drafts");
      UndoManager undo = shop.undoManager("drafts");
      IntStream.range(0, THREADS)
          .mapToObj(user -> CompletableFuture.runAsync(() -> serve(pleach, undo, user), threads))
          .toList()
          .forEach(CompletableFuture::join);
      long sold =
          stock.find(Filter.gt("sold", 0)).toList().stream()
              .mapToLong(item -> item.int64("sold").orElseThrow())
              .sum();
      System.out.println("JDK " + Runtime.version().feature() + " sold " + sold);
    }
  }

  private static void serve(Pleach pleach, UndoManager undo, int user) {
    pleach.publicDatabase("basket " + user % 4);
    Database shop = pleach.privateDatabase("shop");
    try (EphemeralValues presence = shop.topic("visitors").shareValues(Duration.ofMinutes(1))) {
      for (int request = 0; request < REQUESTS; request++) {
        shop.runInTransaction(
            transaction ->
                transaction
                    .collection("stock")
                    .updateOne(Filter.eq("_id", user), Update.inc("sold", 1)));
        presence.set("seen", shop.collection("stock").find(Filter.gt("sold", 0)).toList().size());
      }
    }
    shop.collection("drafts").insertOne(Document.of("_id", user));
    undo.undo();
  }
}
