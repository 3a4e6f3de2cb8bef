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
public final class CompositionKeywords {
  private CompositionKeywords() {}

  static void register(Map<String, SchemaKeyword> all) {
    all.put("allOf", CompositionKeywords::allOf);
    all.put("anyOf", operand -> anyOf(operand, Integer.MAX_VALUE));
    all.put("oneOf", operand -> anyOf(operand, 1));
    all.put("not", CompositionKeywords::not);
    all.put("if", CompositionKeywords::conditional);
    all.put("then", CompositionKeywords::compileOnly);
    all.put("else", CompositionKeywords::compileOnly);
    all.put("$ref", CompositionKeywords::reference);
    all.put("$defs", CompositionKeywords::definitions);
    all.put("definitions", CompositionKeywords::definitions);
  }

  private static Optional<Schema.Rule> allOf(SchemaOperand operand) {
    List<Schema> schemas = operand.schemas();
    return Optional.of(
        (value, context) ->
            schemas.stream().flatMap(schema -> schema.validate(value, context).stream()).toList());
  }

  private static Optional<Schema.Rule> anyOf(SchemaOperand operand, int maxMatches) {
    List<Schema> schemas = operand.schemas();
    return Optional.of(
        (value, context) -> {
          long count = schemas.stream().filter(schema -> schema.allows(value, context)).count();
          if (count > 0 && count <= maxMatches) {
            return List.of();
          }
          return List.of(
              ValidationError.of(
                  count == 0
                      ? describeAlternatives(schemas, value, context)
                      : "what fits one schema of " + operand.keyword() + ", not " + count,
                  value));
        });
  }

  /** Describes the first unmet requirement of each alternative schema. */
  private static String describeAlternatives(
      List<Schema> schemas, Value value, Schema.ValidationContext context) {
    return schemas.stream()
        .flatMap(schema -> schema.validate(value, context).stream().limit(1))
        .map(
            error ->
                error.path().isEmpty()
                    ? error.expected()
                    : error.expected() + " at '" + error.path() + "'")
        .distinct()
        .collect(Collectors.joining(", or "));
  }

  private static Optional<Schema.Rule> not(SchemaOperand operand) {
    Schema schema = operand.schema();
    String expected = "nothing that fits " + JsonText.abbreviated(operand.value());
    return Optional.of(
        (value, context) ->
            schema.allows(value, context)
                ? List.of(ValidationError.of(expected, value))
                : List.of());
  }

  private static Optional<Schema.Rule> conditional(SchemaOperand operand) {
    Schema condition = operand.schema();
    Optional<Schema> then = operand.sibling("then").map(SchemaOperand::schema);
    Optional<Schema> otherwise = operand.sibling("else").map(SchemaOperand::schema);
    return Optional.of(
        (value, context) ->
            (condition.allows(value, context) ? then : otherwise)
                .map(schema -> schema.validate(value, context))
                .orElse(List.of()));
  }

  private static Optional<Schema.Rule> reference(SchemaOperand operand) {
    Schema schema = operand.referencedSchema();
    return Optional.of((value, context) -> context.validate(schema, value));
  }

  private static Optional<Schema.Rule> compileOnly(SchemaOperand operand) {
    operand.schema();
    return Optional.empty();
  }

  private static Optional<Schema.Rule> definitions(SchemaOperand operand) {
    operand.schemasByName();
    return Optional.empty();
  }
}
