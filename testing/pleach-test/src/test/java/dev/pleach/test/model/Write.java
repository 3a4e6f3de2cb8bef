package dev.pleach.test.model;

import java.math.BigDecimal;
import java.util.Optional;

/**
 * The content that identifies a call in a document. Besides its own change, an update pushes a
 * unique token to the list {@code log}, adds its amount to {@code sum} and sets {@code last} to the
 * token. An insert or a replacement stores the token in a field of its own. A document thus reveals
 * which calls were applied to it, and how often.
 *
 * @param replaced the token in {@code last} that the author saw and has overwritten
 */
record Write(
    int number,
    String author,
    DocumentLocation location,
    Optional<String> replaced,
    BigDecimal amount) {
  static final String FIELD_PREFIX = "write";

  String token() {
    return "<write " + number + ">";
  }

  /** Returns the field in which an insert or a replacement stores the token. */
  String field() {
    return FIELD_PREFIX + number;
  }

  /** Returns a string that only this write stores, and that the next write overwrites. */
  String secret() {
    return "<secret " + number + ">";
  }

  /** Returns a change together with the operators that track the change. */
  Change with(Change change) {
    Number operand = amount.scale() == 0 ? Long.valueOf(amount.longValue()) : amount;
    return Change.of("$push", "log", token())
        .and(Change.of("$inc", "sum", operand))
        .and(Change.set("last", token()))
        .and(change);
  }

  @Override
  public String toString() {
    return token() + " of " + author + " in " + location;
  }
}
