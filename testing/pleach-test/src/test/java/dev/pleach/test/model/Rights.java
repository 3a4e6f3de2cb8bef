package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Records the role changes of a scenario, and checks which edits a device treats as revoked. */
final class Rights {
  private static final int ASSIGN_ROLE = 5;
  private static final int REVOKE_INVITE = 9;

  private final Run run;
  private final List<Decision> decisions = new ArrayList<>();
  private final List<Acceptance> acceptances = new ArrayList<>();

  /** A call that accepts the revoked writes of a member. */
  private record Acceptance(String member, Set<Cid> received) {}

  /**
   * A role change.
   *
   * @param entry the block in the member log
   * @param role the new role, where a removal counts as {@link Role#RELAY}
   * @param received the blocks on the deciding device
   * @param incomplete the collections that the deciding device had ever evicted or filtered
   * @param unsynced the collections that lacked initial documents on the deciding device
   * @param receivedByAll the blocks that all other devices had, one of which may decide a
   *     collection later
   */
  private record Decision(
      Cid entry,
      Peer decider,
      String member,
      Role role,
      Set<Cid> received,
      Set<String> incomplete,
      Set<String> unsynced,
      Set<Cid> receivedByAll) {
    /** Returns true if another device may decide about an edit that it has not received. */
    boolean leavesToOthers(Edit edit) {
      return !role.mayWrite()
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
      return !role.mayWrite() && !edit.call.stream().allMatch(part -> received.contains(part.cid));
    }
  }

  Rights(Run run) {
    this.run = run;
  }

  /**
   * Makes a call that changes a role, and records the decision if the decision has reached the
   * disk.
   */
  void decide(Peer decider, String member, Optional<Role> role, Runnable call) {
    Set<Cid> received = run.ledger.blocksOn(decider.device);
    Set<String> unsynced =
        DocumentLocation.COLLECTIONS.stream()
            .filter(name -> !run.claims.hasInitialEdits(decider.device, name))
            .collect(Collectors.toSet());
    Set<Cid> receivedByAll =
        new HashSet<>(run.ledger.edits().stream().map(edit -> edit.cid).toList());
    run.peers.stream()
        .filter(peer -> !peer.equals(decider))
        .forEach(peer -> receivedByAll.retainAll(run.ledger.blocksOn(peer.device)));
    int earlier = run.recorder.blocksSince(0).size();
    try {
      call.run();
    } finally {
      run.recorder.blocksSince(earlier).stream()
          .filter(block -> isEntry(block, ASSIGN_ROLE))
          .findFirst()
          .ifPresent(
              block ->
                  decisions.add(
                      new Decision(
                          block.cid(),
                          decider,
                          member,
                          role.orElse(Role.RELAY),
                          received,
                          DocumentLocation.COLLECTIONS.stream()
                              .filter(decider::mayLack)
                              .collect(Collectors.toSet()),
                          unsynced,
                          receivedByAll)));
    }
  }

  private static boolean isEntry(Block block, int kind) {
    return block.payloadType() == Block.TYPE_MEMBERS && block.payload()[1] == kind;
  }

  void accept(Peer decider, String member) {
    Set<Cid> received = run.ledger.blocksOn(decider.device);
    int earlier = run.recorder.blocksSince(0).size();
    try {
      decider.database().members().acceptWrites(member);
    } finally {
      run.recorder.blocksSince(earlier).stream()
          .filter(block -> isEntry(block, REVOKE_INVITE))
          .forEach(block -> acceptances.add(new Acceptance(member, received)));
    }
    run.network.pass(Duration.ZERO);
    run.check(
        decider.database().members().revokedWrites(member).isEmpty(),
        Invariant.RIGHTS,
        () -> "writes of " + member + " are revoked after their acceptance");
  }

  private boolean isAccepted(Edit edit) {
    return acceptances.stream()
        .anyMatch(
            one ->
                one.member.equals(run.model.memberOf(edit.author))
                    && one.received.contains(edit.cid));
  }

  /**
   * Returns true if a decision has given the member of a device a role that may not erase or purge.
   */
  boolean hasLostAdminRole(String device) {
    return about(device).anyMatch(decision -> !decision.role.mayInvite());
  }

  /**
   * Returns true if an edit needs the role of an admin, and a demotion may not have listed the
   * edit.
   */
  private boolean isContestedPrice(Edit edit) {
    return !run.model.prices.isEmpty()
        && hasLostAdminRole(edit.author)
        && edit.origin()
            .write
            .map(
                write -> run.model.prices.contains(write) || run.model.replacements.contains(write))
            .orElse(true);
  }

  /**
   * Returns true if a device has only a stub of an edit, from a purge by an admin who was demoted.
   */
  boolean isInRevokedPurge(DocumentView view, Edit edit) {
    return run
        .ask(view.peer(), replica -> replica.purgers(view.document().id()))
        .entrySet()
        .stream()
        .anyMatch(
            stub ->
                stub.getKey().equals(edit.cid)
                    && run.recorder.blocksSince(0).stream()
                        .anyMatch(
                            block ->
                                block.payloadType() == Block.TYPE_PURGE
                                    && block.author().equals(stub.getValue())
                                    && run.isByDemotedMember(block)));
  }

