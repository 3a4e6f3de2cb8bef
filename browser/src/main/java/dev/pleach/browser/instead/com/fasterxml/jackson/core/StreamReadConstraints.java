package dev.pleach.browser.instead.com.fasterxml.jackson.core;

/**
 * The parser limits that {@code Json} leaves to Jackson. {@code Json} enforces all other limits
 * itself.
 */
public final class StreamReadConstraints {
  static final int NUMBER_CHARS_MAX = 1_000;
  static final int NAME_CHARS_MAX = 50_000;

  private StreamReadConstraints() {}

  public static Builder builder() {
    return new Builder();
  }

  public static final class Builder {
    public Builder maxNestingDepth(int levels) {
      return this;
    }

    public Builder maxStringLength(int chars) {
      return this;
    }

    public StreamReadConstraints build() {
      return new StreamReadConstraints();
    }
  }
}
