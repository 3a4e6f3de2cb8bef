package dev.pleach.docdb.internal.write;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.internal.executor.PreparedWrite;
import dev.pleach.docdb.internal.value.FieldPath;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Determines the top-level fields that an update searches and changes. */
final class UpdateFields {
  private static final Set<String> LOGICAL_OPERATORS = Set.of("$and", "$or", "$nor");

  private UpdateFields() {}

  /** Returns empty if the filter may read any field, or if the update may change any field. */
  static Optional<PreparedWrite.Fields> of(Filter filter, Update update) {
    Set<String> searched = new HashSet<>();
    if (!ApiBridge.stages(update).isEmpty() || !collect(ApiBridge.filterValue(filter), searched)) {
      return Optional.empty();
    }
    Set<String> changed = new HashSet<>();
    ApiBridge.steps(update).forEach(step -> changed.add(step.path().parts().get(0)));
    return Optional.of(new PreparedWrite.Fields(searched, changed));
  }

  /** Adds the fields of a filter, and returns false if those fields may be incomplete. */
  private static boolean collect(Value filter, Set<String> fields) {
    return filter instanceof Value.MapValue map
        && map.entries().entrySet().stream()
            .allMatch(clause -> collectClause(clause.getKey(), clause.getValue(), fields));
  }

  private static boolean collectClause(String key, Value operand, Set<String> fields) {
    if (key.startsWith("$")) {
      return LOGICAL_OPERATORS.contains(key)
          && operand instanceof Value.ListValue parts
          && parts.values().stream().allMatch(part -> collect(part, fields));
    }
    fields.add(FieldPath.parse(key).parts().get(0));
    return true;
  }
}
