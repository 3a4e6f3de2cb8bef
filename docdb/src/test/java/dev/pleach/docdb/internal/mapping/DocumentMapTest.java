package dev.pleach.docdb.internal.mapping;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pleach.dag.Cid;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Json;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the conversion of documents to Java maps, and to JSON by Jackson. */
class DocumentMapTest {
  private static final Map<String, Object> FIELDS =
      Map.of(
          "_id",
          new UUID(1, 2),
          "a",
          Long.MAX_VALUE,
          "b",
          0.5,
          "price",
          new BigDecimal("1.50"),
          "dates",
          List.of(Instant.ofEpochMilli(-1), Instant.EPOCH),
          "link",
          Cid.ofDagCbor(new byte[1]),
          "oid",
          Map.of("$oid", "5d505646cf6d4fe581014ab2"),
          "nested",
          Map.of("empty", true));
  private static final Document DOCUMENT =
      Document.of(FIELDS)
          .with("bytes", new byte[] {1, 2})
          .with("nulls", Json.parse("[null,\"x\"]"))
          .with("none", Json.parse("null"));

  @Test
  void toMap_returnsJavaTypes_andFromMapReversesIt() {
    Map<String, Object> map = DOCUMENT.toMap();
    assertThat(map)
        .containsAllEntriesOf(FIELDS)
        .containsEntry("bytes", new byte[] {1, 2})
        .containsEntry("nulls", Arrays.asList(null, "x"))
        .containsEntry("none", null);
    assertThat(map.keySet()).first().isEqualTo("_id");
    assertThat(Document.fromMap(map)).isEqualTo(DOCUMENT);
  }

  @Test
  void fromMap_cyclicMap_isRejected() {
    Map<String, Object> map = new HashMap<>();
    map.put("self", map);
    assertThatThrownBy(() -> Document.fromMap(map)).hasMessageContaining("nested deeper");
  }

  @Test
  void jackson_withoutConfiguration_usesFormatOfToJson() throws IOException {
    ObjectMapper mapper = new ObjectMapper();
    for (Document document : List.of(DOCUMENT, Document.EMPTY, json("{'map':{'a':null}}"))) {
      assertThat(mapper.writeValueAsString(document)).isEqualTo(document.toJson());
      assertThat(mapper.readValue(document.toJson(), Document.class)).isEqualTo(document);
    }
    assertThatThrownBy(() -> mapper.readValue("{\"at\":{\"$date\":\"soon\"}}", Document.class))
        .hasRootCauseInstanceOf(InvalidDocumentException.class);
  }
}
