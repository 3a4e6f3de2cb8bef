package dev.pleach.test.model;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Update;
import java.util.SortedMap;
import java.util.function.Consumer;

/** An update for Pleach, and the same update for a {@link PlainDocument}. */
record Change(Update update, Consumer<PlainDocument> plain) {
  static Change of(String operator, String path, Object operand) {
    return new Change(
        Update.parse(Document.of(operator, Document.of(path, operand))),
        document ->
            document.apply(
                operator,
                path,
                PlainDocument.normalize(Document.of("v", operand).toMap().get("v"))));
  }

  /** Parses an update with one operator and one path. */
  static Change parse(String json) {
    Document update = Document.parse(json);
    String operator = update.fields().firstKey();
    SortedMap<String, Value> paths = update.document(operator).orElseThrow().fields();
    return of(operator, paths.firstKey(), paths.get(paths.firstKey()));
  }

  static Change set(String path, Object value) {
    return of("$set", path, value);
  }

  static Change editText(String field, int index, int deleted, String inserted) {
    return new Change(
        Update.editText(field, index, deleted, inserted),
        document -> document.editText(field, index, deleted, inserted));
  }

  Change and(Change other) {
    return new Change(Update.combine(update, other.update), plain.andThen(other.plain));
  }
}
