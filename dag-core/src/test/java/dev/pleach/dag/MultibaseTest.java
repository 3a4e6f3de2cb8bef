package dev.pleach.dag;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

/** Tests the encoding and decoding of {@link Multibase}, including the public test vectors. */
class MultibaseTest {
  private static final Set<String> SUPPORTED_BASES =
      Set.of(
          "base16", "base16upper", "base32", "base32upper", "base36", "base36upper", "base58btc");
  private static final List<String> FILES =
      List.of("basic", "leading_zero", "two_leading_zeros", "case_insensitivity");

  @Example
  void publicVectors_supportedBases_areDecodedAndEncoded() {
    int read = 0;
    for (String file : FILES) {
      List<String> lines = Vectors.lines("multiformats/multibase/" + file + ".csv");
      byte[] plain = unescaped(quoted(lines.get(0)));
      for (String line : lines.subList(1, lines.size())) {
        String base = line.substring(0, line.indexOf(','));
        if (SUPPORTED_BASES.contains(base)) {
          assertThat(Multibase.parse(quoted(line))).as(line).isEqualTo(plain);
          read++;
          if (!file.equals("case_insensitivity")) {
            assertWritten(base, quoted(line), plain);
          }
        }
      }
    }
    assertThat(read).isEqualTo(27);
  }

  private static void assertWritten(String base, String encoded, byte[] plain) {
    switch (base) {
      case "base16" -> assertThat("f" + Multibase.base16(plain)).isEqualTo(encoded);
      case "base32" -> assertThat("b" + Multibase.base32(plain)).isEqualTo(encoded);
      case "base58btc" -> assertThat("z" + Multibase.base58(plain)).isEqualTo(encoded);
      default -> assertThat(base).matches("base36|.*upper"); // only decoded
    }
  }

  @Example
  void publicVectors_unsupportedBases_areRejectedAsUnknown() {
    int rejected = 0;
    for (String file : FILES) {
      List<String> lines = Vectors.lines("multiformats/multibase/" + file + ".csv");
      for (String line : lines.subList(1, lines.size())) {
        if (!SUPPORTED_BASES.contains(line.substring(0, line.indexOf(',')))) {
          assertThatIllegalArgumentException()
              .isThrownBy(() -> Multibase.parse(quoted(line)))
              .withMessageContaining("unknown multibase");
          rejected++;
        }
      }
    }
    assertThat(rejected).isEqualTo(54);
  }

  @Property
  void base58_roundTripsAndMatchesBigIntegerValue(@ForAll @Size(max = 80) byte[] bytes) {
    String text = Multibase.base58(bytes);
    assertThat(Multibase.parseBase58(text)).isEqualTo(bytes);
    String digits = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
    BigInteger number = BigInteger.ZERO;
    for (char digit : text.toCharArray()) {
      number =
          number.multiply(BigInteger.valueOf(58)).add(BigInteger.valueOf(digits.indexOf(digit)));
    }
    assertThat(number).isEqualTo(new BigInteger(1, bytes));
  }

  @Property
  void base32AndBase16_roundTrip(@ForAll @Size(max = 80) byte[] bytes) {
    assertThat(Multibase.parseBase32(Multibase.base32(bytes))).isEqualTo(bytes);
    assertThat(Multibase.parseBase16(Multibase.base16(bytes))).isEqualTo(bytes);
    assertThat(Multibase.parse("B" + Multibase.base32(bytes).toUpperCase(java.util.Locale.ROOT)))
        .isEqualTo(bytes);
  }

  @Property
  void parse_anyString_succeedsOrThrowsWithShortMessage(@ForAll String text) {
    try {
      assertThat(Multibase.parse(text)).isNotNull();
    } catch (IllegalArgumentException e) {
      assertThat(e.getMessage()).isNotBlank().hasSizeLessThan(300);
    }
  }

  @Example
  void base32_trailingBitsMustBeZero() {
    assertThat(Multibase.parseBase32("ae")).isEqualTo(new byte[] {1});
    assertThatIllegalArgumentException().isThrownBy(() -> Multibase.parseBase32("af"));
    assertThatIllegalArgumentException().isThrownBy(() -> Multibase.parseBase32("a"));
    assertThatIllegalArgumentException().isThrownBy(() -> Multibase.parseBase32("ae======"));
    assertThatIllegalArgumentException().isThrownBy(() -> Multibase.parseBase32("AE"));
    assertThatIllegalArgumentException().isThrownBy(() -> Multibase.parseBase32("a1"));
  }

  @Example
  void base16_needsPairsOfLowerCaseDigits() {
    assertThat(Multibase.parseBase16("")).isEmpty();
    assertThatIllegalArgumentException().isThrownBy(() -> Multibase.parseBase16("0"));
    assertThatIllegalArgumentException().isThrownBy(() -> Multibase.parseBase16("0A"));
    assertThatIllegalArgumentException().isThrownBy(() -> Multibase.parseBase16("0g"));
  }

  @Example
  void parseBase58_lookAlikeCharacters_areRejected() {
    for (String character : List.of("0", "O", "I", "l", " ", "é", "\u0131")) {
      assertThatIllegalArgumentException().isThrownBy(() -> Multibase.parseBase58("1" + character));
    }
    assertThat(Multibase.parseBase58("")).isEmpty();
    assertThat(Multibase.parseBase58("11")).isEqualTo(new byte[2]);
  }

  @Example
  void parse_lengthAtLimit_isAcceptedAndOneMoreIsRejected() {
    int max = Multibase.TEXT_CHARS_MAX;
    assertThat(Multibase.parse("z" + "1".repeat(max - 1))).hasSize(max - 1);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Multibase.parse("z" + "1".repeat(max)))
        .withMessageContaining("1025 characters");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Multibase.parseBase58("1".repeat(max + 1)));
    assertThatIllegalArgumentException().isThrownBy(() -> Multibase.parse(""));
    assertThat(Multibase.parseBase16("0".repeat(max))).hasSize(max / 2);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Multibase.parseBase16("0".repeat(max + 2)));
  }

  private static String quoted(String line) {
    return line.substring(line.indexOf('"') + 1, line.lastIndexOf('"'));
  }

  private static byte[] unescaped(String text) {
    return text.replace("\\x00", "\u0000").getBytes(StandardCharsets.UTF_8);
  }
}
