package dev.pleach.crdt;

/**
 * Carries what a document shows into another one, without its history.
 *
 * <p>The editor has no ops yet and is made by {@link DocumentEditor#on(DocumentState,
 * java.util.function.Consumer)}, so that what is large goes on in further blocks; one for a single
 * block refuses what does not fit. It is only finished afterwards: it does not see what was written
 * here. For the thread that owns the editor.
 */
public final class Transcript {
  private Transcript() {}

  /**
   * Writes a state into an empty document, which then shows the same values and marks. What is not
   * shown stays behind: deleted letters, former values, removed nodes, the losers of conflicts.
   *
   * <p>Others may write the same at the same time: maps, sets and trees join, and of two values or
   * lists one shows, with the other as a conflict; the elements of a list beyond its first 60,000
   * show twice. Texts become strings, which are typed into and marked as texts are, and counters
   * become numbers, so that one of two shows. The root keeps its type, and so does an empty text.
   *
   * @throws IllegalArgumentException if the roots are of different types
   */
  public static void writeOnce(DocumentSnapshot state, DocumentEditor editor) {
    write(state, editor, true);
  }

  /** Unless it is once, texts and counters keep their types, as where {@link #redo} copies them. */
  static void write(DocumentSnapshot state, DocumentEditor editor, boolean isOnce) {
    ContainerType root = editor.block().root.type;
    if (state.rootType() != root) {
      throw new IllegalArgumentException(
          "a " + state.rootType() + " is not written into a " + root + "; make one of its type");
    }
    if (state.exists()) {
      OpWriter out = new OpWriter(editor);
      new NodeCopy(out, isOnce).fill(out.root(), state.root());
    }
  }

  /**
   * Writes the effect of some blocks of a document into a transcript of it, which others may have
   * edited since: a three-way merge. It takes any three states; nothing is written if the roots of
   * {@code with} and {@code now} are of different types.
   *
   * <p>What the blocks set is set, and what they added to a number is added. Letters, marks,
   * members, elements and nodes are put in, moved and taken out among those of others; these are
   * found again by their content, nodes by their id. What the blocks took out stays as far as
   * others have written into it, and so does a map that they deleted as a whole document. What
   * others took out does not come back: an edit within it stands there alone. Done twice, it adds
   * twice.
   *
   * @param without the former document without those blocks
   * @param with the former document with them; of states that were read from canonical bytes it is
   *     not known what was set or moved, so numbers are added to and elements compared
   * @param now the snapshot of the state that the editor stands on
   */
  public static void redo(
      DocumentSnapshot without,
      DocumentSnapshot with,
      DocumentSnapshot now,
      DocumentEditor editor) {
    if (with.rootType() == now.rootType()) {
      new Redo(new OpWriter(editor)).document(without, with, now);
    }
  }
}
