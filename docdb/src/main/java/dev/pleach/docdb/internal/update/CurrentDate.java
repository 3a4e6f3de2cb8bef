package dev.pleach.docdb.internal.update;

import dev.pleach.crdt.ValueOrder;
import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.TypedValue;
import java.time.Instant;
import java.util.Map;

/**
 * Writes the time of the call, as {@code $currentDate} does. Of two that are written concurrently
 * the later one shows, since the field says when the document was changed last.
 */
record CurrentDate(Instant time) implements UpdateAction {
  private static final Value TYPE = Value.of(Map.of("$type", Value.of("date")));

  static UpdateAction parse(Value operand) {
    if (operand.equals(Value.of(true)) || operand.equals(TYPE)) {
      return new CurrentDate(Instant.EPOCH);
    }
    throw new InvalidQueryException(
        "$currentDate takes true or {\"$type\": \"date\"}, got "
            + JsonText.shown(operand)
            + "; there are no timestamps besides dates");
  }

  @Override
  public UpdateAction at(Instant now) {
    return new CurrentDate(now);
  }

  /** A bound shows only if it is greater than what is there, as a date to come may be. */
  @Override
  public void on(UpdateTarget place) {
    Value date = TypedValue.date(time);
    boolean isGreater =
        place.current().map(value -> ValueOrder.INSTANCE.compare(date, value) > 0).orElse(true);
    if (isGreater) {
      place.setBound(date, 1);
    } else {
      place.set(date);
    }
  }
}
