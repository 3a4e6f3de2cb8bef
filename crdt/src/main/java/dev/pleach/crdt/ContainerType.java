package dev.pleach.crdt;

import dev.pleach.dag.Value;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The type of a container. The type numbers are hashed into blocks and document ids, so they must
 * never change. docs/spec/data.md lists the reserved numbers.
 */
public enum ContainerType {
  /** A map with string keys. An update wins over a concurrent delete (update-wins). */
  MAP(1),
  /** A sequence of values and containers. A delete wins over a concurrent write. */
  LIST(2),
  /** A sequence of code points. */
  TEXT(3),
  /** A single value. All concurrent writes are retained, and one of them is visible. */
  REGISTER(4),
  /** A number that can be set and incremented. */
  NUMBER(5),
  /** An integer that can only be incremented or decremented. */
  COUNTER(6),
  /** A set of values. An add wins over a concurrent remove. */
  SET(7),
  /**
   * A tree whose nodes are maps of fields. A node that is moved concurrently ends up at one of the
   * target positions.
   */
  TREE(12);

  /** The highest type number, including the numbers that this release does not know. */
  static final int NUMBER_MAX = 255;

  private static final @Nullable ContainerType[] BY_NUMBER = new ContainerType[NUMBER_MAX + 1];

  static {
    for (ContainerType type : values()) {
      BY_NUMBER[type.number] = type;
    }
  }

  private final int number;

  ContainerType(int number) {
    this.number = number;
  }

  /**
   * Returns the number that encodes this type, both in payloads and as the root type of a document.
   */
  public int number() {
    return number;
  }

  /**
   * Returns the type with the given number, or an empty optional if this release does not know the
   * number.
   */
  public static Optional<ContainerType> of(int number) {
    return number >= 0 && number < BY_NUMBER.length
        ? Optional.ofNullable(BY_NUMBER[number])
        : Optional.empty();
  }

  /** Returns the container type that stores the given value. */
  static ContainerType of(Value value) {
    return switch (value.kind()) {
      case MAP -> MAP;
      case LIST -> LIST;
      case INT, FLOAT -> NUMBER;
      default -> REGISTER;
    };
  }
}
