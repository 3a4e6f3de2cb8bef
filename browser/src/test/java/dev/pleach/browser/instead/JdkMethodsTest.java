package dev.pleach.browser.instead;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.BaseEncoding;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the replacement methods which need no browser behave like the JDK and Guava. */
class JdkMethodsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "1970-01-01T00:00:00Z",
        "2026-12-31T23:59:59.120Z",
        "2026-02-03T04:05:06.000001Z",
        "-0044-03-15T12:00:00.000000001Z",
        "+12026-01-01T00:00:00Z"
      })
  void toString_instant_matchesJdk(String text) {
    assertThat(JdkMethods.toString(Instant.parse(text))).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "plain\u007f", "\u0080", "Grüße", "\u0141", "\ud83c\udf33"})
  void getBytes_eachCharset_matchesJdk(String text) {
    for (Charset charset : List.of(UTF_8, US_ASCII, UTF_16BE)) {
      assertThat(JdkMethods.getBytes(text, charset)).isEqualTo(text.getBytes(charset));
    }
  }

  @Property(tries = 100)
  void getLong_eachByteOrder_returnsTheValueAndKeepsThePosition(@ForAll long value) {
    for (ByteOrder order : List.of(ByteOrder.BIG_ENDIAN, ByteOrder.LITTLE_ENDIAN)) {
      ByteBuffer buffer = ByteBuffer.allocate(1 + Long.BYTES).order(order).putLong(1, value);
      assertThat(JdkMethods.getLong(buffer, 1)).isEqualTo(value);
      assertThat(buffer.position()).isZero();
    }
  }

  @Test
  void format_conversionsUsedInMessages_areSupported() {
    assertThat(JdkMethods.format("%s has %d%%, '%c'", new Object[] {"a", 5, (int) 'x'}))
        .isEqualTo("a has 5%, 'x'");
  }

  @Test
  void isWhitespace_everyCodePoint_matchesJdk() {
    assertThat(IntStream.rangeClosed(0, Character.MAX_CODE_POINT))
        .allMatch(
            codePoint -> JdkMethods.isWhitespace(codePoint) == Character.isWhitespace(codePoint));
  }

  @Property(tries = 500)
  void baseEncoding_randomBytes_matchesGuava(@ForAll byte[] bytes) {
    var base16 = dev.pleach.browser.instead.com.google.common.io.BaseEncoding.base16();
    var base32 = dev.pleach.browser.instead.com.google.common.io.BaseEncoding.base32();
    assertThat(base16.encode(bytes)).isEqualTo(BaseEncoding.base16().lowerCase().encode(bytes));
    assertThat(base32.encode(bytes))
        .isEqualTo(BaseEncoding.base32().lowerCase().omitPadding().encode(bytes));
    assertThat(base16.decode(base16.encode(bytes))).isEqualTo(bytes);
    assertThat(base32.decode(base32.encode(bytes))).isEqualTo(bytes);
  }
}
