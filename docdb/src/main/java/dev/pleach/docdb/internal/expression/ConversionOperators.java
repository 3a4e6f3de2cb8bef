package dev.pleach.docdb.internal.expression;

import static dev.pleach.docdb.internal.expression.OperatorTable.nullIfAnyNull;

import dev.pleach.dag.Hex;
import dev.pleach.dag.Value;
import dev.pleach.dag.internal.DecimalCodec;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.TypeNames;
import dev.pleach.docdb.internal.value.TypeNumbers;
import dev.pleach.docdb.internal.value.TypedValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Implements the operators that test and convert types. */
final class ConversionOperators {
  /** Parsing a number takes quadratic time, so longer strings are rejected. */
  private static final int NUMBER_CHARS_MAX = 1_000;

  private static final Map<String, UnaryOperator<Value>> CONVERSIONS =
      Map.of(
          "bool", value -> Value.of(LogicOperators.isTrue(value)),
          "int", value -> Value.of((long) Math.toIntExact(toLong(requireNoDate(value)))),
          "long", value -> Value.of(toLong(value)),
          "double", value -> Numbers.of(toNumber(value).doubleValue()),
          "decimal",
              value ->
                  Numbers.of(Numbers.isNumber(value) ? Numbers.toDecimal(value) : toNumber(value)),
          "string", value -> Value.of(toText(value)),
          "date", ConversionOperators::toDate,
          "objectId", ConversionOperators::toObjectId);

  private ConversionOperators() {}

  static void register(OperatorTable table) {
    table.accessor("$type", 1, 1, in -> Value.of(typeName(in.get(0).value())));
    table.accessor("$isNumber", 1, 1, in -> Value.of(Numbers.isNumber(in.get(0).value())));
    table.accessor("$isArray", 1, 1, in -> Value.of(in.get(0).value() instanceof Value.ListValue));
    CONVERSIONS.forEach(
        (type, conversion) ->
            table.positional(
                "$to" + Character.toUpperCase(type.charAt(0)) + type.substring(1),
                1,
                1,
                nullIfAnyNull(in -> conversion.apply(in.get(0).value()))));
    table.define(
        "$convert",
        (parser, call) -> withFallbacks(parser, call, "input to", ConversionOperators::conversion));
  }

  /**
   * Compiles a conversion with the options onNull and onError, which are evaluated only if needed.
   *
   * @param signature the other options, beginning with the input
   * @param conversions validates the options, whose errors onError must not hide, and returns the
   *     conversion
   */
  static Evaluator withFallbacks(
      ExpressionParser parser,
      Operand call,
      String signature,
      Function<Arguments, UnaryOperator<Value>> conversions) {
    Map<String, Value> options = Fields.copy(call.options(signature + " onNull? onError?").map());
    Evaluator onNull =
        parser.parse(Optional.ofNullable(options.remove("onNull")).orElse(Value.NULL));
    Optional<Evaluator> onError = Optional.ofNullable(options.remove("onError")).map(parser::parse);
    String input = Operand.names(signature).get(0);
    return OperatorTable.compileNamed(
        parser,
        new Operand(call.subject(), Value.of(options)),
        signature,
        in -> {
          UnaryOperator<Value> conversion = conversions.apply(in);
          if (in.get(input).isNull()) {
            return onNull.evaluate(in.evaluation());
          }
          try {
            return conversion.apply(in.get(input).value());
          } catch (ArithmeticException | DateTimeException | InvalidDocumentException e) {
            return onError.orElseThrow(() -> e).evaluate(in.evaluation());
          }
        });
  }

  private static UnaryOperator<Value> conversion(Arguments in) {
    if (in.get("to").isNull()) {
      return _ -> Value.NULL;
    }
    Operand to = new Operand("'to' of $convert", in.get("to").value());
    Value type =
        PathValues.isObject(to.value()) ? to.options("type").get("type").value() : to.value();
    UnaryOperator<Value> conversion =
        TypeNumbers.toName(type) instanceof Value.Text name ? CONVERSIONS.get(name.value()) : null;
    if (conversion == null) {
      throw in.get("to").invalid("one of " + String.join(" ", new TreeSet<>(CONVERSIONS.keySet())));
    }
    return conversion;
  }

  private static String typeName(Value value) {
    if (value instanceof Value.Int integer && integer.big().bitLength() >= Integer.SIZE) {
      return "long";
    }
    return Missing.is(value)
        ? "missing"
        : TypedValue.uuid(value).isPresent() ? "binData" : TypeNames.of(value);
  }

