package dev.pleach.crdt.internal.sequence;

import dev.pleach.crdt.internal.graph.Causality;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.function.LongPredicate;

/**
 * The identities of a text's letters, for what has to stay at a letter while others type. A text
 * does without them until somebody needs one.
 */
public final class TextIds {
  private final SequenceLog log;
  private final SequenceWalker walker;
  private final int startLength;

  /**
   * Begins with the first run of a text.
   *
   * @param startLength how long the text was before that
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

  /** The walker, which knows all runs so far. */
  private SequenceWalker walker() {
    walker.applyUntil(log.size(), SequenceWalker.Effect.NONE);
    return walker;
  }

  /** How many letters the text had before its first run; their ids are their indexes then. */
  public int startLength() {
    return startLength;
  }

  /** The letter that is shown at an index. */
  public int idAt(int index) {
    return walker().visibleIds().get(index);
  }

  /** The letters that the text has with some of its runs alone, in order. */
  public int[] leftBy(LongPredicate ops) {
    int[] all = walker().allIds();
    boolean[] isThere = new boolean[Arrays.stream(all).max().orElse(-1) + 1];
    Arrays.fill(isThere, 0, startLength, true);
    for (int entry = 0; entry < log.size(); entry++) {
      if (!ops.test(log.op(entry))) {
        continue;
      }
      if (log.kind(entry).inserts()) {
        int first = walker.idOf(entry, 0);
        Arrays.fill(isThere, first, first + log.length(entry), true);
      } else {
        int[] targets = walker.targetsOf(entry);
        for (int i = 0; i < targets.length; i += 2) {
          Arrays.fill(isThere, targets[i], targets[i] + targets[i + 1], false);
        }
      }
    }
    return Arrays.stream(all).filter(id -> isThere[id]).toArray();
  }

  /** The op that inserted a letter, which is not one of the start. */
  public long opOf(int id) {
    return walker().opOf(id);
  }

  /** The letter that an op inserted in this text. */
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

  /** How long the text was for the author of the op. */
  int lengthAt(long op) {
    return walker().lengthAt(op);
  }

  /** The letter that stood at an index for the author of the op. */
  public int idAt(long op, int index) {
    return walker().idAt(op, index);
  }

  /** The index of a letter now; of one that was deleted, that of what follows it. */
  int indexOf(int id) {
    return walker().visibleBefore(id, false);
  }

  /** The index behind a letter now; of one that was deleted, that of what follows it. */
  public int indexBehind(int id) {
    return walker().visibleBefore(id, true);
  }
}