  /**
   * Returns true if a known decision of the owner revokes an erasure, and no other call may have
   * accepted the erasure.
   */
  boolean revokesErasure(Set<Cid> known, String author, Cid entry) {
    return about(author)
            .anyMatch(
                decision ->
                    known.contains(decision.entry)
                        && isByOwner(decision)
                        && !decision.role.mayInvite())
        && about(author)
            .allMatch(decision -> !decision.role.mayInvite() && !decision.received.contains(entry))
        && acceptances.stream().noneMatch(one -> one.received.contains(entry));
  }

  /** Returns true if a decision has left a part of a transaction to other devices. */
  boolean isDecidedSeparately(Edit part) {
    return about(part.author)
        .anyMatch(
            decision ->
                !decision.role.mayWrite() && part.call.stream().anyMatch(decision::isUndecided));
  }

  boolean hasDecisions() {
    return !decisions.isEmpty();
  }

  /** Returns true if the member of a device has lost the right to write at some time. */
  boolean wasDemoted(String device) {
    return about(device).anyMatch(decision -> !decision.role.mayWrite());
  }

  /** Returns true if an edit may be revoked on some device at some time. */
  boolean isContested(Edit edit) {
    return isContestedPrice(edit)
        || about(edit.author)
            .anyMatch(decision -> decision.hasMissed(edit) || decision.leavesToOthers(edit));
  }

  private Stream<Decision> about(String device) {
    return decisions.stream()
        .filter(decision -> decision.member.equals(run.model.memberOf(device)));
  }

  /**
   * Returns the decisions on a disk about the member of a device that the owner has not replaced.
   */
  private List<Decision> current(Peer peer, String device) {
    Set<Cid> blocks = run.ledger.blocksOn(peer.device);
    List<Decision> known =
        about(device).filter(decision -> blocks.contains(decision.entry)).toList();
    return known.stream()
        .filter(
            old ->
                known.stream()
                    .noneMatch(
                        later ->
                            isByOwner(later)
                                && later.role.mayWrite()
                                && later.received.contains(old.entry)))
        .toList();
  }

  private boolean isByOwner(Decision decision) {
    return decision.decider.equals(run.owner());
  }

  /**
   * Returns the roles that a device may believe to have, according to the decisions on its disk.
   */
  Set<Role> possibleRoles(Peer peer) {
    if (!run.isPrivate()) {
      return Set.of(Role.OWNER);
    }
    List<Decision> known = current(peer, peer.name());
    Set<Role> roles = EnumSet.noneOf(Role.class);
    known.forEach(decision -> roles.add(decision.role));
    if (known.stream().noneMatch(this::isByOwner)) {
      roles.add(peer.initialRole);
    }
    if (peer.hasJoinedLate) {
      roles.add(Role.RELAY); // The device cannot write until a member has accepted the device.
    }
    return roles;
  }

  /** Returns true if a role change explains why a device cannot decrypt a commit. */
  boolean mayLackKey(Peer peer) {
    return hasDecisions() && (wasDemoted(peer.name()) || peer.hasJoinedLate);
  }

  void check(DocumentView view) {
    String collection = view.location().collection();
    for (Edit edit : hasDecisions() ? view.expected().edits : Set.<Edit>of()) {
      List<Decision> known = current(view.peer(), edit.author);
      List<Decision> missed = known.stream().filter(decision -> decision.hasMissed(edit)).toList();
      if (view.expected().revoked.contains(edit)) {
        if (!Exemption.REVOKED.covers(
                missed.stream()
                        .anyMatch(
                            decision ->
                                !decision.unsynced.contains(collection)
                                    || decision.hasMissedSyncedPart(edit))
                    || known.stream().anyMatch(decision -> decision.leavesToOthers(edit))
                    || isContestedPrice(edit))
            && !Exemption.CUTOFF.covers(
                known.stream().anyMatch(decision -> lacksCutoff(view, decision, edit)))) {
          run.fail(
              Invariant.RIGHTS,
              Cause.REVOKED_PURGE.when(isInRevokedPurge(view, edit)),
              view + ": " + edit + " is revoked without a valid decision");
        }
      } else if (!edit.author.equals(view.peer().name())
          && !known.isEmpty()
          && !isAccepted(edit)
          && known.stream().allMatch(decision -> mustRevoke(decision, edit))) {
        run.fail(Invariant.RIGHTS, Optional.empty(), view + ": " + edit + " is not revoked");
      }
    }
  }

  private boolean mustRevoke(Decision decision, Edit edit) {
    return isByOwner(decision)
        && !decision.role.mayWrite()
        && !decision.received.contains(edit.cid)
        && !decision.incomplete.contains(edit.location().collection());
  }

  /** A decision names only the last write that stays in effect, and the device lacks that write. */
  private boolean lacksCutoff(DocumentView view, Decision decision, Edit edit) {
    return !decision.role.mayWrite()
        && run.ledger.edits().stream()
            .anyMatch(
                later ->
                    later.author.equals(edit.author)
                        && later.past.contains(edit)
                        && (decision.received.contains(later.cid) || decision.isUndecided(edit))
                        && !view.expected().edits.contains(later));
  }
}
