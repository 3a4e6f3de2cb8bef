package dev.pleach.docdb.internal.history;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ConflictHandler;
import dev.pleach.docdb.internal.mapping.ValueConverter;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A conflict handler that was commutative, associative and idempotent on all combinations of
 * examples.
 */
public final class ValidatedConflictHandler {
  private static final int EXAMPLES_MIN = 3;
  private static final int EXAMPLES_MAX = 12;

  private final ConflictHandler handler;

  /**
   * Validates a handler.
   *
   * @throws IllegalArgumentException if the handler violates a law; the message has the values
   */
  public ValidatedConflictHandler(ConflictHandler handler, List<?> examples) {
    this.handler = handler;
    List<Value> values = examples.stream().map(ValueConverter::of).distinct().toList();
    if (values.size() < EXAMPLES_MIN || values.size() > EXAMPLES_MAX) {
      throw new IllegalArgumentException(
          "pass "
              + EXAMPLES_MIN
              + " to "
              + EXAMPLES_MAX
              + " different example values of the field, got "
              + values.size());
    }
    validate(Optional.empty(), values);
    values.forEach(base -> validate(Optional.of(base), values));
  }

  Value merge(Optional<Value> base, Value ours, Value theirs) {
    return ValueConverter.of(handler.merge(base, ours, theirs));
  }

  /**
   * Returns the result for an empty base, or empty if the result changes when either value is the
   * base. Such a handler needs the real base to tell which side has made a change.
   */
  Optional<Value> mergeWithUnknownBase(Value ours, Value theirs) {
    Value merged = merge(Optional.empty(), ours, theirs);
    boolean ignoresBase =
        Stream.of(ours, theirs)
            .allMatch(base -> merge(Optional.of(base), ours, theirs).equals(merged));
    return ignoresBase ? Optional.of(merged) : Optional.empty();
  }

  private void validate(Optional<Value> base, List<Value> values) {
    for (Value a : values) {
      require(merge(base, a, a).equals(a), "idempotent", base, List.of(a, a));
      for (Value b : values) {
        Value merged = merge(base, a, b);
        require(merged.equals(merge(base, b, a)), "commutative", base, List.of(a, b));
        for (Value c : values) {
          require(
              merge(base, merged, c).equals(merge(base, a, merge(base, b, c))),
              "associative",
              base,
              List.of(a, b, c));
        }
      }
    }
  }

  private static void require(boolean holds, String law, Optional<Value> base, List<Value> values) {
    if (!holds) {
      throw new IllegalArgumentException(
          "the conflict handler is not "
              + law
              + " for the values "
              + JsonText.abbreviated(Value.of(values))
              + base.map(value -> " and the base " + JsonText.abbreviated(value))
                  .orElse(" without a base")
              + "; use a function that ignores order and repetition, such as a maximum or a sorted union");
    }
  }
}
