package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.internal.expression.BufferedRow;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.filter.Condition;
import dev.pleach.docdb.internal.limit.MemoryUse;
import dev.pleach.docdb.internal.value.SortBuffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A compiled stage. Rows are pushed through the stages, so that $facet can pass one input to
 * several pipelines without buffering. Immutable.
 */
public interface StageExecutor {
  /**
   * Starts one run of this stage.
   *
   * @param output receives the rows that the stage produces before the end of its input
   */
  Run start(Consumer<Row> output, Sources sources);

  default OrderDependence orderDependence() {
    return OrderDependence.REQUIRED;
  }

  /** Describes how a stage depends on the order of its input documents. */
  enum OrderDependence {
    /** The stage processes each document independently, so the output preserves the input order. */
    PRESERVED,
    /** The output of the stage is the same for every input order. */
    IGNORED,
    REQUIRED
  }

  /**
   * One run of a stage. Not thread-safe.
   *
   * @param input receives each input row
   * @param remaining returns the rest of the output after the end of the input
   * @param isComplete returns true if further input cannot change the output
   */
  record Run(Consumer<Row> input, Supplier<Iterator<Row>> remaining, BooleanSupplier isComplete) {
    static Run streaming(Consumer<Row> input) {
      return new Run(input, Collections::emptyIterator, () -> false);
    }

    static Run blocking(Consumer<Row> input, Supplier<Stream<Row>> result) {
      return new Run(input, () -> result.get().iterator(), () -> false);
    }
  }

  /** A stage that processes each row independently. */
  interface PerRow extends StageExecutor {
    @Override
    default OrderDependence orderDependence() {
      return OrderDependence.PRESERVED;
    }
  }

  /**
   * Replaces each row with one row. Only these stages are allowed in an update.
   *
   * @param omitsOtherFields whether fields that the stage does not name are removed
   */
  record Transform(UnaryOperator<Row> function, boolean omitsOtherFields) implements PerRow {
    @Override
    public Run start(Consumer<Row> output, Sources sources) {
      return Run.streaming(row -> output.accept(function.apply(row)));
    }
  }

  record Match(Filter filter) implements PerRow {
    @Override
    public Run start(Consumer<Row> output, Sources sources) {
      Condition condition = ApiBridge.conditionIn(sources.input(), filter);
      return Run.streaming(
          row -> {
            if (condition.matches(row.value())) {
              output.accept(row);
            }
          });
    }
  }

  /** Sorts the rows and returns at most {@code limit} of them. */
  record Sorting(SortOrder order, long limit) implements StageExecutor {
    public static Sorting of(SortOrder order, QueryContext context) {
      return new Sorting(order.withValues(context.order()), Long.MAX_VALUE);
    }

    @Override
    public Run start(Consumer<Row> output, Sources sources) {
      SortBuffer<BufferedRow> buffer = order.buffer(limit, true);
      return Run.blocking(
          row -> buffer.add(order.withKeys(row)),
          () -> buffer.sorted().stream().map(BufferedRow::row));
    }
  }

  /** Passes on the rows whose position is at least {@code from} and less than {@code to}. */
  record Range(long from, long to) implements StageExecutor {
    @Override
    public Run start(Consumer<Row> output, Sources sources) {
      long[] position = {0};
      Consumer<Row> input =
          row -> {
            if (position[0] < to && position[0]++ >= from) {
              output.accept(row);
            }
          };
      return new Run(input, Collections::emptyIterator, () -> position[0] >= to);
    }
  }

  /** Selects the rows with the smallest random keys. */
  record Sample(long size, QueryContext context) implements StageExecutor {
    @Override
    public Run start(Consumer<Row> output, Sources sources) {
      DoubleSupplier random = context.random().orElseThrow();
      SortBuffer<BufferedRow> buffer =
          SortBuffer.encoding(
              Comparator.comparingDouble(row -> ((Value.Float64) row.keys().get(0)).value()),
              size,
              new MemoryUse("$sample", "take a smaller sample"),
              true);
      return Run.blocking(
          row -> buffer.add(new BufferedRow(List.of(Value.of(random.getAsDouble())), row)),
          () -> buffer.sorted().stream().map(BufferedRow::row));
    }

    @Override
    public OrderDependence orderDependence() {
      return OrderDependence.IGNORED;
    }
  }

  record Union(String collection, Pipeline pipeline) implements PerRow {
    @Override
    public Run start(Consumer<Row> output, Sources sources) {
      Sources other = sources.withInput(collection);
      return new Run(output, () -> pipeline.run(other), () -> false);
    }
  }
}
