package dev.pleach.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the messages for cells that are not dates. */
class DateParserTest {
  @ParameterizedTest
  @CsvSource({
    "MM/dd/yyyy, 02/30/2026, does not exist",
    "MM/dd/yyyy, 13/01/2026, does not exist",
    "M/d/yyyy HH:mm, 2/3/2026 25:00, does not exist",
    "MM/dd/yyyy, 2/3/2026, one digit",
    "MM/yyyy, 02/2026, not a complete date"
  })
  void read_invalidCell_namesCause(String pattern, String cell, String cause) {
    assertThatThrownBy(() -> DateParser.read(cell, DateParser.formatter(pattern), "due"))
        .isInstanceOf(InvalidFileException.class)
        .hasMessageContainingAll(cell, "'due'", cause);
  }

  @Test
  void read_cellWithAnOffset_keepsTheOffset() {
    assertThat(DateParser.read("1.5.2026 17 +09", DateParser.formatter("d.M.yyyy HH X"), "due"))
        .hasToString("2026-05-01T17:00:00+09:00");
  }
}
