package dev.pleach.docdb.internal.schema;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.TypedValue;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The operand of one keyword in a schema. Each accessor throws {@link InvalidQueryException} if the
 * operand has a different type.
 *
 * @param pointer the JSON Pointer of the schema that contains the keyword
 * @param keyword the name of the keyword
 * @param sibling all keywords of that schema, with their operands
 */
public record SchemaOperand(
    SchemaReader reader, String pointer, String keyword, Map<String, Value> sibling) {

  Value value() {
    return sibling.getOrDefault(keyword, Value.NULL);
  }

  /**
   * Returns the operand of another keyword of the same schema, or empty if that keyword is absent.
   */
  Optional<SchemaOperand> sibling(String other) {
    return sibling.containsKey(other)
        ? Optional.of(new SchemaOperand(reader, pointer, other, sibling))
        : Optional.empty();
  }

  InvalidQueryException invalidOperand(String expected) {
    return SchemaReader.invalidSchema(
        pointer, keyword + " takes " + expected + ", got " + JsonText.abbreviated(value()));
  }

  private String childPointer(String name) {
    return pointer + "/" + keyword + name;
  }

  private static String escaped(String name) {
    return "/" + name.replace("~", "~0").replace("/", "~1");
  }

  BigDecimal number() {
    return TypedValue.printedNumber(value()).orElseThrow(() -> invalidOperand("a number"));
  }

  int count() {
    if (value() instanceof Value.Int integer && integer.big().signum() >= 0) {
      return integer.big().bitLength() < Integer.SIZE
          ? integer.big().intValue()
          : Integer.MAX_VALUE;
    }
    throw invalidOperand("a non-negative integer");
  }

  boolean bool() {
    if (value() instanceof Value.Bool bool) {
      return bool.value();
    }
    throw invalidOperand("true or false");
  }

  String text() {
    if (value() instanceof Value.Text text) {
      return text.value();
    }
    throw invalidOperand("a string");
  }

  List<Value> list() {
    if (value() instanceof Value.ListValue list) {
      return list.values();
    }
    throw invalidOperand("a list");
  }

  List<String> texts() {
    return list().stream().map(this::text).toList();
  }

  private String text(Value item) {
    if (item instanceof Value.Text text) {
      return text.value();
    }
    throw invalidOperand("strings");
  }

  private Map<String, Value> map() {
    if (value() instanceof Value.MapValue map) {
      return map.entries();
    }
    throw invalidOperand("an object");
  }

  Schema schema() {
    return reader.schema(childPointer(""), value());
  }

  /** Returns the schemas in a list, which must contain at least one schema. */
  List<Schema> schemas() {
    List<Schema> schemas = new ArrayList<>();
    for (Value item : list()) {
      schemas.add(reader.schema(childPointer("/" + schemas.size()), item));
    }
    if (schemas.isEmpty()) {
      throw invalidOperand("at least one schema");
    }
    return schemas;
  }

  Map<String, Schema> schemasByName() {
    Map<String, Schema> schemas = new LinkedHashMap<>();
    map()
        .forEach(
            (name, item) -> schemas.put(name, reader.schema(childPointer(escaped(name)), item)));
    return schemas;
  }

  Map<String, List<String>> textsByName() {
    Map<String, List<String>> texts = new LinkedHashMap<>();
    Map<String, Value> all = map();
    all.forEach(
        (name, _) ->
            texts.put(name, new SchemaOperand(reader, childPointer(""), name, all).texts()));
    return texts;
  }

  Schema referencedSchema() {
    return reader.resolveReference(pointer, text());
  }
}
