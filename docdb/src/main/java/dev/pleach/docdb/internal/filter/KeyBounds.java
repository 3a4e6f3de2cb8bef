package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.text.PatternPrefix;
import dev.pleach.docdb.internal.value.Comparison;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.KeyRanges;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.docdb.internal.value.PathKeys;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes a condition on a path by the {@link PathKeys} of the documents.
 *
 * @param possible every matching document has one of these parts
 * @param certain every document with one of these parts matches
 */
public record KeyBounds(KeyRanges possible, KeyRanges certain) {
  static final KeyBounds UNKNOWN = within(KeyRanges.ALL);
  static final KeyBounds EXISTS = exactly(PathKeys.MISSING.union(PathKeys.NO_OBJECTS).complement());

  static KeyBounds exactly(KeyRanges parts) {
    return new KeyBounds(parts, parts);
  }

  static KeyBounds within(KeyRanges parts) {
    return new KeyBounds(parts, KeyRanges.NONE);
  }

  /** Returns the parts of all values in the type bracket of a value. */
  static KeyRanges bracketOf(Value example) {
    return KeyRanges.startingWith(OrderedKey.bracketOf(example));
  }

  /**
   * Returns the bounds of a comparison in the order of a query, for an index with the order {@code
   * keys}.
   */
  static KeyBounds of(Comparison comparison, Value operand, QueryOrder order, QueryOrder keys) {
    if (!order.strings().equals(keys.strings())
        && !(order.agreesWithIndexFor(operand) && keys.agreesWithIndexFor(operand))) {
      return UNKNOWN;
    }
    byte[] part = OrderedKey.of(operand, keys);
    KeyRanges equal = KeyRanges.startingWith(part);
    if (operand instanceof Value.ListValue list) {
      // A list is indexed under its elements, unless the list is an element itself.
      return comparison != Comparison.EQ
          ? UNKNOWN
          : within(
              equal.union(
                  list.values().isEmpty()
                      ? PathKeys.EMPTY_LIST
                      : KeyRanges.startingWith(OrderedKey.of(list.values().get(0), keys))));
    }
    if (operand.kind() == Value.Kind.NULL) {
      return exactly(comparison.isReflexive() ? equal.union(PathKeys.MISSING) : KeyRanges.NONE);
    }
    KeyRange bracket = KeyRange.of(OrderedKey.bracketOf(operand));
    KeyRanges beyond =
        switch (comparison) {
          case EQ -> KeyRanges.NONE;
          case GT, GTE -> KeyRanges.of(new KeyRange(OrderedKey.afterPrefix(part), bracket.below()));
          case LT, LTE -> KeyRanges.of(new KeyRange(bracket.from(), part));
        };
    KeyRanges inclusive = beyond.isEmpty() ? equal : beyond.union(equal);
    return OrderedKey.isTruncated(part)
        ? new KeyBounds(inclusive, beyond)
        : exactly(comparison.isReflexive() ? inclusive : beyond);
  }

  static KeyBounds ofPattern(String pattern, String options, QueryOrder keys) {
    if (keys.strings().isPresent()) {
      return within(bracketOf(Value.of("")));
    }
    PatternPrefix prefix = PatternPrefix.of(pattern, options);
    KeyRanges parts =
        KeyRanges.of(prefix.alternatives().stream().map(OrderedKey::startingWith).toList());
    return prefix.isSufficient() ? exactly(parts) : within(parts);
  }

  static KeyBounds union(List<KeyBounds> alternatives) {
    List<KeyRange> possible = new ArrayList<>();
    List<KeyRange> certain = new ArrayList<>();
    for (KeyBounds alternative : alternatives) {
      possible.addAll(alternative.possible.ranges());
      certain.addAll(alternative.certain.ranges());
    }
    return new KeyBounds(KeyRanges.of(possible), KeyRanges.of(certain));
  }
}
