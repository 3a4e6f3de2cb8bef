package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.test.TestDevice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Records the role changes of a scenario, and checks which edits a device treats as revoked. */
final class Rights {
  private final Run run;
  private final List<Decision> decisions = new ArrayList<>();
  private final List<Acceptance> acceptances = new ArrayList<>();
  private final Set<Cid> cancelledInvites = new HashSet<>();
  private final Resignations resignations;
  private boolean isInCall;

  /** A call that accepts the revoked writes of a member. */
  private record Acceptance(String member, Set<Cid> received) {}

  Rights(Run run) {
    this.run = run;
    this.resignations = new Resignations(run);
  }

  /** Returns the decisions with entries, including the entries that have followed their calls. */
  private List<Decision> decisions() {
    if (!isInCall) {
      decisions.addAll(resignations.takeWritten());
    }
    return List.copyOf(decisions);
  }

  /**
   * Makes a call that changes a role, and records the decision if the decision has reached the
   * disk.
   */
  void decide(Peer decider, String member, Optional<Role> role, Runnable call) {
    boolean isOwn = run.signIns.current(decider).member().equals(member);
    record(decider, member, EntryKind.ROLE, role.orElse(Role.RELAY), isOwn, call);
  }

  /**
   * Makes a call that signs a device out or removes a device, and records the decision. The
   * returned decision has no entries if the call has written none.
   */
  Decision removeDevice(Peer decider, Peer device, Runnable call) {
    boolean isVoluntary = isVoluntary(decider, device);
    return record(decider, device.name(), EntryKind.REMOVAL, Role.RELAY, isVoluntary, call);
  }

  /**
   * Makes a call that syncs and then removes a device. The decision has received the writes that
   * arrive during the sync, but is concurrent with the member entries that arrive, except for those
   * that an unknown remover of the device had received, unless the thief has changed other members
   * or devices there.
   */
  Decision removeDeviceAfterSync(Peer decider, Peer device, Runnable call) {
    boolean isVoluntary = isVoluntary(decider, device);
    Set<Cid> known = run.ledger.blocksOn(decider.device);
    int earlier = run.recorder.size();
    Decision decision;
    try {
      call.run();
    } finally {
      Set<Cid> received = new HashSet<>(run.ledger.blocksOn(decider.device));
      received.removeAll(run.recorder.memberEntriesAmong(received));
      received.addAll(known);
      received.addAll(seenByRemovers(decider, device, known));
      decision =
          add(
              describe(decider, device.name(), true, Role.RELAY, isVoluntary, received)
                  .withEntries(entriesOfRemoval(earlier, decider, device.device)));
    }
    return decision;
  }

  /** Returns the entries before the removals of a device that a sync has brought. */
  private Set<Cid> seenByRemovers(Peer decider, Peer device, Set<Cid> known) {
    Set<Cid> stored = run.ledger.blocksOn(decider.device);
    return about(device.name())
        .filter(one -> one.isAboutDevice() && !one.isSignOut())
        .filter(one -> !followsChangeByThief(one, known))
        .filter(one -> !run.signIns.isAmong(run.signIns.of(one.entry()), known))
        .filter(one -> stored.contains(one.entry()) && !known.contains(one.entry()))
        .flatMap(one -> run.recorder.memberEntriesAmong(one.received()).stream())
        .collect(Collectors.toSet());
  }

  /** Returns true if a removal follows an unknown decision or member invite of the thief. */
  private boolean followsChangeByThief(Decision removal, Set<Cid> known) {
    Stream<Cid> invites =
        run.signIns.all().stream()
            .filter(one -> one.kind() == SignIn.Kind.NEW_MEMBER)
            .flatMap(one -> one.invite().stream());
    return Stream.concat(decisions().stream().map(Decision::entry), invites)
        .filter(entry -> removal.received().contains(entry) && !known.contains(entry))
        .anyMatch(entry -> !run.honestPeers().contains(run.signIns.of(entry).peer()));
  }

  private boolean isVoluntary(Peer decider, Peer device) {
    return decider.equals(device) || possibleRoles(decider).stream().noneMatch(Role::mayInvite);
  }

