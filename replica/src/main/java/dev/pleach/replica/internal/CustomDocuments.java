package dev.pleach.replica.internal;

import dev.pleach.crdt.DataType;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Frontier;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.engine.Engine;
import dev.pleach.replica.internal.kernel.commit.DataTypeRegistry;
import dev.pleach.replica.internal.kernel.read.DocumentReader;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PartialScopeRecord;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** The documents of custom data types in one scope, in a form that a test can compare. */
public record CustomDocuments(ScopeMembership scope, SortedMap<DocumentId, Entry> documents) {
  /** One document. The state is empty if the replica does not know the data type. */
  public record Entry(int type, Frontier heads, Optional<State> state) {}

  /** The hash of a document's canonical state, and the document's value as text. */
  public record State(Digest hash, String text) {}

  /** Reads each joined scope without subscriptions, in one task of the engine. */
  public static CompletionStage<List<CustomDocuments>> readAll(Replica replica) {
    Engine engine = replica.internal().engine;
    return replica
        .internal()
        .executor
        .call(
            () ->
                engine.scopes().all().values().stream()
                    .filter(
                        scope ->
                            !PartialScopeRecord.exists(
                                replica.internal().ports.store(), scope.scopeId()))
                    .map(scope -> read(engine.localStore(), engine.types(), engine.reader(), scope))
                    .toList());
  }

  private static CustomDocuments read(
      LocalStore local, DataTypeRegistry types, DocumentReader reader, ScopeMembership scope) {
    SortedMap<DocumentId, Entry> documents = new TreeMap<>();
    for (DocumentId id : local.documentsOf(scope.scopeId())) {
      local
          .name(id)
          .filter(name -> name.rootType() >= DataType.OWN_MIN)
          .map(name -> new Entry(name.rootType(), local.heads(id), readState(types, reader, name)))
          .ifPresent(entry -> documents.put(id, entry));
    }
    return new CustomDocuments(scope, documents);
  }

  private static Optional<State> readState(
      DataTypeRegistry types, DocumentReader reader, DocumentName name) {
    return types
        .findCustom(name.rootType())
        .map(
            type ->
                new State(
                    Digest.sha256(reader.canonicalState(name)),
                    String.valueOf(reader.read(name, type))));
  }
}
