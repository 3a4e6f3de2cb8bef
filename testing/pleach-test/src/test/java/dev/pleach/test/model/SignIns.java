package dev.pleach.test.model;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Records for which member each device acts. The calls of the scenario determine the member, and
 * the disks show when a call has taken effect.
 */
final class SignIns {
  private final Run run;
  private final List<SignIn> calls = new ArrayList<>();
  private final Map<String, Account> accounts = new LinkedHashMap<>();

  /** The sign-in of each join entry, the oldest first. */
  private final Map<Cid, SignIn> joins = new LinkedHashMap<>();

  private final Map<Cid, Set<Cid>> ancestors = new HashMap<>();
  private int blocksRead;

  /** A member, with its first entry in the member log and its first role. */
  private record Account(Cid entry, Role role) {}

  /** An invite that no device has presented yet. */
  record Invitation(
      Invite link, String member, SignIn.Kind kind, Optional<SignIn> inviter, Optional<Cid> entry) {
    static Invitation ofRecovery(Invite link) {
      return new Invitation(
          link, Run.OWNER, SignIn.Kind.RECOVERY, Optional.empty(), Optional.empty());
    }
  }

  SignIns(Run run) {
    this.run = run;
  }

  void addFounder(Peer peer) {
    calls.add(
        new SignIn(peer, peer.name(), SignIn.Kind.FOUNDER, Optional.empty(), Optional.empty(), 0));
    EntryKind.GENESIS.writtenSince(run, 0, peer).stream()
        .findFirst()
        .ifPresent(entry -> accounts.put(peer.name(), new Account(entry, Role.OWNER)));
  }

  Invitation inviteMember(Peer inviter, String member, Role role, Supplier<Invite> call) {
    return inviteMember(inviter, member, role, InviteTerms.USUAL, call);
  }

  Invitation inviteMember(
      Peer inviter, String member, Role role, Duration validity, Supplier<Invite> call) {
    Instant expiry = inviter.device.now().plus(validity);
    Invitation invitation = invite(inviter, member, SignIn.Kind.NEW_MEMBER, call);
    invitation.entry.ifPresent(entry -> run.expiries.add(entry, expiry));
    invitation.entry.ifPresent(entry -> accounts.put(member, new Account(entry, role)));
    return invitation;
  }

  Invitation invite(Peer inviter, String member, SignIn.Kind kind, Supplier<Invite> call) {
    int earlier = run.recorder.size();
    Invite link = call.get();
    Optional<Cid> entry = EntryKind.INVITE.writtenSince(run, earlier, inviter).stream().findFirst();
    return new Invitation(link, member, kind, Optional.of(current(inviter)), entry);
  }

  /** Records that a device presents an invite. */
  void add(Peer peer, Invitation invitation, int position) {
    calls.add(
        new SignIn(
            peer,
            invitation.member,
            invitation.kind,
            invitation.inviter,
            invitation.entry,
            position));
    run.expiries.observe();
  }

  List<SignIn> all() {
    return List.copyOf(calls);
  }

  /** Returns true if a device has presented no invite after a sign-in. */
  boolean isLastCall(SignIn signIn) {
    List<SignIn> own = ofDevice(signIn.peer().name());
    return own.get(own.size() - 1).equals(signIn);
  }

  /** Returns the sign-in of each join entry, the oldest first. */
  Map<Cid, SignIn> joins() {
    for (Block block : run.recorder.blocksSince(blocksRead)) {
      if (EntryKind.JOIN.matches(block)) {
        String payload = HexFormat.of().formatHex(block.payload());
        boolean isRecovery = EntryKind.RECOVERY.matches(block);
        ofDevice(run.recorder.firstDeviceOf(block.cid())).stream()
            .filter(
                call ->
                    call.invite()
                        .map(invite -> payload.contains(invite.digest().hex()))
                        .orElse(isRecovery && call.kind() == SignIn.Kind.RECOVERY))
            .reduce((first, second) -> second)
            .ifPresent(call -> joins.put(block.cid(), call));
      }
    }
    blocksRead = run.recorder.size();
    return joins;
  }

  List<SignIn> ofDevice(String device) {
    return calls.stream().filter(call -> call.peer().name().equals(device)).toList();
  }

  /** Returns the latest sign-in of a device among some join entries, or else its first sign-in. */
  SignIn latest(String device, Predicate<Cid> isKnown) {
    return joins().entrySet().stream()
        .filter(join -> join.getValue().peer().name().equals(device) && isKnown.test(join.getKey()))
        .map(Map.Entry::getValue)
        .reduce((first, second) -> second)
        .orElseGet(() -> ofDevice(device).get(0));
  }

  SignIn current(Peer peer) {
    return latest(peer.name(), any -> true);
  }

  /** Returns the sign-in under which a device has created a block. */
  SignIn of(Cid block) {
    int position = run.recorder.positionOf(block);
    return latest(
        run.recorder.firstDeviceOf(block), join -> run.recorder.positionOf(join) < position);
  }

  /** Returns true if some blocks contain the join entry of a sign-in. */
  boolean isAmong(SignIn signIn, Set<Cid> blocks) {
    return signIn.kind() == SignIn.Kind.FOUNDER || hasJoin(signIn, blocks::contains);
  }

  /** Returns true if a device had received an entry of the member log when the device joined. */
  boolean follows(SignIn signIn, Cid entry) {
    return hasJoin(signIn, join -> ancestorsOf(join).contains(entry));
  }

  Set<Cid> ancestorsOf(Cid entry) {
    return ancestors.computeIfAbsent(entry, any -> run.recorder.withAncestors(List.of(entry)));
  }

  private boolean hasJoin(SignIn signIn, Predicate<Cid> filter) {
    return joins().entrySet().stream()
        .anyMatch(join -> join.getValue().equals(signIn) && filter.test(join.getKey()));
  }

  List<String> members() {
    return List.copyOf(accounts.keySet());
  }

  /** Returns the value of {@code Member.id()}. */
  String idOf(String member) {
    return accounts.get(member).entry.digest().hex().substring(0, 16);
  }

  Role firstRoleOf(String member) {
    return accounts.get(member).role;
  }
}
