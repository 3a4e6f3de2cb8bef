package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Database;
import java.util.Map;
import java.util.function.Function;

/**
 * Handles the call that reads the rules of a collection. The argument is not named {@code
 * collection}, because that argument would fetch the collection.
 */
final class RuleCalls {
  private final Function<Arguments, Database> databases;

  RuleCalls(Function<Arguments, Database> databases) {
    this.databases = databases;
  }

  Map<String, CallHandler> handlers() {
    return Map.of("rules", this::rules);
  }

  private Value rules(Arguments in) {
    return databases.apply(in).rules(in.string("name")).toValue();
  }
}
