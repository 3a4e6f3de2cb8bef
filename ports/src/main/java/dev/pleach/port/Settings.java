package dev.pleach.port;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The configuration of a {@link StoreProvider} or {@link TransportProvider}, as the names and
 * values that a user wrote on a command line or in a file.
 *
 * @param values the values by name
 */
public record Settings(Map<String, String> values) {
  /** The empty settings. */
  public static final Settings NONE = new Settings(Map.of());

  /** Copies the map. */
  public Settings {
    values = Map.copyOf(values);
  }

  /** Returns a copy of these settings with the given setting added or replaced. */
  public Settings with(String name, String value) {
    Map<String, String> more = new HashMap<>(values);
    more.put(name, value);
    return new Settings(more);
  }

  /** Returns the value of a setting, or an empty optional if the setting is absent. */
  public Optional<String> find(String name) {
    return Optional.ofNullable(values.get(name));
  }

  /**
   * Returns the value of a required setting.
   *
   * @throws IllegalArgumentException if the setting is absent; the message contains its name
   */
  public String require(String name) {
    return find(name)
        .orElseThrow(() -> new IllegalArgumentException("the setting '" + name + "' is needed"));
  }

  /**
   * Returns the value of a setting as an integer, or an empty optional if the setting is absent.
   *
   * @throws IllegalArgumentException if the value is not an integer; the message contains the name
   *     and the value
   */
  public Optional<Long> findLong(String name) {
    return find(name).map(value -> number(name, value));
  }

  /**
   * Returns the value of a setting as an integer of up to 2,147,483,647, or the default if the
   * setting is absent.
   *
   * @throws IllegalArgumentException if the value is not such an integer; the message contains the
   *     name and the value
   */
  public int number(String name, int defaultValue) {
    long value = findLong(name).orElse((long) defaultValue);
    if (value > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(name + " is at most 2147483647, got " + value);
    }
    return (int) value;
  }

  /**
   * Returns the value of a boolean setting, or the default if the setting is absent.
   *
   * @throws IllegalArgumentException if the value is neither {@code true} nor {@code false}
   */
  public boolean isOn(String name, boolean defaultValue) {
    String value = find(name).orElse(String.valueOf(defaultValue));
    if (!value.equals("true") && !value.equals("false")) {
      throw new IllegalArgumentException(name + " is true or false, got '" + value + "'");
    }
    return value.equals("true");
  }

  private static long number(String name, String value) {
    try {
      return Long.parseLong(value);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "the setting '" + name + "' needs a whole number, got '" + value + "'", e);
    }
  }

  /**
   * Validates that only the given names are set, so that a misspelt name is not silently ignored.
   *
   * @throws IllegalArgumentException if another name is set; the message contains that name and the
   *     known names
   */
  public void allowOnly(String... known) {
    TreeSet<String> others = new TreeSet<>(values.keySet());
    Arrays.asList(known).forEach(others::remove);
    if (!others.isEmpty()) {
      throw new IllegalArgumentException(
          "unknown setting '" + others.first() + "'; known: " + String.join(", ", known));
    }
  }

  /** Returns only the names of the settings, because a value may be a secret. */
  @Override
  public String toString() {
    return "Settings" + new TreeSet<>(values.keySet());
  }
}
