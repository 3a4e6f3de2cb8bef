package dev.pleach.docdb.internal.update;

import dev.pleach.crdt.Decimals;
import dev.pleach.crdt.ValueOrder;
import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.mapping.ValueConverter;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.JsonText;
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
      Optional<Value> current = target.current();
      if (current.isPresent() && hasDecimal(current.get(), operand)) {
        BigDecimal delta = toOperand(operand);
        requireInRange(target, "$inc", toOperand(current.get()).add(delta));
        if (delta.signum() == 0 && Decimals.isDecimal(current.get())) {
          return;
        }
      }
      target.increment(operand);
    };
  }

  static UpdateAction mul(Value operand) {
    requireNumber("$mul", operand);
    return target -> {
      requireNumberAt(target, "$mul");
      Optional<Value> current = target.current();
      Value product = product(target, current.orElse(ZERO), operand);
      target.set(product);
      if (Decimals.isDecimal(product)
          && current.isPresent()
          && !Decimals.isDecimal(current.get())) {
        // Concurrent increments of the former number count only if the decimal has an increment.
        target.increment(Decimals.toValue(BigDecimal.valueOf(0, toOperand(product).scale())));
      }
    };
  }

  private static final Value ZERO = Value.of(0L);

  private static boolean hasDecimal(Value left, Value right) {
    return Decimals.isDecimal(left) || Decimals.isDecimal(right);
  }

  private static BigDecimal toOperand(Value number) {
    return Decimals.toOperand(number).orElseThrow();
  }

  private static void requireInRange(UpdateTarget target, String operator, BigDecimal exact) {
    if (Decimals.overflows(exact)) {
      throw target.invalidUpdate(
          operator + " overflows the range of decimals; the magnitude must stay below 1E+6145");
    }
  }

  private static Value product(UpdateTarget target, Value left, Value right) {
    if (hasDecimal(left, right)) {
      BigDecimal product = toOperand(left).multiply(toOperand(right));
      requireInRange(target, "$mul", product);
      // As in MongoDB, a decimal whose value does not change keeps its scale.
      boolean isUnchanged = Decimals.isDecimal(left) && product.compareTo(toOperand(left)) == 0;
      return isUnchanged ? left : Decimals.toValue(product);
    }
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
    return current.isEmpty() || Integer.signum(order.compare(operand, current.get())) == direction;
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

  private static void requireNumber(String operator, Value operand) {
    if (!Decimals.isNumber(operand)) {
      throw new InvalidQueryException(
          operator + " takes a number, got " + JsonText.abbreviated(operand));
    }
  }

  private static void requireNumberAt(UpdateTarget target, String operator) {
    target
        .current()
        .filter(value -> !Decimals.isNumber(value))
        .ifPresent(
            value -> {
              throw target.invalidUpdate(
                  operator + " needs a number, found " + JsonText.abbreviated(value));
            });
  }
}