  private Decision record(
      Peer decider, String subject, EntryKind kind, Role role, boolean isVoluntary, Runnable call) {
    Set<Cid> received = run.ledger.blocksOn(decider.device);
    Decision decision =
        describe(decider, subject, kind == EntryKind.REMOVAL, role, isVoluntary, received);
    int earlier = run.recorder.size();
    boolean mayWait =
        decision.isSignOut() || (isVoluntary && !decision.isAboutDevice() && !role.mayWrite());
    boolean hasReturned = false;
    decisions.addAll(resignations.takeWritten());
    isInCall = true;
    try {
      call.run();
      hasReturned = true;
    } catch (NotAllowedException e) {
      mayWait = false;
      throw e;
    } finally {
      isInCall = false;
      List<Cid> entries =
          decision.isAboutDevice()
              ? entriesOfRemoval(earlier, decider, run.network.device(subject))
              : kind.writtenSince(run, earlier, decider);
      if (mayWait && entries.isEmpty()) {
        resignations.add(decision, earlier, hasReturned);
      }
      decision = add(decision.withEntries(entries));
    }
    return decision;
  }

  /**
   * Returns the entries of a call that removes a device, with the removal first. The call may also
   * remove other devices, and revokes the device's invites before the device.
   */
  private List<Cid> entriesOfRemoval(int earlier, Peer decider, TestDevice device) {
    List<Cid> entries = new ArrayList<>();
    for (Cid entry : EntryKind.REMOVAL.writtenSince(run, earlier, decider)) {
      Block block = run.recorder.blocksSince(run.recorder.positionOf(entry)).get(0);
      if (EntryKind.removes(block, device)) {
        entries.add(0, entry);
      } else if (!EntryKind.DEVICE_REMOVAL.matches(block)) {
        entries.add(entry);
      }
    }
    return entries;
  }

  /** Returns a decision without entries, with the current state of the disks. */
  private Decision describe(
      Peer decider,
      String subject,
      boolean isAboutDevice,
      Role role,
      boolean isVoluntary,
      Set<Cid> received) {
    Set<String> unsynced =
        DocumentLocation.COLLECTIONS.stream()
            .filter(name -> !run.claims.hasInitialEdits(decider.device, name))
            .collect(Collectors.toSet());
    Set<Cid> receivedByAll =
        new HashSet<>(run.ledger.edits().stream().map(edit -> edit.cid).toList());
    run.peers.stream()
        .filter(peer -> !peer.equals(decider))
        .forEach(peer -> receivedByAll.retainAll(run.ledger.blocksOn(peer.device)));
    return new Decision(
        List.of(),
        decider,
        subject,
        isAboutDevice,
        role,
        isVoluntary,
        received,
        DocumentLocation.COLLECTIONS.stream().filter(decider::mayLack).collect(Collectors.toSet()),
        unsynced,
        receivedByAll);
  }

  private Decision add(Decision decision) {
    if (!decision.entries().isEmpty()) {
      decisions.add(decision);
    }
    return decision;
  }

  void accept(Peer decider, String member) {
    Set<Cid> received = run.ledger.blocksOn(decider.device);
    String id = run.signIns.idOf(member);
    int earlier = run.recorder.size();
    try {
      decider.database().members().acceptWrites(id);
    } finally {
      if (!EntryKind.EXTENSION.writtenSince(run, earlier, decider).isEmpty()) {
        acceptances.add(new Acceptance(member, received));
      }
    }
    run.network.pass(Duration.ZERO);
    decider
        .database()
        .members()
        .revokedWrites(id)
        .forEach(
            (collection, documents) ->
                run.fail(
                    Invariant.RIGHTS,
                    Optional.empty(),
                    "writes of " + member + " are revoked after their acceptance"));
    if (run.hasAccounts()) {
      checkAccepted(decider, new Acceptance(member, received));
    }
  }

  private void checkAccepted(Peer decider, Acceptance acceptance) {
    DocumentView.readAll(run, decider).stream()
        .flatMap(view -> view.expected().revoked.stream())
        .filter(edit -> edit.call.stream().allMatch(part -> covers(acceptance, part)))
        .forEach(
            edit ->
                run.fail(
                    Invariant.RIGHTS,
                    Optional.empty(),
                    edit + " is still revoked after its acceptance on " + decider));
  }

