package dev.pleach.docdb;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.docdb.internal.schema.DocumentSchema;
import dev.pleach.replica.DocumentEdit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An edit that is refused if it leaves something that does not fit a schema. What it leaves is
 * merged for the edits behind it, so the look at that is one which writes nothing. For the lane.
 */
final class CheckedEdit {
  private final CollectionScope scope;
  private final DocumentSchema schema;
  private final DocumentEdit edit;
  private Optional<DocumentSnapshot> before = Optional.empty();

  private CheckedEdit(CollectionScope scope, DocumentSchema schema, DocumentEdit edit) {
    this.scope = scope;
    this.schema = schema;
    this.edit = edit;
  }

  /** Returns the edits in their order, and behind them the looks at what they leave. */
  static List<DocumentEdit> all(
      CollectionScope scope, DocumentSchema schema, List<DocumentEdit> edits) {
    List<CheckedEdit> checked =
        edits.stream().map(edit -> new CheckedEdit(scope, schema, edit)).toList();
    List<DocumentEdit> all = new ArrayList<>(2 * edits.size());
    checked.forEach(one -> all.add(one.change()));
    checked.forEach(one -> all.add(one.look()));
    return all;
  }

  private DocumentEdit change() {
    return new DocumentEdit(
        edit.name(),
        (editor, now) -> {
          before = Optional.of(now);
          edit.edit().apply(editor, now);
        });
  }

  private DocumentEdit look() {
    return new DocumentEdit(
        edit.name(),
        (editor, now) -> {
          document(now)
              .ifPresent(
                  after ->
                      schema.require(
                          scope.name(),
                          () -> before.flatMap(this::document).map(Document::toValue),
                          after.toValue()));
        });
  }

  private Optional<Document> document(DocumentSnapshot state) {
    return state.exists()
        ? scope
            .naming()
            .inState(scope.naming().current(edit.name()).documentId(), state)
            .map(id -> Naming.shown(id, state))
        : Optional.empty();
  }
}
