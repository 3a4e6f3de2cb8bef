package dev.pleach.docdb.internal.write;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The document that an upsert inserts, before the update is made on it. */
final class Upsert {
  static final Writer.Change NOTHING_MORE = (editor, now, seen) -> {};

  private static final FieldPath ID_PATH = FieldPath.parse(Document.ID);

  private Upsert() {}

  /**
   * Returns the fields that a filter fixes by equality.
   *
   * @throws InvalidQueryException if no document can have them all, or if the filter looks for an
   *     {@code _id} without saying which: one that is made would not match, and the next upsert
   *     insert another document
   */
  static Document fields(Filter filter) {
    Map<FieldPath, Value> equalities = ApiBridge.condition(filter).equalities();
    requireId(filter);
    FieldPath.requireApart(
        new ArrayList<>(equalities.keySet()),
        (path, other) ->
            new InvalidQueryException(
                "nothing matched, and no document can be inserted of a filter that fixes both '"
                    + path
                    + "' and '"
                    + other
                    + "'; write one of them into the update"));
    Map<String, Value> fields = new LinkedHashMap<>();
    equalities.forEach((path, value) -> nest(fields, path.parts(), value));
    return Document.of(fields);
  }

  /** Returns a document with the {@code _id} that the filter fixes, or else its own. */
  static Document replacement(Filter filter, Document document) {
    requireId(filter);
    Value id = ApiBridge.condition(filter).equalities().get(ID_PATH);
    if (id == null) {
      return document;
    }
    document
        .id()
        .filter(own -> !own.equals(id))
        .ifPresent(
            own -> {
              throw new InvalidQueryException(
                  "the filter asks for _id "
                      + JsonText.shown(id)
                      + ", and the replacement has _id "
                      + JsonText.shown(own)
                      + "; leave it out there");
            });
    return document.with(Document.ID, id);
  }

  private static void requireId(Filter filter) {
    boolean isSought =
        ApiBridge.condition(filter).searches().stream()
            .anyMatch(search -> search.path().first().equals(Document.ID));
    if (isSought && !ApiBridge.condition(filter).equalities().containsKey(ID_PATH)) {
      throw new InvalidQueryException(
          "nothing matched, and a document cannot be inserted under an _id that the filter does not"
              + " name; write {\"_id\": value}, or no upsert");
    }
  }

  private static void nest(Map<String, Value> fields, List<String> path, Value value) {
    if (path.size() == 1) {
      fields.put(path.get(0), value);
      return;
    }
    Map<String, Value> below = new LinkedHashMap<>();
    if (fields.get(path.get(0)) instanceof Value.MapValue map) {
      below.putAll(map.entries());
    }
    nest(below, path.subList(1, path.size()), value);
    fields.put(path.get(0), Value.of(below));
  }
}
