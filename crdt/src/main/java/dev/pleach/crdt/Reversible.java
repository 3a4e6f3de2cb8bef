package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.DocumentDeletes;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.InternalApi;
import dev.pleach.dag.block.Block;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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

  /**
   * The number of events after the edit, which are the edit and its past, or 0 if the number is
   * unknown.
   */
  private final int eventCount;

  /** Null for an edit from the history. */
  private final @Nullable Written written;

  /** The payloads of the edit. They are retained because a purge may blank the stored ones. */
  private record Written(Cid block, Payload payload, @Nullable Written previous) {}

  private Reversible(
      DocumentSnapshot before,
      DocumentSnapshot after,
      Cid first,
      Cid last,
      int eventCount,
      @Nullable Written written) {
    this.before = before;
    this.after = after;
    this.first = first;
    this.last = last;
    this.eventCount = eventCount;
    this.written = written;
  }

  /** The state of a document before an edit. */
  public static final class Start {
    private DocumentSnapshot before;
    private int eventCount;
    private Consumer<AuthorId> onWritten = _ -> {};

    private Start(DocumentEditor editor) {
      editor.sealEarlierEdits();
      before = editor.state().snapshot();
      eventCount = editor.state().eventCount();
      editor.onRestart(
          () -> {
            before = editor.state().snapshot();
            eventCount = editor.state().eventCount();
          });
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
      onWritten.accept(events.author(count - 1));
      Written written = null;
      for (int event = eventCount; event < count; event++) {
        written = new Written(events.id(event), (Payload) events.op(event), written);
      }
      return Optional.of(
          new Reversible(
              before,
              editor.state().snapshot(),
              events.id(eventCount),
              events.id(count - 1),
              count,
              written));
    }
  }

  /**
   * The state that the undos of one user share in one document. Not thread-safe: use it only on the
   * thread that owns the document.
   */
  public static final class Copies {
    /**
     * The authors whose copies of list elements an undo follows. A device gets a new author id when
     * it evicts a collection.
     */
    private final Set<AuthorId> localAuthors = new HashSet<>();

    /** The undone blocks that had changed nothing, so that no block records their undo. */
    private final Set<Cid> emptyEdits = new HashSet<>();

    /** Creates the state before the first undo. */
    public Copies() {}
  }

  /**
   * Declares that an edit has only written values of an earlier version again, so that the edits up
   * to that version can still be undone.
   *
   * @hidden
   */
  @InternalApi
  public static void markRewrite(DocumentEditor editor, Cid version) {
    if (!editor.isEmpty() && !DocumentDeletes.isDelete(editor.block().ops())) {
      editor.block().emit(Path.ROOT, RevertMarker.rewriteOf(version));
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
    return new Reversible(before, after, first.cid(), last.cid(), 0, null);
  }

  /**
   * Writes the ops that revert this edit like {@link #undo}. Reads the whole history.
   *
   * @return the start of the reverting edit
   */
  public Start revert(DocumentEditor editor) {
    Start start = new Start(editor);
    List<Integer> step = EditIndex.eventsOf(editor.events(), first, last);
    if (!step.isEmpty()) {
      writeInverse(
          editor, new OtherEdits(editor.state(), new EditIndex(), step, 0, _ -> true), false);
    }
    return start;
  }

  private void writeInverse(DocumentEditor editor, OtherEdits others, boolean isUndo) {
    Map<Cid, Payload> payloads = new HashMap<>();
    for (Written one = written; one != null; one = one.previous) {
      payloads.put(one.block, one.payload);
    }
    Events<?> events = editor.events();
    if (others.step.get(0) < events.size() - 1) {
      editor.state().mergeDeferredDelete(); // The inverse depends on the deletes after its step.
    }
    StepOps ops = new StepOps();
    for (int event : others.step) {
      Payload payload = payloads.get(events.id(event));
      ops.add(
          editor.state(), event, (payload == null ? (Payload) events.op(event) : payload).ops());
    }
    if (others.step.stream().anyMatch(events::counts) && !others.isStepReverted()) {
      new DocumentInverse(
              new Inverse(editor.useCurrentRules(), others, new RevertMarker(isUndo, first, last)),
              ops,
              before,
              after)
          .write();
    }
  }

  /** Returns true if this edit changed the value of the document. Marks are ignored. */
  public boolean changesValue() {
    return before.exists() != after.exists() || !before.root().value().equals(after.root().value());
  }

  /**
   * Returns true if this edit has only undone a delete that a concurrent edit had overridden.
   *
   * @hidden
   */
  @InternalApi
  public boolean isRedundantOverride() {
    return written != null
        && written.previous != null
        && DeleteOverride.isOverride(written.previous.payload)
        && !changesValue();
  }

  /**
   * Returns true if the {@linkplain #joined combination} with the next edit would include a delete
   * of the original document, or the undo of a delete. Only a separate delete is undone without a
   * copy.
   *
   * @hidden
   */
  @InternalApi
  public boolean mustStayApartFrom(Reversible next) {
    return before.exists()
        ? !after.exists() || !next.after.exists()
        : written != null
            && written.previous != null
            && DeleteOverride.isOverride(written.previous.payload);
  }

  /**
   * Combines this edit and the next edit into one. Returns an empty optional if something else was
   * written between them.
   */
  @SuppressWarnings("ReferenceEquality") // snapshots share the root until a change
  public Optional<Reversible> joined(Reversible next) {
    if (after.root() != next.before.root()) {
      return Optional.empty();
    }
    Written all = written;
    for (Written one = next.written; one != null; one = one.previous) {
      all = new Written(one.block, one.payload, all);
    }
    return Optional.of(new Reversible(before, next.after, first, next.last, next.eventCount, all));
  }

  /**
   * Writes the ops that revert this edit. All later edits that are not themselves reverted are
   * preserved:
   *
   * <ul>
   *   <li>A value is restored unless another author has written it since. If a concurrent write
   *       lost against the value, that write is restored instead. An increment of a number is
   *       subtracted.
   *   <li>Characters, marks, set members, list elements and tree nodes are inserted, moved and
   *       removed among those of other authors. Content that another author removed is not
   *       restored.
   *   <li>A value that was set as a whole is restored as a whole, with its type.
   *   <li>A document, element, node or string that another author has written into is not removed.
   * </ul>
   *
   * <p>Nothing is written if the document does not contain the blocks of this edit, for example
   * because the document was erased, or if one of the blocks is already reverted.
   *
   * @param copies the state that is shared by all undo operations on this document
   * @return the start of the reverting edit; the caller must end it, and the result can be reverted
   *     in turn
   */
  public Start undo(DocumentEditor editor, Copies copies) {
    Start start = new Start(editor);
    Events<?> events = editor.events();
    List<Integer> step = EditIndex.eventsOf(events, first, last);
    if (step.isEmpty()) {
      return start;
    }
    int lastEvent = step.get(step.size() - 1);
    copies.localAuthors.add(events.author(lastEvent));
    start.onWritten = copies.localAuthors::add;
    // After a reload, concurrent events may have lower numbers than this edit.
    int from = lastEvent + 1 == eventCount ? eventCount : 0;
    OtherEdits others =
        new OtherEdits(
            editor.state(), editor.state().editIndex(), step, from, copies.localAuthors::contains);
    copies.emptyEdits.forEach(block -> events.find(block).ifPresent(others::markUndone));
    writeInverse(editor, others, true);
    if (editor.isEmpty() && !changesValue()) {
      step.forEach(event -> copies.emptyEdits.add(events.id(event)));
    }
    return start;
  }
}
