package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.expression.DateUnit;
import dev.pleach.docdb.internal.expression.Numbers;
import dev.pleach.docdb.internal.expression.Operand;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.expression.Zone;
import dev.pleach.docdb.internal.value.DocumentOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The rows that a window function reads for each row.
 *
 * @param lower the offset of the first row, or empty for the start of the partition
 * @param upper the offset of the last row, or empty for the end of the partition
 * @param isRange whether the offsets apply to the sort key instead of the position
 */
record WindowBounds(
    Optional<Value> lower, Optional<Value> upper, boolean isRange, Optional<DateUnit> unit) {
  /** The indexes from {@code from} up to, but excluding, {@code to}. */
  record Frame(int from, int to) {}

  static WindowBounds parse(Operand window, SortOrder order) {
    if (!window.isPresent() || window.map().entries().isEmpty()) {
      return new WindowBounds(Optional.empty(), Optional.empty(), false, Optional.empty());
    }
    boolean isRange = window.get("range").isPresent();
    Operand ends =
        isRange
            ? window.options("range unit?").get("range")
            : window.options("documents").get("documents");
    Optional<DateUnit> unit = window.optional("unit").map(DateUnit::parse);
    List<Optional<Value>> offsets =
        ends.list().stream().map(end -> offset(end, !isRange, unit.isPresent())).toList();
    List<Value> finite = offsets.stream().flatMap(Optional::stream).toList();
    if (offsets.size() != 2
        || (finite.size() == 2
            && DocumentOrder.INSTANCE.compare(finite.get(0), finite.get(1)) > 0)) {
      throw ends.invalid("a lower and an upper bound");
    }
    if (isRange && (order.keys().size() != 1 || !order.isAllAscending())) {
      throw new InvalidQueryException("a 'range' window needs a 'sortBy' with one ascending path");
    }
    if (!finite.isEmpty() && order.isById()) {
      throw new InvalidQueryException("a 'documents' window needs a 'sortBy'");
    }
    return new WindowBounds(offsets.get(0), offsets.get(1), isRange, unit);
  }

  private static Optional<Value> offset(Operand end, boolean countsRows, boolean hasUnit) {
    if (end.value() instanceof Value.Text) {
      return switch (end.text()) {
        case "unbounded" -> Optional.empty();
        case "current" -> Optional.of(Value.of(0L));
        default -> throw end.invalid("\"unbounded\", \"current\" or a number");
      };
    }
    return Optional.of(countsRows || hasUnit ? Value.of(end.integer()) : end.number());
  }

  List<Frame> frames(Partition partition) {
    List<Value> positions =
        isRange
            ? partition.positions(unit.isPresent())
            : IntStream.range(0, partition.size()).mapToObj(i -> Value.of((long) i)).toList();
    List<Frame> frames = new ArrayList<>();
    for (Value position : positions) {
      frames.add(
          new Frame(
              lower.map(offset -> countBefore(positions, shift(position, offset), false)).orElse(0),
              upper
                  .map(offset -> countBefore(positions, shift(position, offset), true))
                  .orElse(positions.size())));
    }
    return frames;
  }

  private static int countBefore(List<Value> sorted, Value bound, boolean includesEqual) {
    int low = 0;
    int high = sorted.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (DocumentOrder.INSTANCE.compare(sorted.get(middle), bound) < (includesEqual ? 1 : 0)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private Value shift(Value position, Value offset) {
    return unit.isPresent()
        ? Value.of(
            unit.get().add(((Value.Int) position).int64(), ((Value.Int) offset).int64(), Zone.UTC))
        : Numbers.add(position, offset);
  }
}
