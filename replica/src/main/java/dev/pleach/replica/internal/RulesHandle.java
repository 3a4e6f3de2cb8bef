package dev.pleach.replica.internal;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Extension;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Problem;
import dev.pleach.replica.internal.feature.member.MemberLogWriter;
import dev.pleach.replica.internal.feature.member.RuleChangeHandler;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.access.MemberLogs;
import dev.pleach.replica.internal.kernel.access.RuleRecords;
import dev.pleach.replica.internal.kernel.access.RuleRow;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads and writes the rules in the member log of one private database. Thread-safe. */
public final class RulesHandle {
  /** The version that stands for a missing write rule. */
  public static final long NO_WRITE_RULE = Long.MAX_VALUE;

  /** The version of a write rule that has no version. */
  public static final long UNVERSIONED = Long.MIN_VALUE;

  private final EngineExecutor executor;
  private final MemberLogs logs;
  private final MemberLogWriter memberWriter;
  private final RuleChangeHandler changeHandler;
  private final DatabaseId database;

  /**
   * A collection after a number of erasures.
   *
   * @param idSecret the secret from which the ids of the documents are derived
   * @param entry the original name of the document that lists the collection
   */
  public record Target(ScopeId scope, ScopeSecret idSecret, DocumentName entry, int erasures) {}

  RulesHandle(
      EngineExecutor executor,
      MemberLogs logs,
      MemberLogWriter memberWriter,
      RuleChangeHandler changeHandler,
      DatabaseId database) {
    this.executor = executor;
    this.logs = logs;
    this.memberWriter = memberWriter;
    this.changeHandler = changeHandler;
    this.database = database;
  }

  /**
   * Returns the current rules of a scope. Fails with {@link NotAllowedException} if this device
   * cannot read the rules.
   */
  public CompletionStage<CollectionRules> read(ScopeId scope) {
    return executor.call(
        () -> {
          LocalMemberLog log = logs.log(database);
          return RuleRecords.of(log.state())
              .rulesOf(scope, log)
              .orElseThrow(() -> new NotAllowedException(RuleRow.UNREADABLE));
        });
  }

  /** Sets the rules of the targets that have other rules, atomically. Requires an admin. */
  public CompletionStage<Void> write(List<Target> targets, CollectionRules rules) {
    return memberWriter
        .writeExtensions(
            database,
            Extension.Type.RULES,
            log -> {
              requireAdmin(log);
              return RuleRecords.of(log.state()).encodeChanges(log, targets, rules);
            })
        .thenCompose(
            _ ->
                executor.call(
                    () -> {
                      changeHandler.memberLogChanged(database);
                      return true;
                    }))
        .thenAccept(_ -> {});
  }

  private static void requireAdmin(LocalMemberLog log) {
    if (!isAdmin(log)) {
      throw new NotAllowedException(
          "this call requires an admin, and this device's role is '"
              + log.role().map(Role::word).orElse("none")
              + "'");
    }
  }

  private static boolean isAdmin(LocalMemberLog log) {
    return log.role().filter(Role::mayInvite).isPresent();
  }

  /**
   * Returns the text with which the ids of this member's documents must begin, which may be empty.
   */
  public String idPrefix(ScopeId scope) {
    return changeHandler.idPrefix(database, scope);
  }

  /**
   * Returns the id prefix of each current or former member. Must be called on the engine thread.
   */
  public List<String> creatorPrefixesOnEngineThread() {
    return RuleRecords.creatorPrefixes(logs.log(database).state());
  }

  /** Records the version of the write rule that all devices must have. Requires an admin. */
  public CompletionStage<Void> recordWriteRule(long version) {
    return memberWriter
        .writeExtensions(
            database,
            Extension.Type.RULES,
            log -> {
              requireAdmin(log);
              return RuleRecords.of(log.state()).writeRule().equals(OptionalLong.of(version))
                  ? List.of()
                  : List.of(RuleRecords.encodeWriteRule(version));
            })
        .thenAccept(_ -> {});
  }

  /** Returns true if a version is the recorded version of the write rule. */
  public CompletionStage<Boolean> matchesWriteRule(long version) {
    return executor.call(
        () ->
            RuleRecords.of(logs.log(database).state()).writeRule().orElse(NO_WRITE_RULE)
                == version);
  }

  /**
   * Records a first or higher version if this device is an admin. Returns false if the recorded
   * version stays different.
   */
  public CompletionStage<Boolean> proposeWriteRule(long version) {
    return executor.call(() -> propose(logs.log(database), version)).thenCompose(result -> result);
  }

  private CompletionStage<Boolean> propose(LocalMemberLog log, long version) {
    OptionalLong recorded = RuleRecords.of(log.state()).writeRule();
    if (version != NO_WRITE_RULE
        && isAdmin(log)
        && (recorded.isEmpty() || recorded.getAsLong() < version)) {
      return log.isJoined()
          ? recordWriteRule(version).thenApply(_ -> true)
          : CompletableFuture.completedFuture(true);
    }
    return CompletableFuture.completedFuture(recorded.orElse(NO_WRITE_RULE) == version);
  }

  /** Reports {@link Problem.Kind#WRITE_RULE_DIFFERS} for a scope. */
  public CompletionStage<Void> reportOtherWriteRule(ScopeId scope) {
    return executor
        .call(
            () -> {
              changeHandler.reportOtherWriteRule(scope);
              return true;
            })
        .thenAccept(_ -> {});
  }

  /** Returns true if a purge was refused because this device lacks the recorded write rule. */
  public static boolean isAboutWriteRule(NotAllowedException refusal) {
    return ScopeAccess.OTHER_WRITE_RULE.equals(refusal.getMessage());
  }
}
