package dev.pleach.docdb.internal.query;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.internal.store.CollectionView;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.docdb.internal.value.PathKeys;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The rows of an index whose documents have the same shapes at the indexed paths. A key consists of
 * the prefix and one part for each path. The primary index is one segment.
 *
 * @param index empty for the primary index
 * @param paths the indexed paths, followed by {@code _id}
 * @param shapes the shape of each path
 * @param order the order of the parts, except for the final {@code _id}
 */
@SuppressWarnings("ArrayRecordComponent") // Segments are never compared with equals.
record IndexSegment(
    Optional<Index> index,
    CollectionView view,
    byte[] prefix,
    List<FieldPath> paths,
    List<PathKeys.Shape> shapes,
    QueryOrder order) {
  static final FieldPath ID = FieldPath.parse(FieldPath.ID);

  static IndexSegment primary(CollectionView view) {
    return new IndexSegment(
        Optional.empty(),
        view,
        new byte[0],
        List.of(ID),
        List.of(PathKeys.Shape.SINGLE),
        QueryOrder.SIMPLE);
  }

  static IndexSegment of(Index index, CollectionView view, byte[] prefix) {
    List<FieldPath> paths = new ArrayList<>(ApiBridge.fieldPaths(index));
    List<PathKeys.Shape> shapes = new ArrayList<>();
    for (byte code : prefix) {
      shapes.add(PathKeys.Shape.values()[code - 1]);
    }
    paths.add(ID);
    shapes.add(PathKeys.Shape.SINGLE);
    return new IndexSegment(
        Optional.of(index), view, prefix, paths, shapes, ApiBridge.order(index));
  }

  int partCount() {
    return paths.size();
  }

  QueryOrder orderOf(int part) {
    return part == partCount() - 1 ? QueryOrder.SIMPLE : order;
  }

  /** Returns the length of a key's prefix and first parts. */
  int endOfParts(byte[] key, int parts) {
    return OrderedKey.endOfParts(key, prefix.length, parts);
  }

  byte[] part(byte[] key, int part) {
    int start = endOfParts(key, part);
    return Arrays.copyOfRange(key, start, OrderedKey.endOfParts(key, start, 1));
  }

  byte[] idPart(byte[] key) {
    return part(key, partCount() - 1);
  }
}
