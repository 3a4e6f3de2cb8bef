package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.Ints;
import dev.pleach.crdt.internal.payload.ShortRun;
import dev.pleach.crdt.internal.sequence.Marks;
import dev.pleach.crdt.internal.sequence.Rope;
import dev.pleach.crdt.internal.sequence.SequenceLog;
import dev.pleach.crdt.internal.sequence.SequenceWalker;
import dev.pleach.crdt.internal.sequence.TextIds;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A text: the text itself and the log of its runs. Ids exist only while histories are being merged.
 *
 * <p>A run that has everything so far in its past is applied as it is, and the version before it is
 * remembered as critical. Any other run needs a walker. It starts at the latest version that is
 * still critical, that is, one before which the new run knows everything. It is kept for a while:
 * where people type at the same time there may be no critical version for long.
 *
 * <p>The last streak of the log is applied when it has ended, or when somebody needs the text.
 */
public final class TextContainer extends SequenceContainer {
  /** A walker may start so many entries too early: fewer versions are remembered. */
  private static final int APART = 8;

  private static final int ALL = Integer.MAX_VALUE;

  /** Characters; room for more, as a pasted file needs it, is given back. */
  private static final int ROOM_KEPT = 1_024;

  private final Rope rope;

  /**
   * Entries with a critical version before them, ascending, and the length of the text there. None
   * is behind one that is skipped: from there on indexes count what the text does not show.
   */
  private final Ints starts;

  private final Ints lengths;
  private @Nullable SequenceWalker walker;

  /** Made when a mark or cursor first needs them. */
  private @Nullable TextIds ids;

  private @Nullable Marks marks;

  /** The op of the last entry; -1 at the start. */
  private long last = -1;

  /** The first entry that the last one does not know; {@link #ALL} if it knows all before it. */
  private int beside = ALL;

  /** The first entry that is not applied; it and those behind it are of one streak. */
  private int settled;

  /** How many entries there are before the first one that they do not know. */
  private int knownToOpen;

  /** What they insert. */
  private final StringBuilder gathered = new StringBuilder(0);

  TextContainer(Causality causality) {
    this(causality, "", -1);
  }

  /**
   * Makes a text that began as a string, for all who ever edit it.
   *
   * @param writtenBy the event that wrote the string; -1 if it is empty
   */
  TextContainer(Causality causality, String string, int writtenBy) {
    super(ContainerType.TEXT, causality);
    rope = new Rope();
    starts = new Ints();
    lengths = new Ints();
    log.startWith(writtenBy);
    if (log.isStartSkipped()) {
      starts.add(0);
      lengths.add(string.codePointCount(0, string.length()));
    } else if (!string.isEmpty()) {
      rope.insert(0, new StringBuilder(string), string.codePointCount(0, string.length()));
    }
  }

  private TextContainer(TextContainer original, Causality causality) {
    super(original, causality);
    rope = original.rope.copy();
    starts = original.starts.copy();
    lengths = original.lengths.copy();
    settled = original.settled;
    knownToOpen = original.knownToOpen;
    last = original.last;
    beside = original.beside;
    SequenceWalker current = original.walker;
    walker = current == null ? null : new SequenceWalker(current, log, causality);
    if (original.marks != null) {
      ids = new TextIds(original.ids(), log, causality);
      marks = original.marks.copy(causality, ids);
    }
  }

  @Override
  public Container copy(Causality ofCopy) {
    settle();
    return new TextContainer(this, ofCopy);
  }

  /** True for the kinds that edit a text. */
  static boolean knows(int kind) {
    return kind == OpKind.INSERT_TEXT
        || kind == OpKind.DELETE
        || kind == OpKind.DELETE_BACKWARD
        || kind == OpKind.MARK;
  }

  @Override
  boolean applyContent(long first, Op run) {
    if (run.kind() == OpKind.INSERT_TEXT) {
      enter(SequenceLog.Kind.INSERT, first, run.position(), run.length(), run.text());
    } else if (run.kind() == OpKind.MARK && causality.counts(first)) {
      marks().add(first, run);
    }
    return knows(run.kind());
  }

  private Marks marks() {
    Marks known = marks;
    if (known == null) {
      known = new Marks(causality, ids());
      marks = known;
    }
    return known;
  }

  public TextIds ids() {
    TextIds known = ids;
    if (known == null) {
      known = new TextIds(log, causality, lengths.size() == 0 ? rope.length() : lengths.get(0));
      ids = known;
    }
    return known;
  }

