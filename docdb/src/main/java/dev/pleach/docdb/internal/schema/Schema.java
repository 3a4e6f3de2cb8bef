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
    public List<ValidationError> validate(Value value, ValidationContext context);
  }

  /**
   * The state of one validation of one document. The context caches the result of each referenced
   * schema for each value. Without the cache, a schema that refers to itself in two places would
   * double the work at each level of the document.
   */
  public static final class ValidationContext {
    private final Map<Schema, Map<Value, List<ValidationError>>> found = new IdentityHashMap<>();

    public List<ValidationError> validate(Schema schema, Value value) {
      Map<Value, List<ValidationError>> results =
          found.computeIfAbsent(schema, _ -> new IdentityHashMap<>());
      List<ValidationError> cached = results.get(value);
      if (cached != null) {
        return cached;
      }
      results.put(value, List.of()); // Ends a recursive reference for the same value.
      List<ValidationError> errors = schema.validate(value, this);
      results.put(value, errors);
      return errors;
    }
  }

  private List<Rule> rules = List.of();

  /** Sets the rules of this schema. Only {@link SchemaReader} calls this method. */
  void setRules(List<Rule> all) {
    rules = List.copyOf(all);
  }

  public List<ValidationError> validate(Value value, ValidationContext context) {
    List<ValidationError> all = List.of();
    for (Rule rule : rules) {
      List<ValidationError> found = rule.validate(value, context);
      if (all.isEmpty()) {
        all = found;
      } else if (!found.isEmpty()) {
        all = new ArrayList<>(all);
        all.addAll(found);
      }
    }
    return all;
  }

  public boolean allows(Value value, ValidationContext context) {
    return rules.stream().allMatch(rule -> rule.validate(value, context).isEmpty());
  }
}
