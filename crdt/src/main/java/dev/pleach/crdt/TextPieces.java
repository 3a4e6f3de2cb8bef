package dev.pleach.crdt;

import dev.pleach.crdt.internal.sequence.PersistentList;
import dev.pleach.crdt.internal.sequence.PersistentList.Measure;
import dev.pleach.dag.Value;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Describes the text after a step as pieces of the text before the step, and inserted pieces. The
 * cost depends only on the number of ops.
 */
final class TextPieces {
  private static final Measure LENGTH = Measure.FIRST;

  /**
   * Consecutive characters.
   *
   * @param source the index of the first character before the step, or -1 if the step has inserted
   *     the characters
   * @param marks the marks that the step has set, and null values for those that the step has
   *     removed
   */
  record Piece(int source, int length, Map<String, Value> marks) implements PersistentList.Item {
    @Override
    public int weight(Measure measure) {
      return length;
    }
  }

  private PersistentList<Piece> pieces;

  /** Starts with a text of the given length. */
  TextPieces(int length) {
    pieces = PersistentList.from(length == 0 ? List.of() : List.of(new Piece(0, length, Map.of())));
  }

  List<Piece> pieces() {
    return pieces;
  }

  void apply(Op run) {
    int position = Math.min(run.lowestPosition(), pieces.weight(LENGTH));
    int from = split(position);
    if (run.kind() == OpKind.INSERT_TEXT) {
      pieces = pieces.splice(from, from, List.of(new Piece(-1, run.length(), Map.of())));
      return;
    }
    int to = split(position + Math.min(run.length(), pieces.weight(LENGTH) - position));
    if (run.kind() == OpKind.DELETE || run.kind() == OpKind.DELETE_BACKWARD) {
      pieces = pieces.splice(from, to, List.of());
    } else if (run.kind() == OpKind.MARK
        && run.values().get(0) instanceof Value.ListValue pair
        && pair.values().size() == 2
        && pair.values().get(0) instanceof Value.Text name) {
      pieces =
          pieces.splice(
              from,
              to,
              pieces.subList(from, to).stream()
                  .map(
                      piece -> {
                        Map<String, Value> marks = new TreeMap<>(piece.marks);
                        marks.put(name.value(), pair.values().get(1));
                        return new Piece(piece.source, piece.length, marks);
                      })
                  .toList());
    }
  }

  /** Returns the index of the piece that starts at a position. */
  private int split(int position) {
    int index = pieces.indexAt(LENGTH, position);
    int offset = position - pieces.weightBefore(LENGTH, index);
    if (offset == 0) {
      return index;
    }
    Piece piece = pieces.get(index);
    pieces =
        pieces.splice(
            index,
            index + 1,
            List.of(
                new Piece(piece.source, offset, piece.marks),
                new Piece(
                    piece.source < 0 ? -1 : piece.source + offset,
                    piece.length - offset,
                    piece.marks)));
    return index + 1;
  }
}
