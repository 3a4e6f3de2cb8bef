package dev.pleach.docdb.internal.update;

import dev.pleach.crdt.ValueOrder;
import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.mapping.ValueConverter;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.TypedValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.Optional;

/** Implements the update operators for single values. */
final class UpdateOperators {
  private UpdateOperators() {}

  static UpdateAction set(Value operand) {
    DocumentLimits.requireValue(operand);
    return target -> target.set(operand);
  }

  static UpdateAction inc(Value operand) {
    requireNumber("$inc", operand);
    return target -> {
      requireNumberAt(target, "$inc");
      target.increment(operand);
    };
  }

  static UpdateAction mul(Value operand) {
    requireNumber("$mul", operand);
    return target -> {
      requireNumberAt(target, "$mul");
      target.set(target.current().map(value -> product(target, value, operand)).orElse(ZERO));
    };
  }

  private static final Value ZERO = Value.of(0L);

  private static Value product(UpdateTarget target, Value left, Value right) {
    if (left instanceof Value.Int l && right instanceof Value.Int r) {
      BigInteger product = l.big().multiply(r.big());
      if (product.bitLength() > 63) {
        throw target.invalidUpdate("$mul overflows 64 bits: " + product);
      }
      return Value.of(product.longValue());
    }
    double product = decimal(left).multiply(decimal(right)).doubleValue();
    if (!Double.isFinite(product)) {
      throw target.invalidUpdate("$mul overflows the range of floating-point numbers");
    }
    return ValueConverter.of(product);
  }

  private static BigDecimal decimal(Value number) {
    return number instanceof Value.Int integer
        ? new BigDecimal(integer.big())
        : new BigDecimal(((Value.Float64) number).value());
  }

  /**
   * Implements {@code $min} (direction -1) and {@code $max} (direction 1), which retain the lesser
   * or the greater of the current value and the operand. The merge order may rank two values of
   * different types the opposite way. A bound would not become visible in that case, so the operand
   * is written as a plain value.
   */
  static UpdateAction bound(Value operand, int direction) {
    DocumentLimits.requireValue(operand);
    return target -> {
      Optional<Value> current = target.current();
      if (exceeds(DocumentOrder.INSTANCE, operand, current, direction)) {
        if (exceeds(ValueOrder.INSTANCE, operand, current, direction)) {
          target.setBound(operand, direction);
        } else {
          target.set(operand);
        }
      }
    };
  }

  private static boolean exceeds(
      Comparator<Value> order, Value operand, Optional<Value> current, int direction) {
    return current.isEmpty() || order.compare(operand, current.get()) * direction > 0;
  }

  static UpdateAction rename(Value operand) {
    if (!(operand instanceof Value.Text text)) {
      throw new InvalidQueryException(
          "$rename takes the new path as a string, got " + JsonText.abbreviated(operand));
    }
    FieldPath destination = UpdateParser.parseUpdatablePath(text.value());
    return target -> {
      Optional<Value> value = target.current();
      value.ifPresent(present -> RenameOperator.move(target, target.at(destination), present));
    };
  }

  private static boolean isNumber(Value value) {
    return value.kind() == Value.Kind.INT || value.kind() == Value.Kind.FLOAT;
  }

  private static void requireNumber(String operator, Value operand) {
    if (!isNumber(operand)) {
      throw new InvalidQueryException(
          operator + " takes a number, got " + JsonText.abbreviated(operand) + remedy(operand));
    }
  }

  private static void requireNumberAt(UpdateTarget target, String operator) {
    target
        .current()
        .filter(value -> !isNumber(value))
        .ifPresent(
            value -> {
              throw target.invalidUpdate(
                  operator
                      + " needs a number, found "
                      + JsonText.abbreviated(value)
                      + remedy(value));
            });
  }

  private static String remedy(Value value) {
    return TypedValue.type(value) == TypedValue.Type.DECIMAL
        ? "; arithmetic on decimals is not supported: $set the result, or count in whole cents"
        : "";
  }
}
