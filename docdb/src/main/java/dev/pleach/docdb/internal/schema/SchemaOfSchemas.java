package dev.pleach.docdb.internal.schema;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Implements the JSON Schema keywords that combine, define or reference other schemas, such as
 * {@code allOf}, {@code if} and {@code $ref}.
 */
public final class SchemaOfSchemas {
  private SchemaOfSchemas() {}

  static void put(Map<String, SchemaKeyword> all) {
    all.put("allOf", SchemaOfSchemas::all);
    all.put("anyOf", operand -> some(operand, Integer.MAX_VALUE));
    all.put("oneOf", operand -> some(operand, 1));
    all.put("not", SchemaOfSchemas::not);
    all.put("if", SchemaOfSchemas::choice);
    all.put("then", SchemaOfSchemas::onlyRead);
    all.put("else", SchemaOfSchemas::onlyRead);
    all.put("$ref", SchemaOfSchemas::reference);
    all.put("$defs", SchemaOfSchemas::definitions);
    all.put("definitions", SchemaOfSchemas::definitions);
  }

  private static Optional<Schema.Rule> all(SchemaOperand operand) {
    List<Schema> schemas = operand.schemas();
    return Optional.of(
        (value, look) ->
            schemas.stream().flatMap(schema -> schema.faults(value, look).stream()).toList());
  }

  private static Optional<Schema.Rule> some(SchemaOperand operand, int most) {
    List<Schema> schemas = operand.schemas();
    return Optional.of(
        (value, look) -> {
          long count = schemas.stream().filter(schema -> schema.allows(value, look)).count();
          if (count > 0 && count <= most) {
            return List.of();
          }
          return List.of(
              Fault.of(
                  count == 0
                      ? alternatives(schemas, value, look)
                      : "what fits one schema of " + operand.keyword() + ", not " + count,
                  value));
        });
  }

  /** Describes the first unmet requirement of each alternative schema. */
  private static String alternatives(List<Schema> schemas, Value value, Schema.Look look) {
    return schemas.stream()
        .flatMap(schema -> schema.faults(value, look).stream().limit(1))
        .map(
            fault ->
                fault.path().isEmpty()
                    ? fault.expected()
                    : fault.expected() + " at '" + fault.path() + "'")
        .distinct()
        .collect(Collectors.joining(", or "));
  }

  private static Optional<Schema.Rule> not(SchemaOperand operand) {
    Schema schema = operand.schema();
    String expected = "nothing that fits " + JsonText.shown(operand.value());
    return Optional.of(
        (value, look) ->
            schema.allows(value, look) ? List.of(Fault.of(expected, value)) : List.of());
  }

  private static Optional<Schema.Rule> choice(SchemaOperand operand) {
    Schema condition = operand.schema();
    Optional<Schema> then = operand.beside("then").map(SchemaOperand::schema);
    Optional<Schema> otherwise = operand.beside("else").map(SchemaOperand::schema);
    return Optional.of(
        (value, look) ->
            (condition.allows(value, look) ? then : otherwise)
                .map(schema -> schema.faults(value, look))
                .orElse(List.of()));
  }

  private static Optional<Schema.Rule> reference(SchemaOperand operand) {
    Schema schema = operand.named();
    return Optional.of((value, look) -> look.faults(schema, value));
  }

  private static Optional<Schema.Rule> onlyRead(SchemaOperand operand) {
    operand.schema();
    return Optional.empty();
  }

  private static Optional<Schema.Rule> definitions(SchemaOperand operand) {
    operand.schemasByName();
    return Optional.empty();
  }
}
