package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.inspector.internal.text.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Arranges documents as a table for the node's page. The table retains only previews, because the
 * documents can be large. Not thread-safe.
 */
final class DocumentTable {
  static final int PREVIEW_CHARS_MAX = 300;

  private static final int COLUMNS_MAX = 12;

  /** The maximum number of fields of one document that are candidates for a column. */
  private static final int FIELDS_MAX = 100;

  private static final int CELL_ATTACHMENTS_MAX = 3;
  private static final Comparator<String> TITLE_FIRST =
      Comparator.comparing(field -> !field.equals("name") && !field.equals("title"));

  private final Map<String, Integer> fieldCounts = new TreeMap<>();
  private final List<Row> rows = new ArrayList<>();

  private record Row(ObjectNode summary, Map<String, ObjectNode> cells) {
    ObjectNode toJson(List<String> columns) {
      ArrayNode selected = summary.putArray("cells");
      columns.forEach(column -> selected.add(cells.get(column)));
      return summary;
    }
  }

  void add(Document document, int conflicts) {
    JsonNode id = DatabaseApi.json(document.id().orElseThrow());
    Document content = document.without(Document.ID);
    JsonNode json = DatabaseApi.json(content);
    Map<String, ObjectNode> cells = new TreeMap<>();
    content.fields().entrySet().stream()
        .sorted(Map.Entry.comparingByKey(TITLE_FIRST))
        .limit(FIELDS_MAX)
        .forEach(
            field -> cells.put(field.getKey(), cell(field.getValue(), json.path(field.getKey()))));
    cells.keySet().forEach(field -> fieldCounts.merge(field, 1, Integer::sum));
    ObjectNode summary =
        Json.node(
            "id", id.toString(),
            "label", ValueFormatter.format(id),
            "text", ValueFormatter.truncate(ValueFormatter.formatFields(json), PREVIEW_CHARS_MAX),
            "conflicts", conflicts);
    rows.add(new Row(summary, cells));
  }

  private static ObjectNode cell(Value value, JsonNode json) {
    String text = json.isTextual() ? json.asText() : ValueFormatter.format(json);
    return Json.node(
        "text", hasOnlyAttachments(value) ? "" : ValueFormatter.truncate(text, PREVIEW_CHARS_MAX),
        "isString", json.isTextual(),
        "attachments", AttachmentPreviews.describe(value, CELL_ATTACHMENTS_MAX));
  }

  private static boolean hasOnlyAttachments(Value value) {
    return value instanceof Value.ListValue list
        ? !list.values().isEmpty()
            && list.values().stream().allMatch(DocumentTable::hasOnlyAttachments)
        : Attachment.of(value).isPresent();
  }

  /**
   * Returns the table. The columns are a name or title, and then the most frequent top-level
   * fields. The cell of a missing field is null.
   */
  ObjectNode toJson() {
    List<String> columns =
        fieldCounts.keySet().stream()
            .sorted(TITLE_FIRST.thenComparingInt(field -> -fieldCounts.getOrDefault(field, 0)))
            .limit(COLUMNS_MAX)
            .toList();
    ObjectNode table =
        Json.node("columns", columns, "moreColumns", fieldCounts.size() > COLUMNS_MAX);
    ArrayNode documents = table.putArray("documents");
    rows.forEach(row -> documents.add(row.toJson(columns)));
    return table;
  }
}