  private boolean covers(Acceptance acceptance, Edit edit) {
    return acceptance.member.equals(run.signIns.of(edit.cid).member())
        && acceptance.received.contains(edit.cid);
  }

  /** An acceptance also awaits the other parts of a transaction. */
  boolean isAccepted(Edit edit) {
    return acceptances.stream()
        .anyMatch(
            one -> covers(one, edit) || edit.call.stream().anyMatch(part -> covers(one, part)));
  }

  /** Returns true if an admin has taken the right to erase and purge from a device. */
  boolean hasLostAdminRole(String device) {
    return about(device).anyMatch(Decision::revokesAdminRole) || mayLoseInvite(device);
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
    List<Decision> all = about(author).filter(one -> concerns(one, run.signIns.of(entry))).toList();
    return all.stream()
            .anyMatch(
                decision ->
                    known.containsAll(decision.entries())
                        && isByOwner(decision)
                        && decision.revokesAdminRole())
        && all.stream().allMatch(one -> !one.role().mayInvite() && !one.received().contains(entry))
        && acceptances.stream().noneMatch(one -> one.received.contains(entry));
  }

  boolean hasAdminDecisions() {
    return decisions().stream().anyMatch(decision -> !decision.isVoluntary());
  }

  /** Returns false for an entry that a device has written by itself, without a decision. */
  boolean isEntryOfCall(Cid entry) {
    return decisions().stream().anyMatch(decision -> decision.entries().contains(entry));
  }

  boolean hasDecisions() {
    return !decisions().isEmpty();
  }

  /** Returns true if a device has lost or given up the right to write at some time. */
  boolean wasDemoted(String device) {
    return about(device).anyMatch(decision -> !decision.role().mayWrite()) || mayLoseInvite(device);
  }

  /** Returns true if an edit may be revoked on some device at some time. */
  boolean isContested(Edit edit) {
    return hasDecisions()
        && (isContestedPrice(edit)
            || mayLoseInvite(run.signIns.of(edit.cid))
            || about(run.signIns.of(edit.cid))
                .anyMatch(decision -> decision.hasMissed(edit) || decision.leavesToOthers(edit)));
  }

  private Stream<Decision> about(String device) {
    return run.signIns.ofDevice(device).stream().flatMap(this::about);
  }

  /** Returns the decisions about the member or the device of a sign-in. */
  Stream<Decision> about(SignIn signIn) {
    return decisions().stream().filter(decision -> concerns(decision, signIn));
  }

  /** The removal of a device concerns all its sign-ins, except those that follow the removal. */
  private boolean concerns(Decision decision, SignIn signIn) {
    if (!decision.isAboutDevice()) {
      return decision.subject().equals(signIn.member());
    }
    return decision.subject().equals(signIn.peer().name())
        && !run.signIns.follows(signIn, decision.entry());
  }

  void onInviteCancelled(Cid entry) {
    cancelledInvites.add(entry);
  }

  private boolean mayLoseInvite(String device) {
    return run.signIns.ofDevice(device).stream().anyMatch(this::mayLoseInvite);
  }

  /**
   * Returns true if an admin has removed or demoted the inviter without knowing of the join, which
   * may void the invite, or has cancelled the invite.
   */
  boolean mayLoseInvite(SignIn signIn) {
    return mayLoseInvite(signIn, any -> true);
  }

  /** Considers only the matching decisions about the inviters. */
  boolean mayLoseInvite(SignIn signIn, Predicate<Decision> counts) {
    return signIn.invite().filter(cancelledInvites::contains).isPresent()
        || signIn
            .inviter()
            .filter(
                inviter ->
                    mayLoseInvite(inviter, counts)
                        || mayLosePromotion(inviter)
                        || about(inviter)
                            .filter(counts)
                            .filter(decision -> missesJoin(decision, inviter, signIn))
                            .anyMatch(
                                decision ->
                                    decision.revokesAdminRole()
                                        && (decision.isAboutDevice()
                                            || signIn.kind() != SignIn.Kind.OWN_DEVICE)))
            .isPresent();
  }

