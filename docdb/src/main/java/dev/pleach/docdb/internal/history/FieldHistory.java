package dev.pleach.docdb.internal.history;

import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Classifies the blocks that write one field. A write is either the resolution of a conflict
 * handler or the edit of a user. Sets of blocks, such as versions, contain indexes of the history.
 * No method modifies its arguments or this object.
 */
final class FieldHistory {
  private final List<Block> blocks;
  private final Set<Cid> excluded;
  private final List<Value> keys;
  private final Map<Cid, Integer> indexes = new HashMap<>();
  private final BitSet edits = new BitSet();
  private final BitSet resolutions = new BitSet();
  private final BitSet deletes = new BitSet();
  private final BitSet stubs = new BitSet();

  /** The writes that discard the earlier content of the field. */
  private final BitSet replacements = new BitSet();

  /** Classifies the blocks of a document, which must be in topological order. */
  FieldHistory(Path path, List<Block> blocks, Set<Cid> excluded) {
    this.blocks = blocks;
    this.excluded = excluded;
    this.keys = path.steps().stream().<Value>map(Value::of).toList();
    for (int i = 0; i < blocks.size(); i++) {
      indexes.put(blocks.get(i).cid(), i);
      stubs.set(i, blocks.get(i).isStub());
      if (!excluded.contains(blocks.get(i).cid())) {
        classify(i, Payload.of(blocks.get(i)));
      }
    }
  }

  private void classify(int block, Payload payload) {
    OptionalInt depth =
        payload.ops().stream().filter(this::writesField).mapToInt(op -> targetOf(op).size()).min();
    if (depth.isPresent()) {
      // The handler of a parent or a child of the field writes at another depth.
      boolean isResolution =
          payload.isPassive()
              && depth.getAsInt() == keys.size()
              && payload.ops().stream().noneMatch(FieldHistory::isRevertMarker);
      (isResolution ? resolutions : edits).set(block);
      replacements.set(block, payload.ops().stream().anyMatch(this::clearsField));
    }
    deletes.set(
        block, payload.ops().stream().anyMatch(op -> clearsField(op) && targetOf(op).isEmpty()));
  }

  private boolean clearsField(Op op) {
    return (op.kind() == OpKind.REMOVE || op.kind() == OpKind.CLEAR)
        && startsWith(keys, targetOf(op));
  }

  private boolean writesField(Op op) {
    List<Value> target = targetOf(op);
    return startsWith(target, keys) || (clearsField(op) && !target.isEmpty());
  }

  private static List<Value> targetOf(Op op) {
    List<Value> target = new ArrayList<>(DocumentHistory.keysOf(op.container()));
    if (op.kind() == OpKind.REMOVE) {
      target.add(op.values().get(0));
    }
    return target;
  }

  private static boolean startsWith(List<Value> path, List<Value> prefix) {
    return path.size() >= prefix.size() && path.subList(0, prefix.size()).equals(prefix);
  }

  /** Recognizes the markers of docs/spec/data.md#reverts, because an undo is also passive. */
  private static boolean isRevertMarker(Op op) {
    if (op.kind() == OpKind.REMOVE && op.values().get(0) instanceof Value.ByteString key) {
      String text = new String(key.bytes(), StandardCharsets.US_ASCII);
      return text.startsWith("pleachrv") || text.startsWith("pleachun");
    }
    return false;
  }

  BitSet currentVersion() {
    BitSet all = new BitSet();
    all.set(0, blocks.size());
    return all;
  }

  /** Returns a block and its ancestors. */
  BitSet versionOf(int block) {
    BitSet head = new BitSet();
    head.set(block);
    return withAncestors(head);
  }

  /**
   * Returns the version of an edit, or for a resolution the version of the merged writes. A
   * resolution may follow a delete that none of these writes had seen. The version lacks the blocks
   * that the writer had skipped, because a revoked block can take effect again.
   *
   * @param state the result of replaying {@link #versionOf} the write
   */
  BitSet versionSeenByUsers(int write, DocumentState state) {
    BitSet version = versionOf(write);
    List<Integer> events = indexesIn(version);
    if (resolutions.get(write)) {
      version.clear(write);
      version = withAncestors(writesIn(version));
    }
    for (int event = 0; event < events.size(); event++) {
      if (state.wasSkippedBy(events.size() - 1, event)) {
        version.clear(events.get(event));
      }
    }
    return version;
  }

