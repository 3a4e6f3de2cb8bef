package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.store.DatabaseSecrets;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.replica.Problem;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Names the collection and the document of a problem, which the replica knows only by hashes. */
public final class ProblemSubjects {
  private final Replica replica;
  private final EngineInvoker executor;
  private final DatabaseRegistry databases;

  public ProblemSubjects(Replica replica, EngineInvoker executor, DatabaseRegistry databases) {
    this.replica = replica;
    this.executor = executor;
    this.databases = databases;
  }

  /** Returns the start of the message. Fails if the database or the scope is unknown. */
  public CompletionStage<String> describe(ScopeMembership memberLog, Problem problem) {
    DatabaseRegistry.Lease lease = databases.acquire(databases.databaseOf(memberLog).orElseThrow());
    return lease
        .joined()
        .thenCompose(JoinedDatabase::collections)
        .thenCompose(all -> executor.compose(() -> describe(all, problem)))
        .whenComplete((_, _) -> lease.release().run());
  }

  private CompletionStage<String> describe(DatabaseCollections all, Problem problem) {
    ScopeId scope = problem.scope().orElseThrow();
    Catalogue catalogue = all.catalogue();
    if (scope.equals(catalogue.scope())) {
      DocumentIdMapper ids = catalogue.listing().scope().idMapper();
      return executor.call(() -> describeDocument(ids, problem) + "the list of collections: ");
    }
    DatabaseSecrets secrets = catalogue.secrets();
    return all.selector()
        .knownScopes
        .findName(scope)
        .thenApply(Optional::orElseThrow)
        .thenApply(
            name ->
                describeDocument(
                        new DocumentIdMapper(
                            secrets.documentSecret(name), scope, replica.erasures()),
                        problem)
                    + "collection '"
                    + name
                    + "': ");
  }

  private String describeDocument(DocumentIdMapper ids, Problem problem) {
    return problem
        .document()
        .flatMap(
            document -> ids.findIdInHistory(document, replica.internal().historyOnLane(document)))
        .filter(id -> !id.equals(Value.NULL))
        .map(id -> Document.of(Document.ID, id).toJson() + " in ")
        .orElse("");
  }
}