  /** Returns the milliseconds since 1970 of a date or an ObjectId, and empty for other values. */
  static Optional<Long> millis(Value value) {
    return TypedValue.instant(value)
        .map(Instant::toEpochMilli)
        .or(
            () ->
                TypedValue.objectId(value)
                    .map(id -> (ByteBuffer.wrap(id).getInt() & 0xffffffffL) * 1_000));
  }

  private static Value requireNoDate(Value value) {
    if (TypedValue.instant(value).isPresent()) {
      throw unconvertible();
    }
    return value;
  }

  private static long toLong(Value value) {
    if (value instanceof Value.Text text) {
      requireCharacters(text.value(), "+-0123456789");
    }
    BigInteger integer = toNumber(value).setScale(0, RoundingMode.DOWN).toBigInteger();
    if (integer.bitLength() >= Long.SIZE) {
      throw new ArithmeticException("Overflow"); // Android's longValueExact blames the rounding.
    }
    return integer.longValue();
  }

  private static BigDecimal toNumber(Value value) {
    if (value instanceof Value.Bool bool) {
      return bool.value() ? BigDecimal.ONE : BigDecimal.ZERO;
    }
    if (value instanceof Value.Text text) {
      requireCharacters(text.value(), "+-0123456789.eE");
      try {
        BigDecimal number = new BigDecimal(text.value());
        if (Math.abs((long) number.scale()) > DecimalCodec.SCALE_MAX) {
          throw unconvertible();
        }
        return number;
      } catch (NumberFormatException _) {
        throw unconvertible();
      }
    }
    return TypedValue.number(value)
        .or(() -> TypedValue.instant(value).map(date -> BigDecimal.valueOf(date.toEpochMilli())))
        .orElseThrow(ConversionOperators::unconvertible);
  }

  private static void requireCharacters(String text, String allowed) {
    if (text.length() > NUMBER_CHARS_MAX
        || text.chars().anyMatch(one -> allowed.indexOf(one) < 0)) {
      throw unconvertible();
    }
  }

  static String toText(Value value) {
    if (value instanceof Value.Text text) {
      return text.value();
    }
    if (value instanceof Value.Float64) {
      return floatToText(new BigDecimal(JsonText.of(value)).stripTrailingZeros());
    }
    if (value instanceof Value.Bool bool) {
      return Boolean.toString(bool.value());
    }
    return TypedValue.number(value)
        .map(BigDecimal::toString)
        .or(
            () ->
                TypedValue.instant(value)
                    .map(
                        date ->
                            DateFormatter.format(date.toEpochMilli(), DateFormatter.UTC, Zone.UTC)))
        .or(() -> TypedValue.objectId(value).map(Hex::format))
        .or(() -> TypedValue.uuid(value).map(UUID::toString))
        .orElseThrow(
            () ->
                new InvalidQueryException(
                    "converting "
                        + JsonText.abbreviated(value)
                        + " to a string is not supported; convert its parts"));
  }

  /** Formats the shortest digits of a float, with an exponent where MongoDB writes one. */
  private static String floatToText(BigDecimal digits) {
    int exponent = digits.precision() - digits.scale() - 1;
    if (exponent >= -4 && exponent < 16) {
      return digits.toPlainString();
    }
    return digits.scaleByPowerOfTen(-exponent).toPlainString()
        + (exponent < 0 ? "e-" : "e+")
        + (Math.abs(exponent) < 10 ? "0" : "")
        + Math.abs(exponent);
  }

  private static Value toDate(Value value) {
    if (value instanceof Value.Text text) {
      return TypedValue.date(DateScanner.parse(text.value(), Optional.empty(), Optional.empty()));
    }
    return TypedValue.date(
        Numbers.isNumber(value)
            ? toLong(value)
            : millis(value).orElseThrow(ConversionOperators::unconvertible));
  }

  private static Value toObjectId(Value value) {
    if (value instanceof Value.Text text && text.value().length() == 24) {
      requireCharacters(text.value(), "0123456789abcdefABCDEF");
      return TypedValue.objectId(Hex.parse(text.value()));
    }
    return TypedValue.objectId(
        TypedValue.objectId(value).orElseThrow(ConversionOperators::unconvertible));
  }

  private static InvalidDocumentException unconvertible() {
    return new InvalidDocumentException(
        "the value cannot be converted; use $convert with 'onError' to supply a default");
  }
}