  private BitSet withAncestors(BitSet heads) {
    BitSet version = copyOf(heads);
    for (int i = version.length() - 1; i >= 0; i--) {
      if (version.get(i)) {
        for (Cid parent : blocks.get(i).links()) {
          version.set(indexes.getOrDefault(parent, i));
        }
      }
    }
    return version;
  }

  BitSet writesIn(BitSet version) {
    return intersection(version, union(edits, resolutions));
  }

  /** Returns the writes that were deleted with the document, and then replaced by another write. */
  BitSet replacedAfterDelete(BitSet writes) {
    BitSet earlierDeletes = intersection(deletes, ancestorsOf(intersection(writes, replacements)));
    // A stub may write the field under a purged name.
    return intersection(union(writes, stubs), ancestorsOf(earlierDeletes));
  }

  private BitSet ancestorsOf(BitSet heads) {
    BitSet parents = new BitSet();
    for (int head : indexesIn(heads)) {
      blocks.get(head).links().stream()
          .filter(indexes::containsKey)
          .map(indexes::get)
          .forEach(parents::set);
    }
    return withAncestors(parents);
  }

  Set<Cid> writeIds() {
    return idsOf(union(edits, resolutions));
  }

  /** Returns the resolutions of a version on which no edit of the field depends. */
  BitSet uneditedResolutions(BitSet version) {
    BitSet unedited = intersection(version, resolutions);
    unedited.andNot(withAncestors(intersection(version, edits)));
    return unedited;
  }

  /**
   * Returns true if a version has unedited resolutions, and each of them has missed an edit or has
   * seen a block that the version lacks.
   */
  boolean hasOutdatedResolution(BitSet version) {
    BitSet unedited = uneditedResolutions(version);
    BitSet all = intersection(version, edits);
    return !unedited.isEmpty()
        && indexesIn(unedited).stream()
            .map(this::versionOf)
            .noneMatch(seen -> containsAll(seen, all) && containsAll(version, seen));
  }

  private static boolean containsAll(BitSet set, BitSet subset) {
    return intersection(set, subset).equals(subset);
  }

  /** Merges a version without the effects of the skipped blocks, and of ancestors that it lacks. */
  DocumentState replay(BitSet version, BitSet skipped) {
    Set<Cid> ineffective = new HashSet<>(excluded);
    BitSet all = withAncestors(version);
    BitSet lacking = copyOf(all);
    lacking.andNot(version);
    ineffective.addAll(idsOf(union(skipped, lacking)));
    List<Block> included = indexesIn(all).stream().map(blocks::get).toList();
    return DocumentHistory.replay(DocumentCrdt.MAP.empty(), included, ineffective);
  }

  private Set<Cid> idsOf(BitSet set) {
    return indexesIn(set).stream().map(i -> blocks.get(i).cid()).collect(Collectors.toSet());
  }

  private static List<Integer> indexesIn(BitSet set) {
    List<Integer> found = new ArrayList<>();
    for (int i = set.nextSetBit(0); i >= 0; i = set.nextSetBit(i + 1)) {
      found.add(i);
    }
    return found;
  }

  private static BitSet copyOf(BitSet set) {
    BitSet copy = new BitSet();
    copy.or(set);
    return copy;
  }

  static BitSet intersection(BitSet left, BitSet right) {
    BitSet result = copyOf(left);
    result.and(right);
    return result;
  }

  static BitSet union(BitSet left, BitSet right) {
    BitSet result = copyOf(left);
    result.or(right);
    return result;
  }

  /** Returns true if a block may write the field, but this device lacks the key of the block. */
  boolean hasUndecryptedBlock() {
    return blocks.stream()
        .filter(block -> !excluded.contains(block.cid()) && !block.isStub())
        .anyMatch(block -> block.payloadType() == Block.TYPE_SEALED && !block.isOpened());
  }
}
