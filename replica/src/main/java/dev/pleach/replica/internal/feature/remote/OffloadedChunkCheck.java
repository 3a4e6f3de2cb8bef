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
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds the offloaded attachments that one remote storage lacks, because an upload covers only the
 * local chunks. Each attachment that was found in the storage has a state record, so that it is
 * checked only once.
 *
 * <p>A new phone may never read the photos that the lost phone has left in the storage, and would
 * move only their documents to the next storage or host. The attachments that the storage has and
 * this device lacks therefore become offloaded too. Must be used only on the storage's worker
 * thread.
 */
final class OffloadedChunkCheck {
  private final Store store;
  private final ContentStore contents;
  private final BlockingEngineCalls engineCalls;
  private final UnsentAttachments attachments;
  private final String recordPrefix;
  private long checkedVersion = -1;
  private long searchedVersion = -1;

  /** The attachments that neither this device nor the storage had at the last search. */
  private final Map<Digest, ChunkSet> awaited = new LinkedHashMap<>();

  /** The number of runs since a further attachment was awaited. */
  private int runs;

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

  /**
   * Discards the results, because the storage may have lost files. Only the authors can repair the
   * loss of an attachment that this device has never read.
   */
  void reset() {
    checkedVersion = -1;
    List<Digest> ids = readRecords();
    deleteRecords(
        engineCalls.call(() -> ids.stream().filter(id -> !attachments.isUnread(id)).toList()));
  }

  /** Searches the storage for the absent attachments, with growing pauses for the same ones. */
  void findAbsent() {
    while (engineCalls.call(attachments::updateReferences)) {
      // Each step is a separate task of the engine thread.
    }
    for (ChunkSet set : engineCalls.call(attachments::unavailableUnread)) {
      if (store.states().get(record(set).name()).isPresent() && !hasRoot(set)) {
        engineCalls.run(() -> attachments.onUnreadLost(set.id()));
        deleteRecords(List.of(set.id()));
      }
    }
    long version = engineCalls.call(attachments::referenceVersion);
    if (version != searchedVersion) {
      Map<Digest, Supplier<Optional<ChunkSet>>> absent = list(attachments::findAbsentJob);
      awaited.keySet().retainAll(absent.keySet());
      absent.keySet().removeAll(awaited.keySet());
      absent.forEach(
          (id, source) -> engineCalls.call(source::get).ifPresent(set -> awaited.put(id, set)));
      runs = absent.isEmpty() ? runs : 0;
      searchedVersion = version;
    }
    if (Integer.bitCount(++runs) == 1) {
      List<ChunkSet> found = awaited.values().stream().filter(this::hasRoot).toList();
      if (!found.isEmpty()) {
        engineCalls.run(
            () -> attachments.onFound(found, found.stream().map(this::record).toList()));
        found.forEach(set -> awaited.remove(set.id()));
      }
    }
  }

  private Map<Digest, Supplier<Optional<ChunkSet>>> list(
      Function<BiConsumer<Digest, Supplier<Optional<ChunkSet>>>, BackgroundJob> search) {
    Map<Digest, Supplier<Optional<ChunkSet>>> found = new LinkedHashMap<>();
    BackgroundJob job = engineCalls.call(() -> search.apply(found::put));
    while (engineCalls.call(job::step)) {
      // Each step is a separate task of the engine thread.
    }
    return found;
  }

  /** The device that has uploaded the root chunk is responsible for the other chunks. */
  private boolean hasRoot(ChunkSet set) {
    return contents.has(set.top().name(), set.top().chunkBytes());
  }

  private StateRecord record(ChunkSet set) {
    return StateRecord.put(recordPrefix + set.id().hex(), set.id().bytes());
  }

  /** Checks the attachments without a record, and returns true if the storage lacks any. */
  boolean run() {
    long version = engineCalls.call(attachments::offloadVersion);
    if (version == checkedVersion) {
      return false;
    }
    Map<Digest, Supplier<Optional<ChunkSet>>> unchecked = list(attachments::findOffloadedJob);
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
      commit(List.of(record(set)));
    } else {
      missing.add(set.id());
    }
  }

  private boolean hasTree(ChunkSet.Part part) {
    return part.isLeaf()
        ? contents.has(part.name(), part.chunkBytes())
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
