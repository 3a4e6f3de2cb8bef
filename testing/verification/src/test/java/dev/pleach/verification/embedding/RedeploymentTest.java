package dev.pleach.verification.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.port.Store;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deploys an application that contains Pleach, as an application server does. */
@Tag("integration")
class RedeploymentTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path folder;

  @Test
  void close_inOwnClassLoader_letsTheLoaderBeCollected() throws Exception {
    // The option makes each collection clear the soft references of the JDK's caches.
    assertThat(ChildJvm.run(folder, List.of(), "-XX:SoftRefLRUPolicyMSPerMB=0", Server.class))
        .contains("collected");
  }

  /** Runs the application on a thread that outlives the application. */
  static final class Server {
    private Server() {}

    public static void main(String[] arguments) throws Exception {
      // The drivers run a command to identify the system. The JDK's thread that waits for commands
      // would inherit the application's class loader, and would end only after a minute.
      new ProcessBuilder(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-version")
          .start()
          .waitFor();
      WeakReference<ClassLoader> loader = deploy();
      await()
          .pollInSameThread()
          .atMost(TIMEOUT)
          .until(
              () -> {
                System.gc();
                return loader.refersTo(null);
              });
      System.out.println("collected");
    }

    private static WeakReference<ClassLoader> deploy() throws Exception {
      List<URL> urls = new ArrayList<>();
      for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
        urls.add(Path.of(entry).toUri().toURL());
      }
      ClassLoader previous = Thread.currentThread().getContextClassLoader();
      try (URLClassLoader loader =
          new URLClassLoader(urls.toArray(new URL[0]), ClassLoader.getPlatformClassLoader())) {
        Thread.currentThread().setContextClassLoader(loader);
        ((Runnable) loader.loadClass(Application.class.getName()).getConstructor().newInstance())
            .run();
        return new WeakReference<>(loader);
      } finally {
        Thread.currentThread().setContextClassLoader(previous);
      }
    }
  }

  /** Syncs a device that uses SQLite with a device that uses RocksDB. */
  public static final class Application implements Runnable {
    @Override
    public void run() {
      try (Pleach alice = Pleach.open(Path.of("alice"));
          Store store = RocksStores.open(RocksStoreOptions.of(Path.of("bob")));
          Pleach bob = Pleach.open(Path.of("bob"), options -> options.store(store))) {
        alice.syncThrough("folder:" + Files.createDirectory(Path.of("shared")).toAbsolutePath());
        Database garden = alice.publicDatabase("garden");
        garden.createCollection("todos").insertOne(Document.of("title", "water the hedge"));
        Database copy = bob.join(garden.invite());
        await()
            .pollInSameThread()
            .dontCatchUncaughtExceptions()
            .atMost(TIMEOUT)
            .until(() -> copy.createCollection("todos").countDocuments() == 1);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
