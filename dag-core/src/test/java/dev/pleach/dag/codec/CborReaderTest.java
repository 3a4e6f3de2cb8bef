package dev.pleach.dag.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * Tests which items {@link CborReader} accepts, and its error messages for input with an unexpected
 * structure.
 */
class CborReaderTest {
  private static final int ANY_LENGTH = 1_000;

  @Test
  void reader_readsEveryKindOfItem() {
    Cid cid = Cid.ofDagCbor(new byte[1]);
    byte[] bytes =
        CborWriter.write(
            64,
            writer ->
                writer
                    .startMap(7)
                    .key("a")
                    .int64(-5)
                    .key("b")
                    .bytes(new byte[] {1, 2})
                    .key("c")
                    .text("tä")
                    .key("d")
                    .bool(true)
                    .key("e")
                    .link(cid)
                    .key("f")
                    .nil()
                    .key("g")
                    .startList(0)
                    .endList()
                    .endMap());
    Decoded<List<Object>> decoded =
        DagCbor.decodeLenient(
            bytes,
            ANY_LENGTH,
            reader -> {
              reader.startMap();
              reader.key("a");
              long number = reader.int64("number", -5, -5);
              reader.key("b");
              byte[] two = reader.bytesOf("two", 2);
              reader.key("c");
              String text = reader.text("text", 2);
              reader.key("d");
              boolean bool = reader.bool();
              reader.key("e");
              Cid link = reader.linkOrNull().orElseThrow();
              reader.key("f");
              boolean atNull = reader.atNull();
              boolean isEmpty = reader.linkOrNull().isEmpty();
              reader.key("g");
              boolean before = reader.atEnd();
              reader.startList();
              boolean atEndOfList = reader.atEnd();
              reader.endList();
              boolean atEndOfMap = reader.atEnd();
              reader.endMap();
              return List.of(
                  number,
                  two.length,
                  text,
                  bool,
                  link,
                  atNull,
                  isEmpty,
                  before,
                  atEndOfList,
                  atEndOfMap);
            });
    assertThat(decoded.orThrow())
        .isEqualTo(List.of(-5L, 2, "tä", true, cid, true, true, false, true, true));
  }

  @Test
  void boundsOfNumbersBytesAndStrings_areEnforced() {
    assertAccepted("03", reader -> reader.int64("n", 3, 3));
    assertRejected("02", reader -> reader.int64("n", 3, 9), "n is 2, must be 3..9");
    assertRejected("0a", reader -> reader.int64("n", 3, 9), "n is 10, must be 3..9");
    assertAccepted("420000", reader -> reader.bytes("b", 2));
    assertRejected("420000", reader -> reader.bytes("b", 1), "b has 2 bytes, at most 1");
    assertAccepted("420000", reader -> reader.bytesOf("b", 2));
    assertRejected("4100", reader -> reader.bytesOf("b", 2), "b has 1 bytes, must have 2");
    assertRejected("43000000", reader -> reader.bytesOf("b", 2), "b has 3 bytes, at most 2");
    assertAccepted("626161", reader -> reader.text("t", 2));
    assertRejected("626161", reader -> reader.text("t", 1), "t has 2 units, at most 1");
  }

  @Test
  void int64_integerWiderThan64Bits_isRejected() {
    assertAccepted("1b7fffffffffffffff", CborReader::int64);
    assertAccepted("3b7fffffffffffffff", CborReader::int64);
    assertRejected("1b8000000000000000", CborReader::int64, "does not fit 64 bits");
    assertRejected("3b8000000000000000", CborReader::int64, "does not fit 64 bits");
    assertRejected("c24101", CborReader::int64, "bignum");
  }

  @Test
  void unexpectedItem_messageNamesExpectedAndFoundType() {
    assertRejected("01", reader -> reader.text("t", 9), "t as text expected, an integer found");
    assertRejected("6161", CborReader::int64, "an integer expected, text found");
    assertRejected(
        "f5", reader -> reader.bytes("b", 9), "b as bytes expected, a truth value found");
    assertRejected("f6", CborReader::bool, "a truth value expected, null found");
    assertRejected("01", CborReader::link, "a link expected, an integer found");
    assertRejected("4101", CborReader::link, "a link expected, bytes found");
    assertRejected("fb3ff8000000000000", CborReader::int64, "an integer expected, a float found");
    assertRejected("80", reader -> run(reader::startMap), "a map expected, a list found");
    assertRejected("a0", reader -> run(reader::startList), "a list expected, a map found");
    assertRejected("00", reader -> run(reader::nil), "null expected, an integer found");
    assertRejected("00", reader -> run(reader::endList), "the end of a list expected");
    assertRejected("00", reader -> run(reader::endMap), "the end of a map expected");
    assertRejected("", reader -> run(reader::nil), "null expected, the end found");
    assertRejected("a0", reader -> key(reader, "a"), "key 'a' expected, the end of a map found");
    assertRejected("a1616200", reader -> key(reader, "a"), "key 'a' expected, another key found");
    assertRejected("8100", reader -> run(() -> openAndClose(reader)), "end of a list expected");
  }

