package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.RevocationResult;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.ApplicationWarnings;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Handles the calls that can end a right, and that therefore sync before their write. */
final class RevocationCalls {
  private static final ApplicationWarnings WARNINGS = ApplicationWarnings.of(RevocationCalls.class);

  private final Function<Arguments, Database> databases;
  private final PendingRecoveries recoveries;

  RevocationCalls(Function<Arguments, Database> databases, PendingRecoveries recoveries) {
    this.databases = databases;
    this.recoveries = recoveries;
  }

  Map<String, CallHandler.Delayed> handlers() {
    return Map.of(
        "signOut", this::signOut,
        "grant", this::grant,
        "revoke", this::revoke,
        "removeDevice", this::removeDevice);
  }

  private CompletionStage<CallHandler> signOut(Arguments in) {
    Database database = databases.apply(in);
    return ApiBridge.startSignOut(database.members(), syncTimeout(in))
        .thenApply(
            write ->
                _ -> {
                  RevocationResult result = write.get();
                  recoveries.end(database.id());
                  return toValue(result, in);
                });
  }

  private CompletionStage<CallHandler> grant(Arguments in) {
    return ApiBridge.startGrant(
            members(in),
            in.string("member"),
            MemberCalls.role(in),
            in.strings("collections"),
            syncTimeout(in))
        .thenApply(write -> toHandler(write, in));
  }

  private CompletionStage<CallHandler> revoke(Arguments in) {
    return ApiBridge.startRevoke(members(in), in.string("member"), syncTimeout(in))
        .thenApply(write -> toHandler(write, in));
  }

  private CompletionStage<CallHandler> removeDevice(Arguments in) {
    return ApiBridge.startRemoveDevice(
            members(in), PeerId.parse(in.string("peer")), syncTimeout(in))
        .thenApply(write -> toHandler(write, in));
  }

  private Members members(Arguments in) {
    return databases.apply(in).members();
  }

  private static Duration syncTimeout(Arguments in) {
    return in.optionalLong("syncTimeout").map(Duration::ofMillis).orElse(Members.SYNC_TIMEOUT);
  }

  private static CallHandler toHandler(Supplier<RevocationResult> write, Arguments in) {
    return _ -> toValue(write.get(), in);
  }

  /** A caller without a timeout expects no result, and so would miss the warnings. */
  private static Value toValue(RevocationResult result, Arguments in) {
    if (in.optionalLong("syncTimeout").isEmpty()) {
      result.warnings().forEach(WARNINGS::warn);
    }
    return Document.of(
            "wasSynced", result.wasSynced(),
            "isFinal", result.isFinal(),
            "warnings", result.warnings())
        .toValue();
  }
}
