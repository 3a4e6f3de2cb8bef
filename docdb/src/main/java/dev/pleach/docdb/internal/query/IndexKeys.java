package dev.pleach.docdb.internal.query;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.docdb.internal.value.PathKeys;
import java.util.ArrayList;
import java.util.List;

/**
 * Derives the keys of a document in an index.
 *
 * <p>A key starts with one byte for each indexed path: the ordinal of its {@link PathKeys.Shape},
 * plus 1. One part for each path and the part of the {@code _id} follow. A document has one key for
 * each combination of its list elements. A path is omitted if the keys would become too long or too
 * many, and queries then test the document itself.
 */
final class IndexKeys {
  static final int ELEMENTS_MAX = 1_000;

  /** Limits the product of several lists. */
  private static final int COMBINATIONS_MAX = 16;

  /** Leaves room for the prefix, the placeholders, and the escapes that a view adds. */
  private static final int PART_BYTES_MAX = 900;

  private IndexKeys() {}

  static List<byte[]> of(Index index, Value document, Value id) {
    List<FieldPath> paths = ApiBridge.fieldPaths(index);
    byte[] idPart = OrderedKey.of(id);
    byte[] prefix = new byte[paths.size()];
    List<byte[]> keys = List.of(new byte[0]);
    int length = idPart.length;
    for (int i = 0; i < paths.size(); i++) {
      PathKeys found = PathKeys.of(paths.get(i), document, ApiBridge.order(index));
      int longest = 0;
      for (byte[] part : found.parts()) {
        longest = Math.max(longest, part.length);
      }
      int partsMax = keys.size() == 1 ? ELEMENTS_MAX : Math.max(1, COMBINATIONS_MAX / keys.size());
      if (found.parts().size() > partsMax || length + longest > PART_BYTES_MAX) {
        found = PathKeys.OMITTED;
      } else {
        length += longest;
      }
      prefix[i] = (byte) (found.shape().ordinal() + 1);
      List<byte[]> longer = new ArrayList<>();
      for (byte[] key : keys) {
        for (byte[] part : found.parts()) {
          longer.add(OrderedKey.join(key, part));
        }
      }
      keys = longer;
    }
    return keys.stream().map(key -> OrderedKey.join(prefix, key, idPart)).toList();
  }
}
