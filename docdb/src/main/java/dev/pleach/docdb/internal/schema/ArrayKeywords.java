package dev.pleach.docdb.internal.schema;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Implements the JSON Schema keywords that validate arrays. */
public final class ArrayKeywords {
  private ArrayKeywords() {}

  static void register(Map<String, SchemaKeyword> all) {
    all.put("minItems", operand -> count(operand, true));
    all.put("maxItems", operand -> count(operand, false));
    all.put("uniqueItems", ArrayKeywords::uniqueItems);
    all.put("prefixItems", ArrayKeywords::prefixItems);
    all.put("items", ArrayKeywords::items);
    all.put("contains", ArrayKeywords::contains);
    all.put("minContains", ArrayKeywords::containsBound);
    all.put("maxContains", ArrayKeywords::containsBound);
  }

  private static Optional<Schema.Rule> ifList(
      BiFunction<List<Value>, Schema.ValidationContext, List<ValidationError>> rule) {
    return Optional.of(
        (value, context) ->
            value instanceof Value.ListValue list ? rule.apply(list.values(), context) : List.of());
  }

  private static Optional<Schema.Rule> count(SchemaOperand operand, boolean isMinimum) {
    int bound = operand.count();
    String expected = (isMinimum ? "at least " : "at most ") + bound + " items";
    return ifList(
        (items, _) ->
            (isMinimum ? items.size() >= bound : items.size() <= bound)
                ? List.of()
                : List.of(ValidationError.of(expected, Value.of(items))));
  }

  private static Optional<Schema.Rule> uniqueItems(SchemaOperand operand) {
    return operand.bool()
        ? ifList(
            (items, _) -> {
              Set<Value> seen = new TreeSet<>(DocumentOrder.INSTANCE);
              return validateItems(
                  items,
                  0,
                  item ->
                      seen.add(item)
                          ? List.of()
                          : List.of(ValidationError.of("no item twice", item)));
            })
        : Optional.empty();
  }

  private static Optional<Schema.Rule> prefixItems(SchemaOperand operand) {
    List<Schema> schemas = operand.schemas();
    return ifList(
        (items, context) -> {
          List<ValidationError> all = new ArrayList<>();
          for (int i = 0; i < Math.min(items.size(), schemas.size()); i++) {
            String name = Integer.toString(i);
            schemas
                .get(i)
                .validate(items.get(i), context)
                .forEach(error -> all.add(error.withPathPrefix(name)));
          }
          return all;
        });
  }

  private static Optional<Schema.Rule> items(SchemaOperand operand) {
    if (operand.value() instanceof Value.ListValue) {
      throw operand.invalidOperand(
          "one schema for all items; use prefixItems for one schema per item");
    }
    Schema schema = operand.schema();
    int from = operand.sibling("prefixItems").map(first -> first.list().size()).orElse(0);
    return ifList(
        (items, context) -> validateItems(items, from, item -> schema.validate(item, context)));
  }

  private static List<ValidationError> validateItems(
      List<Value> items, int from, Function<Value, List<ValidationError>> test) {
    List<ValidationError> all = new ArrayList<>();
    for (int i = from; i < items.size(); i++) {
      String name = Integer.toString(i);
      test.apply(items.get(i)).forEach(error -> all.add(error.withPathPrefix(name)));
    }
    return all;
  }

  private static Optional<Schema.Rule> contains(SchemaOperand operand) {
    Schema schema = operand.schema();
    int min = operand.sibling("minContains").map(SchemaOperand::count).orElse(1);
    int max = operand.sibling("maxContains").map(SchemaOperand::count).orElse(Integer.MAX_VALUE);
    String expected =
        (max == Integer.MAX_VALUE ? "at least " + min : min + " to " + max)
            + " items that fit "
            + JsonText.abbreviated(operand.value());
    return ifList(
        (items, context) -> {
          long count = items.stream().filter(item -> schema.allows(item, context)).count();
          return count >= min && count <= max
              ? List.of()
              : List.of(ValidationError.of(expected, Value.of(items)));
        });
  }

  private static Optional<Schema.Rule> containsBound(SchemaOperand operand) {
    operand.count();
    return Optional.empty();
  }
}
