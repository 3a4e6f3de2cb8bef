package dev.pleach.docdb.internal.write;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.DocumentIds;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.JsonText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds the document that an upsert inserts, before the update is applied to that document. */
final class Upsert {
  static final CollectionWriter.Change NO_CHANGE = (_, _, _) -> {};

  private static final FieldPath ID_PATH = FieldPath.parse(Document.ID);

  private Upsert() {}

  /**
   * Returns the fields that a filter determines by equality.
   *
   * @throws InvalidQueryException if no document can have all these fields, or if the filter has a
   *     condition on the {@code _id} without specifying its value. A generated {@code _id} would
   *     not match, and the next upsert would insert another document.
   */
  static Document fields(Filter filter) {
    Map<FieldPath, Value> equalities = ApiBridge.condition(filter).equalities();
    requireId(filter);
    FieldPath.requireDisjoint(
        new ArrayList<>(equalities.keySet()),
        (path, other) ->
            new InvalidQueryException(
                "nothing matched, and no document can be inserted for a filter"
                    + " that specifies both '"
                    + path
                    + "' and '"
                    + other
                    + "'; move one of them into the update"));
    Map<String, Value> fields = new LinkedHashMap<>();
    equalities.forEach((path, value) -> putNested(fields, path.parts(), value));
    return Document.of(fields);
  }

  /**
   * Returns the document with the {@code _id} that the filter specifies. If the filter specifies no
   * {@code _id}, returns the document unchanged.
   */
  static Document replacement(Filter filter, Document document) {
    requireId(filter);
    Value id = ApiBridge.condition(filter).equalities().get(ID_PATH);
    if (id == null) {
      return document;
    }
    document
        .id()
        .filter(ownId -> !DocumentIds.normalize(ownId).equals(DocumentIds.normalize(id)))
        .ifPresent(
            ownId -> {
              throw new InvalidQueryException(
                  "the filter specifies _id "
                      + JsonText.abbreviated(id)
                      + ", and the replacement has _id "
                      + JsonText.abbreviated(ownId)
                      + "; omit the _id from the replacement");
            });
    return document.with(Document.ID, id);
  }

  private static void requireId(Filter filter) {
    boolean hasIdCondition =
        ApiBridge.condition(filter).elementConditions().stream()
            .anyMatch(search -> search.path().first().equals(Document.ID));
    if (hasIdCondition && !ApiBridge.condition(filter).equalities().containsKey(ID_PATH)) {
      throw new InvalidQueryException(
          "nothing matched, and no document can be inserted, because the filter has a"
              + " condition on _id but does not specify its value; write {\"_id\": value}, or"
              + " do not upsert");
    }
  }

  private static void putNested(Map<String, Value> fields, List<String> path, Value value) {
    if (path.size() == 1) {
      fields.put(path.get(0), value);
      return;
    }
    Map<String, Value> nested = new LinkedHashMap<>();
    if (fields.get(path.get(0)) instanceof Value.MapValue map) {
      nested.putAll(map.entries());
    }
    putNested(nested, path.subList(1, path.size()), value);
    fields.put(path.get(0), Value.of(nested));
  }
}
