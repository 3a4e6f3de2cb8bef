package dev.pleach.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.build.SmallDisk;
import dev.pleach.port.Batch;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@link WriteMonitoringStore} detects write failures and recovered disk space. */
@Tag("integration")
class WriteMonitoringStoreTest {
  private static final Batch EMPTY_BATCH = Batch.ofStates(List.of());

  @TempDir private Path folder;

  @Test
  void commit_storeRejectsAllWrites_recordsReasonAndTime() {
    Store closed = InMemStore.create();
    closed.close();
    try (WriteMonitoringStore store = new WriteMonitoringStore(closed, folder)) {
      assertThat(store.writeFailure()).isEmpty();
      assertThatThrownBy(() -> store.commit(EMPTY_BATCH)).isInstanceOf(StoreException.class);
      assertThat(store.writeFailure())
          .hasValueSatisfying(reason -> assertThat(reason).contains("(since 20"));
    }
  }

  @Test
  void hasFreeSpace_emptyFolderOfRemovedDrive_returnsFalse() throws IOException {
    try (WriteMonitoringStore store = new WriteMonitoringStore(InMemStore.create(), folder)) {
      assertThat(store.hasFreeSpace()).isFalse();
      Files.createDirectory(folder.resolve("keys"));
      assertThat(store.hasFreeSpace()).isTrue();
    }
  }

  /**
   * The engine writes files of several megabytes, so a disk can be full for the engine while some
   * space is still free.
   */
  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void diskSpaceRecovered_someSpaceWasFree_completesOnlyWhenSpaceGrows() throws Exception {
    assumeTrue(SmallDisk.mount(folder, "40m"), SmallDisk.SKIP_REASON);
    Store closed = InMemStore.create();
    closed.close();
    try (WriteMonitoringStore store = new WriteMonitoringStore(closed, folder)) {
      Files.createDirectory(folder.resolve("keys"));
      assertThatThrownBy(() -> store.commit(EMPTY_BATCH)).isInstanceOf(StoreException.class);
      await("the store watches the free space").until(store::isPollingFreeSpace);
      assertThat(store.diskSpaceRecovered().toCompletableFuture()).isNotDone();
      assertThat(SmallDisk.resize(folder, "400m")).isTrue();
      store.diskSpaceRecovered().toCompletableFuture().get(1, TimeUnit.MINUTES);
    } finally {
      assertThat(SmallDisk.unmount(folder)).isTrue();
    }
  }
}
