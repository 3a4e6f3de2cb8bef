package dev.pleach.docdb.internal.expression;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.QueryOrder;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.DoubleSupplier;

/**
 * The inputs of one run of a query, other than the documents. A query is compiled once with {@link
 * #UNBOUND} to validate its syntax, and again with the context of each run.
 *
 * @param equality tests values for equality with the collation of the query
 * @param variables the variables that are constant during the run, such as {@code NOW}
 * @param random returns numbers from 0 up to 1; empty if an expression must be repeatable
 * @param stepsMax the step budget of one expression or stage for one document
 * @param isBound false if variables may still be defined later
 */
public record QueryContext(
    QueryOrder equality,
    Map<String, Value> variables,
    Optional<DoubleSupplier> random,
    long stepsMax,
    boolean isBound) {
  public static final long STEPS_MAX = 100_000_000;

  public static final QueryContext UNBOUND =
      new QueryContext(QueryOrder.SIMPLE, Map.of(), Optional.empty(), STEPS_MAX, false);

  /**
   * The context of a watch, whose result could not follow the clock, because only commits update
   * the result.
   */
  public static final QueryContext WITHOUT_TIME = deterministic(STEPS_MAX);

  /** Returns a context in which a result depends only on the document. */
  public static QueryContext deterministic(long stepsMax) {
    return new QueryContext(QueryOrder.SIMPLE, Map.of(), Optional.empty(), stepsMax, true);
  }

  /** Returns the context of a run that starts at the given time, in milliseconds since 1970. */
  public static QueryContext at(long millis) {
    return new QueryContext(
        QueryOrder.SIMPLE,
        Map.of("NOW", TypedValue.date(millis)),
        Optional.empty(),
        STEPS_MAX,
        true);
  }

  /** Returns the order for sorting and for comparisons other than equality. */
  public QueryOrder order() {
    return equality.withWrittenOrder();
  }

  public boolean hasCollation() {
    return equality.strings().isPresent();
  }

  public QueryContext withCollation(Optional<Comparator<String>> strings) {
    return new QueryContext(new QueryOrder(strings, false), variables, random, stepsMax, isBound);
  }

  public QueryContext withRandom(DoubleSupplier source) {
    return new QueryContext(equality, variables, Optional.of(source), stepsMax, isBound);
  }

  public QueryContext withVariables(Map<String, Value> added) {
    Map<String, Value> all = new HashMap<>(variables);
    all.putAll(added);
    return new QueryContext(equality, all, random, stepsMax, isBound);
  }
}
