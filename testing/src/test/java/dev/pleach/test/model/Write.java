package dev.pleach.test.model;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.Update;
import java.math.BigDecimal;
import java.util.Optional;

/**
 * Describes a tracked update. Besides its own change, each update pushes a unique token to the list
 * {@code log}, adds its amount to {@code sum} and sets {@code last} to the token. A document thus
 * reveals which updates were applied to it, and how often.
 *
 * @param document identifies the version of the document that the author saw, which erasing changes
 * @param replaced the token in {@code last} that the author saw
 * @param scale the number of digits after the point of the amount, 0 for an integer, or {@link
 *     #NO_AMOUNT}
 */
record Write(
    int number,
    String author,
    DocumentLocation location,
    ScopeId scope,
    DocumentId document,
    Optional<String> replaced,
    int scale) {
  /** The scale of a write that does not increment the sum. */
  static final int NO_AMOUNT = -1;

  String token() {
    return "<write " + number + ">";
  }

  /** Returns a string that only this write stores, and that the next write overwrites. */
  String secret() {
    return "<secret " + number + ">";
  }

  /** Returns an amount that makes a wrong sum very unlikely to match by accident. */
  BigDecimal amount() {
    return scale == NO_AMOUNT
        ? BigDecimal.ZERO
        : BigDecimal.valueOf((long) number * number * number + 1, scale);
  }

  /** Returns an update that adds (sign 1) or subtracts (sign -1) the amount. */
  Update increment(String path, int sign) {
    BigDecimal delta = amount().multiply(BigDecimal.valueOf(sign));
    return scale == 0 ? Update.inc(path, delta.longValue()) : Update.inc(path, delta);
  }

  Update with(Update change) {
    return Update.combine(update(), change);
  }

  Update update() {
    return Update.combine(
        Update.push("log", token()), increment("sum", 1), Update.set("last", token()));
  }

  @Override
  public String toString() {
    return token() + " of " + author + " in " + location;
  }
}