  /** A repeated removal also removes the devices whose join the first removal has missed. */
  private boolean missesJoin(Decision decision, SignIn inviter, SignIn signIn) {
    return !run.signIns.isAmong(signIn, decision.received())
        || (decision.isAboutDevice()
            && about(inviter)
                .filter(
                    first -> first.isAboutDevice() && decision.received().contains(first.entry()))
                .anyMatch(first -> !run.signIns.isAmong(signIn, first.received())));
  }

  /** Returns true if the admin who has promoted a member has concurrently lost its own role. */
  boolean mayLosePromotion(SignIn signIn) {
    return about(signIn)
        .filter(grant -> grant.role().mayInvite())
        .anyMatch(
            grant ->
                about(run.signIns.of(grant.entry()))
                    .anyMatch(
                        one ->
                            one.revokesAdminRole()
                                && !one.received().contains(grant.entry())
                                && !grant.received().contains(one.entry())));
  }

  /** Returns true if some call may have ended the membership of a device, or its join is late. */
  boolean mayBeOut(Peer peer) {
    SignIn signIn = run.signIns.current(peer);
    return mayBeRemoved(signIn) || run.expiries.mayBeLate(signIn);
  }

  /** Returns true if some call may have ended a sign-in, or may have voided its invite. */
  boolean mayBeRemoved(SignIn signIn) {
    return mayLoseInvite(signIn)
        || mayHaveCancelledInvite(signIn)
        || Stream.concat(about(signIn), resignations.waitingIn(signIn))
            .anyMatch(one -> one.role() == Role.RELAY);
  }

  /**
   * Returns true if the inviter has given up its rights without knowing of the join, or if the same
   * applies to the inviter's own invite. A sign-out keeps the invite for the next device of its
   * member.
   */
  boolean mayHaveCancelledInvite(SignIn signIn) {
    return signIn.inviter().filter(this::mayHaveCancelledInvite).isPresent()
        || signIn.inviter().stream()
            .flatMap(this::about)
            .anyMatch(
                one ->
                    one.isVoluntary()
                        && !(one.isSignOut() && signIn.kind() == SignIn.Kind.OWN_DEVICE)
                        && !one.role().mayInvite()
                        && !run.signIns.isAmong(signIn, one.received()));
  }

  /** Returns true if some blocks contain a removal of a device that nothing can void. */
  boolean isOut(SignIn signIn, Set<Cid> known) {
    return about(signIn)
        .anyMatch(
            decision ->
                decision.isAboutDevice()
                    && known.contains(decision.entry())
                    && run.signIns.isAmong(signIn, decision.received())
                    && (decision.isSignOut() || isByOwner(decision)));
  }

  boolean hasSignedOut(Peer peer) {
    Set<Cid> known = run.ledger.blocksOn(peer.device);
    return run.model.signedOut.contains(run.signIns.current(peer))
        || about(run.signIns.current(peer))
            .anyMatch(decision -> decision.isSignOut() && known.contains(decision.entry()));
  }

  /** Returns true if the disk of a device has a removal or a sign-out of the device. */
  boolean knowsRemoval(Peer peer) {
    return removalsOf(peer).stream().anyMatch(run.ledger.blocksOn(peer.device)::contains);
  }

  /** Returns true if the entry of a sign-out has waited until after the call of a sign-in. */
  boolean wasCalledBefore(Cid entry, SignIn signIn) {
    return resignations.wasCalledBefore(entry, signIn);
  }

  /** Returns true if a device has given up rights, and no other device has taken any. */
  boolean hasOnlyResigned(Peer peer) {
    return about(peer.name()).findAny().isPresent()
        && about(peer.name()).allMatch(one -> one.isVoluntary() && one.decider().equals(peer))
        && run.signIns.ofDevice(peer.name()).stream()
            .noneMatch(
                one ->
                    mayLoseInvite(one)
                        || mayHaveCancelledInvite(one)
                        || run.expiries.mayBeLate(one));
  }

