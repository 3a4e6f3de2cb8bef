package dev.pleach.node.internal.runtime;

import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Wraps a store to detect when the store rejects all writes, and when the disk has free space
 * again. Like every store after a failure, the store keeps rejecting writes even then. The caller
 * must reopen the store to continue.
 */
final class WatchedStore implements ForwardingStore {
  private static final Batch NOTHING = new Batch(List.of(), List.of(), List.of(), List.of());

  private static final long LOOK_AGAIN_SECONDS = 2;

  /**
   * The free space that lets the store continue for a while. On a small disk, a fraction of the
   * disk is enough.
   */
  private static final long ROOM_BYTES = 64L << 20;

  private static final int ROOM_PART = 20;
  private static final int PROBE_BYTES = 1 << 20;

  private final Store store;
  private final Path directory;
  private final CompletableFuture<Void> roomAgain = new CompletableFuture<>();
  private volatile Optional<String> refusal = Optional.empty();
  private volatile boolean isClosed;

  /**
   * The usable space that is required before the disk is considered recovered. The value is
   * negative until the disk is first checked.
   */
  private volatile long usableMin = -1;

  /** Wraps a store whose data is on the disk of the given directory. */
  WatchedStore(Store store, Path directory) {
    this.store = store;
    this.directory = directory;
  }

  /** Returns the reason why the store rejects all writes, or empty if the store accepts writes. */
  Optional<String> refusal() {
    return refusal;
  }

  /**
   * Returns a stage that completes when there is free space again, if a write failed because the
   * disk was full.
   */
  CompletionStage<Void> roomAgain() {
    return roomAgain;
  }

  @Override
  public Store inner() {
    return store;
  }

  @Override
  public CommitResult commit(Batch batch) {
    try {
      CommitResult result = store.commit(batch);
      if (refusal.isPresent()) { // the store was unreachable during the check and has recovered
        refusal = Optional.empty();
      }
      return result;
    } catch (StoreException e) {
      noteIfItRefusesAll();
      throw e;
    }
  }

  /**
   * Checks with an empty batch whether the store rejects all writes. A batch can also fail because
   * one of its rows is corrupt, in which case the store accepts other batches. A store that was
   * only unreachable recovers automatically.
   */
  private synchronized void noteIfItRefusesAll() {
    if (isClosed || refusal.isPresent()) {
      return;
    }
    try {
      CommitResult unused = store.commit(NOTHING);
    } catch (StoreException e) {
      if (store.trouble().isPresent()) {
        return;
      }
      Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
      refusal = Optional.of(e.getMessage() + " (since " + now + ")");
      var unused = CompletableFuture.runAsync(this::awaitRoom);
    }
  }

  /**
   * Starts polling for free space. If there already is free space, either that space was too small
   * for the engine's write or the disk itself needs attention. In that case, the free space must
   * grow before the disk is considered recovered.
   */
  private void awaitRoom() {
    usableMin = hasRoom() ? usableBytes() + roomBytes() : 0;
    lookAgain();
  }

  boolean isWatchingForRoom() {
    return usableMin >= 0;
  }

  private void lookAgain() {
    if (isClosed) {
      return;
    }
    if (usableBytes() >= usableMin && hasRoom()) {
      roomAgain.complete(null);
    } else {
      CompletableFuture.delayedExecutor(LOOK_AGAIN_SECONDS, TimeUnit.SECONDS)
          .execute(this::lookAgain);
    }
  }

  /**
   * Returns the usable space, or 0 if the space is unknown, for example because the drive was
   * removed.
   */
  private long usableBytes() {
    try {
      return Files.getFileStore(directory).getUsableSpace();
    } catch (IOException e) {
      return 0;
    }
  }

  private long roomBytes() {
    try {
      return Math.min(ROOM_BYTES, Files.getFileStore(directory).getTotalSpace() / ROOM_PART);
    } catch (IOException e) {
      return ROOM_BYTES;
    }
  }

  /**
   * Returns true if the data directory still exists and a test file can be written. A removed drive
   * may leave an empty folder behind, in which no new store must be created.
   */
  boolean hasRoom() {
    if (!Files.isDirectory(directory.resolve("keys"))) {
      return false;
    }
    Path probe = directory.resolve("room.probe");
    if (usableBytes() < roomBytes()) {
      return false;
    }
    try (FileChannel file =
        FileChannel.open(
            probe,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      ByteBuffer bytes = ByteBuffer.allocate(PROBE_BYTES);
      while (bytes.hasRemaining()) {
        int unused = file.write(bytes);
      }
      file.force(true);
      return true;
    } catch (IOException e) { // a quota, or a limit on the file size
      return false;
    }
  }

  @Override
  public void close() {
    isClosed = true;
    store.close();
  }
}
