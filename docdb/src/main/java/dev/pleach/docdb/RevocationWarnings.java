package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Accounts;
import dev.pleach.dag.member.Device;
import dev.pleach.dag.member.FinalityLimit;
import dev.pleach.dag.member.MemberState;
import dev.pleach.port.PeerId;
import java.util.List;
import java.util.function.Predicate;

/** Creates the warnings about a removal or a demotion, each with its remedy. */
final class RevocationWarnings {
  private RevocationWarnings() {}

  static String notFinal(String subject, FinalityLimit limit, MemberState state) {
    String recovery = "join with the recovery link on an owner's device, and repeat the call there";
    String reason =
        switch (limit) {
          case NOT_AN_ADMIN ->
              "this device is no admin; if the device was stolen, ask an admin to remove the device"
                  + " too";
          case SENIOR_TARGET ->
              "the affected device is or was senior to this device, and can undo the change; if you"
                  + " distrust its holder, repeat the call on a more senior device, or "
                  + (state.hasRecoveryKey() ? recovery : "move the documents to a new database");
          case LATER_CALLER ->
              "this device became an admin device only after the first removal; repeat the call on"
                  + " a device that was an admin device before"
                  + (state.hasRecoveryKey() ? ", or " + recovery : "")
                  + "; otherwise revoke the member, and grant its role again";
          case RESTORED_BACKUP ->
              "the device has made or used a backup that was restored, and that backup can still"
                  + " add devices; if the device was stolen, let an admin of another member revoke"
                  + " the member and grant its role again";
          case VOIDED ->
              "a decision that arrived during the sync has taken the right of this device; let"
                  + " another admin repeat the call";
        };
    return subject + " is not final, because " + reason;
  }

  static String unprotected(int collections) {
    return "the decision does not limit writes to "
        + collections
        + " collections that this device lacks; an admin device that has them will set the limit."
        + " If only the removed devices have a collection, grant the role again and sync that"
        + " collection first";
  }

  /**
   * Names the other devices whose access the removal of a device has changed, and the devices of
   * the same account whose access the sync has changed.
   *
   * @param start the state before the sync
   * @param before the state between the sync and the removal
   */
  static List<String> aboutDevices(
      PublicKey removed, MemberState start, MemberState before, MemberState after) {
    Accounts accounts = new Accounts(after);
    return describe(
        after,
        device ->
            !device.equals(removed)
                && (differs(device, before, after)
                    || (differs(device, start, after)
                        && accounts.idOf(device).equals(accounts.idOf(removed)))));
  }

  /** Names the devices of other accounts whose access a decision about an account has changed. */
  static List<String> aboutOtherMembers(
      Cid account, PublicKey self, MemberState before, MemberState after) {
    Accounts accounts = new Accounts(after);
    return describe(
        after,
        device ->
            differs(device, before, after)
                && !device.equals(self)
                && accounts.idOf(device).filter(account::equals).isEmpty());
  }

  private static boolean differs(PublicKey device, MemberState first, MemberState second) {
    return first.role(device).isPresent() != second.role(device).isPresent();
  }

  private static List<String> describe(MemberState state, Predicate<PublicKey> isSelected) {
    return state.members().stream()
        .flatMap(member -> member.devices().stream())
        .map(Device::key)
        .distinct()
        .filter(isSelected)
        .map(
            device ->
                "after the changes that arrived during the sync, the device "
                    + new PeerId(device)
                    + (state.role(device).isPresent()
                        ? " has access; remove that device unless you trust its holder"
                        : " is out too; if you trust its holder, invite that device again, and"
                            + " call acceptWrites"))
        .toList();
  }
}
