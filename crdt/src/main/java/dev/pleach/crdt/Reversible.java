package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Cid;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * Blocks that one author has written to a document in a row, with what it showed before and after:
 * enough to take them back by a new edit, whatever others have written since. Immutable.
 *
 * <p>Editors are those of {@link DocumentEditor#on(DocumentState, Consumer)}, without ops yet, and
 * are used on the thread that owns them.
 */
public final class Reversible {
  private final DocumentSnapshot before;
  private final DocumentSnapshot after;
  private final Cid first;
  private final Cid last;

  private Reversible(DocumentSnapshot before, DocumentSnapshot after, Cid first, Cid last) {
    this.before = before;
    this.after = after;
    this.first = first;
    this.last = last;
  }

  /** A document as it was before an edit. */
  public static final class Start {
    private final DocumentSnapshot before;
    private final int eventCount;
    private Consumer<Causality> merged = any -> {};

    private Start(DocumentEditor editor) {
      before = editor.state().snapshot();
      eventCount = editor.state().eventCount();
    }

    /**
     * Returns what was written since; empty if nothing was.
     *
     * @param editor a later one of the same document; no block of others has come in between
     */
    public Optional<Reversible> end(DocumentEditor editor) {
      Events<?> events = editor.events();
      int count = editor.state().eventCount();
      if (count <= eventCount) {
        return Optional.empty();
      }
      merged.accept(editor.state().causality());
      DocumentSnapshot after = editor.state().snapshot();
      return Optional.of(
          new Reversible(before, after, events.id(eventCount), events.id(count - 1)));
    }
  }

  /**
   * Which letters and numbers of one document were put back, so that earlier edits of them can be
   * taken back too. For the thread that owns the document.
   */
  public static final class Copies {
    private final Map<Long, Long> originals = new HashMap<>();

    /** Begins without any. */
    public Copies() {}

    /** By fingerprints, what something is a copy of, or else itself. */
    long original(long copy) {
      return originals.getOrDefault(copy, copy);
    }
  }

  /** Begins with what an editor is about to write. */
  public static Start start(DocumentEditor editor) {
    return new Start(editor);
  }

  /** Returns true if the document has another value after this than before; marks aside. */
  public boolean changesValue() {
    return before.exists() != after.exists() || !before.root().value().equals(after.root().value());
  }

  /** Returns this and the next as one, unless something else was written between them. */
  @SuppressWarnings("ReferenceEquality") // a snapshot shares its root with the next until a change
  public Optional<Reversible> joined(Reversible next) {
    return after.root() == next.before.root()
        ? Optional.of(new Reversible(before, next.after, first, next.last))
        : Optional.empty();
  }

  /**
   * Writes what takes this back. The author's later edits have been taken back before, so what else
   * has changed since is of others, and stays:
   *
   * <ul>
   *   <li>A value is put back unless others have written it since. If a concurrent write has lost
   *       against it, that one is written instead. What was added to a number is subtracted.
   *   <li>Letters, marks, members, elements and nodes are put in, moved and taken out among those
   *       of others. What others have taken out does not come back.
   *   <li>A text that comes back as a whole is a string with its marks, a counter a number: one
   *       value, which does not join what is written concurrently.
   *   <li>A document, element, node or string that others have written into is not taken out.
   * </ul>
   *
   * <p>Nothing is written to a document that lacks these blocks, as one does that was erased, or
   * whose history was forgotten.
   *
   * @param copies the same for all that is taken back of this document
   * @return the start of this edit, which is to be ended; that can be taken back in turn
   */
  public Start undo(DocumentEditor editor, Copies copies) {
    Start start = new Start(editor);
    OptionalInt from = editor.events().find(first);
    OptionalInt to = editor.events().find(last);
    if (from.isPresent() && to.isPresent()) {
      OpWriter out = new OpWriter(editor);
      Since since = new Since(editor.state(), from.getAsInt(), to.getAsInt(), copies);
      new Undo(out, since).document(after, before, start.before);
      start.merged =
          causality -> {
            int event = causality.events().size() - 1;
            since.copied.forEach(
                (op, write) ->
                    copies.originals.put(causality.fingerprint(out.op(op, event)), write));
          };
    }
    return start;
  }
}
