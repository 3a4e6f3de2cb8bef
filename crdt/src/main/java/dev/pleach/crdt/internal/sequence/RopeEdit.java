package dev.pleach.crdt.internal.sequence;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last of the edits that were applied to a rope. Indexes count code points.
 *
 * @param base the rope before the first edit
 * @param previous the preceding edit, or null for the first edit
 */
public record RopeEdit(
    Rope base, @Nullable RopeEdit previous, int index, int deleted, String inserted) {

  /** Returns all edits, oldest first. */
  public List<RopeEdit> toList() {
    List<RopeEdit> all = new ArrayList<>();
    for (RopeEdit edit = this; edit != null; edit = edit.previous) {
      all.add(edit);
    }
    Collections.reverse(all);
    return all;
  }
}
