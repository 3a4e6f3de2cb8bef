package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Value;
import dev.pleach.docdb.InvalidQueryException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;

/**
 * Describes how the values that a mapped class reads at a path differ from the stored values. A
 * query evaluates the values of the class, whereas an index contains the stored values. Immutable
 * and thread-safe.
 *
 * @param reader receives a stored document and the result of earlier views, and returns that result
 *     with the values of the class at the path
 * @param substitutes documents that together have each value which the reader can substitute; for
 *     {@link Replaced#IN_RANGES}, the first value, the operand and the last value of each range
 * @param constants the stored values of an enum in declaration order; empty for another type
 * @param rounded the class of the values if they are {@link Replaced#ROUNDED}
 */
public record PathView(
    FieldPath path,
    BinaryOperator<Value> reader,
    Defaults defaults,
    Replaced replaced,
    List<Value> substitutes,
    List<Value> constants,
    Class<?> rounded) {
  public static final long MILLIS_PER_DAY = 86_400_000;

  /** The length of the hour and the minute in a stored time of day. */
  public static final int MINUTE_LENGTH = 5;

  private static final KeyRanges ABSENT_KEYS =
      PathKeys.MISSING.union(PathKeys.NO_OBJECTS).union(PathKeys.NULL);

  /** Tells which values the class reads in place of a missing value. */
  public enum Defaults {
    /** All documents have the same default. */
    UNIFORM,
    /** Each document has one of the substitutes, or has no default. */
    LISTED,
    /** The class computes the default from other fields. */
    COMPUTED
  }

  /** Tells which stored values the reader replaces, in addition to null and a missing value. */
  public enum Replaced {
    NOTHING_ELSE,
    UNKNOWN_CONSTANTS,
    /** The objects and negative numbers as which earlier releases stored Kotlin's types. */
    FORMER_FORMS,
    /** Values in some ranges. The other replacements do not affect the condition. */
    IN_RANGES,
    /** Any value, but the reader may only make neighboring values equal. */
    ROUNDED,
    OBJECTS
  }

  /** Returns a view that changes nothing, but whose check may throw for a stored document. */
  public static PathView checking(FieldPath path, Consumer<Value> check) {
    BinaryOperator<Value> reader =
        (stored, current) -> {
          check.accept(stored);
          return current;
        };
    return new PathView(
        path, reader, Defaults.COMPUTED, Replaced.NOTHING_ELSE, List.of(), List.of(), Object.class);
  }

  /** Returns this view, except that it keeps the values of a document for which a lift fails. */
  public PathView orStored() {
    BinaryOperator<Value> tolerant =
        (stored, current) -> {
          try {
            return reader.apply(stored, current);
          } catch (InvalidQueryException _) {
            return current;
          }
        };
    return replaced == Replaced.OBJECTS
        ? new PathView(path, tolerant, defaults, replaced, substitutes, constants, rounded)
        : this;
  }

  /** Returns the index keys of the stored values that the reader may replace. */
  public KeyRanges replacedKeys(QueryOrder order) {
    return switch (replaced) {
      case NOTHING_ELSE -> ABSENT_KEYS;
      case FORMER_FORMS ->
          ABSENT_KEYS
              .union(KeyRanges.startingWith(OrderedKey.bracketOf(Value.of(Map.of()))))
              .union(
                  KeyRanges.of(
                      new KeyRange(OrderedKey.bracketOf(Value.of(0)), OrderedKey.of(Value.of(0)))));
      case OBJECTS, ROUNDED -> KeyRanges.ALL;
      case IN_RANGES -> keysAround(order);
      case UNKNOWN_CONSTANTS -> {
        List<KeyRange> known = new ArrayList<>();
        if (order.strings().isEmpty()) {
          constants.forEach(constant -> known.add(KeyRange.of(OrderedKey.of(constant))));
        }
        yield KeyRanges.of(known).complement();
      }
    };
  }

  /**
   * Returns the keys in the ranges around the operands. The key of an operand is left out and does
   * not touch its ranges, so that it stays a point of a scan.
   */
  private KeyRanges keysAround(QueryOrder order) {
    List<KeyRange> ranges = new ArrayList<>();
    for (int i = 0; i < substitutes.size(); i += 3) {
      byte[] first = OrderedKey.of(substitutes.get(i), order);
      byte[] operand = OrderedKey.of(substitutes.get(i + 1), order);
      byte[] last = OrderedKey.of(substitutes.get(i + 2), order);
      ranges.add(new KeyRange(first, Arrays.copyOf(operand, operand.length - 1)));
      byte[] after = OrderedKey.next(OrderedKey.afterPrefix(operand));
      ranges.add(new KeyRange(after, OrderedKey.afterPrefix(last)));
    }
    return KeyRanges.of(ranges);
  }

  /** Returns false if no substituted value would have one of the given index keys. */
  public boolean maySubstitute(KeyRanges keys, QueryOrder order) {
    if (defaults == Defaults.COMPUTED
        || replaced == Replaced.OBJECTS
        || replaced == Replaced.ROUNDED
        || replaced == Replaced.FORMER_FORMS) {
      return true;
    }
    for (Value document : substitutes) {
      for (byte[] key : PathKeys.of(path, document, order).parts()) {
        if (keys.contains(key)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns true if the stored values with the given keys sort as the values of the class do. */
  public boolean keepsOrderOf(KeyRanges keys, QueryOrder order) {
    return replaced != Replaced.OBJECTS
        && replaced != Replaced.FORMER_FORMS
        && (constants.isEmpty() || (keys.isPoint() && order.strings().isEmpty()));
  }

  /** Returns false if the reader keeps the values of two key parts apart. */
  public boolean mayReadAsEqual(byte[] left, byte[] right) {
    if (left[0] != right[0]) {
      return false;
    }
    byte[] one = OrderedKey.contentOf(left);
    byte[] other = OrderedKey.contentOf(right);
    if (rounded == LocalTime.class) {
      return Arrays.equals(Arrays.copyOf(one, MINUTE_LENGTH), Arrays.copyOf(other, MINUTE_LENGTH));
    }
    double number = NumberKey.floor(one);
    double neighbor = NumberKey.floor(other);
    if (rounded == LocalDate.class) {
      return Math.floorDiv((long) number, MILLIS_PER_DAY)
          == Math.floorDiv((long) neighbor, MILLIS_PER_DAY);
    }
    // The keys give only the floor of each number, and each number has its own margin.
    double distance = Math.abs(number - neighbor);
    return !Double.isFinite(distance) || distance <= 4 * margin(rounded, number);
  }

  /** Returns the greatest distance of the stored numbers that a type reads as a given number. */
  public static double margin(Class<?> type, double number) {
    // A float has 24 significant bits, and a duration is a number of milliseconds with six
    // decimals.
    return type == Float.class
        ? Math.abs(number) / (1 << 22) + Float.MIN_VALUE
        : Math.ulp(number) + (type == Duration.class ? 1e-6 : 0);
  }

  /** Returns the position of an enum constant, and any other value unchanged. */
  public Value toSortKey(Value value) {
    int rank = constants.indexOf(value);
    return rank < 0 ? value : Value.of(rank);
  }

  /** Returns a stored document with the values of the class at the path. */
  public Value read(Value document) {
    return reader.apply(document, document);
  }

  /** Returns a document with the values of the class at the paths of all views. */
  public static Value readAll(List<PathView> views, Value document) {
    Value result = document;
    for (PathView view : views) {
      result = view.reader.apply(document, result);
    }
    return result;
  }
}
