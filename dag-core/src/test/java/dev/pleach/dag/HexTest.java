package dev.pleach.dag;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.HexFormat;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the formatting and parsing of {@link Hex}. */
class HexTest {
  @Property(tries = 200)
  void formatAndParse_anyBytes_matchTheJdk(@ForAll byte[] bytes) {
    assertThat(Hex.format(bytes)).isEqualTo(HexFormat.of().formatHex(bytes));
    assertThat(Hex.parse(Hex.format(bytes))).isEqualTo(bytes);
    assertThat(Hex.parse(HexFormat.of().withUpperCase().formatHex(bytes))).isEqualTo(bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "0g", "-1", " 1", "\uff11\uff11", "\u0661\u0661"})
  void parse_notAPairOfAsciiHexDigits_isRejected(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> Hex.parse(text));
  }
}
