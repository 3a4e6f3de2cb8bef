package dev.pleach.docdb.internal.history;

import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Computes the value of a field from the edits of users, by a recursive three-way merge. A
 * resolution that no user has edited is not an input, so the resolution cannot compete with an
 * edit. Not thread-safe.
 */
final class FieldMerger {
  /** The number of replayed versions after which further bases are unknown. */
  private static final int REPLAYS_MAX = 256;

  /** A conflicting value, and a version that the writer of the value had seen. */
  private record Branch(Value value, BitSet version) {}

  /** Thrown if the result of the handler depends on an unknown base. */
  private static final class UnknownBaseException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnknownBaseException() {
      super(
          "the result of the handler depends on a base value that is purged or too costly to find;"
              + " write the field, or use Update.resolve");
    }
  }

  /**
   * The value of the field in a common version. A known base is empty if the field had no value.
   */
  private record Base(boolean isKnown, Optional<Value> value) {
    static final Base UNKNOWN = new Base(false, Optional.empty());
  }

  private final Path path;
  private final FieldHistory history;
  private final ValidatedConflictHandler handler;
  private final Map<BitSet, Base> bases = new HashMap<>();
  private int replays;

  FieldMerger(Path path, FieldHistory history, ValidatedConflictHandler handler) {
    this.path = path;
    this.history = history;
    this.handler = handler;
  }

  /** Returns the value that the field should have, or empty if a user has removed the field. */
  Optional<Value> merge() {
    BitSet version = history.currentVersion();
    return merge(version, replay(version, new BitSet()));
  }

  private Optional<Value> merge(BitSet version, DocumentState state) {
    List<Value> values = valuesIn(state);
    BitSet writes = history.writesIn(version);
    BitSet resolutions = history.uneditedResolutions(version);
    if (!resolutions.isEmpty() && (values.size() > 1 || history.hasOutdatedResolution(version))) {
      DocumentState edited = replay(version, resolutions);
      // After a purge, only the resolutions may still represent the edits that they have replaced.
      if (edited.snapshot().exists()
          && (!edited.lacksPurgedContent(path) || lacksOnlyReplacedContent(version, resolutions))) {
        values = valuesIn(edited);
        writes.andNot(resolutions);
      }
    }
    if (values.size() < 2) {
      return values.stream().findFirst();
    }
    List<Branch> writers = latestWriters(writes);
    List<Value> inputs = withoutReplacedLists(values, writers, version, writes);
    if (inputs.stream().anyMatch(FieldMerger::hasNullElement) && state.lacksPurgedContent(path)) {
      throw new IllegalStateException(
          "a conflicting list has purged elements; write the field, or use Update.resolve");
    }
    return branchesOf(inputs, writers).stream().reduce(this::mergePair).map(Branch::value);
  }

  /**
   * Removes the losing lists that a later write has replaced. An overridden delete restores such a
   * list, because the later write could only remove the elements that were visible.
   */
  private List<Value> withoutReplacedLists(
      List<Value> values, List<Branch> writers, BitSet version, BitSet writes) {
    BitSet replaced = history.replacedAfterDelete(writes);
    if (replaced.isEmpty()) {
      return values;
    }
    BitSet skipped = history.writesIn(version);
    skipped.andNot(writes);
    skipped.or(replaced);
    List<Value> remaining = valuesIn(replay(version, skipped));
    return values.stream()
        .filter(
            value ->
                value.equals(values.get(0))
                    || !(value instanceof Value.ListValue)
                    || remaining.contains(value)
                    || writers.stream().anyMatch(writer -> writer.value().equals(value)))
        .toList();
  }

  private boolean lacksOnlyReplacedContent(BitSet version, BitSet resolutions) {
    BitSet edits = history.writesIn(version);
    edits.andNot(resolutions);
    BitSet replaced = history.replacedAfterDelete(edits);
    return !replaced.isEmpty()
        && !replay(version, FieldHistory.union(replaced, resolutions)).lacksPurgedContent(path);
  }

  /** Returns true for a list that may have purged elements, which are read as null. */
  private static boolean hasNullElement(Value value) {
    return value instanceof Value.ListValue list && list.values().contains(Value.NULL);
  }

  private Branch mergePair(Branch ours, Branch theirs) {
    Base base = baseAt(FieldHistory.intersection(ours.version(), theirs.version()));
    return new Branch(
        base.isKnown()
            ? handler.merge(base.value(), ours.value(), theirs.value())
            : handler
                .mergeWithUnknownBase(ours.value(), theirs.value())
                .orElseThrow(UnknownBaseException::new),
        FieldHistory.union(ours.version(), theirs.version()));
  }

  /** Returns the concurrent writes that have caused a conflict, or nothing if they are unknown. */
  private List<Branch> latestWriters(BitSet writes) {
    List<Branch> writers = new ArrayList<>();
    BitSet superseded = new BitSet();
    for (int i = writes.length() - 1; i >= 0; i--) {
      if (!writes.get(i) || superseded.get(i)) {
        continue;
      }
      if (replays >= REPLAYS_MAX) {
        return List.of();
      }
      BitSet version = history.versionOf(i);
      DocumentState state = replay(version, new BitSet());
      List<Value> values = valuesIn(state);
      // A commit that only edits the winning value of a conflict has not caused the conflict.
      if (values.size() < 2) {
        superseded.or(version);
        BitSet seen = history.versionSeenByUsers(i, state);
        values.forEach(value -> writers.add(new Branch(value, seen)));
      }
    }
    return writers.size() < 2 ? List.of() : writers;
  }

  /**
   * Finds the writers of each value. A value that combines several writes, such as a set and an
   * increment, gets the version that all writers had seen.
   */
  private List<Branch> branchesOf(List<Value> values, List<Branch> writers) {
    BitSet common =
        writers.stream()
            .map(Branch::version)
            .reduce(FieldHistory::intersection)
            .orElseGet(BitSet::new);
    List<Branch> branches = new ArrayList<>();
    for (Value value : values) {
      List<Branch> matching = writers.stream().filter(one -> one.value().equals(value)).toList();
      if (!matching.isEmpty()) {
        branches.addAll(matching);
      } else if (branches.isEmpty() || !isUnchangedList(value, common)) {
        branches.add(new Branch(value, common));
      } else {
        branches.add(branches.get(0)); // The handler can still sort the visible list.
      }
    }
    return branches;
  }

  /**
   * Returns true for a list that equals the base. If users append to two equal resolutions, the
   * visible list gets all new elements, and the other list contains no edit.
   */
  private boolean isUnchangedList(Value value, BitSet common) {
    return value instanceof Value.ListValue && baseAt(common).value().equals(Optional.of(value));
  }

  private Base baseAt(BitSet version) {
    if (!bases.containsKey(version) && replays < REPLAYS_MAX) {
      bases.put(version, computeBase(version));
    }
    return bases.getOrDefault(version, Base.UNKNOWN);
  }

  private Base computeBase(BitSet version) {
    DocumentState state = replay(version, new BitSet());
    try {
      return state.lacksPurgedContent(path) ? Base.UNKNOWN : new Base(true, merge(version, state));
    } catch (UnknownBaseException _) {
      return Base.UNKNOWN;
    } catch (RuntimeException _) {
      // A handler that rejects the values of a former conflict can still merge the current values.
      return new Base(true, Optional.empty());
    }
  }

  private DocumentState replay(BitSet version, BitSet skipped) {
    replays++;
    return history.replay(version, skipped);
  }

  private List<Value> valuesIn(DocumentState state) {
    return state.snapshot().conflicts(path).stream().distinct().toList();
  }
}
