package dev.pleach.docdb.internal.update;

import dev.pleach.crdt.ValueOrder;
import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.TypedValue;
import java.time.Instant;
import java.util.Map;

/**
 * Implements {@code $currentDate}, which writes the time of the call. Of two concurrent writes the
 * later time is visible, because the field records when the document was last changed.
 */
record CurrentDate(Instant time) implements UpdateAction {
  private static final Value TYPE = Value.of(Map.of("$type", Value.of("date")));

  static UpdateAction parse(Value operand) {
    if (operand.equals(Value.of(true)) || operand.equals(TYPE)) {
      return new CurrentDate(Instant.EPOCH);
    }
    throw new InvalidQueryException(
        "$currentDate takes true or {\"$type\": \"date\"}, got "
            + JsonText.abbreviated(operand)
            + "; timestamps are not supported, only dates");
  }

  @Override
  public UpdateAction withTime(Instant now) {
    return new CurrentDate(now);
  }

  /**
   * Writes the date as a lower bound if the date is greater than the current value. Otherwise, for
   * example if the field contains a future date, a bound would not become visible, so the date is
   * written as a plain value.
   */
  @Override
  public void apply(UpdateTarget target) {
    Value date = TypedValue.date(time);
    boolean isGreater =
        target.current().map(value -> ValueOrder.INSTANCE.compare(date, value) > 0).orElse(true);
    if (isGreater) {
      target.setBound(date, 1);
    } else {
      target.set(date);
    }
  }
}
