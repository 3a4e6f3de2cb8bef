package dev.pleach.docdb.internal.schema;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.JsonText;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Compiles JSON Schemas of draft 2020-12. An unknown keyword is rejected, because most unknown
 * keywords are typos. Names that begin with {@code x-} are custom annotations and are ignored. Each
 * instance compiles one root schema.
 *
 * @see <a href="https://json-schema.org/draft/2020-12">JSON Schema</a>
 */
public final class SchemaReader {
  /** The annotation keywords, which are meant for human readers and do not constrain a value. */
  private static final Set<String> ANNOTATIONS =
      Set.of(
          "$anchor",
          "$comment",
          "$schema",
          "contentEncoding",
          "contentMediaType",
          "contentSchema",
          "default",
          "deprecated",
          "description",
          "examples",
          "readOnly",
          "title",
          "writeOnly");

  /**
   * Unsupported keywords that users know from other drafts, each with the suggested replacement.
   */
  private static final Map<String, String> REPLACEMENTS =
      Map.of(
          "additionalItems", "items together with prefixItems",
          "dependencies", "dependentRequired or dependentSchemas",
          "divisibleBy", "multipleOf",
          "extends", "allOf",
          "$id", "$id only at the top level, where it is an annotation",
          "id", "$id",
          "$jsonSchema", "the schema without the $jsonSchema wrapper",
          "unevaluatedItems", "items",
          "unevaluatedProperties", "additionalProperties, in the schema that lists all properties",
          "$dynamicRef", "$ref");

  private final Value root;
  private final Map<String, Schema> schemas = new HashMap<>();

  private SchemaReader(Value root) {
    this.root = root;
  }

  /**
   * Compiles a root schema.
   *
   * @throws InvalidQueryException if the schema is invalid; the message gives the location and the
   *     problem
   */
  public static Schema read(Value schema) {
    return new SchemaReader(schema).schema("", schema);
  }

  /**
   * Compiles the schema at a location.
   *
   * @param location the JSON Pointer (RFC 6901) of the schema
   */
  Schema schema(String location, Value value) {
    Schema known = schemas.get(location);
    if (known != null) {
      return known;
    }
    Schema schema = new Schema();
    schemas.put(location, schema); // The schema may refer to itself.
    if (value instanceof Value.MapValue map) {
      schema.setRules(rules(location, map.entries()));
    } else if (value.equals(Value.of(false))) {
      schema.setRules(List.of((any, _) -> List.of(ValidationError.of("nothing", any))));
    } else if (!value.equals(Value.of(true))) {
      throw invalidSchema(
          location, "a schema must be an object or a boolean, got " + JsonText.abbreviated(value));
    }
    return schema;
  }

  private List<Schema.Rule> rules(String location, Map<String, Value> keywords) {
    List<Schema.Rule> rules = new ArrayList<>();
    keywords.forEach(
        (name, _) -> {
          SchemaOperand operand = new SchemaOperand(this, location, name, keywords);
          SchemaKeyword known = SchemaKeyword.ALL.get(name);
          if (known != null) {
            known.rule(operand).ifPresent(rules::add);
          } else if (name.equals("$id") ? !location.isEmpty() : !isAnnotation(name)) {
            throw unknownKeyword(location, name);
          }
        });
    return rules;
  }

  private static boolean isAnnotation(String name) {
    return ANNOTATIONS.contains(name) || name.startsWith("x-");
  }

  private static InvalidQueryException unknownKeyword(String location, String name) {
    String replacement = REPLACEMENTS.get(name);
    return invalidSchema(
        location,
        "the keyword '"
            + name
            + "' is not supported; "
            + (replacement == null
                ? "custom names must begin with x-, and the supported keywords are "
                    + SchemaKeyword.ALL.keySet()
                : "write " + replacement));
  }

  /**
   * Returns the schema that a {@code $ref} refers to. The target must be inside the root schema.
   */
  Schema resolveReference(String location, String reference) {
    String pointer = fragment(reference).filter(this::isPointer).orElse(null);
    if (pointer == null) {
      throw invalidSchema(
          location,
          "$ref must refer to a schema within this one, such as #/$defs/name, got " + reference);
    }
    Value value = root;
    for (String part : pointer.isEmpty() ? new String[0] : pointer.substring(1).split("/", -1)) {
      String name = part.replace("~1", "/").replace("~0", "~");
      value =
          FieldPath.child(value, name)
              .orElseThrow(
                  () ->
                      invalidSchema(
                          location, "$ref refers to " + reference + ", which does not exist"));
    }
    return schema(pointer, value);
  }

  private boolean isPointer(String fragment) {
    return fragment.isEmpty() || fragment.startsWith("/");
  }

  private Optional<String> fragment(String reference) {
    try {
      return reference.startsWith("#")
          ? Optional.ofNullable(new URI(reference).getFragment())
          : Optional.empty();
    } catch (URISyntaxException _) {
      return Optional.empty();
    }
  }

  static InvalidQueryException invalidSchema(String location, String message) {
    return new InvalidQueryException("in the schema at #" + location + ": " + message);
  }
}
