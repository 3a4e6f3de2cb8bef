package dev.pleach.port;

import dev.pleach.dag.JsonConvertible;

/**
 * A name under which peers discover each other. All peers that use the same topic can find each
 * other. Treat the topic as a secret if untrusted peers must not find your peers. The engine
 * protects everything else that they could learn.
 *
 * @param text the name, 1 to 256 characters
 */
public record Topic(String text) implements JsonConvertible {
  /** The maximum length of a topic, in characters. */
  public static final int CHARS_MAX = 256;

  /** Validates the length. */
  public Topic {
    if (text.isEmpty() || text.length() > CHARS_MAX) {
      throw new IllegalArgumentException(
          "a topic has 1 to " + CHARS_MAX + " characters, got " + text.length());
    }
  }

  @Override
  public String toString() {
    return text;
  }

  /** Returns the same string as {@link #toString}. */
  @Override
  public String toJsonValue() {
    return toString();
  }
}
