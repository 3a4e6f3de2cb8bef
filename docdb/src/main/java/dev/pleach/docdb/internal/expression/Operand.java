package dev.pleach.docdb.internal.expression;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.TypedValue;
import java.util.List;
import java.util.Optional;

/**
 * A part of the source of a query. Each accessor throws an {@link InvalidQueryException} if the
 * part has another form.
 *
 * @param subject the name of the part in error messages
 */
public record Operand(String subject, Value value) {
  public boolean isPresent() {
    return !Missing.is(value);
  }

  public Optional<Operand> optional(String name) {
    return Optional.of(get(name)).filter(Operand::isPresent);
  }

  public Operand get(String name) {
    return new Operand("'" + name + "' of " + subject, Fields.get(value, name));
  }

  /**
   * Validates the names of a map of options, and returns this operand.
   *
   * @param signature the names, separated by spaces; an optional name ends with a question mark
   */
  public Operand options(String signature) {
    List<String> known = names(signature);
    for (String name : map().entries().keySet()) {
      if (!known.contains(name)) {
        throw new InvalidQueryException(
            "unknown option '"
                + name
                + "' of "
                + subject
                + "; expected one of "
                + String.join(" ", known));
      }
    }
    for (String name : signature.split(" ", -1)) {
      if (!name.endsWith("?") && !get(name).isPresent()) {
        throw new InvalidQueryException(subject + " needs the option '" + name + "'");
      }
    }
    return this;
  }

  static List<String> names(String signature) {
    return List.of(signature.replace("?", "").split(" ", -1));
  }

  public Value.MapValue map() {
    if (!PathValues.isObject(value)) {
      throw invalid("a map");
    }
    return (Value.MapValue) value;
  }

  public void requireEmptyMap() {
    if (!value.equals(Document.EMPTY.toValue())) {
      throw invalid("{}");
    }
  }

  /** Returns the only field of a map, with the name of the field as its subject. */
  public Operand onlyField(String expected) {
    if (!(value instanceof Value.MapValue map) || map.entries().size() != 1) {
      throw invalid(expected);
    }
    String name = map.entries().firstKey();
    return new Operand(name, Fields.get(map, name));
  }

  public List<Operand> list() {
    if (value instanceof Value.ListValue list) {
      return list.values().stream().map(element -> new Operand(subject, element)).toList();
    }
    throw invalid("a list");
  }

  /** Returns the elements of a list, or else this operand as the only element. */
  public List<Operand> oneOrMany() {
    return value instanceof Value.ListValue ? list() : List.of(this);
  }

  public String text() {
    if (value instanceof Value.Text text) {
      return text.value();
    }
    throw invalid("a string");
  }

  public FieldPath path() {
    return FieldPath.parse(text());
  }

  /** Returns a boolean option, which is false by default. */
  public boolean flag() {
    if (isPresent() && !(value instanceof Value.Bool)) {
      throw invalid("true or false");
    }
    return value.equals(Value.of(true));
  }

  public Value number() {
    if (!Numbers.isNumber(value)) {
      throw invalid("a number");
    }
    return value;
  }

  public long integer() {
    return TypedValue.exactLong(value).orElseThrow(() -> invalid("an integer"));
  }

  /** Returns an integer that is limited to the range of an int, for use as an offset in a list. */
  public long offset() {
    return Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, integer()));
  }

  public long atLeast(int minimum) {
    if (integer() < minimum) {
      throw new InvalidQueryException(
          subject + " must be at least " + minimum + ", got " + integer());
    }
    return integer();
  }

  public InvalidQueryException invalid(String expected) {
    return new InvalidQueryException(subject + " takes " + expected + ", got " + describe(value));
  }

  static String describe(Value value) {
    return Missing.is(value) ? "no value" : JsonText.abbreviated(value);
  }
}
