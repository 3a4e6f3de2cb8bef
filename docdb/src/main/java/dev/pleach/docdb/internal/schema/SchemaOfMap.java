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
public final class SchemaOfMap {
  private static final String PROPERTIES = "properties";
  private static final String PATTERNS = "patternProperties";

  private SchemaOfMap() {}

  static void put(Map<String, SchemaKeyword> all) {
    all.put("required", SchemaOfMap::required);
    all.put(PROPERTIES, SchemaOfMap::properties);
    all.put(PATTERNS, SchemaOfMap::byPattern);
    all.put("additionalProperties", SchemaOfMap::others);
    all.put("propertyNames", SchemaOfMap::names);
    all.put("minProperties", operand -> count(operand, true));
    all.put("maxProperties", operand -> count(operand, false));
    all.put("dependentRequired", SchemaOfMap::requiredBeside);
    all.put("dependentSchemas", SchemaOfMap::schemasBeside);
  }

  private static Optional<Schema.Rule> ifMap(
      BiFunction<Value.MapValue, Schema.Look, List<Fault>> rule) {
    return Optional.of(
        (value, look) ->
            PathValues.isObject(value) ? rule.apply((Value.MapValue) value, look) : List.of());
  }

  private static List<Fault> missing(Value.MapValue map, List<String> names, String expected) {
    return names.stream()
        .filter(name -> !map.entries().containsKey(name))
        .map(name -> Fault.missing(name, expected))
        .toList();
  }

  private static Optional<Schema.Rule> required(SchemaOperand operand) {
    List<String> names = operand.texts();
    return ifMap((map, look) -> missing(map, names, "a value"));
  }

  private static Optional<Schema.Rule> requiredBeside(SchemaOperand operand) {
    Map<String, List<String>> needed = operand.textsByName();
    return ifMap(
        (map, look) -> {
          List<Fault> all = new ArrayList<>();
          needed.forEach(
              (name, names) -> {
                if (map.entries().containsKey(name)) {
                  all.addAll(missing(map, names, "a value beside '" + name + "'"));
                }
              });
          return all;
        });
  }

  private static Optional<Schema.Rule> schemasBeside(SchemaOperand operand) {
    Map<String, Schema> schemas = operand.schemasByName();
    return ifMap(
        (map, look) ->
            schemas.entrySet().stream()
                .filter(one -> map.entries().containsKey(one.getKey()))
                .flatMap(one -> one.getValue().faults(map, look).stream())
                .toList());
  }

  private static Optional<Schema.Rule> count(SchemaOperand operand, boolean isLeast) {
    int bound = operand.count();
    String expected = (isLeast ? "at least " : "at most ") + bound + " fields";
    return ifMap(
        (map, look) ->
            (isLeast ? map.entries().size() >= bound : map.entries().size() <= bound)
                ? List.of()
                : List.of(Fault.of(expected, map)));
  }

  /** A validation rule for one field of an object. */
  private interface OfField {
    List<Fault> faults(String name, Value value, Schema.Look look);
  }

  private static Optional<Schema.Rule> ofEach(OfField rule) {
    return ifMap(
        (map, look) -> {
          List<Fault> all = new ArrayList<>();
          map.entries()
              .forEach(
                  (name, value) ->
                      rule.faults(name, value, look).forEach(fault -> all.add(fault.under(name))));
          return all;
        });
  }

  private static Optional<Schema.Rule> properties(SchemaOperand operand) {
    Map<String, Schema> schemas = operand.schemasByName();
    return ofEach(
        (name, value, look) -> {
          Schema schema = schemas.get(name);
          return schema == null ? List.of() : schema.faults(value, look);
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

  private static Optional<Schema.Rule> byPattern(SchemaOperand operand) {
    Map<Predicate<String>, Schema> patterns = patterns(operand);
    return ofEach(
        (name, value, look) ->
            patterns.entrySet().stream()
                .filter(one -> one.getKey().test(name))
                .flatMap(one -> one.getValue().faults(value, look).stream())
                .toList());
  }

  private static Optional<Schema.Rule> others(SchemaOperand operand) {
    Schema schema = operand.schema();
    Set<String> names =
        operand.beside(PROPERTIES).map(all -> all.schemasByName().keySet()).orElse(Set.of());
    Set<Predicate<String>> patterns =
        operand.beside(PATTERNS).map(all -> patterns(all).keySet()).orElse(Set.of());
    return ofEach(
        (name, value, look) ->
            names.contains(name) || patterns.stream().anyMatch(pattern -> pattern.test(name))
                ? List.of()
                : schema.faults(value, look));
  }

  private static Optional<Schema.Rule> names(SchemaOperand operand) {
    Schema schema = operand.schema();
    return ofEach(
        (name, value, look) ->
            schema.faults(Value.of(name), look).stream()
                .map(fault -> new Fault("", "a name: " + fault.expected(), fault.got()))
                .toList());
  }
}
