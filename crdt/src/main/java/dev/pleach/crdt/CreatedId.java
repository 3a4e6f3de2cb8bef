package dev.pleach.crdt;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import java.util.Map;

/**
 * Derives the name of a new {@link LocalDocument} from its id, and writes the id as the first
 * block.
 *
 * @param id the value of the field {@code _id}
 * @param name the name that all replicas of the document share
 */
record CreatedId(Value id, DocumentName name) {
  private static final int ID_CHARS_MAX = 1_024;
  private static final ScopeSecret NO_DATABASE = ScopeSecret.of(new byte[32]);
  private static final Value PUBLIC_POLICY = Value.of(Map.of("policy", Value.of("open")));

  static CreatedId withoutDatabase(String id) {
    return inScope(NO_DATABASE, id);
  }

  static CreatedId inCollection(DatabaseId database, String collection, String id) {
    if (database.isPrivate()) {
      throw new IllegalArgumentException(
          "a LocalDocument cannot encrypt its edits for a private database: use a public database, or write through a Collection");
    }
    if (id.isEmpty() || id.length() > ID_CHARS_MAX) {
      throw new IllegalArgumentException(
          "an id must have 1 to " + ID_CHARS_MAX + " characters, got " + id.length());
    }
    return inScope(database.scopeSecret(collection), id);
  }

  private static CreatedId inScope(ScopeSecret scope, String id) {
    return new CreatedId(
        Value.of(id),
        new DocumentName(
            scope.scopeId(DagCbor.encode(PUBLIC_POLICY)),
            ContainerType.MAP.number(),
            scope.idHash(DagCbor.encode(Value.of(id)))));
  }

  /** Writes a passive block, because creating a replica must not bring back a cleared document. */
  void writeTo(LocalWriter writer) {
    writer.write(
        DocumentEditor.on(writer.state())
            .useCurrentRules()
            .passive()
            .set(Path.of("_id"), id)
            .block()
            .ops(),
        false);
  }

  /** Returns the content of a document that has only this id. */
  DocumentSnapshot preview() {
    LocalWriter writer = new LocalWriter(new BlockGraph(name), _ -> {});
    writeTo(writer);
    return writer.state().snapshot();
  }
}
