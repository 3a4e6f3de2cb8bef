package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.port.Batch;
import dev.pleach.port.ContentStore;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds the offloaded attachments that one remote storage lacks, because an upload covers only the
 * local chunks. Each attachment that was found in the storage has a state record, so that it is
 * checked only once. Must be used only on the storage's worker thread.
 */
final class OffloadedChunkCheck {
  private final Store store;
  private final ContentStore contents;
  private final BlockingEngineCalls engineCalls;
  private final UnsentAttachments attachments;
  private final String recordPrefix;
  private long checkedVersion = -1;

  OffloadedChunkCheck(
      Store store,
      ContentStore contents,
      BlockingEngineCalls engineCalls,
      UnsentAttachments attachments,
      String recordPrefix) {
    this.store = store;
    this.contents = contents;
    this.engineCalls = engineCalls;
    this.attachments = attachments;
    this.recordPrefix = recordPrefix;
  }

  /** Discards the results, because the storage may have lost files. */
  void reset() {
    checkedVersion = -1;
    deleteRecords(readRecords());
  }

  /** Checks the attachments without a record, and returns true if the storage lacks any. */
  boolean run() {
    long version = engineCalls.call(attachments::offloadVersion);
    if (version == checkedVersion) {
      return false;
    }
    Map<Digest, Supplier<Optional<ChunkSet>>> unchecked = new LinkedHashMap<>();
    BackgroundJob job = engineCalls.call(() -> attachments.findOffloadedJob(unchecked::put));
    while (engineCalls.call(job::step)) {
      // Each step is a separate task of the engine thread.
    }
    List<Digest> others = new ArrayList<>();
    readRecords().stream().filter(id -> unchecked.remove(id) == null).forEach(others::add);
    deleteRecords(
        engineCalls.call(
            () -> others.stream().filter(id -> !attachments.isOffloaded(id)).toList()));
    List<Digest> missing = new ArrayList<>();
    unchecked.forEach(
        (id, source) -> engineCalls.call(source::get).ifPresent(set -> check(set, missing)));
    engineCalls.run(() -> attachments.onOffloadedChecked(missing));
    checkedVersion = version;
    return !missing.isEmpty();
  }

  private void check(ChunkSet set, List<Digest> missing) {
    if (hasTree(set.top())) {
      commit(List.of(StateRecord.put(recordPrefix + set.id().hex(), set.id().bytes())));
    } else {
      missing.add(set.id());
    }
  }

  private boolean hasTree(ChunkSet.Part part) {
    return part.isLeaf()
        ? contents.has(part.name(), part.leafBytes())
        : contents
            .get(part.name())
            .flatMap(part::open)
            .filter(children -> children.stream().allMatch(this::hasTree))
            .isPresent();
  }

  private List<Digest> readRecords() {
    List<Digest> ids = new ArrayList<>();
    store.states().forEach(recordPrefix, (_, value) -> ids.add(Digest.of(value)));
    return ids;
  }

  private void deleteRecords(List<Digest> ids) {
    commit(ids.stream().map(id -> StateRecord.delete(recordPrefix + id.hex())).toList());
  }

  private void commit(List<StateRecord> records) {
    if (!records.isEmpty()) {
      engineCalls.run(() -> store.commit(Batch.ofStates(records)));
    }
  }
}
