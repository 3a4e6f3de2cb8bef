package dev.pleach.docdb.mongodb;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.bson.BsonValue;

/** Contains the rows that a database returned for a query, or the error message. */
record Answer(Status status, List<BsonValue> rows, String message) {
  private static final MathContext PRECISION = new MathContext(12);

  enum Status {
    SUCCEEDED,
    REFUSED,
    /** The database threw an exception that does not report invalid input. */
    CRASHED
  }

  static Answer of(List<? extends BsonValue> rows) {
    return new Answer(Status.SUCCEEDED, List.copyOf(rows), "");
  }

  static Answer refused(RuntimeException cause) {
    return new Answer(
        Status.REFUSED, List.of(), String.valueOf(cause.getMessage()).split(" on server ", 2)[0]);
  }

  static Answer crashed(RuntimeException cause) {
    return new Answer(
        Status.CRASHED,
        List.of(),
        cause + " at " + Arrays.stream(cause.getStackTrace()).limit(4).toList());
  }

  /** Returns the row that reports the counts of an update. */
  static String formatCounts(long matched, long modified) {
    return "{\"matched\":" + matched + ",\"modified\":" + modified + "}";
  }

  boolean succeeded() {
    return status == Status.SUCCEEDED;
  }

  /**
   * Returns a text that is equal for equivalent answers. The text omits the error message, sorts
   * fields by name, and rounds numbers to 12 digits. A decimal equals only another decimal.
   *
   * @param ordered whether the order of the rows is significant
   * @param sets the names of the array fields in which the order is not significant
   */
  String normalize(boolean ordered, List<String> sets) {
    return succeeded() ? formatList(rows, ordered, sets) : status.name();
  }

  private static String formatList(List<BsonValue> values, boolean ordered, List<String> sets) {
    Stream<String> texts = values.stream().map(value -> format(value, true, sets));
    return (ordered ? texts : texts.sorted()).toList().toString();
  }

  private static String format(BsonValue value, boolean ordered, List<String> sets) {
    return switch (value.getBsonType()) {
      case ARRAY -> formatList(value.asArray(), ordered, sets);
      case DOCUMENT -> {
        Map<String, String> fields = new TreeMap<>();
        value
            .asDocument()
            .forEach((name, field) -> fields.put(name, format(field, !sets.contains(name), sets)));
        yield fields.toString();
      }
      case INT32, INT64 -> round(Long.toString(value.asNumber().longValue()));
      case DOUBLE -> round(Double.toString(value.asDouble().getValue()));
      case DECIMAL128 -> "decimal(" + round(value.asDecimal128().getValue().toString()) + ")";
      case STRING ->
          '"'
              + value
                  .asString()
                  .getValue()
                  .replace("\\", "\\\\")
                  .replace("\"", "\\\"")
                  .replace("\n", "\\n")
              + '"';
      case DATE_TIME -> Instant.ofEpochMilli(value.asDateTime().getValue()).toString();
      case BOOLEAN -> Boolean.toString(value.asBoolean().getValue());
      case NULL -> "null";
      default -> value.toString();
    };
  }

  private static String round(String number) {
    if (number.endsWith("NaN") || number.endsWith("Infinity")) {
      return number;
    }
    BigDecimal rounded = new BigDecimal(number, PRECISION).stripTrailingZeros();
    return Math.abs(rounded.scale()) < 20 ? rounded.toPlainString() : rounded.toString();
  }
}
