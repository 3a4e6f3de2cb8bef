package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.expression.BufferedRow;
import dev.pleach.docdb.internal.expression.Evaluation;
import dev.pleach.docdb.internal.expression.Evaluator;
import dev.pleach.docdb.internal.expression.Numbers;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.limit.BufferMemory;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.ArrayList;
import java.util.List;

/** The sorted rows of one partition of {@code $setWindowFields}. */
record Partition(
    List<BufferedRow> rows, SortOrder order, QueryContext context, BufferMemory memory) {
  int size() {
    return rows.size();
  }

  /** Returns the value of an expression for each row. */
  List<Value> evaluate(Evaluator expression) {
    return rows.stream()
        .map(row -> expression.evaluate(new Evaluation(context, row.row())))
        .peek(memory::retain)
        .toList();
  }

  /** Returns the first sort key of each row as a number. A date becomes its milliseconds. */
  List<Value> positions(boolean areDates) {
    List<Value> positions = new ArrayList<>();
    for (BufferedRow row : rows) {
      Value key = row.keys().get(0);
      if (areDates ? TypedValue.instant(key).isEmpty() : !Numbers.isNumber(key)) {
        throw new Evaluation(context, row.row())
            .invalid("'sortBy' of this window", "only numbers, or only dates and a 'unit'", key);
      }
      positions.add(areDates ? TypedValue.content(key) : key);
    }
    return positions;
  }
}
