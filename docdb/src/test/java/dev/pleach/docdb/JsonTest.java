package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests parsing and writing documents and sort specifications as JSON. */
class JsonTest {
  @Test
  void write_bytesAndLinks_roundTrip() {
    Cid cid = Cid.ofDagCbor(new byte[] {1});
    Document document = Document.of("bytes", new byte[] {1, 2, -1}).with("link", cid);
    assertThat(document.toJson())
        .isEqualTo("{\"link\":{\"$link\":\"" + cid + "\"},\"bytes\":{\"$bytes\":\"AQL/\"}}");
    Document parsed = Document.parse(document.toJson());
    assertThat(parsed.bytes("bytes")).hasValue(new byte[] {1, 2, -1});
    assertThat(parsed.link("link")).hasValue(cid);
  }

  @Test
  void write_idFirst_thenCanonicalOrder() {
    String json = "{\"_id\":1,\"b\":[{\"_id\":2,\"a\":3}],\"aa\":4}";
    assertThat(Document.of("aa", 4, "b", List.of(Document.of("a", 3, "_id", 2)), "_id", 1))
        .hasToString(json);
  }

  @Test
  void parse_numbers_keepTheirKind() {
    Document parsed = Document.parse("{\"a\":9223372036854775807,\"b\":2.5,\"c\":3.0,\"d\":-0.0}");
    assertThat(parsed.get("a")).hasValue(Value.of(Long.MAX_VALUE));
    assertThat(parsed.get("b")).hasValue(Value.of(2.5));
    assertThat(parsed.get("c")).hasValue(Value.of(3L));
    assertThat(parsed.get("d")).hasValue(Value.of(0L));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{",
        "{}x",
        "{} {}",
        "{\"a\":1,\"a\":2}",
        "{'a':1}",
        "{\"a\":01}",
        "{\"a\":NaN}",
        "{\"a\":1e999}",
        "{\"a\":9223372036854775808}",
        "{\"a\":{\"$bytes\":\"*\"}}",
        "{\"a\":{\"$link\":\"x\"}}",
        "[1]",
        "null",
        "// no\n{}"
      })
  void parse_invalidDocument_throws(String json) {
    assertThatThrownBy(() -> Document.parse(json)).isInstanceOf(InvalidJsonException.class);
  }

  @Test
  void parse_nesting_hasALimit() {
    String deepest = "{\"a\":" + "[".repeat(60) + "]".repeat(60) + "}";
    assertThat(Document.parse(deepest).fields()).hasSize(1);
    String deeper = "{\"a\":" + "[".repeat(61) + "]".repeat(61) + "}";
    assertThatThrownBy(() -> Document.parse(deeper))
        .isInstanceOf(InvalidJsonException.class)
        .hasMessageContaining("60");
    String bomb = "{\"a\":" + "[".repeat(100_000) + "]".repeat(100_000) + "}";
    assertThatThrownBy(() -> Document.parse(bomb)).isInstanceOf(InvalidJsonException.class);
  }

  @Test
  void document_nesting_hasTheSameLimit() {
    Value nested = Value.of(List.of());
    for (int i = 1; i < Document.NESTING_MAX; i++) {
      nested = Value.of(List.of(nested));
    }
    assertThat(Document.of("a", nested).fields()).hasSize(1);
    Value deeper = Value.of(List.of(nested));
    assertThatThrownBy(() -> Document.of("a", deeper)).isInstanceOf(InvalidDocumentException.class);
  }

  @Test
  void parse_leadingByteOrderMark_isIgnored() {
    assertThat(Document.parse("\ufeff{\"a\":1}")).isEqualTo(Document.of("a", 1));
  }

  @Test
  void sortParse_preservesTheFieldOrder() {
    Sort sort = Sort.parse("{\"bb\":-1,\"a\":1}");
    Document first = Document.of("a", 1).with("bb", 1);
    Document second = Document.of("a", 2).with("bb", 2);
    assertThat(SortImpl.orderOf(sort).compare(first, second)).isPositive();
    assertThat(SortImpl.orderOf(Sort.parse("{\"a\":1,\"bb\":-1}")).compare(first, second))
        .isNegative();
    assertThat(SortImpl.orderOf(Sort.parse("[{\"bb\":-1},{\"a\":1}]")).keys())
        .isEqualTo(SortImpl.orderOf(sort).keys());
    assertThatThrownBy(() -> Sort.parse("[1]")).isInstanceOf(InvalidJsonException.class);
    assertThatThrownBy(() -> Sort.parse("{\"a\":2}")).isInstanceOf(InvalidJsonException.class);
  }

  @Test
  void parse_negativeDecimalZero_isZero() {
    assertThat(Document.parse("{\"a\":{\"$numberDecimal\":\"-0.00\"}}"))
        .isEqualTo(Document.of("a", new BigDecimal("0.00")));
  }
}