  @Test
  void bool_distinguishesTrueAndFalse() {
    assertThat(decode("f5", CborReader::bool)).isEqualTo(new Decoded.Ok<>(true));
    assertThat(decode("f4", CborReader::bool)).isEqualTo(new Decoded.Ok<>(false));
  }

  @Test
  void bytes_linkInsteadOfByteString_isRejected() {
    String link = "d82a5825" + "0001711220" + "ab".repeat(32);
    assertAccepted(link, CborReader::link);
    assertRejected(link, reader -> reader.bytes("b", 99), "b as bytes expected, a link found");
    assertRejected(link, reader -> reader.bytesOf("b", 37), "b as bytes expected, a link found");
  }

  @Test
  void decodeOpen_skippedListItems_mustBeCanonical() {
    assertFirstItem("8101", "1");
    assertFirstItem("83018202a16161f643010203", "1");
    assertThat(decodeFirstItem("820118ff").value()).contains("1");
    assertThat(decodeFirstItem("82011801").refusal().orElseThrow()).contains("not canonical");
    assertThat(decodeFirstItem("9f01ff").refusal().orElseThrow()).contains("not canonical");
    assertThat(decodeFirstItem("8201818181f6").refusal()).contains("nested too deep");
    assertThat(decodeFirstItem("820181818080").refusal()).isNotEmpty();
    assertThat(decodeFirstItem("82018180").value()).contains("1");
    assertThat(decodeFirstItem("80").refusal().orElseThrow()).contains("an integer expected");
    assertThat(decodeFirstItem("8101f6").refusal().orElseThrow()).contains("bytes follow");
  }

  @Test
  void decodeLenient_unexpectedRuntimeException_becomesRejection() {
    Decoded<String> decoded =
        DagCbor.decodeLenient(
            new byte[1],
            1,
            reader -> {
              throw new ArithmeticException("overflow");
            });
    assertThat(decoded.refusal()).contains("malformed: overflow");
  }

  @Test
  void decode_writerThrows_becomesRejection() {
    Decoded<Long> decoded =
        DagCbor.decode(
            new byte[1],
            1,
            CborReader::int64,
            (writer, value) -> {
              throw new IllegalArgumentException("cannot be written");
            });
    assertThat(decoded.refusal().orElseThrow()).contains("not canonical");
  }

  @Test
  void decoded_mapsValuesAndPreservesRejections() {
    Decoded<Integer> good = new Decoded.Ok<>(1);
    Decoded<Integer> bad = new Decoded.Bad<>("why");
    assertThat(good.map(n -> n + 1)).isEqualTo(new Decoded.Ok<>(2));
    assertThat(bad.map(n -> n + 1)).isEqualTo(new Decoded.Bad<>("why"));
    assertThat(good.value()).contains(1);
    assertThat(good.refusal()).isEmpty();
    assertThat(good.orThrow()).isEqualTo(1);
    assertThat(bad.value()).isEmpty();
    assertThat(bad.refusal()).contains("why");
    assertThatIllegalStateException().isThrownBy(bad::orThrow).withMessageContaining("why");
  }

  @Test
  void value_depthIsCountedFromTheItemItself() {
    assertAccepted("00", reader -> reader.value(0));
    assertRejected("80", reader -> reader.value(0), "nested too deep");
    assertRejected("a0", reader -> reader.value(0), "nested too deep");
    assertAccepted("8100", reader -> reader.value(1));
    assertAccepted("a1616100", reader -> reader.value(1));
    assertRejected("a1616180", reader -> reader.value(1), "nested too deep");
    assertRejected("8180", reader -> reader.value(1), "nested too deep");
  }

  private static Decoded<String> decodeFirstItem(String hex) {
    return DagCbor.decodeOpen(
        HexFormat.of().parseHex(hex),
        ANY_LENGTH,
        3,
        reader -> {
          reader.startList();
          String first = Long.toString(reader.int64());
          reader.skipToEndOfList();
          return first;
        });
  }

  private static void assertFirstItem(String hex, String first) {
    assertThat(decodeFirstItem(hex)).isEqualTo(new Decoded.Ok<>(first));
  }

  private static Value key(CborReader reader, String key) {
    reader.startMap();
    reader.key(key);
    return Value.NULL;
  }

  private static void openAndClose(CborReader reader) {
    reader.startList();
    reader.endList();
  }

  private static Value run(Runnable action) {
    action.run();
    return Value.NULL;
  }

  private static void assertAccepted(String hex, Function<CborReader, ?> read) {
    assertThat(decode(hex, read).refusal()).as(hex).isEmpty();
  }

  private static void assertRejected(String hex, Function<CborReader, ?> read, String reason) {
    assertThat(decode(hex, read).refusal().orElseThrow()).as(hex).contains(reason);
  }

  private static Decoded<?> decode(String hex, Function<CborReader, ?> read) {
    return DagCbor.decodeLenient(HexFormat.of().parseHex(hex), ANY_LENGTH, read);
  }
}
