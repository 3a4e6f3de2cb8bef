package dev.pleach.browser.engine;

import static java.util.stream.Collectors.joining;

import dev.pleach.crdt.Patch;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.Returned;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.TextChange;
import dev.pleach.docdb.TextEvent;
import dev.pleach.docdb.TextWatch;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.internal.watch.TextLease;
import dev.pleach.replica.Subscription;
import dev.pleach.replica.internal.PartialSync;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/** Handles the calls that read, edit and observe a collaborative text. */
final class TextCalls {
  private final DatabaseCalls databases;
  private final ObservationRegistry observations;
  private final PartialSync sync;
  private final List<TextLease> leases = new CopyOnWriteArrayList<>();

  /** The watches by their keys. A page uses a new key for each start, so versions never repeat. */
  private final Map<String, TextWatch> watches = new ConcurrentHashMap<>();

  TextCalls(DatabaseCalls databases, ObservationRegistry observations, PartialSync sync) {
    this.databases = databases;
    this.observations = observations;
    this.sync = sync;
  }

  Map<String, CallHandler> handlers() {
    return Map.of(
        "spans",
        in -> read(databases.collection(in), in),
        "mergeText",
        this::merge,
        "editText",
        this::edit,
        "observeText",
        this::observe,
        "watchText",
        this::watch,
        "editTextAt",
        this::editAt,
        "cursor",
        this::cursor,
        "indexOf",
        this::indexOf);
  }

  /**
   * Leases the documents of all observed texts again, after a collection may have become partial.
   */
  void renewLeases() {
    leases.forEach(TextLease::renew);
  }

  /** Returns a pair of a boolean that is true if the document exists, and the spans. */
  private static Value read(Collection collection, Arguments in) {
    List<Document> spans = spans(collection, in);
    Value result = CallResults.ofDocuments(spans.stream());
    return Value.of(List.of(Value.of(!spans.isEmpty() || exists(collection, in)), result));
  }

  private static boolean exists(Collection collection, Arguments in) {
    return collection.findById(in.value("id")).isPresent();
  }

  /**
   * Updates a text. Creates a missing document only if the page has never seen the document,
   * because the new text would replace the text that other devices have.
   */
  private static void write(Collection collection, Arguments in, Update update) {
    boolean mustExist = in.isSet("mustExist") || !in.optionalString("seen").orElse("").isEmpty();
    if (change(
            collection,
            byId(in),
            update,
            mustExist ? UpdateOptions.defaults() : UpdateOptions.upsert())
        .isEmpty()) {
      throw deleted(in);
    }
  }

  private static IllegalStateException deleted(Arguments in) {
    return new IllegalStateException(
        "the edit was not stored, because document "
            + Json.write(in.value("id"))
            + " of '"
            + in.string("collection")
            + "' was deleted, or was evicted and cannot be fetched; restore the document,"
            + " or connect to a peer with the whole collection");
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
      write(collection, in, update);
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
      if (seen.isPresent()
          && !seen.get().equals(text(spans(collection, in)))
          && exists(collection, in)) {
        return Value.NULL;
      }
      write(collection, in, update);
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
    TextLease lease = new TextLease(sync, ApiBridge.originalName(collection, id));
    Observation<Value> observation =
        new Observation<>(observations, name, () -> read(collection, in), (_, now) -> now);
    Subscription commits =
        databases.listen(
            scope,
            change -> {
              // Erasing a document or purging its history gives the document a new id.
              DocumentId now = collection.documentId(id);
              boolean hasNewId = !document.getAndSet(now).equals(now);
              if (hasNewId) {
                lease.renew();
              }
              if (hasNewId || change.document().equals(now)) {
                observation.changed();
              }
            });
    lease.renew();
    leases.add(lease);
    observations.begin(
        name,
        () -> {
          leases.remove(lease);
          lease.close();
          commits.close();
        });
    observation.sendNow();
    return CallHandler.noResult();
  }

  /** Sends {@code [key, version, exists, isOwnEdit, changes]}. The first changes are the spans. */
  private Value watch(Arguments in) {
    String name = ObservationRegistry.name(in);
    String key = in.string("key");
    Collection collection = databases.collection(in);
    TextWatch watch =
        collection.watchText(
            in.value("id"),
            in.string("path"),
            event -> observations.send(name, toValue(key, event)));
    observations.begin(
        name,
        () -> {
          watches.remove(key);
          watch.close();
        });
    watches.put(key, watch);
    return CallHandler.noResult();
  }

  private static Value toValue(String key, TextEvent event) {
    return Value.of(
        List.of(
            Value.of(key),
            Value.of(event.version()),
            Value.of(event.documentExists()),
            Value.of(event.isOwnEdit()),
            CallResults.ofDocuments(
                event.version() == 0
                    ? event.spans().stream()
                    : event.patches().stream().map(TextCalls::patchToDocument))));
  }

  private static Document patchToDocument(Patch patch) {
    if (patch instanceof Patch.MarkText mark) {
      return Document.of("index", mark.index(), "length", mark.length(), "marks", mark.marks());
    }
    Patch.SpliceText splice = (Patch.SpliceText) patch;
    return Document.of(
        "index", splice.index(), "deleted", splice.deleted(), "inserted", splice.inserted());
  }

  /**
   * Returns the resulting version, or null if the version is outdated or belongs to a stopped
   * watch.
   */
  private Value editAt(Arguments in) {
    TextWatch watch = watches.get(in.string("key"));
    // From its second version on, a watch knows whether the document has existed.
    if (in.isSet("mustExist")
        && in.optionalLong("version").orElse(0L) == 0
        && !exists(databases.collection(in), in)) {
      throw deleted(in);
    }
    OptionalLong result =
        watch == null
            ? OptionalLong.empty()
            : watch.edit(in.optionalLong("version").orElse(-1L), in.documents("edits"));
    return result.isPresent() ? Value.of(result.getAsLong()) : Value.NULL;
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
