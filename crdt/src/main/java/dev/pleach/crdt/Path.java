package dev.pleach.crdt;

import dev.pleach.dag.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A location in a document, as a sequence of map keys and list indexes from the root. An index is a
 * step such as {@code 0}. The container at each step determines whether the step is a key or an
 * index.
 *
 * @param steps the keys, or the indexes in decimal notation
 */
public record Path(List<String> steps) {
  /** The root of the document. */
  public static final Path ROOT = new Path(List.of());

  /** The maximum number of steps, which equals the maximum nesting depth of containers. */
  public static final int STEPS_MAX = ContainerRef.DEPTH_MAX;

  /** The maximum length of a step, in UTF-8 bytes. */
  public static final int STEP_BYTES_MAX = 1_024;

  /**
   * Validates the limits.
   *
   * @throws IllegalArgumentException if there are more steps than {@link #STEPS_MAX}, or a step is
   *     longer than {@link #STEP_BYTES_MAX} or has an unpaired surrogate
   */
  public Path {
    steps = List.copyOf(steps);
    if (steps.size() > STEPS_MAX) {
      throw new IllegalArgumentException(
          "a path of " + steps.size() + " steps, at most " + STEPS_MAX);
    }
    steps.forEach(Path::checkKey);
  }

  static void checkKey(String key) {
    Value.of(key);
    if (key.length() * 3L > STEP_BYTES_MAX
        && key.getBytes(StandardCharsets.UTF_8).length > STEP_BYTES_MAX) {
      throw new IllegalArgumentException("a key has at most " + STEP_BYTES_MAX + " bytes");
    }
  }

  /** Returns the path with the given steps. */
  public static Path of(String... steps) {
    return new Path(List.of(steps));
  }

  /** Parses a path whose steps are separated by dots. The empty string is the root. */
  public static Path parse(String dotted) {
    return dotted.isEmpty() ? ROOT : new Path(List.of(dotted.split("\\.", -1)));
  }

  /** Returns this path extended by a key. */
  public Path key(String key) {
    List<String> longer = new ArrayList<>(steps);
    longer.add(key);
    return new Path(longer);
  }

  /** Returns this path extended by an index. */
  public Path index(int index) {
    return key(Integer.toString(index));
  }

  /** Returns true if the path has no steps. */
  public boolean isRoot() {
    return steps.isEmpty();
  }

  /** Returns the path without its last step. The parent of the root is the root. */
  public Path parent() {
    return isRoot() ? this : new Path(steps.subList(0, steps.size() - 1));
  }

  /**
   * Returns the last step.
   *
   * @throws IllegalStateException if this is the root
   */
  public String last() {
    if (isRoot()) {
      throw new IllegalStateException("the root has no step");
    }
    return steps.get(steps.size() - 1);
  }

  /** Returns the steps joined by dots. */
  @Override
  public String toString() {
    return String.join(".", steps);
  }
}
