package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.Pleach;
import java.util.Map;
import java.util.Optional;

/**
 * Handles the calls that recover a database.
 *
 * <p>A recovery secret must never be stored, so the calling page holds the link until the recovery
 * has ended, and passes the link to each new engine.
 */
final class AccountCalls {
  private final Pleach pleach;
  private final DatabaseCalls databases;
  private final ObservationRegistry observations;
  private final PendingRecoveries recoveries;

  AccountCalls(
      Pleach pleach,
      DatabaseCalls databases,
      ObservationRegistry observations,
      PendingRecoveries recoveries) {
    this.pleach = pleach;
    this.databases = databases;
    this.observations = observations;
    this.recoveries = recoveries;
  }

  Map<String, CallHandler> handlers() {
    return Map.of(
        "isRecoverable", this::isRecoverable,
        "resumeRecovery", this::resumeRecovery);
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
    if (!recoveries.contains(invite.database())) {
      observations.send(name, PendingRecoveries.ENDED);
      return CallHandler.noResult();
    }
    Members members = pleach.database(invite.database()).members();
    if (!listsThisDevice(members)) {
      pleach.join(invite, in.optionalString("device").orElse(""));
    }
    Runnable check =
        () ->
            observations.sendLater(
                name,
                () -> {
                  if (recoveries.contains(invite.database()) && listsThisDevice(members)) {
                    recoveries.end(invite.database());
                  }
                  return Optional.empty();
                });
    recoveries.observe(name, invite.database(), members.watch(check));
    check.run();
    return CallHandler.noResult();
  }

  private static boolean listsThisDevice(Members members) {
    return members.list().stream()
        .flatMap(member -> member.devices().stream())
        .anyMatch(Member.Device::isThis);
  }
}
