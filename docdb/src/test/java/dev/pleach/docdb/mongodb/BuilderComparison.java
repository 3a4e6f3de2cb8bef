package dev.pleach.docdb.mongodb;

import java.util.HashSet;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;
import org.bson.BsonValue;

/** The effects of one builder call in both databases. */
record BuilderComparison(BuilderCall call, Answer mongo, Answer pleach) {
  enum Outcome {
    SAME,
    DIFFERENT,
    BOTH_REFUSE,
    ONLY_PLEACH_REFUSES,
    ONLY_MONGODB_REFUSES
  }

  Outcome outcome() {
    if (!pleach.succeeded()) {
      return mongo.succeeded() ? Outcome.ONLY_PLEACH_REFUSES : Outcome.BOTH_REFUSE;
    }
    if (!mongo.succeeded()) {
      return Outcome.ONLY_MONGODB_REFUSES;
    }
    return hasSameRows() ? Outcome.SAME : Outcome.DIFFERENT;
  }

  /** Compares all digits of numbers, whereas {@link Answer#normalize} rounds numbers. */
  private boolean hasSameRows() {
    List<BsonValue> expected = normalize(mongo.rows());
    List<BsonValue> actual = normalize(pleach.rows());
    return call.isOrdered()
        ? expected.equals(actual)
        : expected.size() == actual.size() && new HashSet<>(expected).equals(new HashSet<>(actual));
  }

  private List<BsonValue> normalize(List<BsonValue> values) {
    return values.stream().map(this::normalize).toList();
  }

  /** Pleach has one type of integers, which includes whole floats. The two clocks may differ. */
  private BsonValue normalize(BsonValue value) {
    if (value instanceof BsonDocument document) {
      BsonDocument normalized = new BsonDocument();
      document.forEach((name, field) -> normalized.put(name, normalize(field)));
      return normalized;
    }
    if (value instanceof BsonArray array) {
      return new BsonArray(normalize(array.getValues()));
    }
    if (value.isDateTime() && call.builder().equals("Update.currentDate")) {
      return new BsonDateTime(0);
    }
    return value.isInt32() || isWholeFloat(value)
        ? new BsonInt64(value.asNumber().longValue())
        : value;
  }

  private static boolean isWholeFloat(BsonValue value) {
    return value instanceof BsonDouble number
        && number.getValue() % 1 == 0
        && Math.abs(number.getValue()) < 0x1p53;
  }

  @Override
  public String toString() {
    return call + ": MongoDB " + describe(mongo) + ", Pleach " + describe(pleach);
  }

  private static String describe(Answer answer) {
    return answer.succeeded() ? answer.rows().toString() : "refuses (" + answer.message() + ")";
  }
}