  /** Applies a run that was read from a short form, as {@link #apply(long, Op)} does. */
  public void apply(long first, ShortRun run) {
    long before = last;
    if (run.kind() == OpKind.INSERT_TEXT) {
      enter(SequenceLog.Kind.INSERT, first, run.position(), run.length(), run.text());
    } else {
      delete(first, run.kind(), run.position(), run.length());
    }
    if (log.size() - settled > 1) {
      touches.goOn(before, first, causality);
    } else if (causality.counts(first)) {
      touches.add(first, true, causality);
    }
    changed();
  }

  @Override
  void enter(SequenceLog.Kind kind, long first, int position, int length, String text) {
    boolean isOpen = log.size() > settled;
    if (!isOpen || !log.join(kind, first, position, length)) {
      settle();
      knownToOpen = known(first);
      beside = knownToOpen == log.size() ? ALL : knownToOpen;
      if (isOpen || !log.join(kind, first, position, length)) {
        log.add(kind, first, position, length);
      }
    }
    last = first;
    if (text.length() == 1) {
      gathered.append(text.charAt(0));
    } else if (kind == SequenceLog.Kind.INSERT) {
      gathered.append(text);
    } else if (kind == SequenceLog.Kind.CLEAR) {
      settle(); // whether it counts may change
    }
  }

  /** Brings all that was entered into the text. */
  public void settle() {
    int entry = settled;
    int end = log.size();
    if (entry == end) {
      return;
    }
    settled = end;
    if (knownToOpen == entry && log.firstSkipped() > entry) {
      if (walker != null && walker.nextEntry() - walker.firstEntry() < entry - walker.nextEntry()) {
        walker = null;
      }
      if (starts.size() == 0 || entry - starts.last() >= APART) {
        starts.add(entry);
        lengths.add(rope.length());
      }
      applyDirectly(log.kind(entry), log.position(entry, end), log.length(entry, end));
    } else {
      walkerFrom(Math.min(knownToOpen, log.firstSkipped()), entry)
          .applyUntil(end, new Merge(rope, gathered));
    }
    gathered.setLength(0);
    if (gathered.capacity() > ROOM_KEPT) {
      gathered.trimToSize();
    }
  }

  /** How many entries there are before the first one that the op does not know. */
  private int known(long op) {
    if (causality.deletes().areContested() || causality.skips().areSaid()) {
      return 0;
    }
    boolean goesOn =
        last >= 0 && (beside == ALL ? causality.isPast(last, op) : causality.goesOn(op, last));
    return goesOn ? Math.min(beside, log.size()) : log.firstBeside(op, log.size());
  }

  private void applyDirectly(SequenceLog.Kind kind, int position, int length) {
    int start = Math.min(position, rope.length());
    switch (kind) {
      case INSERT -> rope.insert(start, gathered, length);
      case DELETE -> rope.delete(start, Math.min(length, rope.length() - start));
      case CLEAR -> rope.clear();
      case MOVE_FROM, MOVE_TO -> throw new IllegalStateException("a text has no elements to move");
    }
  }

  /**
   * A walker that stands before the entry and started where all before {@code known} was critical:
   * the one there is or a new one, whichever has less to catch up with.
   */
  private SequenceWalker walkerFrom(int known, int entry) {
    SequenceWalker current = walker;
    if (starts.size() == 0) {
      starts.add(0);
      lengths.add(rope.length());
    }
    while (starts.last() > known) {
      starts.removeLast();
      lengths.removeLast();
    }
    if (current == null || current.firstEntry() > known || current.nextEntry() < known) {
      int start = starts.last();
      if (current == null || current.firstEntry() > known || current.nextEntry() < start) {
        current = new SequenceWalker(log, causality, start, lengths.last());
        walker = current;
      }
    }
    current.applyUntil(entry, SequenceWalker.Effect.NONE);
    return current;
  }

  @Override
  boolean hasContent() {
    settle();
    return rope.length() > 0;
  }

  @Override
  long greatestBelow() {
    return -1;
  }

  @Override
  Node build() {
    settle();
    return marks == null
        ? new Node.OfText(rope.toString(), List.of(), List.of())
        : new Node.OfText(rope.toString(), marks.spans(rope.length()), marks.behind(rope.length()));
  }

  /** Brings what an op does into the text. */
  private record Merge(Rope rope, StringBuilder text) implements SequenceWalker.Effect {
    @Override
    public void inserted(int index, int id, int length) {
      rope.insert(index, text, length);
    }

    @Override
    public void deleted(int index, int id, int length) {
      rope.delete(index, length);
    }
  }
}
