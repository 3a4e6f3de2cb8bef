package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Database;
import dev.pleach.replica.CollectionRules;
import java.util.Map;
import java.util.function.Function;

/**
 * Handles the calls that read and set the rules of a collection. The argument is not named {@code
 * collection}, because that argument would fetch the collection.
 */
final class RuleCalls {
  private final Function<Arguments, Database> databases;

  RuleCalls(Function<Arguments, Database> databases) {
    this.databases = databases;
  }

  Map<String, CallHandler> handlers() {
    return Map.of("rules", this::rules, "setRules", this::setRules);
  }

  private Value rules(Arguments in) {
    return databases.apply(in).rules(in.string("name")).toValue();
  }

  private Value setRules(Arguments in) {
    databases.apply(in).setRules(in.string("name"), CollectionRules.fromValue(in.value("rules")));
    return CallHandler.noResult();
  }
}
