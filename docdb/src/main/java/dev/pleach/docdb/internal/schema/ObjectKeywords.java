package dev.pleach.docdb.internal.schema;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** Implements the JSON Schema keywords that validate objects. */
public final class ObjectKeywords {
  private static final String PROPERTIES = "properties";
  private static final String PATTERNS = "patternProperties";

  private ObjectKeywords() {}

  static void register(Map<String, SchemaKeyword> all) {
    all.put("required", ObjectKeywords::required);
    all.put(PROPERTIES, ObjectKeywords::properties);
    all.put(PATTERNS, ObjectKeywords::patternProperties);
    all.put("additionalProperties", ObjectKeywords::additionalProperties);
    all.put("propertyNames", ObjectKeywords::propertyNames);
    all.put("minProperties", operand -> count(operand, true));
    all.put("maxProperties", operand -> count(operand, false));
    all.put("dependentRequired", ObjectKeywords::dependentRequired);
    all.put("dependentSchemas", ObjectKeywords::dependentSchemas);
  }

  private static Optional<Schema.Rule> ifMap(
      BiFunction<Value.MapValue, Schema.ValidationContext, List<ValidationError>> rule) {
    return Optional.of(
        (value, context) ->
            PathValues.isObject(value) ? rule.apply((Value.MapValue) value, context) : List.of());
  }

  private static List<ValidationError> missing(
      Value.MapValue map, List<String> names, String expected) {
    return names.stream()
        .filter(name -> !map.entries().containsKey(name))
        .map(name -> ValidationError.missing(name, expected))
        .toList();
  }

  private static Optional<Schema.Rule> required(SchemaOperand operand) {
    List<String> names = operand.texts();
    return ifMap((map, _) -> missing(map, names, "a value"));
  }

  private static Optional<Schema.Rule> dependentRequired(SchemaOperand operand) {
    Map<String, List<String>> needed = operand.textsByName();
    return ifMap(
        (map, _) -> {
          List<ValidationError> all = new ArrayList<>();
          needed.forEach(
              (name, names) -> {
                if (map.entries().containsKey(name)) {
                  all.addAll(missing(map, names, "a value beside '" + name + "'"));
                }
              });
          return all;
        });
  }

  private static Optional<Schema.Rule> dependentSchemas(SchemaOperand operand) {
    Map<String, Schema> schemas = operand.schemasByName();
    return ifMap(
        (map, context) ->
            schemas.entrySet().stream()
                .filter(one -> map.entries().containsKey(one.getKey()))
                .flatMap(one -> one.getValue().validate(map, context).stream())
                .toList());
  }

  private static Optional<Schema.Rule> count(SchemaOperand operand, boolean isMinimum) {
    int bound = operand.count();
    String expected = (isMinimum ? "at least " : "at most ") + bound + " fields";
    return ifMap(
        (map, _) ->
            (isMinimum ? map.entries().size() >= bound : map.entries().size() <= bound)
                ? List.of()
                : List.of(ValidationError.of(expected, map)));
  }

  /** A validation rule for one field of an object. */
  private interface FieldRule {
    List<ValidationError> validate(String name, Value value, Schema.ValidationContext context);
  }

  private static Optional<Schema.Rule> forEachField(FieldRule rule) {
    return ifMap(
        (map, context) -> {
          List<ValidationError> all = new ArrayList<>();
          map.entries()
              .forEach(
                  (name, value) ->
                      rule.validate(name, value, context)
                          .forEach(error -> all.add(error.withPathPrefix(name))));
          return all;
        });
  }

  private static Optional<Schema.Rule> properties(SchemaOperand operand) {
    Map<String, Schema> schemas = operand.schemasByName();
    return forEachField(
        (name, value, context) -> {
          Schema schema = schemas.get(name);
          return schema == null ? List.of() : schema.validate(value, context);
        });
  }

  private static Map<Predicate<String>, Schema> patterns(SchemaOperand operand) {
    Map<Predicate<String>, Schema> patterns = new LinkedHashMap<>();
    operand
        .schemasByName()
        .forEach(
            (pattern, schema) -> patterns.put(SchemaKeyword.matches(operand, pattern), schema));
    return patterns;
  }

  private static Optional<Schema.Rule> patternProperties(SchemaOperand operand) {
    Map<Predicate<String>, Schema> patterns = patterns(operand);
    return forEachField(
        (name, value, context) ->
            patterns.entrySet().stream()
                .filter(one -> one.getKey().test(name))
                .flatMap(one -> one.getValue().validate(value, context).stream())
                .toList());
  }

  private static Optional<Schema.Rule> additionalProperties(SchemaOperand operand) {
    Schema schema = operand.schema();
    Set<String> names =
        operand.sibling(PROPERTIES).map(all -> all.schemasByName().keySet()).orElse(Set.of());
    Set<Predicate<String>> patterns =
        operand.sibling(PATTERNS).map(all -> patterns(all).keySet()).orElse(Set.of());
    return forEachField(
        (name, value, context) ->
            names.contains(name) || patterns.stream().anyMatch(pattern -> pattern.test(name))
                ? List.of()
                : schema.validate(value, context));
  }

  private static Optional<Schema.Rule> propertyNames(SchemaOperand operand) {
    Schema schema = operand.schema();
    return forEachField(
        (name, _, context) ->
            schema.validate(Value.of(name), context).stream()
                .map(
                    error -> new ValidationError("", "a name: " + error.expected(), error.actual()))
                .toList());
  }
}
