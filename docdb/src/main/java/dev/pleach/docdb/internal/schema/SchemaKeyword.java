package dev.pleach.docdb.internal.schema;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.text.TextPattern;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.TypeNames;
import dev.pleach.docdb.internal.value.TypedValue;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** A JSON Schema keyword, which compiles its operand into a validation rule. */
@FunctionalInterface
public interface SchemaKeyword {
  /** All supported keywords, by name. */
  Map<String, SchemaKeyword> ALL = all();

  /**
   * Returns the rule for an operand, or empty if the keyword has no rule of its own because it only
   * modifies another keyword.
   */
  Optional<Schema.Rule> rule(SchemaOperand operand);

  private static Map<String, SchemaKeyword> all() {
    Map<String, SchemaKeyword> all = new LinkedHashMap<>();
    putAnyValue(all);
    putNumbers(all);
    putStrings(all);
    ArrayKeywords.register(all);
    ObjectKeywords.register(all);
    CompositionKeywords.register(all);
    return Collections.unmodifiableMap(all);
  }

  /** Creates a keyword whose rule is a single test of the value. */
  static SchemaKeyword ofTest(Function<SchemaOperand, Constraint> test) {
    return operand -> {
      Constraint one = test.apply(operand);
      return Optional.of(
          (value, _) ->
              one.passes().test(value)
                  ? List.of()
                  : List.of(ValidationError.of(one.expected(), value)));
    };
  }

  /**
   * A test of a value.
   *
   * @param expected a description of the values that pass, worded to follow "expected" in an error
   *     message
   */
  record Constraint(String expected, Predicate<Value> passes) {}

  // ---------------------------------------------------------------- any value

  private static void putAnyValue(Map<String, SchemaKeyword> all) {
    all.put("type", ofTest(SchemaKeyword::type));
    all.put(
        "bsonType",
        ofTest(
            operand ->
                new Constraint(
                    "bsonType " + JsonText.abbreviated(operand.value()),
                    TypeNames.parse(operand.value()))));
    all.put("enum", ofTest(operand -> oneOf(operand.list())));
    all.put("const", ofTest(operand -> oneOf(List.of(operand.value()))));
  }

  private static Constraint type(SchemaOperand operand) {
    List<String> names =
        operand.value() instanceof Value.Text one ? List.of(one.value()) : operand.texts();
    Predicate<Value> matchesAny = _ -> false;
    for (String name : names) {
      matchesAny =
          matchesAny.or(
              SchemaTypes.predicateFor(name)
                  .orElseThrow(
                      () -> operand.invalidOperand("one or more of " + SchemaTypes.NAMES)));
    }
    return new Constraint("type " + String.join(" or ", names), matchesAny);
  }

  private static Constraint oneOf(List<Value> options) {
    String all = String.join(", ", options.stream().map(JsonText::abbreviated).toList());
    return new Constraint(
        options.size() == 1 ? all : "one of " + all,
        value -> options.stream().anyMatch(option -> SchemaTypes.equal(option, value)));
  }

  // ---------------------------------------------------------------- numbers

  private static void putNumbers(Map<String, SchemaKeyword> all) {
    all.put("minimum", bound("at least", order -> order >= 0));
    all.put("maximum", bound("at most", order -> order <= 0));
    all.put("exclusiveMinimum", bound("more than", order -> order > 0));
    all.put("exclusiveMaximum", bound("less than", order -> order < 0));
    all.put("multipleOf", ofTest(SchemaKeyword::multiple));
  }

  private static SchemaKeyword bound(String relation, IntPredicate accepts) {
    return ofTest(
        operand -> {
          BigDecimal bound = operand.number();
          return new Constraint(
              relation + " " + JsonText.abbreviated(operand.value()),
              ifNumber(number -> accepts.test(number.compareTo(bound))));
        });
  }

  private static Constraint multiple(SchemaOperand operand) {
    BigDecimal divisor = operand.number();
    if (divisor.signum() <= 0) {
      throw operand.invalidOperand("a number greater than 0");
    }
    return new Constraint(
        "a multiple of " + JsonText.abbreviated(operand.value()),
        ifNumber(number -> number.remainder(divisor).signum() == 0));
  }

  private static Predicate<Value> ifNumber(Predicate<BigDecimal> test) {
    return value -> TypedValue.printedNumber(value).filter(test.negate()).isEmpty();
  }

  // ---------------------------------------------------------------- strings

  private static void putStrings(Map<String, SchemaKeyword> all) {
    all.put("minLength", length("at least", order -> order >= 0));
    all.put("maxLength", length("at most", order -> order <= 0));
    all.put("pattern", ofTest(SchemaKeyword::pattern));
    all.put("format", ofTest(SchemaKeyword::format));
  }

  private static SchemaKeyword length(String relation, IntPredicate accepts) {
    return ofTest(
        operand -> {
          int bound = operand.count();
          return new Constraint(
              relation + " " + bound + " characters",
              ifText(
                  text ->
                      accepts.test(Integer.compare(text.codePointCount(0, text.length()), bound))));
        });
  }

  private static Constraint pattern(SchemaOperand operand) {
    Predicate<String> matches = matches(operand, operand.text());
    return new Constraint("a match of " + operand.text(), ifText(matches));
  }

  /** Compiles a pattern into a predicate that matches anywhere in a string. */
  static Predicate<String> matches(SchemaOperand operand, String pattern) {
    Predicate<Value> matches =
        TextPattern.ofSchema("#" + operand.pointer() + "/" + operand.keyword(), pattern);
    return text -> matches.test(Value.of(text));
  }

  private static Constraint format(SchemaOperand operand) {
    Optional<SchemaFormat> known = SchemaFormat.forName(operand.text());
    return new Constraint(
        known.map(SchemaFormat::description).orElse(""),
        value -> known.isEmpty() || SchemaTypes.text(value).isEmpty() || known.get().allows(value));
  }

  private static Predicate<Value> ifText(Predicate<String> test) {
    return value -> SchemaTypes.text(value).filter(test.negate()).isEmpty();
  }
}
