package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.IntList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/**
 * Assigns stable ids to the characters of a text, for marks and cursors that must stay at a
 * character while other authors type. A text creates the ids only when they are first needed.
 */
public final class TextIds {
  private final SequenceLog log;
  private final SequenceWalker walker;
  private int startLength;
  private SequenceWalker.Effect listener = SequenceWalker.Effect.NONE;

  /**
   * Creates the ids, starting from the first run of a text.
   *
   * @param startLength the length of the text before the first run
   */
  public TextIds(SequenceLog log, Causality causality, int startLength) {
    this.log = log;
    this.startLength = startLength;
    walker = new SequenceWalker(log, causality, 0, startLength);
  }

  public TextIds(TextIds original, SequenceLog log, Causality causality) {
    this.log = log;
    startLength = original.startLength;
    walker = new SequenceWalker(original.walker, log, causality);
  }

  /** Returns the walker, after applying all runs so far. */
  private SequenceWalker walker() {
    walker.applyUntil(log.size(), listener);
    return walker;
  }

  /**
   * Returns the number of characters that the text had before its first run. The ids of these
   * characters are their initial indexes.
   */
  public int startLength() {
    return startLength;
  }

  /** Returns the ids of the visible characters, in text order. */
  public IntList visibleIds() {
    return walker().visibleIds();
  }

  /** Returns the id of the visible character at an index. */
  public int idAt(int index) {
    return walker().visibleIdAt(index);
  }

  /**
   * Returns, in text order, the ids of the characters that remain if only the matching runs are
   * applied.
   */
  public int[] remainingAfter(LongPredicate ops) {
    int[] all = walker().allIds();
    boolean[] isPresent = new boolean[Arrays.stream(all).max().orElse(-1) + 1];
    Arrays.fill(isPresent, 0, startLength, true);
    for (int entry = 0; entry < log.size(); entry++) {
      if (!ops.test(log.op(entry))) {
        continue;
      }
      if (log.kind(entry).inserts()) {
        int first = walker.idOf(entry, 0);
        Arrays.fill(isPresent, first, first + log.length(entry), true);
      } else {
        int[] targets = walker.targetsOf(entry);
        for (int i = 0; i < targets.length; i += 2) {
          Arrays.fill(isPresent, targets[i], targets[i] + targets[i + 1], false);
        }
      }
    }
    return Arrays.stream(all).filter(id -> isPresent[id]).toArray();
  }

  /**
   * Returns the op that inserted a character. The character must not be part of the initial text.
   */
  public long opOf(int id) {
    return walker().opOf(id);
  }

  /**
   * Returns the ascending ids of the characters that some events have inserted, or have deleted.
   */
  public int[] editedBy(List<Integer> events, boolean isInserted) {
    IntList ids = new IntList();
    for (int event : events) {
      log.forEachOf(
          event,
          entry -> {
            if (log.kind(entry).inserts() == isInserted) {
              int[] runs =
                  isInserted
                      ? new int[] {walker().idOf(entry, 0), log.length(entry)}
                      : walker().targetsOf(entry);
              for (int i = 0; i < runs.length; i += 2) {
                IntStream.range(runs[i], runs[i] + runs[i + 1]).forEach(ids::add);
              }
            }
          });
    }
    int[] sorted = ids.toArray();
    Arrays.sort(sorted);
    return sorted;
  }

  /** Returns the id of the character that an op inserted into this text. */
  public OptionalInt idOf(long op) {
    int entry = log.atOrBefore(op);
    boolean isInserted =
        entry >= 0
            && log.kind(entry) == SequenceLog.Kind.INSERT
            && op - log.op(entry) < log.length(entry);
    return isInserted
        ? OptionalInt.of(walker().idOf(entry, (int) (op - log.op(entry))))
        : OptionalInt.empty();
  }

  /** Returns the length of the text that the author of the op saw. */
  public int lengthAt(long op) {
    return walker().lengthAt(op);
  }

  /** Returns the id of the character that the author of the op saw at an index. */
  public int idAt(long op, int index) {
    return walker().idAt(op, index);
  }

  /**
   * Returns the current index of a character. For a deleted character, returns the index of the
   * next visible character.
   */
  public int indexOf(int id) {
    return walker().visibleBefore(id, false);
  }

  /**
   * Returns the current index after a character. For a deleted character, returns the index of the
   * next visible character.
   */
  public int indexAfter(int id) {
    return walker().visibleBefore(id, true);
  }

  /** Returns the ids of the visible and hidden characters, in text order. */
  int[] allIds() {
    return walker().allIds();
  }

  /** Sets the listener for the runs that are applied from now on. */
  void setListener(SequenceWalker.Effect effect) {
    listener = effect;
  }

  /** Returns the number of visible characters, or of all characters that were ever inserted. */
  public int length(boolean includesHidden) {
    return walker().length(includesHidden);
  }

  /**
   * Returns the number of visible and hidden characters before a character. Applies no run, so the
   * listener may call this method.
   */
  public int indexAmongAll(int id) {
    return walker.indexAmongAll(id);
  }

  void transfer(StateCodec codec) {
    startLength = codec.transfer(startLength);
    (codec.isReading() ? walker : walker()).transfer(codec);
  }
}
