package dev.pleach.dag.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests strict DAG-CBOR validation, with one test for each class of input that the underlying
 * library accepts or rejects.
 */
class CborStrictnessTest {
  private static final String BLOCK_CID = "01711220" + "ab".repeat(32);

  @Test
  void keysNotSortedByBytes_areRejected() {
    assertAccepted("a2616101616202");
    assertRejected("a2616202616101", "not canonical");
  }

  @Test
  void longerKeyBeforeShorterKey_isRejected() {
    assertAccepted("a261620162616102");
    assertRejected("a262616102616201", "not canonical");
  }

  @Test
  void duplicateKeys_areRejected() {
    assertRejected("a2616101616102", "twice");
    assertRejected("a2616101616101", "twice");
  }

  @Test
  void integerKeys_areRejected() {
    assertRejected("a10102", "not canonical");
    assertRejected("a12002", "not canonical");
  }

  @Test
  void byteStringKeys_areRejected() {
    assertRejected("a1416102", "not canonical");
  }

  @Test
  void nullAndListKeys_areRejected() {
    assertRejected("a1f602", "not CBOR");
    assertRejected("a1800002", "not CBOR");
  }

  @Test
  void taggedKey_isRejected() {
    assertRejected("a1d82a616102", "tag 42");
    assertRejected("a1c0616102", "tag 0");
  }

  @Test
  void indefiniteLengthList_isRejected() {
    assertRejected("9fff", "not canonical");
    assertRejected("9f01ff", "not canonical");
  }

  @Test
  void indefiniteLengthMap_isRejected() {
    assertRejected("bfff", "not canonical");
    assertRejected("bf616101ff", "not canonical");
  }

  @Test
  void indefiniteLengthString_isRejected() {
    assertRejected("7f6161ff", "not canonical");
    assertRejected("7fff", "not canonical");
    assertRejected("a17f6161ff01", "not canonical");
  }

  @Test
  void indefiniteLengthByteString_isRejected() {
    assertRejected("5f4161ff", "not canonical");
    assertRejected("5fff", "not canonical");
  }

  @Test
  void nonMinimalIntegers_areRejected() {
    assertAccepted("17");
    assertRejected("1817", "not canonical");
    assertRejected("1900ff", "not canonical");
    assertRejected("1a0000ffff", "not canonical");
    assertRejected("1b00000000ffffffff", "not canonical");
    assertRejected("3817", "not canonical");
    assertRejected("3b00000000ffffffff", "not canonical");
  }

  @Test
  void nonMinimalLengths_areRejected() {
    assertAccepted("6161");
    assertRejected("780161", "not canonical");
    assertRejected("79000161", "not canonical");
    assertRejected("580161", "not canonical");
    assertRejected("980101", "not canonical");
    assertRejected("b801616101", "not canonical");
    assertRejected("a178016101", "not canonical");
    assertRejected("7b000000000000000161", "not canonical");
  }

  @Test
  void floatsOf16And32Bits_areRejected() {
    assertAccepted("fb3ff8000000000000");
    assertRejected("f93e00", "a float of other than 64 bits");
    assertRejected("fa3fc00000", "a float of other than 64 bits");
  }

  @Test
  void nanAndInfinities_areRejected() {
    assertRejected("f97e00", "float");
    assertRejected("fb7ff8000000000000", "NaN");
    assertRejected("fb7ff8000000000001", "NaN");
    assertRejected("fb7ff0000000000000", "Infinity");
    assertRejected("fbfff0000000000000", "-Infinity");
  }

  @Test
  void negativeZeroFloat_isADistinctValue() {
    assertAccepted("fb8000000000000000");
    assertAccepted("fb0000000000000000");
  }

  @Test
  void undefined_isRejected() {
    assertRejected("f7", "undefined");
    assertRejected("81f7", "undefined");
  }

  @Test
  void simpleValues_areRejected() {
    assertRejected("e0", "simple value");
    assertRejected("f0", "simple value");
    assertRejected("f8ff", "simple value");
    assertRejected("f820", "simple value");
    assertRejected("f814", "not CBOR");
    assertRejected("fc", "not CBOR");
  }

  @Test
  void tagsOtherThan42_areRejected() {
    assertRejected("c001", "tag 0;");
    assertRejected("c07461", "tag 0;");
    assertRejected("d90100" + "80", "tag 256;");
    assertRejected("dafffffffff6", "tag 4294967295;");
    assertRejected("d9d9f700", "tag 55799;");
    assertRejected("c48201196ab3", "");
  }

