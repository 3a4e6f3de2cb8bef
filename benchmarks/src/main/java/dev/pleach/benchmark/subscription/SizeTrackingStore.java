package dev.pleach.benchmark.subscription;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Tracks the bytes of all keys and values of an initially empty store. Not thread-safe. */
final class SizeTrackingStore implements ForwardingStore {
  private final Store inner;
  private final Consumer<Runnable> unmetered;
  private long size;
  private long peakSize;

  /**
   * Wraps an empty store.
   *
   * @param unmetered runs the reads of this class, whose time is not a cost of the device
   */
  SizeTrackingStore(Store inner, Consumer<Runnable> unmetered) {
    this.inner = inner;
    this.unmetered = unmetered;
  }

  @Override
  public Store inner() {
    return inner;
  }

  long size() {
    return size;
  }

  /** Returns the largest size after any commit. */
  long peakSize() {
    return peakSize;
  }

  @Override
  public CommitResult commit(Batch batch) {
    unmetered.accept(() -> size -= storedBytesAtKeysOf(batch));
    CommitResult result = inner.commit(batch);
    unmetered.accept(() -> size += storedBytesAtKeysOf(batch));
    peakSize = Math.max(peakSize, size);
    return result;
  }

  private long storedBytesAtKeysOf(Batch batch) {
    long bytes = 0;
    Set<Cid> blocks = new HashSet<>(batch.dropped());
    batch.blocks().forEach(signed -> blocks.add(signed.block().cid()));
    for (Cid cid : blocks) {
      bytes += inner.blocks().get(cid).map(SizeTrackingStore::bytesOf).orElse(0);
    }
    for (HeadMove move : batch.headMoves()) {
      Frontier heads = inner.heads().heads(move.document());
      bytes += heads.isEmpty() ? 0 : move.document().bytes().length + heads.digests().length;
    }
    Set<List<Object>> seenRows = new HashSet<>();
    for (IndexRow row : batch.indexRows()) {
      if (seenRows.add(List.of(row.index(), ByteBuffer.wrap(row.key())))) {
        bytes +=
            inner
                .indexes()
                .get(row.index(), row.key())
                .map(value -> row.key().length + value.length)
                .orElse(0);
      }
    }
    for (String name : batch.states().stream().map(StateRecord::name).distinct().toList()) {
      bytes += inner.states().get(name).map(value -> name.length() + value.length).orElse(0);
    }
    return bytes;
  }

  private static int bytesOf(SignedBlock signed) {
    return signed.block().cid().digest().bytes().length
        + signed.block().bytes().length
        + (signed.signature().isPresent() ? Signature.BYTES : 0);
  }
}
