package dev.pleach.crdt;

/**
 * Copies the visible state of a document into another document, without its history.
 *
 * <p>The editor passed to these methods must have no ops yet. It should come from {@link
 * DocumentEditor#on(DocumentState, java.util.function.Consumer)}, so that a large state continues
 * in further blocks. An editor for a single block rejects a state that does not fit. Afterwards the
 * editor may only be finished, because it does not see the ops that this class wrote. Call the
 * methods on the thread that owns the editor.
 */
public final class Transcript {
  private Transcript() {}

  /**
   * Writes a state into an empty document, which then has the same values and marks. Hidden content
   * is not copied: deleted characters, previous values, removed nodes and the losing values of
   * conflicts.
   *
   * <p>Other authors may write the same state concurrently. Their maps, sets and trees are merged.
   * Of two values or lists, one is visible and the other is a conflict, but list elements beyond
   * the first 60,000 appear twice. So that only one of two copies is visible, counters become
   * numbers and texts become strings, which can be edited and marked like texts. The root and empty
   * texts keep their types.
   *
   * @throws IllegalArgumentException if the roots have different types
   */
  public static void writeOnce(DocumentSnapshot state, DocumentEditor editor) {
    write(state, editor, true);
  }

  /**
   * Writes a state into an empty document. If {@code isIdempotent} is false, texts and counters
   * keep their types, as they do when {@link #redo} copies them.
   */
  static void write(DocumentSnapshot state, DocumentEditor editor, boolean isIdempotent) {
    ContainerType root = editor.block().root.type;
    if (state.rootType() != root) {
      throw new IllegalArgumentException(
          "a "
              + state.rootType()
              + " cannot be copied into a "
              + root
              + "; create a document of the same type");
    }
    if (state.exists()) {
      OpWriter out = new OpWriter(editor);
      new SnapshotWriter(out, isIdempotent).fill(out.root(), state.root());
    }
  }

  /**
   * Reapplies the changes of some blocks of a document to a copy of that document, using a
   * three-way merge. Other authors may have edited the copy in the meantime. The method accepts any
   * three states, but writes nothing if the roots of {@code with} and {@code now} have different
   * types.
   *
   * <p>Values that the blocks set are set again, and their increments are added again. Characters,
   * marks, set members, list elements and tree nodes are inserted, moved and removed among those of
   * other authors. Tree nodes are matched by id, and the other items by content. Content that the
   * blocks removed is preserved as far as other authors have written into it, and so is a map
   * document that the blocks deleted. Content that other authors removed is not restored, so an
   * edit inside such content appears without its surroundings. The method is not idempotent: a
   * second call adds everything again.
   *
   * @param without the original document without the blocks
   * @param with the original document with the blocks; a state that was decoded from canonical
   *     bytes does not record what was set or moved, so numbers are then incremented and elements
   *     are compared by content
   * @param now the snapshot of the state that the editor is based on
   */
  public static void redo(
      DocumentSnapshot without,
      DocumentSnapshot with,
      DocumentSnapshot now,
      DocumentEditor editor) {
    if (with.rootType() == now.rootType()) {
      new ThreeWayMerge(new OpWriter(editor)).mergeDocument(without, with, now);
    }
  }
}
