package dev.pleach.inspector.internal.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing and formatting of byte sizes in {@link Sizes}. */
class SizesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '=',
      value = {
        "2GB = 2000000000",
        "2 GiB = 2147483648",
        "500m = 500000000",
        "1,5 GB = 1500000000",
        "0.125g = 125000000",
        "999999999 TB = 9223372036854775807"
      })
  void parse_validSize_returnsBytes(String text, long bytes) {
    assertThat(Sizes.parse(text)).isEqualTo(bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "2", "GB", "-1GB", "0MB", "1,500 MB", "1.500 MB", "2 GBit", "1e3m"})
  void parse_invalidOrAmbiguousSize_throwsWithValue(String text) {
    assertThatThrownBy(() -> Sizes.parse(text)).hasMessageContaining("'" + text + "'");
  }

  @ParameterizedTest
  @CsvSource({"0, 0 bytes", "999, 999 bytes", "1250, 1.3 KB", "999600, 1 MB", "120400000, 120 MB"})
  void format_roundsToTwoOrThreeDigits(long bytes, String text) {
    assertThat(Sizes.format(bytes)).isEqualTo(text);
  }
}
