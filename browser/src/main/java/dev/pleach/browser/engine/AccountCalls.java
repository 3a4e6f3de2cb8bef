package dev.pleach.browser.engine;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Watch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Handles the calls that create a recoverable database, recover the database, and sign out.
 *
 * <p>A recovery secret must never be stored, but {@link CallDeduplicator} stores the result of each
 * write. The calling page therefore generates and holds the secret, and only a call without a
 * receipt returns the link.
 */
final class AccountCalls {
  private static final Value RECOVERY_ENDED = Value.of(List.of());

  private final Pleach pleach;
  private final DatabaseCalls databases;
  private final ObservationRegistry observations;
  private final InviteLinks links;

  /** The databases of the pending recoveries, by the name of the observation. */
  private final Map<String, DatabaseId> recoveries = new ConcurrentHashMap<>();

  AccountCalls(
      Pleach pleach, DatabaseCalls databases, ObservationRegistry observations, InviteLinks links) {
    this.pleach = pleach;
    this.databases = databases;
    this.observations = observations;
    this.links = links;
  }

  Map<String, CallHandler> handlers() {
    return Map.of(
        "createRecoverableDatabase", this::create,
        "recoveryLink",
            in -> links.withoutWarning(databases.database(in).invite().withSecret(secret(in))),
        "isRecoverable", this::isRecoverable,
        "resumeRecovery", this::resumeRecovery,
        "signOut", this::signOut);
  }

  private static InviteSecret secret(Arguments in) {
    return InviteSecret.of(in.bytes("secret")).withKind(InviteSecret.Kind.RECOVERY);
  }

  private Value create(Arguments in) {
    return databases.onJoined(
        ApiBridge.createRecoverableDatabase(
            pleach, in.optionalString("owner").orElse(""), secret(in)));
  }

  private Value isRecoverable(Arguments in) {
    Database database = databases.database(in);
    return Value.of(database.isPrivate() && database.members().isRecoverable());
  }

  /**
   * Continues a recovery that an earlier engine may have started, and sends an event when the page
   * can discard the link. A device in the member list has already recovered. Another recovery could
   * reverse a later removal of that device.
   */
  private Value resumeRecovery(Arguments in) {
    String name = ObservationRegistry.name(in);
    Invite invite = Invite.parse(in.string("invite"));
    Members members = pleach.database(invite.database()).members();
    if (!listsThisDevice(members)) {
      pleach.join(invite, in.optionalString("device").orElse(""));
    }
    Runnable check =
        () ->
            observations.sendLater(
                name,
                () -> listsThisDevice(members) ? Optional.of(RECOVERY_ENDED) : Optional.empty());
    Watch watch = members.watch(check);
    observations.begin(
        name,
        () -> {
          recoveries.remove(name);
          watch.close();
        });
    recoveries.put(name, invite.database());
    check.run();
    return CallHandler.noResult();
  }

  private static boolean listsThisDevice(Members members) {
    return members.list().stream()
        .flatMap(member -> member.devices().stream())
        .anyMatch(Member.Device::isThis);
  }

  /** Signs out, and tells the pages not to resume the recovery that the sign-out has cancelled. */
  private Value signOut(Arguments in) {
    Database database = databases.database(in);
    database.members().signOut();
    for (Map.Entry<String, DatabaseId> recovery : recoveries.entrySet()) {
      if (recovery.getValue().equals(database.id())) {
        observations.send(recovery.getKey(), RECOVERY_ENDED);
      }
    }
    return CallHandler.noResult();
  }
}