  @Test
  void bignums_areRejectedEvenIfTheyFitAnInteger() {
    assertRejected("c24101", "bignum");
    assertRejected("c34101", "bignum");
    assertRejected("c249010000000000000000", "bignum");
    assertRejected("c248ffffffffffffffff", "");
  }

  @Test
  void stringReferences_areRejected() {
    assertRejected("d9010083" + "6361616163616161" + "d81900", "tag 256;");
    assertRejected("8263616161d81900", "");
  }

  @Test
  void linkTag_nested_isRejected() {
    assertAccepted(link(BLOCK_CID));
    assertRejected("d82a" + link(BLOCK_CID), "nested tags");
    assertRejected("c2" + link(BLOCK_CID), "bignum");
  }

  @Test
  void linkTag_notFollowedByByteString_isRejected() {
    assertRejected("d82a00", "tag 42 before an integer");
    assertRejected("d82a6100", "tag 42 before text");
    assertRejected("d82a80", "tag 42 before a list");
    assertRejected("d82aa0", "tag 42 before a map");
    assertRejected("d82af6", "tag 42 before null");
    assertRejected("d82af5", "tag 42 before a truth value");
    assertRejected("d82afb3ff8000000000000", "tag 42 before a float");
    assertRejected("81d82a", "");
    assertRejected("d82a", "");
  }

  @Test
  void linkTag_nonMinimalEncoding_isRejected() {
    assertRejected("d9002a5825" + "00" + BLOCK_CID, "not canonical");
    assertRejected("da0000002a5825" + "00" + BLOCK_CID, "not canonical");
    assertRejected("db000000000000002a5825" + "00" + BLOCK_CID, "not canonical");
    assertRejected("db000000010000002a5825" + "00" + BLOCK_CID, "not CBOR");
  }

  @Test
  void link_withoutIdentityPrefix_isRejected() {
    assertRejected("d82a5824" + BLOCK_CID, "must begin with the byte 00");
    assertRejected("d82a40", "must begin with the byte 00");
    assertRejected("d82a4100", "not a CID");
  }

  @Test
  void link_chunked_isRejected() {
    assertRejected("d82a5f4100" + "5824" + BLOCK_CID + "ff", "not canonical");
  }

  @Test
  void link_toOtherVersionsCodecsAndHashes_isAccepted() {
    assertAccepted(link("1220" + "ab".repeat(32)));
    assertAccepted(link("01551220" + "ab".repeat(32)));
    assertAccepted(link("015500046162636a".replace("6a", "64")));
    assertAccepted(link("0155b220" + "20" + "ab".repeat(32)));
  }

  @Test
  void link_invalidCid_isRejected() {
    assertRejected(link("0271" + "1220" + "ab".repeat(32)), "unknown CID version 2");
    assertRejected(link("01711220" + "ab".repeat(31)), "digest of 32 bytes but contains 31");
    assertRejected(link("01711220" + "ab".repeat(33)), "digest of 32 bytes but contains 33");
    assertRejected(link("8100711220" + "ab".repeat(32)), "not minimal");
  }

  @Test
  void trailingBytes_areRejected() {
    assertRejected("0000", "bytes follow");
    assertRejected("80f6", "bytes follow");
    assertRejected("00ff", "");
    assertRejected("00d82a", "");
    assertRejected("0018", "");
  }

  @Test
  void truncation_atAnyByte_isRejected() {
    String complete = "a3616183010203616244deadbeef6163a16161" + link(BLOCK_CID);
    assertAccepted(complete);
    for (int end = 0; end < complete.length(); end += 2) {
      assertRejected(complete.substring(0, end), "");
    }
  }

  @Test
  void emptyInput_isRejected() {
    assertRejected("", "end early");
  }

  @Test
  void breakOutsideIndefiniteItem_isRejected() {
    assertRejected("ff", "not CBOR");
    assertRejected("81ff", "not CBOR");
    assertRejected("a1ff", "not CBOR");
    assertRejected("a16161ff", "not CBOR");
  }

