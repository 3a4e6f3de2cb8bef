package dev.pleach.browser.instead;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.Json;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.HexFormat;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;

/**
 * Tests that the replacements for Jackson accept, reject and write the same data as Jackson does on
 * a node.
 */
class JacksonReplacementsTest {
  private static final int BYTES_MAX = 10_000;
  private static final ClassLoader REPLACEMENT_LOADER = new ReplacementClassLoader();

  @Provide
  Arbitrary<String> json() {
    return Arbitraries.of(
            "{",
            "{",
            "}",
            "}",
            "[",
            "[",
            "]",
            "]",
            ",",
            ",",
            ",",
            ":",
            ":",
            "\"a\"",
            "\"a\":",
            "\"b\":",
            "{\"a\":",
            "1",
            "-0",
            "01",
            "1.5",
            "-1e5",
            "1E+400",
            "2.",
            ".5",
            "+1",
            "-",
            "9223372036854775807",
            "9223372036854775808",
            "-9223372036854775808",
            "9007199254740993.0",
            "true",
            "tru",
            "false",
            "null",
            "nullx",
            "NaN",
            " ",
            "\n",
            "\t",
            "\"\\u00e9\\n\\/\"",
            "\"\\x\"",
            "\"\\ud800\"",
            "\"\\ud83d\\ude00\"",
            "\"\u0001\"",
            "\"\\u0001\u007f\"",
            "\ufeff",
            "//",
            "\"",
            "'a'",
            "\"$date\":",
            "0")
        .list()
        .ofMaxSize(9)
        .map(parts -> String.join("", parts));
  }

  @Provide
  Arbitrary<byte[]> cbor() {
    return Arbitraries.of(
            "80",
            "81",
            "82",
            "83",
            "a0",
            "a1",
            "a1",
            "a2",
            "6161",
            "6162",
            "62c3a9",
            "62c3c3",
            "60",
            "00",
            "17",
            "1818",
            "1801",
            "190100",
            "190001",
            "1a00010000",
            "1b0000000100000000",
            "1bffffffffffffffff",
            "1b8000000000000000",
            "20",
            "3b7fffffffffffffff",
            "3b8000000000000000",
            "3bffffffffffffffff",
            "40",
            "4101",
            "5801ff",
            "f4",
            "f5",
            "f6",
            "f7",
            "f0",
            "f820",
            "f90000",
            "fa00000000",
            "fb3ff8000000000000",
            "fb7ff8000000000000",
            "fb8000000000000000",
            "9f",
            "bf",
            "ff",
            "1c",
            "c2420100",
            "d82a",
            "c1",
            "d82a58250001711220" + "ab".repeat(32),
            "9b00000000ffffffff",
            "7b7fffffffffffffff")
        .list()
        .ofMaxSize(7)
        .map(parts -> HexFormat.of().parseHex(String.join("", parts)));
  }

  private static Method method(ClassLoader loader, Class<?> type, String name, Class<?>... types)
      throws ReflectiveOperationException {
    return loader.loadClass(type.getName()).getMethod(name, types);
  }

  /**
   * Parses a string and writes it as JSON again. Returns the exception's class name if the string
   * is rejected.
   */
  private static String rewritten(ClassLoader loader, String json)
      throws ReflectiveOperationException {
    Method parse = method(loader, Json.class, "parse", String.class);
    Method write = method(loader, Json.class, "write", parse.getReturnType());
    try {
      return String.valueOf(write.invoke(null, parse.invoke(null, json)));
    } catch (InvocationTargetException e) {
      return e.getCause().getClass().getName();
    }
  }

  /** Returns the result of decoding the bytes as a string, or {@code refused}. */
  private static String decoded(ClassLoader loader, byte[] bytes)
      throws ReflectiveOperationException {
    Object decoded =
        method(loader, DagCbor.class, "decode", byte[].class, int.class)
            .invoke(null, bytes, BYTES_MAX);
    return decoded.getClass().getSimpleName().equals("Ok") ? String.valueOf(decoded) : "refused";
  }

  private static void assertSameAsJackson(String json) throws ReflectiveOperationException {
    assertThat(rewritten(REPLACEMENT_LOADER, json))
        .isEqualTo(rewritten(JacksonReplacementsTest.class.getClassLoader(), json));
  }

  @Property(tries = 5_000)
  void json_randomInput_isHandledLikeJackson(@ForAll("json") String text)
      throws ReflectiveOperationException {
    assertSameAsJackson(text);
  }

  @Property(tries = 5_000)
  @Tag("long")
  void cbor_randomInput_isHandledLikeJackson(@ForAll("cbor") byte[] bytes)
      throws ReflectiveOperationException {
    assertThat(decoded(REPLACEMENT_LOADER, bytes))
        .isEqualTo(decoded(getClass().getClassLoader(), bytes));
  }

  /** Tests Jackson's own length limits for numbers and names. */
  @Property
  void json_longNumbersAndNames_areHandledLikeJackson(@ForAll("lengths") int length)
      throws ReflectiveOperationException {
    for (String text :
        List.of(
            "[" + "7".repeat(length) + "]",
            "[1." + "7".repeat(length) + "]",
            "{\"" + "n".repeat(50 * length) + "\":1}")) {
      assertSameAsJackson(text);
    }
  }

  @Provide
  Arbitrary<Integer> lengths() {
    return Arbitraries.of(1, 18, 19, 20, 999, 1_000, 1_001, 1_002);
  }
}
