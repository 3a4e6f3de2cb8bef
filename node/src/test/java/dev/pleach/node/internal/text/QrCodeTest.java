package dev.pleach.node.internal.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Tests the size and the rendering of a {@link QrCode}. */
class QrCodeTest {
  @Test
  void of_longerString_growsUpToLimit() {
    assertThat(QrCode.of("x").size()).isEqualTo(21);
    assertThat(QrCode.of("x".repeat(17)).size()).isEqualTo(21);
    assertThat(QrCode.of("x".repeat(18)).size()).isEqualTo(25);
    assertThat(QrCode.of("x".repeat(QrCode.BYTES_MAX)).size()).isEqualTo(97);
    assertThatThrownBy(() -> QrCode.of("x".repeat(QrCode.BYTES_MAX + 1)))
        .hasMessageContaining("too long");
  }

  /** The expected capacities are from ISO/IEC 18004, table 7. */
  @Test
  void of_upperCaseString_needsSmallerCode() {
    assertThat(QrCode.of("X".repeat(25)).size()).isEqualTo(21);
    assertThat(QrCode.of("X".repeat(26)).size()).isEqualTo(25);
    assertThat(QrCode.of("X".repeat(154)).size()).isEqualTo(37);
    assertThat(QrCode.of("X".repeat(155)).size()).isEqualTo(41);
    assertThat(QrCode.of("X".repeat(395)).size()).isEqualTo(57);
    assertThat(QrCode.of("X".repeat(1_249)).size()).isEqualTo(97);
  }

  @Test
  void of_anyString_hasFinderPatterns() {
    for (String text : new String[] {"pleach:abc", "PLEACH:ABC"}) {
      QrCode code = QrCode.of(text);
      int far = code.size() - 7;
      for (int[] corner : new int[][] {{0, 0}, {far, 0}, {0, far}}) {
        for (int i = 0; i < 7; i++) {
          assertThat(code.isDark(corner[0] + i, corner[1])).isTrue();
          assertThat(code.isDark(corner[0], corner[1] + i)).isTrue();
        }
        assertThat(code.isDark(corner[0] + 1, corner[1] + 1)).isFalse();
        assertThat(code.isDark(corner[0] + 3, corner[1] + 3)).isTrue();
      }
      assertThat(code.svg()).startsWith("<svg").contains("M4 4h1v1h-1z");
    }
  }

  @Test
  void terminal_rendersEveryModule() {
    QrCode code = QrCode.of("PLEACH:ABC");
    String[] lines = code.terminal().replaceAll("\u001b\\[[0-9;]*m", "").split("\n");
    assertThat(lines).allMatch(line -> line.length() == code.columns());
    for (int y = 0; y < code.size(); y++) {
      for (int x = 0; x < code.size(); x++) {
        char character = lines[(y + 2) / 2].charAt(x + 2);
        String dark = y % 2 == 0 ? "\u2588\u2580" : "\u2588\u2584";
        assertThat(dark.indexOf(character) >= 0).as("%s %s", x, y).isEqualTo(code.isDark(x, y));
      }
    }
  }
}
