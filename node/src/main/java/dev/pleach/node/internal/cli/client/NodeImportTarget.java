package dev.pleach.node.internal.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.files.Existing;
import dev.pleach.files.ImportListener;
import dev.pleach.files.ImportResult;
import dev.pleach.files.ImportTarget;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.text.Terminal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Imports documents into a collection of a running node, and reports the progress on standard
 * error.
 */
final class NodeImportTarget implements ImportTarget, ImportListener {
  private static final List<String> COUNTS =
      List.of("inserted", "unchanged", "replaced", "skipped");

  private final NodeClient node;
  private final String collection;
  private final boolean hasTerminal = Terminal.isAvailable();
  private final ObjectNode total = Json.node();
  private boolean hasBegun;
  private boolean isLastRequestUnknown;

  NodeImportTarget(NodeClient node, String collection) {
    this.node = node;
    this.collection = collection;
    COUNTS.forEach(count -> total.put(count, 0L));
  }

  @Override
  public ImportResult take(List<Document> documents, Existing existing) {
    return take(documents, existing, _ -> {});
  }

  @Override
  public ImportResult take(
      List<Document> documents, Existing existing, Consumer<ImportResult> onStopped) {
    ObjectNode call =
        Json.node("collection", collection, "existing", existing.name().toLowerCase(Locale.ROOT));
    ArrayNode sent = call.putArray("documents");
    documents.forEach(document -> sent.addRawValue(new RawValue(document.toJson())));
    hasBegun |= !documents.isEmpty();
    ObjectNode answer = Json.node();
    try {
      node.stream("doc/import", call, value -> answer.setAll((ObjectNode) value));
    } catch (Failures.RequestException e) {
      JsonNode imported = e.response().path("imported");
      isLastRequestUnknown = imported.isMissingNode() && !(e instanceof Failures.BadInputException);
      onStopped.accept(addToTotal(imported));
      throw e;
    }
    return addToTotal(answer);
  }

  private ImportResult addToTotal(JsonNode answer) {
    COUNTS.forEach(
        count -> total.put(count, total.path(count).asLong() + answer.path(count).asLong()));
    List<ImportResult.Refusal> refused = new ArrayList<>();
    for (JsonNode one : answer.path("refused")) {
      refused.add(new ImportResult.Refusal(one.path("index").asInt(), one.path("why").asText()));
    }
    return new ImportResult(
        answer.path("inserted").asLong(),
        answer.path("unchanged").asLong(),
        answer.path("replaced").asLong(),
        answer.path("skipped").asLong(),
        refused);
  }

  @Override
  public Optional<Document> findById(Value id) {
    var byId = Json.parse("an _id", Document.of(Document.ID, id).toJson());
    return node.find(collection, byId.path(Document.ID));
  }

  @Override
  public Attachment attach(byte[] bytes, String mediaType) {
    var reference =
        node.adminClient().putAttachment(new ByteArrayInputStream(bytes), bytes.length, mediaType);
    return Attachment.of(dev.pleach.docdb.Json.parse(reference.toString())).orElseThrow();
  }

  @Override
  public byte[] read(Attachment attachment) throws IOException {
    Value reference = Document.of("it", attachment).get("it").orElseThrow();
    try (InputStream in = node.adminClient().getAttachment(reference)) {
      return in.readAllBytes();
    } catch (Failures.FailedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public void note(String note) {
    System.err.println("pleach: " + note);
  }

  @Override
  public void refused(ImportResult.Refusal refusal) {
    System.err.println(
        (hasTerminal ? "\r" : "") + "pleach: line " + refusal.line() + ": " + refusal.why());
  }

  @Override
  public void progress(long percent) {
    if (hasTerminal) {
      System.err.print("\r" + percent + " %, " + total.path("inserted").asLong() + " inserted ");
    }
  }

  /** Reports what was imported before a failure. */
  void reportFailure() {
    if (hasBegun) {
      System.err.println(
          "pleach: the import stopped; documents that were already imported are kept: "
              + total
              + (isLastRequestUnknown
                  ? "; the node may also have stored documents of the last request"
                  : ""));
    }
  }

  /** Prints notes about the completed import, and returns the JSON result of the command. */
  ObjectNode reportCompletion(ImportResult result) {
    if (hasTerminal) {
      System.err.println();
    }
    if (result.withoutId() > 0) {
      note(
          result.withoutId()
              + " documents had no _id and got a generated _id, so importing the file again"
              + " would duplicate them; use --id FIELD to take the _id from a field");
    }
    return total.put("refused", result.refused().size()).put("attached", result.attached());
  }
}
