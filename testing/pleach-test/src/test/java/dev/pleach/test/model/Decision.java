package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.member.Role;
import java.util.List;
import java.util.Set;

/**
 * A call that changes the role of a member, or removes a device.
 *
 * @param entries the blocks in the member log
 * @param subject the name of the member, or of the device
 * @param role the new role, where a removal counts as {@link Role#RELAY}
 * @param isVoluntary true for a call that must revoke no write: a sign-out, leaving, stepping down,
 *     and the removal of an own device by a member who is no admin
 * @param received the blocks on the deciding device
 * @param incomplete the collections that the deciding device had ever evicted or filtered
 * @param unsynced the collections that lacked initial documents on the deciding device
 * @param receivedByAll the blocks that all other devices had, one of which may decide a collection
 *     later
 */
record Decision(
    List<Cid> entries,
    Peer decider,
    String subject,
    boolean isAboutDevice,
    Role role,
    boolean isVoluntary,
    Set<Cid> received,
    Set<String> incomplete,
    Set<String> unsynced,
    Set<Cid> receivedByAll) {
  Decision withEntries(List<Cid> written) {
    return new Decision(
        written,
        decider,
        subject,
        isAboutDevice,
        role,
        isVoluntary,
        received,
        incomplete,
        unsynced,
        receivedByAll);
  }

  Decision withReceived(Set<Cid> blocks) {
    return new Decision(
        entries,
        decider,
        subject,
        isAboutDevice,
        role,
        isVoluntary,
        blocks,
        incomplete,
        unsynced,
        receivedByAll);
  }

  Cid entry() {
    return entries.get(0);
  }

  boolean isSignOut() {
    return isAboutDevice && subject.equals(decider.name());
  }

  boolean revokesWrites() {
    return !isVoluntary && !role.mayWrite();
  }

  boolean revokesAdminRole() {
    return !isVoluntary && !role.mayInvite();
  }

  /** Returns true if another device may decide about an edit that it has not received. */
  boolean leavesToOthers(Edit edit) {
    return revokesWrites()
        && isUndecided(edit)
        && !edit.call.stream()
            .allMatch(
                part ->
                    receivedByAll.contains(part.cid)
                        && (isUndecided(part) || received.contains(part.cid)));
  }

  boolean isUndecided(Edit edit) {
    String name = edit.location().collection();
    return incomplete.contains(name) || unsynced.contains(name);
  }

  /** Returns true if the decision may revoke another part, and thereby the whole transaction. */
  boolean hasMissedSyncedPart(Edit edit) {
    return edit.call.stream()
        .anyMatch(
            part ->
                !received.contains(part.cid) && !unsynced.contains(part.location().collection()));
  }

  boolean hasMissed(Edit edit) {
    return revokesWrites() && !edit.call.stream().allMatch(part -> received.contains(part.cid));
  }
}