  @Test
  void reservedAdditionalInformation_isRejected() {
    for (String head : new String[] {"1c", "1d", "1e", "3c", "5c", "7d", "9e", "bc", "dc", "fd"}) {
      assertRejected(head + "00", "not CBOR");
    }
    assertRejected("1f", "not CBOR");
    assertRejected("3f", "");
    assertRejected("df00", "not CBOR");
  }

  @Test
  void utf8_overlongEncoding_isRejected() {
    assertRejected("62c080", "");
    assertRejected("62c181", "");
    assertRejected("63e08080", "");
    assertRejected("64f0808080", "");
  }

  @Test
  void utf8_encodedSurrogates_areRejected() {
    assertRejected("63eda080", "");
    assertRejected("66eda080edb080", "");
    assertRejected("a163eda08001", "");
    assertRejected("a166eda080edb08001", "");
  }

  @Test
  void utf8_aboveTheLastCodePoint_isRejected() {
    assertAccepted("64f48fbfbf");
    assertRejected("64f4908080", "");
    assertRejected("64f7bfbfbf", "");
    assertRejected("65f888808080", "");
  }

  @Test
  void utf8_malformedSequences_areRejected() {
    assertRejected("61ff", "");
    assertRejected("6180", "");
    assertRejected("62c361", "");
    assertRejected("61c3", "");
    assertRejected("64f0908080".replace("64", "63"), "");
    assertRejected("a161ff01", "");
    assertRejected("a162c36101", "");
  }

  @Test
  void string_insideAndOutsideTheBasicPlane_isAccepted() {
    assertAccepted(HexFormat.of().formatHex(DagCbor.encode(Value.of("aä€𝄞\u0000"))));
    assertAccepted("64" + HexFormat.of().formatHex("𝄞".getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void integers_upTo64BitsOfEitherSign_areAccepted() {
    assertAccepted("1bffffffffffffffff");
    assertAccepted("1b8000000000000000");
    assertAccepted("1b7fffffffffffffff");
    assertAccepted("3bffffffffffffffff");
    assertAccepted("3b8000000000000000");
    assertAccepted("3b7fffffffffffffff");
    assertAccepted("831bffffffffffffffff3bffffffffffffffff01");
  }

  @Test
  void checkHex_acceptsEitherCaseAndSurroundingWhitespace() {
    assertThat(DagCbor.checkHex(" 1BFFFFFFFFFFFFFFFF\t\r").value())
        .contains(Cid.ofDagCbor(HexFormat.of().parseHex("1bffffffffffffffff")));
  }

  @Test
  void checkHex_invalidHex_isRejected() {
    assertRejected("0", "hexadecimal");
    assertRejected("0g", "hexadecimal");
    assertRejected("00 00", "hexadecimal");
    assertRejected("\uff10\uff10", "hexadecimal");
  }

  @Test
  @Tag("long")
  void checkHex_lengthAtLimit_isAcceptedAndOneMoreIsRejected() {
    int max = DagCbor.CHECKED_BYTES_MAX;
    String head = "5a" + HexFormat.of().toHexDigits(max - 5);
    assertAccepted(head + "00".repeat(max - 5));
    assertRejected("5a" + HexFormat.of().toHexDigits(max - 4) + "00".repeat(max - 4), "more than");
  }

  private static String link(String cid) {
    int length = cid.length() / 2 + 1;
    String head = length < 24 ? HexFormat.of().toHexDigits((byte) (0x40 + length)) : "58";
    return "d82a"
        + head
        + (length < 24 ? "" : HexFormat.of().toHexDigits((byte) length))
        + "00"
        + cid;
  }

  private static void assertAccepted(String hex) {
    Decoded<Cid> result = DagCbor.checkHex(hex);
    assertThat(result.refusal()).as(hex).isEmpty();
    byte[] bytes = HexFormat.of().parseHex(hex);
    assertThat(result.value()).contains(Cid.ofDagCbor(bytes));
    assertThat(DagCbor.encode(DagCbor.decode(bytes, bytes.length).orThrow())).isEqualTo(bytes);
  }

  private static void assertRejected(String hex, String reasonPart) {
    Decoded<Cid> result = DagCbor.checkHex(hex);
    assertThat(result.value()).as(hex).isEmpty();
    assertThat(result.refusal().orElseThrow())
        .as(hex)
        .isNotBlank()
        .hasLineCount(1)
        .doesNotContain("Exception", "com.fasterxml")
        .contains(reasonPart);
  }
}
