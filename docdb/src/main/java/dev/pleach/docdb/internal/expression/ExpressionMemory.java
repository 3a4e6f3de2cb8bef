package dev.pleach.docdb.internal.expression;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.limit.MemoryUse;
import dev.pleach.docdb.internal.limit.Reservation;
import dev.pleach.docdb.internal.limit.SizeCounter;
import org.jspecify.annotations.Nullable;

/**
 * Estimates and reserves the memory of the values that expressions compute for one document. The
 * outermost operator releases the reservation, so expressions outside queries cannot leak memory.
 * Not thread-safe.
 */
final class ExpressionMemory {
  private static final String REMEDY = "compute shorter lists and strings";
  private static final MemoryUse OUTPUT = new MemoryUse("a computed document", REMEDY);

  /** The size of a result that an operator may create without calling {@link #allocate}. */
  private static final int SMALL_RESULT_BYTES = 256;

  /**
   * A step budget up to this size already bounds the memory. Such an expression, as in a
   * subscription, must have the same result regardless of other calls.
   */
  private static final long UNRESERVED_STEPS_MAX = 200_000;

  private final Row row;
  private final boolean usesBudget;
  private @Nullable Reservation reservation;
  private @Nullable MemoryUse operator;
  private long bytes;
  private long inputBytes = -1;

  ExpressionMemory(QueryContext context, Row row) {
    this.row = row;
    this.usesBudget = context.stepsMax() > UNRESERVED_STEPS_MAX;
  }

  /** Returns an evaluator that releases its intermediate values when the evaluator returns. */
  static Evaluator tracked(String subject, Evaluator evaluator) {
    MemoryUse use = new MemoryUse(subject, REMEDY);
    return evaluation -> evaluation.memory().call(use, evaluator, evaluation);
  }

  private Value call(MemoryUse use, Evaluator evaluator, Evaluation evaluation) {
    MemoryUse outer = operator;
    long before = bytes;
    operator = use;
    try {
      allocate(SMALL_RESULT_BYTES);
      Value result = evaluator.evaluate(evaluation);
      retainOnly(result, before);
      return result;
    } finally {
      operator = outer;
      releaseOutsideOperator();
    }
  }

  long bytes() {
    return bytes;
  }

  /** Discards all that was allocated since {@link #bytes} returned a size, except for one value. */
  void retainOnly(Value value, long before) {
    bytes = before + HeapSize.atMost(value, bytes - before);
  }

  /** Reserves memory before an operator uses the memory. */
  void allocate(long count) {
    bytes += count;
    if (bytes < Reservation.UNIT_BYTES || !usesBudget) {
      return;
    }
    if (inputBytes < 0) {
      // In a pipeline update, no query has reserved the results of the earlier stages.
      inputBytes = Reservation.current().isClosed() ? new SizeCounter().count(row) : 0;
    }
    if (reservation == null) {
      reservation = Reservation.open();
    }
    reservation.add(inputBytes + bytes - reservation.bytes(), operator == null ? OUTPUT : operator);
    releaseOutsideOperator();
  }

  private void releaseOutsideOperator() {
    if (operator == null && reservation != null) {
      reservation.close();
      reservation = null;
    }
  }

  /** Keeps the results so far, and further bytes, reserved while later stages process the row. */
  void retainOutput(long count) {
    Reservation query = Reservation.current();
    if (query.isClosed()) {
      allocate(count);
    } else {
      query.rowsInProgress().add(bytes + count, OUTPUT);
      bytes = 0;
    }
  }
}
