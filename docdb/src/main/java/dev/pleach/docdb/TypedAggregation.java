package dev.pleach.docdb;

import dev.pleach.dag.CheckReturnValue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * An {@link Aggregation} that returns objects. A report must not lose rows, so a result that cannot
 * be converted causes an {@link InvalidDocumentException}. Immutable and thread-safe.
 *
 * @param <T> the class of the objects
 */
public final class TypedAggregation<T> {
  private final Aggregation aggregation;
  private final Function<Document, T> reader;

  TypedAggregation(Aggregation aggregation, Function<Document, T> reader) {
    this.aggregation = aggregation;
    this.reader = reader;
  }

  /**
   * Returns a copy of this aggregation with a time limit for each run. See {@link Find#maxTime}.
   */
  @CheckReturnValue
  public TypedAggregation<T> maxTime(Duration time) {
    return new TypedAggregation<>(aggregation.maxTime(time), reader);
  }

  /** Runs the pipeline and returns all resulting objects. */
  public List<T> toList() {
    return aggregation.toList().stream().map(reader).toList();
  }

  /** Runs the pipeline and returns the first object, or empty if there is none. */
  public Optional<T> first() {
    return aggregation.first().map(reader);
  }

  /** Runs the pipeline and returns the objects as a stream. See {@link Aggregation#stream}. */
  public Stream<T> stream() {
    return aggregation.stream().map(reader);
  }
}
