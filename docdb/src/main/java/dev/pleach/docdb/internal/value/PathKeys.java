package dev.pleach.docdb.internal.value;

import dev.pleach.dag.Value;
import dev.pleach.dag.internal.Backports;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The key parts under which a document is indexed for one path.
 *
 * @param parts at least one part, without duplicates; a list has the parts of its elements
 */
public record PathKeys(Shape shape, List<byte[]> parts) {
  // These placeholders sort before the parts of all values.
  private static final byte OMITTED_PART = 0x0c;
  private static final byte NO_OBJECTS_PART = 0x0d;
  private static final byte MISSING_PART = 0x0e;
  private static final byte EMPTY_LIST_PART = 0x0f;

  /**
   * The placeholder for a path that crosses a list without objects. Null does not match such a
   * path.
   */
  public static final KeyRanges NO_OBJECTS = KeyRanges.startingWith(placeholder(NO_OBJECTS_PART));

  /** The placeholder for a missing field. */
  public static final KeyRanges MISSING = KeyRanges.startingWith(placeholder(MISSING_PART));

  /** The placeholder for an empty list. */
  public static final KeyRanges EMPTY_LIST = KeyRanges.startingWith(placeholder(EMPTY_LIST_PART));

  /** The part of the value null. */
  public static final KeyRanges NULL = KeyRanges.startingWith(OrderedKey.of(Value.NULL));

  /** Replaces keys that an index does not store. */
  public static final PathKeys OMITTED =
      new PathKeys(Shape.OMITTED, List.of(placeholder(OMITTED_PART)));

  /** The structure of a document at a path. Index keys contain the ordinal. */
  public enum Shape {
    /** The path has one value, and no list is involved. */
    SINGLE,

    /** The path has no value. */
    MISSING,

    /** The path crosses a list, and none of the values at its end is a list. */
    INSIDE_LIST,

    /** The path ends at a list. */
    LIST,

    /** The keys are not stored. */
    OMITTED,
    /** The path has the single value null, which a mapped class may read as a default. */
    NULL;

    /** Returns true if a document can have several parts. */
    public boolean isMultikey() {
      return this == INSIDE_LIST || this == LIST;
    }

    /** Returns the parts that can occur. */
    public KeyRanges domain() {
      return switch (this) {
        case SINGLE -> KeyRanges.VALUES;
        case MISSING -> PathKeys.MISSING;
        case NULL -> PathKeys.NULL;
        case INSIDE_LIST, LIST -> KeyRanges.ALL;
        case OMITTED -> KeyRanges.startingWith(placeholder(OMITTED_PART));
      };
    }
  }

  public static PathKeys of(FieldPath path, Value document, QueryOrder order) {
    PathValues found = PathValues.of(path, document);
    if (found.values().isEmpty()) {
      return found.isMissing()
          ? new PathKeys(Shape.MISSING, List.of(placeholder(MISSING_PART)))
          : new PathKeys(Shape.INSIDE_LIST, List.of(placeholder(NO_OBJECTS_PART)));
    }
    Shape shape = crossesList(path, document) ? Shape.INSIDE_LIST : Shape.SINGLE;
    Set<byte[]> parts = new TreeSet<>(Backports::compareUnsigned);
    for (Value value : found.values()) {
      if (value instanceof Value.ListValue list) {
        shape = Shape.LIST;
        list.values().forEach(element -> parts.add(OrderedKey.of(element, order)));
        if (list.values().isEmpty()) {
          parts.add(placeholder(EMPTY_LIST_PART));
        }
      } else {
        parts.add(OrderedKey.of(value, order));
      }
    }
    if (found.isMissing()) {
      parts.add(placeholder(MISSING_PART));
    }
    boolean isNull = shape == Shape.SINGLE && found.values().get(0).equals(Value.NULL);
    return new PathKeys(isNull ? Shape.NULL : shape, new ArrayList<>(parts));
  }

  private static boolean crossesList(FieldPath path, Value document) {
    Value current = document;
    for (String part : path.parts()) {
      if (current instanceof Value.ListValue) {
        return true;
      }
      current = FieldPath.child(current, part).orElse(Value.NULL);
    }
    return false;
  }

  private static byte[] placeholder(byte code) {
    return new byte[] {code, 0};
  }
}
