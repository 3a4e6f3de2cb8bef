package dev.pleach.node.internal.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Texts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the input of a command is either read without loss or refused with a remedy. */
class CommandInputTest {
  private static final String NAME = "Zoë";

  @Test
  void decode_utf8OrDeclaredCharset_returnsTheText() {
    assertThat(Texts.decode("it", NAME.getBytes(UTF_8))).isEqualTo(NAME);
    assertThat(Texts.decode("it", ("\ufeff" + NAME).getBytes(UTF_8))).isEqualTo(NAME);
    assertThat(Texts.decode("it", NAME.getBytes(ISO_8859_1), ISO_8859_1)).isEqualTo(NAME);
  }

  @Test
  void decode_otherEncoding_throwsWithTheRemedy() {
    for (Charset charset : List.of(ISO_8859_1, UTF_16)) {
      assertThatThrownBy(() -> Texts.decode("notes.json", NAME.getBytes(charset)))
          .isInstanceOf(Failures.BadInputException.class)
          .hasMessageContainingAll("notes.json is not UTF-8", "iconv");
    }
  }

  /** Generates byte sequences that are often valid UTF-8, and often almost valid. */
  @Provide
  Arbitrary<List<Integer>> inputs() {
    return Arbitraries.of(
            (int) 'a', (int) '\n', 0xc3, 0xab, 0xef, 0xbf, 0xbd, 0xf0, 0x9f, 0x8c, 0xb3)
        .list()
        .ofMaxSize(8);
  }

  @Property(tries = 2_000)
  void decode_anyBytes_isLosslessOrThrows(@ForAll("inputs") List<Integer> input) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    input.forEach(bytes::write);
    String text;
    try {
      text = Texts.decode("it", bytes.toByteArray());
    } catch (Failures.BadInputException _) {
      assertThat(bytes.toString(UTF_8)).contains("\ufffd");
      return;
    }
    assertThat(text.getBytes(UTF_8)).isEqualTo(bytes.toByteArray());
  }

  @Test
  void requireUndamaged_replacedCharacter_throwsWithTheRemedy() {
    assertThatThrownBy(() -> CommandInput.requireUndamaged(new String[] {"find", "Zo\ufffd"}))
        .isInstanceOf(Failures.BadInputException.class)
        .hasMessageContaining("@FILE");
  }

  @Test
  void requireUndamaged_argumentFile_mustBePlainUtf8(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("words"), NAME);
    String[] arguments = {"@" + file};
    assertThatCode(() -> CommandInput.requireUndamaged(arguments)).doesNotThrowAnyException();
    for (byte[] bytes : List.of(NAME.getBytes(ISO_8859_1), ("\ufeff" + NAME).getBytes(UTF_8))) {
      Files.write(file, bytes);
      assertThatThrownBy(() -> CommandInput.requireUndamaged(arguments))
          .hasMessageContaining("as UTF-8 without a byte-order mark");
    }
  }

  @Test
  void isDamagedByCodePage_onlyForCharactersThatTheCodePageLacks() {
    Charset western = Charset.forName("windows-1252");
    assertThat(CommandInput.isDamagedByCodePage(Optional.of("Łódź"), western)).isTrue();
    assertThat(CommandInput.isDamagedByCodePage(Optional.of("Zoë??"), western)).isFalse();
    assertThat(CommandInput.isDamagedByCodePage(Optional.empty(), western)).isFalse();
    assertThat(CommandInput.isDamagedByCodePage(Optional.of("Łódź"), UTF_8)).isFalse();
  }
}
