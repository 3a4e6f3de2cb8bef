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
final class ContractAssertions {
  private static final int MAX_PRINTED_ITEMS = 16;

  private ContractAssertions() {}

  static void assertTrue(boolean condition, String message) {
    if (!condition) {
      throw new AssertionError(message);
    }
  }

  /** Asserts that two values are equal, comparing arrays by content. */
  static void assertEqual(String subject, Object expected, Object actual) {
    if (Objects.deepEquals(toComparable(expected), toComparable(actual))) {
      return;
    }
    if (expected instanceof List<?> expectedItems
        && actual instanceof List<?> actualItems
        && expectedItems.size() > MAX_PRINTED_ITEMS) {
      assertEqual("the number of " + subject, expectedItems.size(), actualItems.size());
      IntStream.range(0, expectedItems.size())
          .forEach(
              i ->
                  assertEqual(
                      "number " + (i + 1) + " of " + subject,
                      expectedItems.get(i),
                      actualItems.get(i)));
    } else {
      throw new AssertionError(
          subject + " should be " + format(expected) + " and is " + format(actual));
    }
  }

  /** Asserts that the call throws an exception of the given type. */
  static void assertThrows(
      String subject, Class<? extends RuntimeException> expectedType, Runnable call) {
    try {
      call.run();
    } catch (RuntimeException e) {
      assertTrue(
          expectedType.isInstance(e),
          subject + " should throw " + expectedType.getSimpleName() + ", not " + e);
      return;
    }
    throw new AssertionError(
        subject + " should throw " + expectedType.getSimpleName() + " and does not");
  }

  private static Object toComparable(Object value) {
    if (value instanceof Optional<?> optional) {
      return optional.stream().map(ContractAssertions::toComparable).toArray();
    }
    return value instanceof List<?> list
        ? list.stream().map(ContractAssertions::toComparable).toArray()
        : value;
  }

  private static String format(Object value) {
    if (value instanceof Optional<?> optional) {
      return optional.map(ContractAssertions::format).orElse("absent");
    }
    if (value instanceof List<?> list) {
      return list.stream()
          .map(ContractAssertions::format)
          .collect(Collectors.joining(", ", "[", "]"));
    }
    return value instanceof byte[] bytes ? format(bytes) : value.toString();
  }

  private static String format(byte[] bytes) {
    boolean isText = bytes.length > 0;
    for (byte b : bytes) {
      isText &= b >= ' ' && b < 0x7f;
    }
    byte[] first = Arrays.copyOf(bytes, Math.min(bytes.length, MAX_PRINTED_ITEMS));
    if (isText && bytes.length <= MAX_PRINTED_ITEMS) {
      return "'" + new String(first, StandardCharsets.US_ASCII) + "'";
    }
    return (bytes.length == 0 ? "no bytes" : bytes.length + " bytes " + hex(first))
        + (bytes.length > first.length ? "…" : "");
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
