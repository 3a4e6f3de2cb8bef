package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.DocumentDeletes;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * An undoable edit: consecutive blocks that one author wrote to a document, with snapshots from
 * before and after them. This information is enough to revert the blocks with a new edit,
 * regardless of what other authors have written since. Immutable.
 *
 * <p>The editors passed to this class must come from {@link DocumentEditor#on(DocumentState,
 * Consumer)}, must have no ops yet, and must be used on the thread that owns them.
 */
public final class Reversible {
  private final DocumentSnapshot before;
  private final DocumentSnapshot after;
  private final Cid first;
  private final Cid last;

  /** The Lamport number at which the original edit starts. An undo or redo inherits the number. */
  private final long originalStart;

  /** True if the edit reverted an original edit or a redo, so that reverting it is a redo. */
  private final boolean isUndo;

  private Reversible(
      DocumentSnapshot before,
      DocumentSnapshot after,
      Cid first,
      Cid last,
      long originalStart,
      boolean isUndo) {
    this.originalStart = originalStart;
    this.isUndo = isUndo;
    this.before = before;
    this.after = after;
    this.first = first;
    this.last = last;
  }

  /** The state of a document before an edit. */
  public static final class Start {
    private final DocumentSnapshot before;
    private final int eventCount;
    private Consumer<Causality> onMerged = any -> {};
    private OptionalLong originalStart = OptionalLong.empty();
    private boolean isUndo;

    private Start(DocumentEditor editor) {
      editor.sealEarlierEdits();
      before = editor.state().snapshot();
      eventCount = editor.state().eventCount();
    }

    /**
     * Returns the edit that was written since this start, or an empty optional if nothing was
     * written.
     *
     * @param editor a later editor of the same document; no block of another author may have been
     *     merged in between
     */
    public Optional<Reversible> end(DocumentEditor editor) {
      editor.sealEarlierEdits();
      Events<?> events = editor.events();
      int count = editor.state().eventCount();
      if (count <= eventCount) {
        return Optional.empty();
      }
      onMerged.accept(editor.state().causality());
      DocumentSnapshot after = editor.state().snapshot();
      return Optional.of(
          new Reversible(
              before,
              after,
              events.id(eventCount),
              events.id(count - 1),
              originalStart.orElse(events.lamport(eventCount)),
              isUndo));
    }
  }

  /**
   * Maps the characters and numbers that an undo restored in one document to their originals, so
   * that earlier edits of the originals can be undone too. Not thread-safe: use it only on the
   * thread that owns the document.
   */
  public static final class Copies {
    private final Map<Long, Long> originals = new HashMap<>();

    /**
     * Maps the fingerprint of each increment that has restored a number to the Lamport number of
     * the edit that first created the number. The increment is a copy of all increments that the
     * author made in between.
     */
    private final Map<Long, Long> incrementStarts = new HashMap<>();

    /**
     * The authors of the undone edits and of the undos. A device gets a new author id when it
     * evicts a collection.
     */
    private final Set<AuthorId> localAuthors = new HashSet<>();

    /** Creates an empty mapping. */
    public Copies() {}

    boolean isLocalAuthor(AuthorId author) {
      return localAuthors.contains(author);
    }

    /** Returns the fingerprint of the original of a copy, or the argument if it is not a copy. */
    long original(long copy) {
      return originals.getOrDefault(copy, copy);
    }

    /** Returns true if an increment is a copy of those of the earlier edit at a Lamport number. */
    boolean restoresIncrementsAt(long increment, long lamport) {
      return incrementStarts.getOrDefault(increment, Long.MAX_VALUE) <= lamport;
    }
  }

  /** Starts recording the edit that the editor is about to write. */
  public static Start start(DocumentEditor editor) {
    return new Start(editor);
  }

  /**
   * Returns an edit from the history of a document, for {@link #revert}.
   *
   * @param before the state without the blocks from {@code first} to {@code last}
   * @param after a later snapshot of the same {@link DocumentState}, with those blocks
   */
  public static Reversible of(
      DocumentSnapshot before, DocumentSnapshot after, Block first, Block last) {
    return new Reversible(before, after, first.cid(), last.cid(), first.lamport(), false);
  }

