package dev.pleach.test.model;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.Update;
import java.util.Optional;

/**
 * Describes a tracked update. Besides its own change, each update pushes a unique token to the list
 * {@code log}, adds its amount to {@code sum} and sets {@code last} to the token. A document thus
 * reveals which updates were applied to it, and how often.
 *
 * @param document identifies the version of the document that the author saw, which erasing changes
 * @param replaced the token in {@code last} that the author saw
 */
record Write(
    int number,
    String author,
    DocumentLocation location,
    ScopeId scope,
    DocumentId document,
    Optional<String> replaced) {
  String token() {
    return "<write " + number + ">";
  }

  /** Returns a string that only this write stores, and that the next write overwrites. */
  String secret() {
    return "<secret " + number + ">";
  }

  /** Returns an amount that makes a wrong sum very unlikely to match by accident. */
  long amount() {
    return (long) number * number * number + 1;
  }

  Update with(Update change) {
    return Update.combine(update(), change);
  }

  Update update() {
    return Update.combine(
        Update.push("log", token()), Update.inc("sum", amount()), Update.set("last", token()));
  }

  @Override
  public String toString() {
    return token() + " of " + author + " in " + location;
  }
}
