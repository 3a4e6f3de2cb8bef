package dev.pleach.docdb.internal.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Mapping;
import java.math.BigDecimal;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a decimal without a fraction is read into the integer types. */
class WholeNumberMappingTest {
  record Numbers(byte tiny, short small, int medium, long large, List<Integer> all, Object any) {}

  private static final Mapping<Numbers> NUMBERS = Mapping.of(Numbers.class);

  @Test
  void toObject_wholeDecimalsInRange_areRead() {
    Document stored =
        Document.of("tiny", new BigDecimal("-128.0"), "small", new BigDecimal("32767.00"))
            .with("medium", new BigDecimal("4E+2"))
            .with("large", new BigDecimal("9223372036854775807.0"))
            .with("all", List.of(new BigDecimal("0.00"), 1, 2.0))
            .with("any", new BigDecimal("400.0"));

    assertThat(NUMBERS.toObject(stored))
        .isEqualTo(
            new Numbers(
                Byte.MIN_VALUE,
                Short.MAX_VALUE,
                400,
                Long.MAX_VALUE,
                List.of(0, 1, 2),
                new BigDecimal("400.0")));
  }

  @ParameterizedTest
  @CsvSource({
    "tiny, 128, byte",
    "small, -32769, short",
    "medium, 2147483648, int",
    "medium, 400.5, int",
    "large, 1E+19, long",
    "large, 1E-300, long",
    "large, 1E+300, long"
  })
  void toObject_fractionOrOutOfRange_throwsAsForADouble(
      String field, BigDecimal number, String type) {
    for (Object value : List.of(number, number.doubleValue())) {
      assertThatThrownBy(() -> NUMBERS.toObject(Document.of(field, value)))
          .isInstanceOf(InvalidDocumentException.class)
          .hasMessageContainingAll("at '" + field + "'", "cannot be read as " + type);
    }
  }

  @Test
  void int64_decimal_isPresentOnlyForAWholeNumberOf64Bits() {
    assertThat(Document.of("n", new BigDecimal("400.00")).int64("n")).hasValue(400);
    assertThat(Document.of("n", new BigDecimal("400.01")).int64("n")).isEmpty();
    assertThat(Document.of("n", new BigDecimal("9223372036854775808")).int64("n")).isEmpty();
  }
}