  /**
   * Writes the ops that revert this edit like {@link #undo}, but also preserves the later edits of
   * the same author. Writes nothing if an earlier call has reverted one of the blocks.
   *
   * @return the start of the reverting edit
   */
  public Start revert(DocumentEditor editor) {
    Start start = new Start(editor);
    Events<?> events = editor.events();
    int from = events.find(first).orElse(-1);
    int to = events.find(last).orElse(-1);
    if (from < 0
        || to < 0
        || RevertMarker.REVERT.coversAny(events, from, to)
        || RevertMarker.UNDO.coversAny(events, from, to)) {
      return start;
    }
    // A delete must end with its clear op, so it has no marker. An equal document may be a later
    // insert.
    if (!before.exists()
        && IntStream.range(to + 1, events.size())
            .anyMatch(
                event ->
                    events.op(event) instanceof Payload later
                        && DocumentDeletes.isDelete(later.ops()))) {
      return start;
    }
    OpWriter out = new OpWriter(editor);
    newMerge(
            editor,
            out,
            new UndoContext(editor.state(), from, to, new Copies(), false),
            events.op(from) instanceof Payload step && step.isPassive())
        .mergeDocument(after, before, start.before);
    mark(RevertMarker.REVERT, editor, out);
    return start;
  }

  private UndoMerge newMerge(
      DocumentEditor editor, OpWriter out, UndoContext context, boolean isRedo) {
    IncrementUndo increments = new IncrementUndo(editor.state(), out);
    if (editor.block().followsCurrentRules && editor.state().snapshot().exists()) {
      editor.passive();
      increments.cancel(context.first, context.last);
    }
    return new UndoMerge(out, context, increments, isRedo, editor.block().followsCurrentRules);
  }

  private void mark(RevertMarker marker, DocumentEditor editor, OpWriter out) {
    boolean keepsDocument = before.exists() || !DocumentDeletes.isDelete(editor.block().ops());
    if (keepsDocument && before.rootType() == ContainerType.MAP && !editor.isEmpty()) {
      out.root().emitValue(OpKind.REMOVE, marker.of(first, last));
    }
  }

  /** Returns true if this edit changed the value of the document. Marks are ignored. */
  public boolean changesValue() {
    return before.exists() != after.exists() || !before.root().value().equals(after.root().value());
  }

  /**
   * Combines this edit and the next edit into one. Returns an empty optional if something else was
   * written between them.
   */
  @SuppressWarnings("ReferenceEquality") // snapshots share the root until a change
  public Optional<Reversible> joined(Reversible next) {
    return after.root() == next.before.root()
        ? Optional.of(
            new Reversible(
                before,
                next.after,
                first,
                next.last,
                Math.min(originalStart, next.originalStart),
                isUndo && next.isUndo))
        : Optional.empty();
  }

  /**
   * Writes the ops that revert this edit. The author's later edits must already be reverted, so all
   * other changes since this edit come from other authors and are preserved:
   *
   * <ul>
   *   <li>A value is restored unless another author has written it since. If a concurrent write
   *       lost against the value, that write is restored instead. An increment of a number is
   *       subtracted.
   *   <li>Characters, marks, set members, list elements and tree nodes are inserted, moved and
   *       removed among those of other authors. Content that another author removed is not
   *       restored.
   *   <li>A text that is restored entirely becomes a string with its marks, and a counter becomes a
   *       number. The result is a single value, which is not merged with concurrent writes.
   *   <li>A document, element, node or string that another author has written into is not removed.
   * </ul>
   *
   * <p>Nothing is written if the document does not contain the blocks of this edit, for example
   * because the document was erased, or if one of the blocks is already reverted.
   *
   * @param copies the mapping that is shared by all undo operations on this document
   * @return the start of the reverting edit; the caller must end it, and the result can be reverted
   *     in turn
   */
  public Start undo(DocumentEditor editor, Copies copies) {
    Start start = new Start(editor);
    start.isUndo = !isUndo;
    start.originalStart = OptionalLong.of(originalStart);
    OptionalInt from = editor.events().find(first);
    OptionalInt to = editor.events().find(last);
    if (from.isPresent()
        && to.isPresent()
        && !RevertMarker.REVERT.coversAny(editor.events(), from.getAsInt(), to.getAsInt())) {
      OpWriter out = new OpWriter(editor);
      UndoContext context =
          new UndoContext(editor.state(), from.getAsInt(), to.getAsInt(), copies, true);
      copies.localAuthors.add(editor.events().author(to.getAsInt()));
      newMerge(editor, out, context, isUndo).mergeDocument(after, before, start.before);
      mark(RevertMarker.UNDO, editor, out);
      start.onMerged =
          causality -> {
            int event = causality.events().size() - 1;
            copies.localAuthors.add(causality.events().author(event));
            context.copied.forEach(
                (op, write) ->
                    copies.originals.put(causality.fingerprint(out.op(op, event)), write));
            context.restoredIncrements.forEach(
                op ->
                    copies.incrementStarts.put(
                        causality.fingerprint(out.op(op, event)), originalStart));
          };
    }
    return start;
  }
}
