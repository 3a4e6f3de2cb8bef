package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Lists the field paths of a filter, in the order of their first use.
 *
 * @param all the paths of all conditions, except those inside an expression
 * @param testedForAbsence the paths for which a condition names the missing value explicitly
 */
public record FilterPaths(Set<String> all, Set<String> testedForAbsence) {
  /** Reads a valid filter in MongoDB syntax. */
  public static FilterPaths of(Value filter) {
    FilterPaths paths = new FilterPaths(new LinkedHashSet<>(), new LinkedHashSet<>());
    paths.add(filter);
    return paths;
  }

  private void add(Value filter) {
    for (Map.Entry<String, Value> clause : ((Value.MapValue) filter).entries().entrySet()) {
      String key = clause.getKey();
      if (key.equals("$and") || key.equals("$or") || key.equals("$nor")) {
        ((Value.ListValue) clause.getValue()).values().forEach(this::add);
      } else if (!key.startsWith("$")) {
        all.add(key);
        if (testsAbsence(clause.getValue())) {
          testedForAbsence.add(key);
        }
      }
    }
  }

  private static boolean testsAbsence(Value condition) {
    if (condition instanceof Value.MapValue map) {
      return map.entries().containsKey("$exists")
          || map.entries().containsKey("$type")
          || map.entries().values().stream().anyMatch(FilterPaths::testsAbsence);
    }
    return condition instanceof Value.ListValue list
        ? list.values().contains(Value.NULL)
        : condition.equals(Value.NULL);
  }
}
