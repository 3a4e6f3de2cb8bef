package dev.pleach.browser.engine;

import static java.util.stream.Collectors.joining;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Returned;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.TextChange;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.replica.Subscription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Handles the calls that read, edit and observe a collaborative text. */
final class TextCalls {
  private final DatabaseCalls databases;
  private final ObservationRegistry observations;

  TextCalls(DatabaseCalls databases, ObservationRegistry observations) {
    this.databases = databases;
    this.observations = observations;
  }

  Map<String, CallHandler> handlers() {
    return Map.of(
        "spans", in -> CallResults.ofDocuments(spans(databases.collection(in), in).stream()),
        "mergeText", this::merge,
        "editText", this::edit,
        "observeText", this::observe,
        "cursor", this::cursor,
        "indexOf", this::indexOf);
  }

  private static List<Document> spans(Collection collection, Arguments in) {
    return collection.spans(in.value("id"), in.string("path"));
  }

  private static Optional<Document> change(
      Collection collection, Filter filter, Update update, UpdateOptions options) {
    return collection.findOneAndUpdate(
        filter, Sort.ascending(Document.ID), update, options, Returned.AFTER);
  }

  private static Filter byId(Arguments in) {
    return Filter.eq(Document.ID, in.value("id"));
  }

  private static String text(List<Document> spans) {
    return spans.stream().flatMap(span -> span.text("insert").stream()).collect(joining());
  }

  /**
   * Merges the edits that a user made to the text that the user last saw. Returns the merged text,
   * and the changes that turn the user's text into the merged text.
   */
  private Value merge(Arguments in) {
    Collection collection = databases.collection(in);
    String typed = in.string("text");
    String seen = in.string("seen");
    if (!typed.equals(seen)) {
      Update update = Update.text(in.string("path"), seen, typed);
      change(collection, byId(in), update, UpdateOptions.upsert());
    }
    String now = text(spans(collection, in));
    List<Document> changes =
        TextChange.between(typed, now).stream().map(TextCalls::toDocument).toList();
    return Document.of("text", now, "changes", changes).toValue();
  }

  private static Document toDocument(TextChange change) {
    return Document.of(
        "at", change.at(), "deleted", change.deleted(), "inserted", change.inserted());
  }

  /**
   * Applies edits whose positions refer to the text that the user last saw. Returns null and
   * changes nothing if the text has changed since then.
   */
  private Value edit(Arguments in) {
    String path = in.string("path");
    Collection collection = databases.collection(in);
    Update update = Update.editText(path, in.documents("edits"));
    Optional<String> seen = in.optionalString("seen");
    boolean isDone =
        seen.isPresent()
            && change(
                    collection,
                    Filter.and(byId(in), Filter.eq(path, seen.get())),
                    update,
                    UpdateOptions.defaults())
                .isPresent();
    if (!isDone) {
      if (seen.isPresent() && !seen.get().equals(text(spans(collection, in)))) {
        return Value.NULL;
      }
      change(collection, byId(in), update, UpdateOptions.upsert()); // no text exists yet
    }
    return CallResults.ofDocuments(spans(collection, in).stream());
  }

  /**
   * Observes a text. Marks do not change the document's fields, so this method subscribes to the
   * underlying commits.
   */
  private Value observe(Arguments in) {
    String name = ObservationRegistry.name(in);
    Collection collection = databases.collection(in);
    Value id = in.value("id");
    AtomicReference<DocumentId> document = new AtomicReference<>(collection.documentId(id));
    ScopeId scope = databases.database(in).scope(collection.name()).scopeId();
    Observation<List<Document>> observation =
        new Observation<>(
            observations,
            name,
            () -> spans(collection, in),
            (last, now) -> CallResults.ofDocuments(now.stream()));
    Subscription commits =
        databases.listen(
            scope,
            change -> {
              // Erasing a document or purging its history gives the document a new id.
              DocumentId now = collection.documentId(id);
              if (!document.getAndSet(now).equals(now) || change.document().equals(now)) {
                observation.changed();
              }
            });
    observations.begin(name, commits::close);
    observation.sendNow();
    return CallHandler.noResult();
  }

  private Value cursor(Arguments in) {
    int at = Math.toIntExact(in.optionalLong("at").orElse(0L));
    return Value.of(databases.collection(in).cursor(in.value("id"), in.string("path"), at));
  }

  private Value indexOf(Arguments in) {
    var at =
        databases.collection(in).indexOf(in.value("id"), in.string("path"), in.string("cursor"));
    return at.isPresent() ? Value.of(at.getAsInt()) : Value.NULL;
  }
}
