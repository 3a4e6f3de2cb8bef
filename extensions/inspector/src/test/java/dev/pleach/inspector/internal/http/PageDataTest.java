package dev.pleach.inspector.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the counts, tables and previews of the node's page, and their limits. */
@Tag("long")
class PageDataTest {
  private final DocumentCounter counter = new DocumentCounter(Duration.ofMinutes(5));
  private Pleach pleach;
  private Database database;
  private Collection orders;

  @BeforeEach
  void open() {
    pleach =
        Pleach.open(PleachOptions.builder(InMemStore.create(), InMemKeyStore.create()).build());
    database = ApiBridge.createDatabase(pleach);
    orders = database.createCollection("orders");
    orders.insertMany(List.of(Document.of("_id", 1), Document.of("_id", 2), Document.of("_id", 3)));
  }

  @AfterEach
  void close() {
    pleach.close();
  }

  @Test
  void count_deletedAndErasedDocuments_areExcluded() {
    orders.deleteOne(Filter.eq("_id", 1));
    orders.eraseById(2);
    assertThat(counter.count(database, "orders")).contains(1L);
  }

  @Test
  void count_limitReached_isEmpty() {
    assertThat(new DocumentCounter(Duration.ZERO).count(database, "orders")).isEmpty();
    for (int i = 0; i < DocumentCounter.COLLECTIONS_MAX; i++) {
      assertThat(counter.count(database, "orders")).contains(3L);
    }
    assertThat(counter.count(database, "orders")).isEmpty();
  }

  @Test
  void count_evictedCollection_staysEvicted() {
    database.evictCollection("orders");
    assertThat(counter.count(database, "orders")).isEmpty();
    assertThat(database.localCollections()).isEmpty();
  }

  private JsonNode page(Object... request) {
    return new DocumentPage(orders, Json.node(request)).read();
  }

  @Test
  void page_filterSortTextAndSkip_applyInThatOrder() {
    orders.insertOne(Document.of("_id", 23));

    JsonNode page = page("filter", "{\"_id\": {\"$gt\": 1}}", "sort", "{\"_id\": -1}", "skip", 1);

    assertThat(page.path("documents").findValuesAsText("id")).containsExactly("3", "2");
    assertThat(page.path("plan").asText()).startsWith("reads part of");
    assertThat(page("sort", "{\"_id\": -1}", "sought", "2", "skip", 1).findValuesAsText("id"))
        .containsExactly("2");
    assertThat(page("filter", " ").has("plan")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"filter, {", "filter, '{\"a\": {\"$no\": 1}}'", "filter, []", "sort, '{\"a\": 2}'"})
  void page_invalidQuery_namesTheField(String field, String json) {
    assertThatThrownBy(() -> page(field, json))
        .isInstanceOf(Failures.BadInputException.class)
        .hasMessageStartingWith("the " + field + " is invalid: ");
  }

  @Test
  void table_manyFields_hasTitleAndFrequentFieldsFirst() {
    Document wide = Document.of("_id", 1, "title", "x".repeat(301));
    for (int i = 100; i < 300; i++) {
      wide = wide.with("f" + i, i);
    }
    DocumentTable table = new DocumentTable();
    table.add(wide, 0);
    table.add(Document.of("_id", 2, "f150", Long.MAX_VALUE), 0);

    JsonNode json = table.toJson();

    assertThat(json.path("columns")).map(JsonNode::asText).hasSize(12).startsWith("title", "f150");
    assertThat(json.path("moreColumns").asBoolean()).isTrue();
    assertThat(json.at("/documents/0/cells/0/text").asText()).isEqualTo("x".repeat(300) + "…");
    assertThat(json.at("/documents/1/cells/0").isNull()).isTrue();
    assertThat(json.at("/documents/1/cells/1/text").textValue()).isEqualTo("9223372036854775807");
  }

  @ParameterizedTest
  @CsvSource({"IMAGE/JPEG; a=b, 1, true", "image/svg+xml, 1, false", "image/png, 16777217, false"})
  void describe_attachment_previewsOnlySmallRasterImages(
      String type, int length, boolean hasPreview) throws IOException {
    Attachment file = pleach.attachments().put(new ByteArrayInputStream(new byte[length]), type);

    JsonNode json = AttachmentPreviews.describe(Document.of("files", List.of(file)).toValue(), 1);

    assertThat(json.at("/first/0/path").asText()).isEqualTo("files.0");
    assertThat(json.at("/first/0/image").isTextual()).isEqualTo(hasPreview);
  }
}
