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
public final class SchemaOfList {
  private SchemaOfList() {}

  static void put(Map<String, SchemaKeyword> all) {
    all.put("minItems", operand -> count(operand, true));
    all.put("maxItems", operand -> count(operand, false));
    all.put("uniqueItems", SchemaOfList::unique);
    all.put("prefixItems", SchemaOfList::first);
    all.put("items", SchemaOfList::others);
    all.put("contains", SchemaOfList::contains);
    all.put("minContains", SchemaOfList::besideContains);
    all.put("maxContains", SchemaOfList::besideContains);
  }

  private static Optional<Schema.Rule> ifList(
      BiFunction<List<Value>, Schema.Look, List<Fault>> rule) {
    return Optional.of(
        (value, look) ->
            value instanceof Value.ListValue list ? rule.apply(list.values(), look) : List.of());
  }

  private static Optional<Schema.Rule> count(SchemaOperand operand, boolean isLeast) {
    int bound = operand.count();
    String expected = (isLeast ? "at least " : "at most ") + bound + " items";
    return ifList(
        (items, look) ->
            (isLeast ? items.size() >= bound : items.size() <= bound)
                ? List.of()
                : List.of(Fault.of(expected, Value.of(items))));
  }

  private static Optional<Schema.Rule> unique(SchemaOperand operand) {
    return operand.bool()
        ? ifList(
            (items, look) -> {
              Set<Value> seen = new TreeSet<>(DocumentOrder.INSTANCE);
              return faults(
                  items,
                  0,
                  item -> seen.add(item) ? List.of() : List.of(Fault.of("no item twice", item)));
            })
        : Optional.empty();
  }

  private static Optional<Schema.Rule> first(SchemaOperand operand) {
    List<Schema> schemas = operand.schemas();
    return ifList(
        (items, look) -> {
          List<Fault> all = new ArrayList<>();
          for (int i = 0; i < Math.min(items.size(), schemas.size()); i++) {
            String name = Integer.toString(i);
            schemas.get(i).faults(items.get(i), look).forEach(fault -> all.add(fault.under(name)));
          }
          return all;
        });
  }

  private static Optional<Schema.Rule> others(SchemaOperand operand) {
    if (operand.value() instanceof Value.ListValue) {
      throw operand.wrong("one schema for all items; use prefixItems for one schema per item");
    }
    Schema schema = operand.schema();
    int from = operand.beside("prefixItems").map(first -> first.list().size()).orElse(0);
    return ifList((items, look) -> faults(items, from, item -> schema.faults(item, look)));
  }

  private static List<Fault> faults(
      List<Value> items, int from, Function<Value, List<Fault>> test) {
    List<Fault> all = new ArrayList<>();
    for (int i = from; i < items.size(); i++) {
      String name = Integer.toString(i);
      test.apply(items.get(i)).forEach(fault -> all.add(fault.under(name)));
    }
    return all;
  }

  private static Optional<Schema.Rule> contains(SchemaOperand operand) {
    Schema schema = operand.schema();
    int least = operand.beside("minContains").map(SchemaOperand::count).orElse(1);
    int most = operand.beside("maxContains").map(SchemaOperand::count).orElse(Integer.MAX_VALUE);
    String expected =
        (most == Integer.MAX_VALUE ? "at least " + least : least + " to " + most)
            + " items that fit "
            + JsonText.shown(operand.value());
    return ifList(
        (items, look) -> {
          long count = items.stream().filter(item -> schema.allows(item, look)).count();
          return count >= least && count <= most
              ? List.of()
              : List.of(Fault.of(expected, Value.of(items)));
        });
  }

  private static Optional<Schema.Rule> besideContains(SchemaOperand operand) {
    operand.count();
    return Optional.empty();
  }
}
