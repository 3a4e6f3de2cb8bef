package dev.pleach.docdb.internal.expression;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.Missing;
import java.util.List;

/**
 * The evaluated arguments of one operator call.
 *
 * @param names the name of each value, or an empty list for positional arguments
 */
record Arguments(String operator, List<String> names, List<Value> values, Evaluation evaluation) {
  int size() {
    return values.size();
  }

  boolean has(String name) {
    return names.contains(name);
  }

  boolean hasNull() {
    return values.contains(Value.NULL);
  }

  /** Returns true if an optional argument is given, and its value is null or missing. */
  boolean isGivenAsNull(String name) {
    return has(name) && get(name).isNull();
  }

  Argument get(int index) {
    return wrap(values.get(index));
  }

  Argument get(String name) {
    int index = names.indexOf(name);
    return new Argument(operator, name, index < 0 ? Missing.VALUE : values.get(index), evaluation);
  }

  /** Returns an argument for a value, such as an element of another argument. */
  Argument wrap(Value value) {
    return new Argument(operator, "", value, evaluation);
  }

  QueryContext context() {
    return evaluation.context();
  }
}
