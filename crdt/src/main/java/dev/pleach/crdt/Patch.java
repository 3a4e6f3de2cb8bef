package dev.pleach.crdt;

import dev.pleach.dag.Value;
import java.util.List;
import java.util.Map;

/**
 * One change to the {@linkplain DocumentSnapshot#toValue JSON view} of a document. Applying the
 * patches of a change in order to the former view gives the new view. Immutable.
 *
 * <p>A path refers to the view after the preceding patches. Sets and trees are lists in that view,
 * and a move is a removal and an insertion.
 */
public sealed interface Patch {

  /** Returns the location of the change. */
  Path path();

  /**
   * Returns the JSON view of a document with this patch applied.
   *
   * @param unit the text unit of the document that has created the patch
   * @throws IllegalArgumentException if the patch does not fit the view
   */
  default Value applyTo(Value view, TextUnit unit) {
    return new PatchApplier(this, unit).apply(view, 0);
  }

  /** Sets a map key, or replaces a list element. */
  record Put(Path path, Value value) implements Patch {}

  /** Removes a map key. */
  record Remove(Path path) implements Patch {}

  /** Deletes a number of elements at an index of a list, and inserts elements there. */
  record SpliceList(Path path, int index, int deleted, List<Value> inserted) implements Patch {
    /** Copies the elements. */
    public SpliceList {
      inserted = List.copyOf(inserted);
    }
  }

  /**
   * Deletes a range of a text, and inserts characters without marks there. The numbers are in the
   * {@link TextUnit} of the document.
   */
  record SpliceText(Path path, int index, int deleted, String inserted) implements Patch {
    /** Returns the index after the deleted range. */
    public int end() {
      return index + deleted;
    }
  }

  /** Replaces all marks in a range of a text. The JSON view is unchanged. */
  record MarkText(Path path, int index, int length, Map<String, Value> marks) implements Patch {
    /** Copies the marks. */
    public MarkText {
      marks = Map.copyOf(marks);
    }
  }
}
