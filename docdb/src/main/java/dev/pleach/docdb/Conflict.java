package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.util.List;

/**
 * The different values that were written concurrently to one path of a document. The next write to
 * the path, or {@link Update#resolve}, resolves the conflict.
 *
 * @param id the {@code _id} of the document
 * @param path the path of the conflict, such as {@code address.city}
 * @param values all concurrently written values, with the winning value first
 */
public record Conflict(Value id, String path, List<Value> values) {
  /** Creates a conflict with an immutable copy of the list. */
  public Conflict {
    values = List.copyOf(values);
  }
}
