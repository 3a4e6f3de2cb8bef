package dev.pleach.docdb.internal.schema;

import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * A JSON Schema or subschema that {@link SchemaReader} has compiled. A schema does not change after
 * it has been compiled, and is then thread-safe.
 */
public final class Schema {
  /** The validation rule of one keyword. */
  @FunctionalInterface
  interface Rule {
    /**
     * Returns the errors in a value. Returns an empty list if the value is valid or the keyword
     * does not apply to the value.
     */
    public List<Fault> faults(Value value, Look look);
  }

  /**
   * The state of one validation of one document. The context caches the result of each referenced
   * schema for each value. Without the cache, a schema that refers to itself in two places would
   * double the work at each level of the document.
   */
  public static final class Look {
    private final Map<Schema, Map<Value, List<Fault>>> found = new IdentityHashMap<>();

    public List<Fault> faults(Schema schema, Value value) {
      Map<Value, List<Fault>> known = found.computeIfAbsent(schema, key -> new IdentityHashMap<>());
      List<Fault> before = known.get(value);
      if (before != null) {
        return before;
      }
      known.put(value, List.of()); // Ends a recursive reference for the same value.
      List<Fault> faults = schema.faults(value, this);
      known.put(value, faults);
      return faults;
    }
  }

  private List<Rule> rules = List.of();

  /** Sets the rules of this schema. Only {@link SchemaReader} calls this method. */
  void ask(List<Rule> all) {
    rules = List.copyOf(all);
  }

  public List<Fault> faults(Value value, Look look) {
    List<Fault> all = List.of();
    for (Rule rule : rules) {
      List<Fault> found = rule.faults(value, look);
      if (all.isEmpty()) {
        all = found;
      } else if (!found.isEmpty()) {
        all = new ArrayList<>(all);
        all.addAll(found);
      }
    }
    return all;
  }

  public boolean allows(Value value, Look look) {
    return rules.stream().allMatch(rule -> rule.faults(value, look).isEmpty());
  }
}
