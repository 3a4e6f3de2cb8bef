package dev.pleach.docdb.internal.expression;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.Missing;

/** A compiled expression. Thread-safe. */
public interface Evaluator {
  /**
   * Returns the value of the expression, which may be {@link Missing#VALUE}.
   *
   * @throws InvalidQueryException if an operand is invalid, or if the step budget is exhausted
   */
  Value evaluate(Evaluation evaluation);
}
