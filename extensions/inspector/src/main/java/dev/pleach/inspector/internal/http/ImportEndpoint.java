package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.RequestMemory;
import dev.pleach.files.Existing;
import dev.pleach.files.ImportResult;
import dev.pleach.files.ImportTarget;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Implements the endpoint {@code doc/import}, which imports one batch of the documents of a file.
 */
final class ImportEndpoint {
  private static final List<String> CHOICES = List.of("refuse", "skip", "replace");

  /** A larger request is imported in several parts. */
  private static final long PART_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

  private static final int REFUSAL_BYTES = 1_024;

  private final ObjectNode total =
      Json.node("inserted", 0L, "unchanged", 0L, "replaced", 0L, "skipped", 0L);
  private final ArrayNode refused = total.putArray("refused");
  private final Set<String> notes = new LinkedHashSet<>();
  private final List<Document> documents = new ArrayList<>();
  private final List<Integer> indexes = new ArrayList<>();
  private final AdminServer.ResponseWriter out;
  private final RequestMemory memory;
  private long partBytes;

  private ImportEndpoint(AdminServer.ResponseWriter out) {
    this.out = out;
    this.memory = out.memory();
  }

  /**
   * Imports the documents. Returns the counts, and the {@code index} and {@code why} of each
   * rejected document. After a failure, the error response has the result so far as {@code
   * imported}.
   *
   * @param existing the action for a document whose {@code _id} already exists with different
   *     fields
   */
  static ObjectNode importBatch(
      ImportTarget target, String existing, JsonNode given, AdminServer.ResponseWriter out) {
    if (!CHOICES.contains(existing)) {
      throw new Failures.BadInputException(
          "'existing' must be one of " + String.join(", ", CHOICES) + ", got '" + existing + "'");
    }
    Existing action = Existing.valueOf(existing.toUpperCase(Locale.ROOT));
    ImportEndpoint batch = new ImportEndpoint(out);
    out.addErrorField("imported", batch.total);
    for (int i = 0; i < given.size(); i++) {
      if (batch.partBytes > PART_BYTES_MAX) {
        batch.importPart(target, action);
      }
      batch.add(i, given.get(i));
    }
    batch.importPart(target, action);
    return batch.total;
  }

  private void add(int index, JsonNode json) {
    try {
      Document document = Document.parse(json.toString());
      long bytes = RequestMemory.commitBytes(document);
      memory.reserve(bytes);
      partBytes += bytes;
      documents.add(document);
      indexes.add(index);
    } catch (IllegalArgumentException e) {
      memory.reserve(REFUSAL_BYTES);
      refuse(index, String.valueOf(e.getMessage()));
    }
  }

  private void importPart(ImportTarget target, Existing action) {
    out.markWritten(); // One part can have several commits.
    ImportResult result = target.take(List.copyOf(documents), action, this::addToTotal);
    addToTotal(result);
    documents.clear();
    indexes.clear();
    memory.release(partBytes);
    partBytes = 0;
    memory.reserve((long) REFUSAL_BYTES * result.refused().size());
  }

  private void addToTotal(ImportResult result) {
    result.refused().forEach(one -> refuse(indexes.get((int) one.line()), one.why()));
    if (notes.addAll(result.notes())) {
      notes.forEach(total.putArray("notes")::add);
    }
    count("inserted", result.inserted());
    count("unchanged", result.unchanged());
    count("replaced", result.replaced());
    count("skipped", result.skipped());
  }

  private void refuse(int index, String reason) {
    refused.add(Json.node("index", index, "why", reason));
  }

  private void count(String name, long added) {
    total.put(name, total.path(name).asLong() + added);
  }
}
