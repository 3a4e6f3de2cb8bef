package dev.pleach.replica.internal.feature.remote;

import com.google.common.collect.Lists;
import dev.pleach.dag.Digest;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Keeps the attachments that have lost all their documents out of one remote storage. Another
 * device may have erased such an attachment there, while the local copy awaits its deletion.
 *
 * <p>A document can reference such an attachment again, after the upload has passed its chunks.
 * Each skipped attachment therefore has a state record with its id, until the attachment is deleted
 * or uploaded. Must be used only on the storage's worker thread.
 */
final class SkippedAttachments {
  private static final int IDS_PER_STEP = 256;

  private final Store store;
  private final BlockingEngineCalls engineCalls;
  private final UnsentAttachments attachments;
  private final String recordPrefix;
  private final BiConsumer<Digest, Consumer<Digest>> chunkVisitor;

  /** The first 8 bytes of the hashes of the skipped chunks, sorted. Empty until it is needed. */
  private Optional<long[]> hashes = Optional.empty();

  /**
   * Creates the object without reading the store.
   *
   * @param chunkVisitor visits the hashes of the chunks of an attachment
   */
  SkippedAttachments(
      Store store,
      BlockingEngineCalls engineCalls,
      UnsentAttachments attachments,
      String recordPrefix,
      BiConsumer<Digest, Consumer<Digest>> chunkVisitor) {
    this.store = store;
    this.engineCalls = engineCalls;
    this.attachments = attachments;
    this.recordPrefix = recordPrefix;
    this.chunkVisitor = chunkVisitor;
  }

  /**
   * Returns true if a chunk must not be uploaded. The first call after {@link #clearCache} finds
   * and records the attachments without a document.
   */
  boolean contains(Digest chunk) {
    if (hashes.isEmpty()) {
      hashes = Optional.of(findAndRecord());
    }
    return Arrays.binarySearch(hashes.orElseThrow(), prefixOf(chunk)) >= 0;
  }

  void clearCache() {
    hashes = Optional.empty();
  }

  private long[] findAndRecord() {
    List<Digest> ids = new ArrayList<>();
    run(engineCalls.call(() -> attachments.findWithoutDocumentJob(ids::add)));
    Set<Digest> recorded = new HashSet<>(readRecords());
    commit(
        ids.stream()
            .filter(id -> !recorded.contains(id))
            .map(id -> StateRecord.put(recordPrefix + id.hex(), id.bytes()))
            .toList());
    LongStream.Builder prefixes = LongStream.builder();
    ids.forEach(id -> chunkVisitor.accept(id, chunk -> prefixes.add(prefixOf(chunk))));
    return prefixes.build().sorted().toArray();
  }

  /**
   * Stops skipping the attachments that a document references again, or that were deleted.
   *
   * @param upload uploads the stored chunks of an attachment, before its record is deleted
   */
  void release(Consumer<Digest> upload) {
    List<Digest> recorded = readRecords();
    if (!recorded.isEmpty()) {
      run(attachments::updateReferences);
    }
    for (List<Digest> page : Lists.partition(recorded, IDS_PER_STEP)) {
      List<Digest> released =
          engineCalls.call(
              () -> page.stream().filter(id -> !attachments.isWithoutDocument(id)).toList());
      released.forEach(upload);
      commit(released.stream().map(id -> StateRecord.delete(recordPrefix + id.hex())).toList());
    }
  }

  private List<Digest> readRecords() {
    List<Digest> ids = new ArrayList<>();
    store.states().forEach(recordPrefix, (_, value) -> ids.add(Digest.of(value)));
    return ids;
  }

  private void commit(List<StateRecord> records) {
    for (List<StateRecord> page : Lists.partition(records, IDS_PER_STEP)) {
      engineCalls.run(() -> store.commit(Batch.ofStates(page)));
    }
  }

  /** Runs each step of a job as a separate task of the engine thread. */
  private void run(BackgroundJob job) {
    boolean hasMore = true;
    while (hasMore) {
      hasMore = engineCalls.call(job::step);
    }
  }

  private static long prefixOf(Digest hash) {
    return ByteBuffer.wrap(hash.bytes()).getLong();
  }
}
