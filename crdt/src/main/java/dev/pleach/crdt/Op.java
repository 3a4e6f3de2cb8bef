package dev.pleach.crdt;

import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.history.internal.bytes.OpKindFlags;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * One op, or one run of ops of the same kind at adjacent positions. The kind determines which
 * fields are used (see {@link OpKind}). Unused fields are 0, 1 or empty.
 *
 * @param kind a kind byte of {@link OpKind}, which may be unknown to this release
 * @param container the container that the op is applied to
 * @param position the index at the version of the op's parents
 * @param length the number of elements, or 1 if the kind has no length
 * @param references the ops that this op refers to
 * @param values the values of the op
 * @param text the text of the op
 */
public record Op(
    int kind,
    ContainerRef container,
    int position,
    int length,
    List<OpRef> references,
    List<Value> values,
    String text) {

  /** The maximum nesting depth of a value. A scalar has depth 0. */
  public static final int VALUE_NESTING_MAX = 64;

  /** Validates that the fields match the kind. */
  public Op {
    references = List.copyOf(references);
    values = List.copyOf(values);
    require(kind >= 0 && kind <= 255, "the kind must fit into one byte");
    require(position >= 0, "a position must not be negative");
    require(
        position == 0 || OpKindFlags.has(kind, OpKindFlags.POSITION), "the kind has no position");
    require(length >= 1, "a length must be at least 1");
    require(length == 1 || OpKindFlags.has(kind, OpKindFlags.LENGTH), "the kind has no length");
    require(OpKindFlags.opCount(kind, length) <= Block.OPS_MAX, "a block has at most 65,535 ops");
    require(
        references.size() == OpKindFlags.references(kind),
        "the number of references does not match the kind");
    require(
        values.size() == OpKindFlags.values(kind, length),
        "the number of values does not match the kind");
    require(
        textLength(kind, length) == text.codePointCount(0, text.length()),
        "the text does not match the kind and length");
    require(text.isEmpty() || isUnicode(text), "text has an unpaired surrogate");
    values.forEach(Op::checkValue);
  }

  private static int textLength(int kind, int length) {
    return OpKindFlags.has(kind, OpKindFlags.TEXT) ? length : 0;
  }

  private static boolean isUnicode(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        boolean isPair =
            i + 1 < text.length() && Character.isSurrogatePair(text.charAt(i), text.charAt(i + 1));
        if (!isPair) {
          return false;
        }
        i++;
      }
    }
    return true;
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  /**
   * Validates that a value is allowed in a payload.
   *
   * @throws IllegalArgumentException if the value is nested deeper than {@link #VALUE_NESTING_MAX}
   *     or contains an integer beyond 64 bits
   */
  static void checkValue(Value value) {
    checkValue(value, VALUE_NESTING_MAX);
  }

  private static void checkValue(Value value, int nestingLeft) {
    if (value instanceof Value.Int integer) {
      require(integer.isInt64(), "an integer has at most 64 bits");
    } else if (value instanceof Value.ListValue list) {
      require(nestingLeft > 0, "a value is nested deeper than " + VALUE_NESTING_MAX);
      list.values().forEach(item -> checkValue(item, nestingLeft - 1));
    } else if (value instanceof Value.MapValue map) {
      require(nestingLeft > 0, "a value is nested deeper than " + VALUE_NESTING_MAX);
      map.entries().values().forEach(item -> checkValue(item, nestingLeft - 1));
    }
  }

  /** Creates an op without fields, such as {@link OpKind#MAKE}. */
  public static Op plain(int kind, ContainerRef container) {
    return new Op(kind, container, 0, 1, List.of(), List.of(), "");
  }

  /** Creates an op with one value, such as {@link OpKind#SET}. */
  public static Op value(int kind, ContainerRef container, Value value) {
    return new Op(kind, container, 0, 1, List.of(), List.of(value), "");
  }

  /** Creates an {@link OpKind#SET_AT} op. */
  public static Op setAt(ContainerRef container, int position, Value value) {
    return new Op(OpKind.SET_AT, container, position, 1, List.of(), List.of(value), "");
  }

  /** Creates an {@link OpKind#INSERT} op with at least one value. */
  public static Op insert(ContainerRef container, int position, List<Value> values) {
    return new Op(OpKind.INSERT, container, position, values.size(), List.of(), values, "");
  }

  /** Creates an {@link OpKind#INSERT_ONCE} op with at least one value. */
  public static Op insertOnce(ContainerRef container, int position, List<Value> values) {
    return new Op(OpKind.INSERT_ONCE, container, position, values.size(), List.of(), values, "");
  }

  /**
   * Creates an {@link OpKind#MOVE} op.
   *
   * @param index the index of the element after the move
   */
  public static Op move(ContainerRef container, int position, int index) {
    Value to = Value.of((long) index);
    return new Op(OpKind.MOVE, container, position, 1, List.of(), List.of(to), "");
  }

  /** Creates an {@link OpKind#INSERT_TEXT} op with at least one code point. */
  public static Op insertText(ContainerRef container, int position, String text) {
    int length = text.codePointCount(0, text.length());
    return new Op(OpKind.INSERT_TEXT, container, position, length, List.of(), List.of(), text);
  }

  /**
   * Creates an {@link OpKind#MARK} op.
   *
   * @param value the value of the mark, or the null value to remove marks with this name
   */
  public static Op mark(
      ContainerRef container, int position, int length, String name, Value value) {
    Value pair = Value.of(List.of(Value.of(name), value));
    return new Op(OpKind.MARK, container, position, length, List.of(), List.of(pair), "");
  }

  /** Creates an {@link OpKind#DELETE} or {@link OpKind#DELETE_BACKWARD} op. */
  public static Op delete(int kind, ContainerRef container, int position, int length) {
    return new Op(kind, container, position, length, List.of(), List.of(), "");
  }

  /**
   * Returns the number of op numbers that this op consumes, which is the length for a run and 1
   * otherwise.
   */
  public int opCount() {
    return OpKindFlags.opCount(kind, length);
  }

  /** Returns ops whose references to other ops are converted. Unchanged ops are not copied. */
  @SuppressWarnings("ReferenceEquality")
  static List<Op> mapReferences(List<Op> ops, UnaryOperator<OpRef> mapper) {
    List<Op> mapped = new ArrayList<>(ops.size());
    for (Op op : ops) {
      ContainerRef container = op.container.mapReferences(mapper);
      mapped.add(
          container == op.container && op.references.isEmpty()
              ? op
              : new Op(
                  op.kind,
                  container,
                  op.position,
                  op.length,
                  op.references.stream().map(mapper).toList(),
                  op.values,
                  op.text));
    }
    return mapped;
  }

  /** Returns the first position of the range that this run covers. */
  int lowestPosition() {
    return kind == OpKind.DELETE_BACKWARD ? Math.max(0, position - length + 1) : position;
  }
}
