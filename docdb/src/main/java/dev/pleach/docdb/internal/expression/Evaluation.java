package dev.pleach.docdb.internal.expression;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.Missing;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * The state of evaluating expressions on one document: the local variables and the step budget.
 *
 * <p>One step is the work of reading one value or {@value #BYTES_PER_STEP} characters. Computed
 * values share their parts, so a short expression could build a value of exponential size. Each
 * operator that combines values therefore measures them first. Not thread-safe.
 */
public final class Evaluation {
  static final int BYTES_PER_STEP = 16;

  /** The maximum size of a computed value in steps. The memory budget may allow less. */
  static final long SIZE_MAX = 4L << 20;

  private static final int DEPTH_MAX = 200;

  private final QueryContext context;
  private final Row row;
  private final ExpressionMemory memory;
  private final List<Value> variables = new ArrayList<>();
  private long steps;
  private long outputSize;

  public Evaluation(QueryContext context, Row row) {
    this.context = context;
    this.row = row;
    this.memory = new ExpressionMemory(context, row);
  }

  QueryContext context() {
    return context;
  }

  ExpressionMemory memory() {
    return memory;
  }

  public Row row() {
    return row;
  }

  Value variable(int slot) {
    return variables.get(slot);
  }

  /** Evaluates an expression with further variables, in the order of their declaration. */
  Value withVariables(Evaluator body, Value... values) {
    spend(1);
    Collections.addAll(variables, values);
    Value result = body.evaluate(this);
    for (int i = 0; i < values.length; i++) {
      variables.remove(variables.size() - 1);
    }
    return result;
  }

  void spend(long count) {
    QueryCancellation.check();
    steps += count;
    if (steps > context.stepsMax()) {
      throw error(
          "an expression takes more than "
              + context.stepsMax()
              + " steps; use $unwind and $group instead of nested loops over long lists");
    }
  }

  /** Spends the steps for building a value of the given size, before the value is built. */
  void reserve(long size) {
    requireSize(size);
    spend(size);
  }

  /** Spends the steps for reading a value, and returns its size plus the given size. */
  long measure(Value value, long sizeSoFar) {
    long size = addSize(value, sizeSoFar, 0);
    spend(size - sizeSoFar);
    return size;
  }

  /** Measures a computed field. All computed fields of a document share one size limit. */
  public void measureOutput(Value value) {
    outputSize = measure(value, outputSize);
    retainOutput(0);
  }

  /** Reserves the computed values and further bytes until the row has passed all later stages. */
  public void retainOutput(long bytes) {
    QueryCancellation.check();
    memory.retainOutput(bytes);
  }

  private long addSize(Value value, long sizeSoFar, int depth) {
    if (depth > DEPTH_MAX) {
      throw error("a computed value is nested deeper than " + DEPTH_MAX + " levels; use a list");
    }
    long size = sizeSoFar + 1;
    if (value instanceof Value.Text text) {
      size += text.value().length() / BYTES_PER_STEP;
    } else if (value instanceof Value.ByteString bytes) {
      size += bytes.length() / BYTES_PER_STEP;
    } else if (value instanceof Value.ListValue list) {
      for (Value element : list.values()) {
        size = addSize(element, size, depth + 1);
      }
    } else if (value instanceof Value.MapValue map) {
      for (Map.Entry<String, Value> field : map.entries().entrySet()) {
        size =
            addSize(field.getValue(), size + field.getKey().length() / BYTES_PER_STEP, depth + 1);
      }
    }
    requireSize(size);
    return size;
  }

  private void requireSize(long size) {
    if (size > SIZE_MAX) {
      throw error(
          "an expression combines more than "
              + SIZE_MAX
              + " values or 64 MiB of text; return several documents instead of one");
    }
  }

  /** Returns an exception for an operand of the wrong type or range. */
  public InvalidQueryException invalid(String subject, String expected, Value found) {
    return error(
        subject
            + " takes "
            + expected
            + ", got "
            + Operand.describe(found)
            + (Missing.isNullOrMissing(found) ? "; use $ifNull to supply a default" : ""));
  }

  /** Returns an exception whose message also names the document. */
  public InvalidQueryException error(String message) {
    Value id = Fields.get(row.value(), FieldPath.ID);
    return new InvalidQueryException(
        Missing.is(id)
            ? message
            : "in the document with _id " + JsonText.abbreviated(id) + ": " + message);
  }
}
