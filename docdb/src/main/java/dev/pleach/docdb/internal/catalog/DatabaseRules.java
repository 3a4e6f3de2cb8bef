package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DocumentName;
import dev.pleach.docdb.internal.store.DatabaseSecrets;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.Replica;
import dev.pleach.replica.internal.RulesHandle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Reads and sets the stored rules of a database by the names of its collections. Thread-safe. */
public final class DatabaseRules {
  /**
   * Each erasure gives a collection a new scope. Later scopes get the rules in advance, so that the
   * rules survive a concurrent erasure.
   */
  private static final int SCOPES = 3;

  private final RulesHandle handle;
  private final DatabaseSecrets secrets;
  private final Function<String, DocumentName> entryNames;
  private final long writeRuleVersion;
  private final AtomicBoolean isReported = new AtomicBoolean();

  DatabaseRules(
      Replica replica,
      DatabaseSecrets secrets,
      Function<String, DocumentName> entryNames,
      long writeRuleVersion) {
    this.handle = replica.internal().rules(secrets.database());
    this.secrets = secrets;
    this.entryNames = entryNames;
    this.writeRuleVersion = writeRuleVersion;
  }

  public CompletionStage<CollectionRules> read(String name) {
    return secrets.database().isPrivate()
        ? handle.read(secrets.membership(name).scopeId())
        : CompletableFuture.completedFuture(CollectionRules.NONE);
  }

  public CompletionStage<Void> set(String name, CollectionRules rules) {
    requirePrivate();
    return write(name, secrets.timesErased().applyAsInt(name), rules);
  }

  /** Copies the rules of a collection that is about to be erased to the scopes that follow. */
  CompletionStage<Void> prepareErasure(String name) {
    int next = secrets.timesErased().applyAsInt(name) + 1;
    return read(name)
        .thenCompose(
            rules ->
                rules.equals(CollectionRules.NONE)
                    ? CompletableFuture.completedFuture(null)
                    : write(name, next, rules));
  }

  private CompletionStage<Void> write(String name, int firstCount, CollectionRules rules) {
    return handle.write(
        IntStream.range(firstCount, firstCount + SCOPES)
            .mapToObj(count -> target(name, count))
            .toList(),
        rules);
  }

  private RulesHandle.Target target(String name, int erasures) {
    DatabaseSecrets later = secrets.withErasureCounts(_ -> erasures);
    return new RulesHandle.Target(
        later.membership(name).scopeId(),
        later.documentSecret(name),
        entryNames.apply(name),
        erasures);
  }

  private void requirePrivate() {
    if (!secrets.database().isPrivate()) {
      throw new IllegalStateException(
          "the database is public, and only a private database has rules");
    }
  }

  public CompletionStage<Void> recordWriteRule() {
    requirePrivate();
    return handle.recordWriteRule(writeRuleVersion);
  }

  public CompletionStage<Boolean> matchesWriteRule() {
    return secrets.database().isPrivate()
        ? handle.matchesWriteRule(writeRuleVersion)
        : CompletableFuture.completedFuture(true);
  }

  /** Records this device's write rule if possible, and otherwise reports a difference once. */
  CompletionStage<Void> compareWriteRule() {
    return handle
        .proposeWriteRule(writeRuleVersion)
        .thenCompose(
            matches ->
                isReported.getAndSet(!matches) || matches
                    ? CompletableFuture.completedFuture(null)
                    : handle.reportOtherWriteRule(secrets.membership("").scopeId()));
  }
}
