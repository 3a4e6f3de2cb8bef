package dev.pleach.browser.engine;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.UpdateOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Handles the calls that read the history and the conflicts of documents, and that restore earlier
 * versions.
 */
final class HistoryCalls {
  private final Function<Arguments, Collection> collections;

  HistoryCalls(Function<Arguments, Collection> collections) {
    this.collections = collections;
  }

  Map<String, CallHandler> handlers() {
    return Map.of(
        "history", this::history,
        "at", this::at,
        "restore", this::restore,
        "conflicts", this::conflicts);
  }

  private Value history(Arguments in) {
    return CallResults.ofDocuments(
        collections.apply(in).history(in.value("id")).stream().map(HistoryCalls::toDocument));
  }

  private static Document toDocument(Revision item) {
    Document document =
        Document.of(
            "commit",
            item.commit().toString(),
            "author",
            item.author().hex(),
            "member",
            item.member(),
            "parents",
            CallResults.ofStrings(item.parents().stream().map(Cid::toString)),
            "counts",
            item.counts(),
            "isPurged",
            item.isPurged(),
            "purgedBy",
            item.purgedBy());
    return item.time().map(time -> document.with("time", time)).orElse(document);
  }

  private static List<Cid> commits(Arguments in) {
    return in.strings("commits").stream().map(Cid::parse).toList();
  }

  private Value at(Arguments in) {
    return CallResults.orNull(collections.apply(in).at(in.value("id"), commits(in)));
  }

  /**
   * Restores an earlier version of a document, as an ordinary change. Without the {@code commits}
   * argument, restores the version before the deletion.
   */
  private Value restore(Arguments in) {
    Collection collection = collections.apply(in);
    Value id = in.value("id");
    Optional<Document> before =
        in.has("commits") ? collection.restorableAt(id, commits(in)) : beforeDelete(collection, id);
    Document document =
        before.orElseThrow(
            () ->
                new IllegalArgumentException(
                    "there was no document with this _id then: history() lists its commits"));
    collection.replaceOne(Document.of(Document.ID, id), document, UpdateOptions.upsert());
    return document.toValue();
  }

  /** Returns the current document, or its last version before it was deleted. */
  private static Optional<Document> beforeDelete(Collection collection, Value id) {
    Map<Cid, List<Cid>> parents = new HashMap<>();
    collection.history(id).forEach(item -> parents.put(item.commit(), item.parents()));
    Optional<Document> found = collection.findById(id);
    List<Cid> at = collection.heads(id);
    while (found.isEmpty() && !at.isEmpty()) {
      at =
          at.stream()
              .flatMap(commit -> parents.getOrDefault(commit, List.of()).stream())
              .distinct()
              .toList();
      found = at.isEmpty() ? found : collection.restorableAt(id, at);
    }
    return found;
  }

  private Value conflicts(Arguments in) {
    try (var found = collections.apply(in).conflicts(in.filter())) {
      return CallResults.ofDocuments(
          found.map(
              item ->
                  Document.of(
                      Document.ID, item.id(), "path", item.path(), "values", item.values())));
    }
  }
}