  /** Returns the entries that have removed a device. */
  List<Cid> removalsOf(Peer peer) {
    return about(peer.name()).filter(Decision::isAboutDevice).map(Decision::entry).toList();
  }

  /** Returns the decisions on a disk about a sign-in that the owner has not replaced. */
  private List<Decision> current(Peer peer, SignIn signIn) {
    Set<Cid> blocks = run.ledger.blocksOn(peer.device);
    List<Decision> known = about(signIn).filter(one -> blocks.contains(one.entry())).toList();
    return known.stream()
        .filter(
            old ->
                old.isAboutDevice()
                    || known.stream()
                        .noneMatch(
                            later ->
                                isByOwner(later)
                                    && later.role().mayWrite()
                                    && blocks.containsAll(later.entries())
                                    && later.received().containsAll(old.entries())))
        .toList();
  }

  private boolean isByOwner(Decision decision) {
    return decision.decider().equals(run.owner());
  }

  /**
   * Returns the roles that a device may believe to have, according to the decisions on its disk.
   */
  Set<Role> possibleRoles(Peer peer) {
    if (!run.isPrivate()) {
      return Set.of(Role.OWNER);
    }
    SignIn signIn = run.signIns.current(peer);
    if (isOut(signIn, run.ledger.blocksOn(peer.device))) {
      return Set.of(Role.RELAY);
    }
    // An added device keeps the role of its invite until an admin has received a concurrent change.
    boolean isAdded = signIn.kind() == SignIn.Kind.ADDED_DEVICE;
    List<Decision> known = isAdded ? about(signIn).toList() : current(peer, signIn);
    Set<Role> roles = EnumSet.noneOf(Role.class);
    known.forEach(decision -> roles.add(decision.role()));
    resignations.waitingIn(signIn).forEach(decision -> roles.add(decision.role()));
    if (isAdded || known.stream().noneMatch(one -> isByOwner(one) && !one.isAboutDevice())) {
      roles.add(run.signIns.firstRoleOf(signIn.member()));
    }
    if (peer.hasJoinedLate || hasSignedOut(peer)) {
      roles.add(Role.RELAY); // The device cannot write until a member has accepted the device.
    }
    return Collections.unmodifiableSet(roles);
  }

  /**
   * Returns true if a change of a role or of the rules, or an expired invite, has replaced the key,
   * and explains why a device cannot decrypt a commit.
   */
  boolean mayLackKey(Peer peer) {
    return (hasDecisions() || run.has(Feature.STORED_RULES) || run.expiries.mayAnyHaveExpired())
        && (wasDemoted(peer.name()) || peer.hasJoinedLate);
  }

  /** Checks the revocations. A device reports a revoked purge only when the device has settled. */
  void check(DocumentView view, boolean isSettled) {
    String collection = view.location().collection();
    for (Edit edit : hasDecisions() ? view.expected().edits : Set.<Edit>of()) {
      SignIn signIn = run.signIns.of(edit.cid);
      List<Decision> known =
          current(view.peer(), signIn).stream().filter(one -> !one.isVoluntary()).toList();
      List<Decision> missed = known.stream().filter(decision -> decision.hasMissed(edit)).toList();
      if (view.expected().revoked.contains(edit)) {
        if (!Exemption.REVOKED.covers(
                missed.stream()
                        .anyMatch(
                            decision ->
                                !decision.unsynced().contains(collection)
                                    || decision.hasMissedSyncedPart(edit))
                    || known.stream().anyMatch(decision -> decision.leavesToOthers(edit))
                    || known.stream().anyMatch(decision -> keepsRevoked(decision, edit))
                    || mayLoseInvite(signIn)
                    || isContestedPrice(edit))
            // An admin cannot list an erased edit, and a device that is out receives no erasure.
            && !Exemption.ERASED.covers(
                !known.isEmpty()
                    && mayBeOut(view.peer())
                    && run.erasures.hasReached(run.owner().device, edit.document))
            && !Exemption.CUTOFF.covers(
                known.stream().anyMatch(decision -> lacksCutoff(view, decision, edit)))
            && !Exemption.REVOKED_PURGE.covers(
                isInRevokedPurge(view, edit) && (!isSettled || reportsRevokedPurge(view)))) {
          run.fail(
              Invariant.RIGHTS,
              Optional.empty(),
              view + ": " + edit + " is revoked without a valid decision");
        }
      } else if (!edit.author.equals(view.peer().name())
          && !known.isEmpty()
          && !isAccepted(edit)
          && known.stream().allMatch(decision -> mustRevoke(view.peer(), decision, edit))) {
        run.fail(Invariant.RIGHTS, Optional.empty(), view + ": " + edit + " is not revoked");
      }
    }
  }

