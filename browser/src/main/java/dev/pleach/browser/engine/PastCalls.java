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
final class PastCalls {
  private final Function<Arguments, Collection> collections;

  PastCalls(Function<Arguments, Collection> collections) {
    this.collections = collections;
  }

  Map<String, Call> all() {
    return Map.of(
        "history", this::history,
        "at", this::at,
        "restore", this::restore,
        "conflicts", this::conflicts);
  }

  private Value history(Arguments in) {
    return Answers.ofDocuments(
        collections.apply(in).history(in.value("id")).stream().map(PastCalls::shown));
  }

  private static Document shown(Revision one) {
    Document shown =
        Document.of(
            "commit", one.commit().toString(),
            "author", one.author().hex(),
            "parents", Answers.ofTexts(one.parents().stream().map(Cid::toString)),
            "counts", one.counts());
    return one.time().map(time -> shown.with("time", time)).orElse(shown);
  }

  private static List<Cid> commits(Arguments in) {
    return in.texts("commits").stream().map(Cid::parse).toList();
  }

  private Value at(Arguments in) {
    return Answers.orNull(collections.apply(in).at(in.value("id"), commits(in)));
  }

  /**
   * Restores an earlier version of a document, as an ordinary change. Without the {@code commits}
   * argument, restores the version before the deletion.
   */
  private Value restore(Arguments in) {
    Collection collection = collections.apply(in);
    Value id = in.value("id");
    Optional<Document> before =
        in.has("commits") ? collection.at(id, commits(in)) : beforeDelete(collection, id);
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
    collection.history(id).forEach(one -> parents.put(one.commit(), one.parents()));
    Optional<Document> found = collection.findById(id);
    List<Cid> at = collection.heads(id);
    while (found.isEmpty() && !at.isEmpty()) {
      at =
          at.stream()
              .flatMap(commit -> parents.getOrDefault(commit, List.of()).stream())
              .distinct()
              .toList();
      found = at.isEmpty() ? found : collection.at(id, at);
    }
    return found;
  }

  private Value conflicts(Arguments in) {
    try (var found = collections.apply(in).conflicts(in.filter())) {
      return Answers.ofDocuments(
          found.map(
              one ->
                  Document.of(Document.ID, one.id(), "path", one.path(), "values", one.values())));
    }
  }
}
