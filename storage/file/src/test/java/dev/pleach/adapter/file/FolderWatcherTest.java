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
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the change notifications of folder storage. */
class FolderWatcherTest {
  @TempDir Path folder;

  private NameSystem open() {
    return RemoteStorageProvider.openAny("folder:" + folder.resolve("shared")).names();
  }

  @Test
  void watch_writeByAnotherClient_notifiesEvenInNewDirectory() throws Exception {
    BlockingQueue<String> notifications = new LinkedBlockingQueue<>();
    NameSystem watched = open();
    Optional<AutoCloseable> watch = watched.watch(() -> notifications.add("changed"));
    assumeTrue(watch.isPresent(), "skipped: this file system does not report changes");
    try (AutoCloseable _ = watch.get()) {
      NameSystem writer = open();
      String version = writer.write("a/one", new byte[] {1}, Optional.empty()).orElseThrow();
      awaitVersion(notifications, watched, version);
      String next = writer.write("a/one", new byte[] {2}, Optional.of(version)).orElseThrow();
      awaitVersion(notifications, watched, next);
    }
  }

  @Test
  @DisabledOnOs(
      value = OS.WINDOWS,
      disabledReason = "Wine keeps a deleted folder while the folder is watched")
  void watch_folderDeletedAndRecreated_keepsNotifying() throws Exception {
    BlockingQueue<String> notifications = new LinkedBlockingQueue<>();
    NameSystem watched = open();
    watched.write("a/one", new byte[] {1}, Optional.empty());
    Optional<AutoCloseable> watch = watched.watch(() -> notifications.add("changed"));
    assumeTrue(watch.isPresent(), "skipped: this file system does not report changes");
    try (AutoCloseable _ = watch.get()) {
      Path records = folder.resolve("shared/records");
      Files.delete(records.resolve("a/one"));
      Files.delete(records.resolve("a"));
      Files.delete(records);
      assertThat(notifications.poll(60, TimeUnit.SECONDS)).isEqualTo("changed");
      String version = open().write("b/two", new byte[] {2}, Optional.empty()).orElseThrow();
      do {
        assertThat(notifications.poll(60, TimeUnit.SECONDS)).isEqualTo("changed");
      } while (!watched.list("b").containsValue(version));
      notifications.clear();
      String next = open().write("b/two", new byte[] {3}, Optional.of(version)).orElseThrow();
      do {
        assertThat(notifications.poll(60, TimeUnit.SECONDS)).isEqualTo("changed");
      } while (!watched.list("b").containsValue(next));
    }
  }

  private static void awaitVersion(
      BlockingQueue<String> notifications, NameSystem watched, String version)
      throws InterruptedException {
    do {
      assertThat(notifications.poll(60, TimeUnit.SECONDS)).isEqualTo("changed");
    } while (!watched.list("a").containsValue(version));
  }
}
