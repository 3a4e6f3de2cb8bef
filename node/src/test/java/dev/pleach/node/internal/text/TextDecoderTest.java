package dev.pleach.node.internal.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.StrictDecoder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

/** Tests how {@link TextDecoder} decodes valid input and rejects invalid input. */
class TextDecoderTest {
  private static final String TEXT = "{\"_id\":\n \"Zo\u00eb \ud83c\udf33\"}";

  @Test
  void decode_utf8OrByteOrderMark_returnsSameString() {
    assertThat(StrictDecoder.decode("it", TEXT.getBytes(StandardCharsets.UTF_8))).isEqualTo(TEXT);
    for (Charset charset :
        new Charset[] {
          StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE
        }) {
      byte[] marked = ("\ufeff" + TEXT).getBytes(charset);
      assertThat(StrictDecoder.decode("it", marked)).as("%s", charset).isEqualTo(TEXT);
    }
  }

  @Test
  void decode_legacyCodePage_throwsWithPosition() {
    for (String codePage : new String[] {"windows-1250", "windows-1252", "IBM852"}) {
      byte[] bytes = "{\"_id\":\n \"Zo\u00eb\"}".getBytes(Charset.forName(codePage));
      assertThatThrownBy(() -> StrictDecoder.decode("notes.json", bytes))
          .as(codePage)
          .isInstanceOf(Failures.BadInputException.class)
          .hasMessageContaining("notes.json is not UTF-8")
          .hasMessageContaining("line 2, column 5")
          .hasMessageContaining("iconv");
    }
  }

  @Test
  void decode_truncatedOrUtf16WithoutByteOrderMark_throws() {
    byte[] truncated = {'"', (byte) 0xc3};
    assertThatThrownBy(() -> StrictDecoder.decode("it", truncated))
        .hasMessageContaining("0xc3 at line 1, column 2");
    byte[] unmarked = TEXT.getBytes(StandardCharsets.UTF_16LE);
    assertThatThrownBy(() -> StrictDecoder.decode("it", unmarked))
        .hasMessageContaining("UTF-16 needs a byte-order mark");
  }

  @Test
  void decode_declaredCharset_isUsedUnlessByteOrderMarkIsPresent() {
    Charset latin = StandardCharsets.ISO_8859_1;
    assertThat(StrictDecoder.decode("it", "\u00eb".getBytes(latin), latin)).isEqualTo("\u00eb");
    byte[] marked = "\ufeff\u00eb".getBytes(StandardCharsets.UTF_8);
    assertThat(StrictDecoder.decode("it", marked, latin)).isEqualTo("\u00eb");
  }

  /** Generates byte sequences that are often valid UTF-8, and often almost valid. */
  @Provide
  Arbitrary<List<Integer>> inputs() {
    return Arbitraries.of(
            (int) 'a', (int) '\n', 0xc3, 0xab, 0xef, 0xbf, 0xbd, 0xf0, 0x9f, 0x8c, 0xb3)
        .list()
        .ofMaxSize(8);
  }

  /**
   * Two different inputs therefore never decode to the same string, as they can when invalid bytes
   * are replaced with U+FFFD.
   */
  @Property(tries = 2_000)
  void decode_anyBytes_isLosslessOrThrows(@ForAll("inputs") List<Integer> input) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    input.forEach(bytes::write);
    String text;
    try {
      text = StrictDecoder.decode("it", bytes.toByteArray());
    } catch (Failures.BadInputException e) {
      assertThat(new String(bytes.toByteArray(), StandardCharsets.UTF_8)).contains("\ufffd");
      return;
    }
    assertThat(text.getBytes(StandardCharsets.UTF_8)).isEqualTo(bytes.toByteArray());
  }

  @Test
  void lines_utf16_areDecoded() throws IOException {
    byte[] marked = "\ufeffa0\r\na1".getBytes(StandardCharsets.UTF_16LE);
    assertThat(TextDecoder.lines(new ByteArrayInputStream(marked)).lines())
        .containsExactly("a0", "a1");
    assertThat(TextDecoder.lines(new ByteArrayInputStream(new byte[] {'a'})).lines())
        .containsExactly("a");
  }
}
