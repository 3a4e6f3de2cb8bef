package dev.pleach.crdt;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.history.internal.DocumentUpdates;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Merges verified updates, and buffers those that arrive before their predecessors. Not
 * thread-safe.
 */
final class UpdateReceiver {

  /**
   * The early updates, by a block that they wait for. Updates are merged as a whole, because their
   * last signatures authenticate their earlier blocks.
   */
  private final Map<Cid, Set<DocumentUpdates>> pending = new HashMap<>();

  private long pendingBytes;

  boolean hasPending() {
    return !pending.isEmpty();
  }

  /** Returns false if the updates must wait. */
  boolean receive(DocumentUpdates updates, BlockGraph graph) {
    UpdateValidator.Result result = mergeOrDefer(updates, graph);
    result.throwIfRejected();
    if (result.isValid()) {
      mergePendingAfter(updates, graph);
    }
    return result.isValid();
  }

  /**
   * Merges the joined updates of a batch, and buffers its other updates. Returns false if one of
   * these updates must still wait.
   */
  boolean receiveAll(UpdateJoiner.Batch batch, BlockGraph graph) {
    List<DocumentUpdates> early = batch.waiting().values().stream().flatMap(Set::stream).toList();
    requireSpace(early.stream().mapToLong(UpdateReceiver::bytesOf).sum());
    batch.waiting().forEach((missing, all) -> all.forEach(updates -> defer(updates, missing)));
    graph.merge(batch.joined());
    mergePendingAfter(batch.joined(), graph);
    // The missing blocks may have been in updates that were pending before this call.
    return early.stream()
        .flatMap(updates -> updates.blocks().stream())
        .allMatch(signed -> graph.contains(signed.block()));
  }

  private void mergePendingAfter(DocumentUpdates merged, BlockGraph graph) {
    Deque<SignedBlock> arrived = new ArrayDeque<>(hasPending() ? merged.blocks() : List.of());
    while (!arrived.isEmpty() && hasPending()) {
      for (DocumentUpdates next :
          Optional.ofNullable(pending.remove(arrived.remove().block().cid())).orElse(Set.of())) {
        pendingBytes -= bytesOf(next);
        // Malformed pending updates are dropped, so that they cannot make valid updates fail.
        if (mergeOrDefer(next, graph).isValid()) {
          arrived.addAll(next.blocks());
        }
      }
    }
  }

  private UpdateValidator.Result mergeOrDefer(DocumentUpdates updates, BlockGraph graph) {
    UpdateValidator.Result result = UpdateValidator.checkLinks(updates.blocks(), graph::find);
    result.missing().ifPresent(missing -> defer(updates, missing));
    if (result.isValid()) {
      graph.merge(updates);
    }
    return result;
  }

  private void defer(DocumentUpdates updates, Cid missing) {
    long bytes = bytesOf(updates);
    requireSpace(bytes);
    if (pending.computeIfAbsent(missing, _ -> new LinkedHashSet<>()).add(updates)) {
      pendingBytes += bytes;
    }
  }

  private void requireSpace(long bytes) {
    if (pendingBytes + bytes > LocalDocument.PENDING_BYTES_MAX) {
      throw new IllegalStateException(
          "more than "
              + LocalDocument.PENDING_BYTES_MAX
              + " bytes would wait for earlier updates: ask the peer for updatesSince(version())");
    }
  }

  private static long bytesOf(DocumentUpdates updates) {
    return updates.withProofs().stream().mapToLong(one -> one.block().length()).sum();
  }
}