  /** Returns true if some admin's removal of the author's device has listed an edit. */
  boolean isListedByRemoval(Edit edit) {
    return about(run.signIns.of(edit.cid))
        .filter(one -> one.isAboutDevice() && !one.isVoluntary())
        .anyMatch(one -> mayKeep(one, edit) && (!keepsRevoked(one, edit) || hasOwnRemoval(edit)));
  }

  /** The removal of an admin's own device may leave collections to the next admin. */
  private boolean hasOwnRemoval(Edit edit) {
    SignIn author = run.signIns.of(edit.cid);
    return about(author)
        .filter(one -> one.isAboutDevice() && !one.isVoluntary())
        .anyMatch(one -> run.signIns.of(one.entry()).member().equals(author.member()));
  }

  /** The removal of a device does not list what an earlier decision has revoked. */
  private boolean keepsRevoked(Decision removal, Edit edit) {
    return removal.isAboutDevice()
        && about(run.signIns.of(edit.cid))
            .anyMatch(
                earlier -> removal.received().contains(earlier.entry()) && earlier.hasMissed(edit));
  }

  private boolean reportsRevokedPurge(DocumentView view) {
    return run.ask(view.peer(), replica -> replica.internal().purges().problems()).stream()
        .anyMatch(one -> one.document().equals(view.document().id()) && one.purger().isPresent());
  }

  private boolean mustRevoke(Peer peer, Decision decision, Edit edit) {
    SignIn signIn = run.signIns.of(edit.cid);
    boolean needsKnownJoin = decision.isAboutDevice() || signIn.kind() == SignIn.Kind.ADDED_DEVICE;
    // The removal of an own device stays undecided until the deciding device is in sync with a
    // peer.
    boolean mayBeUndecided =
        decision.isAboutDevice()
            && run.signIns
                .latest(decision.subject(), decision.received()::contains)
                .member()
                .equals(Run.OWNER);
    return isByOwner(decision)
        && !mayBeUndecided
        && run.ledger.blocksOn(peer.device).containsAll(decision.entries())
        && (!needsKnownJoin || run.signIns.isAmong(signIn, decision.received()))
        && !decision.role().mayWrite()
        && !mayKeep(decision, edit)
        && !decision.incomplete().contains(edit.location().collection());
  }

  /**
   * Returns true if a decision has received an edit, or may keep a transaction that needs the edit.
   * A kept transaction needs all its parts, and the earlier edits of their author.
   */
  boolean mayKeep(Decision decision, Edit edit) {
    Set<Edit> own = run.ledger.edits(one -> one.author.equals(edit.author));
    Set<Edit> kept =
        Ledger.select(
            own, one -> decision.received().contains(one.cid) || decision.isUndecided(one));
    kept.removeIf(one -> one.call.size() == 1 && !decision.received().contains(one.cid));
    Predicate<Edit> isNeeded =
        one ->
            kept.stream().anyMatch(other -> other.call.contains(one) || other.past.contains(one));
    boolean hasGrown = true;
    while (hasGrown) {
      hasGrown = kept.addAll(Ledger.select(own, isNeeded));
    }
    return kept.contains(edit);
  }

  /** A decision names only the last write that stays in effect, and the device lacks that write. */
  private boolean lacksCutoff(DocumentView view, Decision decision, Edit edit) {
    return !decision.role().mayWrite()
        && run.ledger.edits().stream()
            .anyMatch(
                later ->
                    later.author.equals(edit.author)
                        && later.past.contains(edit)
                        && (decision.received().contains(later.cid) || decision.isUndecided(edit))
                        && !view.expected().edits.contains(later));
  }
}
