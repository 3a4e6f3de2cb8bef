package dev.pleach.adapter.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorageProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the change notifications of folder storage. */
class FolderWatchTest {
  @TempDir Path folder;

  private NameSystem open() {
    return RemoteStorageProvider.openAny("folder:" + folder.resolve("shared")).names();
  }

  @Test
  void whatAnotherWrites_isToldAtOnce_alsoInAFolderThatIsNew() throws Exception {
    BlockingQueue<String> told = new LinkedBlockingQueue<>();
    NameSystem here = open();
    Optional<AutoCloseable> watch = here.watch(() -> told.add("changed"));
    assumeTrue(watch.isPresent(), "skipped: this file system does not report changes");
    try (AutoCloseable unused = watch.get()) {
      NameSystem there = open();
      String version = there.write("a/one", new byte[] {1}, Optional.empty()).orElseThrow();
      awaitSeen(told, here, version);
      String next = there.write("a/one", new byte[] {2}, Optional.of(version)).orElseThrow();
      awaitSeen(told, here, next);
    }
  }

  @Test
  void folderThatIsDeletedAndComesBack_isWatchedOn() throws Exception {
    BlockingQueue<String> told = new LinkedBlockingQueue<>();
    NameSystem here = open();
    here.write("a/one", new byte[] {1}, Optional.empty());
    Optional<AutoCloseable> watch = here.watch(() -> told.add("changed"));
    assumeTrue(watch.isPresent(), "skipped: this file system does not report changes");
    try (AutoCloseable unused = watch.get()) {
      Path records = folder.resolve("shared/records");
      Files.delete(records.resolve("a/one"));
      Files.delete(records.resolve("a"));
      Files.delete(records);
      assertThat(told.poll(60, TimeUnit.SECONDS)).isEqualTo("changed");
      String version = open().write("b/two", new byte[] {2}, Optional.empty()).orElseThrow();
      do {
        assertThat(told.poll(60, TimeUnit.SECONDS)).isEqualTo("changed");
      } while (!here.list("b").containsValue(version));
      told.clear();
      String next = open().write("b/two", new byte[] {3}, Optional.of(version)).orElseThrow();
      do {
        assertThat(told.poll(60, TimeUnit.SECONDS)).isEqualTo("changed");
      } while (!here.list("b").containsValue(next));
    }
  }

  private static void awaitSeen(BlockingQueue<String> told, NameSystem here, String version)
      throws InterruptedException {
    do {
      assertThat(told.poll(60, TimeUnit.SECONDS)).isEqualTo("changed");
    } while (!here.list("a").containsValue(version));
  }
}
