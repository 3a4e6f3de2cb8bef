package dev.pleach.docdb.internal.schema;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.EditHooks;
import dev.pleach.replica.DocumentEdit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Validates the documents that the edits of one request change. A document that is edited several
 * times is validated in its final state. The hooks and {@link #validate} run on the engine thread.
 */
public final class SchemaValidation {
  private final List<Check> checks = new ArrayList<>();
  private final Map<DocumentName, DocumentSnapshot> finalStates = new HashMap<>();

  /** The validation of one edit. */
  private static final class Check {
    private final CollectionScope scope;
    private final DocumentSchema schema;
    private final DocumentName name;
    private @Nullable DocumentSnapshot before;

    Check(CollectionScope scope, DocumentSchema schema, DocumentName name) {
      this.scope = scope;
      this.schema = schema;
      this.name = name;
    }

    void validate(@Nullable DocumentSnapshot after) {
      value(after)
          .ifPresent(result -> schema.validateWrite(scope.name(), () -> value(before), result));
    }

    private Optional<Value.MapValue> value(@Nullable DocumentSnapshot state) {
      return Optional.ofNullable(state)
          .flatMap(snapshot -> scope.idMapper().document(name, snapshot))
          .map(Document::toValue);
    }
  }

  /** Returns an edit that reports the states of its document to this validation. */
  DocumentEdit track(CollectionScope scope, DocumentSchema schema, DocumentEdit edit) {
    Check check = new Check(scope, schema, edit.name());
    checks.add(check);
    return EditHooks.around(
        edit,
        (_, before) -> check.before = before,
        (_, after) -> finalStates.put(edit.name(), after));
  }

  /**
   * Validates the results of all tracked edits. Call this method after the last edit.
   *
   * @throws InvalidDocumentException if a document violates its schema
   */
  public void validate() {
    checks.forEach(check -> check.validate(finalStates.get(check.name)));
    // A request retains its edits until its end, and their states may not fit into memory.
    checks.forEach(check -> check.before = null);
    finalStates.clear();
  }
}
