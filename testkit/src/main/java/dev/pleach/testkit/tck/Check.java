package dev.pleach.testkit.tck;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Provides assertions whose failure messages are understandable without the source code of the
 * test.
 */
final class Check {
  private static final int SHOWN_MAX = 16;

  private Check() {}

  static void that(boolean holds, String otherwise) {
    if (!holds) {
      throw new AssertionError(otherwise);
    }
  }

  /** Asserts that two values are equal, comparing arrays by content. */
  static void equal(String what, Object expected, Object actual) {
    if (Objects.deepEquals(plain(expected), plain(actual))) {
      return;
    }
    if (expected instanceof List<?> all
        && actual instanceof List<?> seen
        && all.size() > SHOWN_MAX) {
      equal("the number of " + what, all.size(), seen.size());
      IntStream.range(0, all.size())
          .forEach(i -> equal("number " + (i + 1) + " of " + what, all.get(i), seen.get(i)));
    } else {
      throw new AssertionError(what + " should be " + show(expected) + " and is " + show(actual));
    }
  }

  /** Asserts that the call throws an exception of the given type. */
  static void refuses(String what, Class<? extends RuntimeException> refusal, Runnable call) {
    try {
      call.run();
    } catch (RuntimeException e) {
      that(refusal.isInstance(e), what + " should throw " + refusal.getSimpleName() + ", not " + e);
      return;
    }
    throw new AssertionError(what + " should throw " + refusal.getSimpleName() + " and does not");
  }

  private static Object plain(Object value) {
    if (value instanceof Optional<?> optional) {
      return optional.stream().map(Check::plain).toArray();
    }
    return value instanceof List<?> list ? list.stream().map(Check::plain).toArray() : value;
  }

  private static String show(Object value) {
    if (value instanceof Optional<?> optional) {
      return optional.map(Check::show).orElse("absent");
    }
    if (value instanceof List<?> list) {
      return list.stream().map(Check::show).collect(Collectors.joining(", ", "[", "]"));
    }
    return value instanceof byte[] bytes ? show(bytes) : value.toString();
  }

  private static String show(byte[] bytes) {
    boolean isText = bytes.length > 0;
    for (byte b : bytes) {
      isText &= b >= ' ' && b < 0x7f;
    }
    byte[] first = Arrays.copyOf(bytes, Math.min(bytes.length, SHOWN_MAX));
    if (isText && bytes.length <= SHOWN_MAX) {
      return "'" + new String(first, StandardCharsets.US_ASCII) + "'";
    }
    return (bytes.length == 0 ? "no bytes" : bytes.length + " bytes " + hex(first))
        + (bytes.length > first.length ? "…" : "");
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
