package dev.pleach.docdb.internal.store;

import dev.pleach.dag.Value;
import java.util.Optional;

/**
 * Validates collection names. A name has 1 to {@value #CHARS_MAX} characters, and contains no
 * control characters and no unpaired surrogates. Only a keyed hash is derived from a name, so
 * separators, dots, reserved names, and names that differ only in case are harmless. The empty name
 * belongs to the catalogue.
 */
public final class CollectionName {
  static final int CHARS_MAX = 255;

  private CollectionName() {}

  public static String require(String name) {
    return require("collection", name);
  }

  public static String require(String kind, String name) {
    if (!isValid(name)) {
      throw new IllegalArgumentException(
          "a "
              + kind
              + " name has 1 to "
              + CHARS_MAX
              + " characters and no control characters, got "
              + name.length()
              + " characters");
    }
    return name;
  }

  private static boolean isValid(String name) {
    return !name.isEmpty()
        && name.length() <= CHARS_MAX
        && name.codePoints().noneMatch(CollectionName::isForbidden);
  }

  private static boolean isForbidden(int codePoint) {
    return Character.isISOControl(codePoint)
        || (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE);
  }

  /**
   * Returns the name in the {@code _id} of a catalogue document, or empty if the name is invalid.
   * Any writer may have written the {@code _id}.
   */
  public static Optional<String> fromId(Value id) {
    return id instanceof Value.Text text && isValid(text.value())
        ? Optional.of(text.value())
        : Optional.empty();
  }
}
