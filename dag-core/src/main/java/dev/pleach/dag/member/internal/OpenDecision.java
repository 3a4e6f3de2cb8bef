package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.internal.Backports;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A removal, demotion or change of rules that may have undecided collections. Immutable. */
public final class OpenDecision {
  private final Decision decision;
  private final MemberState state;

  OpenDecision(Decision decision, MemberState state) {
    this.decision = decision;
    this.state = state;
  }

  /** Returns the decisions of admins for which a device may write an amendment or a proposal. */
  public static List<OpenDecision> find(MemberState state, PublicKey device) {
    List<Decision> found = new ArrayList<>();
    state
        .adminRecords()
        .revocations()
        .forEach(
            all ->
                all.decisions().stream()
                    .filter(one -> one.isCurrent() && !one.isVoluntary())
                    .forEach(found::add));
    return state.role(device).filter(Role::mayInvite).isPresent()
        ? amendable(found, state, device, _ -> true)
        : found.stream()
            .sorted(Comparator.comparing(Decision::node))
            .map(one -> new OpenDecision(one, state))
            .toList();
  }

  /**
   * Returns the decisions that an admin amends by removing a device again. These include the last
   * sign-out of the device, which applies to all its earlier author keys.
   */
  public static List<OpenDecision> findAbout(
      PublicKey subject, MemberState state, PublicKey device, List<ScopeId> scopes) {
    List<Decision> all = state.adminRecords().about(Revocations.subjectOf(subject)).decisions();
    List<OpenDecision> found = new ArrayList<>();
    if (state.role(device).filter(Role::mayInvite).isPresent()) {
      find(state, device).stream()
          .filter(one -> !one.decision.isAboutRules())
          .filter(one -> one.devices().stream().anyMatch(any -> any.key().equals(subject)))
          .forEach(found::add);
    }
    if (!all.isEmpty() && all.get(all.size() - 1).isVoluntary()) {
      found.addAll(
          amendable(
              all.subList(all.size() - 1, all.size()),
              state,
              device,
              one -> !scopes.stream().allMatch(one::isDecided)));
    }
    return found;
  }

  /** Returns the decisions that a device may amend, that have amendments, and that await parts. */
  public static List<OpenDecision> findAmended(
      AwaitedParts parts, MemberState state, PublicKey device) {
    return amendable(
        parts.decisions(),
        state,
        device,
        one ->
            one.listings().stream()
                    .filter(listing -> !listing.cutoff().has(CutoffMarker.CONTINUED))
                    .count()
                > 1);
  }

  private static List<OpenDecision> amendable(
      List<Decision> decisions,
      MemberState state,
      PublicKey device,
      Predicate<Decision> isSelected) {
    DeviceRecord self = state.devices().get(device);
    if (self == null || state.role(device).filter(Role::mayInvite).isEmpty()) {
      return List.of();
    }
    return decisions.stream()
        .filter(
            one ->
                one.isCurrent()
                    && !one.subject().equals(self.member().digest())
                    && !one.subject().equals(Revocations.subjectOf(device))
                    && isSelected.test(one))
        .sorted(Comparator.comparing(Decision::node))
        .map(one -> new OpenDecision(one, state))
        .toList();
  }

  /** Returns the entry of a change of rules, or empty for any other decision. */
  public Optional<Cid> ruleChange() {
    return Optional.of(decision.node().cid()).filter(_ -> decision.isAboutRules());
  }

  /** Reads the proposals for the undecided collections. */
  public Proposals proposals() {
    return new Proposals(state, decision, decision.isAboutRules() ? List.of() : devices());
  }

  /**
   * Returns true if an admin device with a collection must list its blocks. An adopted proposal
   * does not suffice for a removal, because it awaits no parts of transactions.
   */
  public boolean needsHolder(ScopeId scope) {
    return decision.isAboutRules() ? !isDecided(scope) : !decision.isDecidedByHolder(scope);
  }

  /** Returns true if the entry of the decision lists its own copy of a collection. */
  public boolean wasHeldByCaller(ScopeId scope) {
    return decision.listings().get(0).cutoff().prefixesIn(scope).isPresent();
  }

  /** Returns true if a device has made the decision. */
  public boolean isWrittenBy(PublicKey device) {
    return decision.node().authorization().orElseThrow().device().equals(device);
  }

  /** Returns true if some admin has decided a collection. */
  public boolean isDecided(ScopeId scope) {
    return decision.isDecided(scope);
  }

  /**
   * Returns true if another listing than those of one collection has decided another collection.
   */
  public boolean isDecidedSeparately(ScopeId scope, ScopeId other) {
    return isDecided(other)
        && !staysWritable(other)
        && decision.listings().stream().noneMatch(one -> one.decides(scope) && one.decides(other));
  }

  /** Returns true if a listing of this decision names a block. */
  public boolean lists(ScopeId scope, Cid block) {
    return Seen.of(
            decision.listings().stream()
                .flatMap(one -> one.cutoff().prefixesIn(scope).stream())
                .toList())
        .names(block);
  }

  /**
   * Returns the payload of the extension that removes blocks from the current listings, and lists
   * their predecessors instead. The blocks must fit into one entry.
   */
  public byte[] withdraw(Set<Cid> blocks, Map<ScopeId, List<Cid>> tips) {
    List<byte[]> items =
        Stream.concat(blocks.stream(), decision.listings().stream().map(one -> one.node().cid()))
            .map(Seen::digestPrefix)
            .sorted(Backports::compareUnsigned)
            .toList();
    RevocationCutoff cutoff =
        RevocationCutoff.of(tips, Extension.BYTES_MAX)
            .get(0)
            .with(CutoffMarker.CURRENT)
            .with(CutoffMarker.WITHDRAWN, items);
    return new Amendment(decision.subject(), Optional.of(decision.node().cid()), cutoff).encode();
  }

  /** Returns true if the decision revokes no write in a collection. */
  public boolean staysWritable(ScopeId scope) {
    return !decision.deniesWriting(scope);
  }

  /** Returns the devices that lose a right. */
  public List<Device> devices() {
    if (decision.isAboutRules()) {
      return state.members().stream()
          .filter(member -> RuleDecision.mayBind(state, decision, member.id()))
          .flatMap(member -> member.devices().stream())
          .toList();
    }
    if (decision.coversAccount()) {
      return new Accounts(state).devicesOf(Cid.ofBlock(decision.subject()));
    }
    return state.members().stream()
        .flatMap(
            member ->
                member.devices().stream()
                    .filter(
                        device ->
                            member.id().digest().equals(decision.subject())
                                || Revocations.subjectOf(device.key()).equals(decision.subject())))
        .toList();
  }

  /**
   * Returns the payloads of the extensions that decide collections.
   *
   * @param isAutomatic true if no user has asked for the amendment
   */
  public List<byte[]> amend(ReceivedBlocks received, boolean isAutomatic) {
    return encode(received, cutoff -> isAutomatic ? cutoff.with(CutoffMarker.AUTOMATIC) : cutoff);
  }

  /** Returns the payloads of the extensions that decide collections which this device lacks. */
  public List<byte[]> adopt(Map<ScopeId, List<Cid>> tips) {
    return encode(
        new ReceivedBlocks(tips, Optional.empty()),
        cutoff -> cutoff.with(CutoffMarker.AUTOMATIC).with(CutoffMarker.ADOPTED));
  }

  private List<byte[]> encode(ReceivedBlocks received, UnaryOperator<RevocationCutoff> mark) {
    return CutoffEncoder.encode(received, this::staysWritable).stream()
        .map(mark)
        .map(
            cutoff ->
                new Amendment(decision.subject(), Optional.of(decision.node().cid()), cutoff)
                    .encode())
        .toList();
  }

  /** Returns the payloads of the extensions that accept writes, and await further parts. */
  public static List<byte[]> accept(Cid member, ReceivedBlocks listing) {
    return accept(member.digest(), listing);
  }

  /** Returns the payloads of the extensions that give the listed writes of a device effect. */
  public static List<byte[]> acceptOfDevice(PublicKey device, Map<ScopeId, List<Cid>> tips) {
    return accept(Revocations.subjectOf(device), new ReceivedBlocks(tips, Optional.empty()));
  }

  private static List<byte[]> accept(Digest subject, ReceivedBlocks listing) {
    return CutoffEncoder.encode(listing, _ -> false).stream()
        .map(cutoff -> new Amendment(subject, Optional.empty(), cutoff).encode())
        .toList();
  }

  /**
   * Returns the payloads of the extensions that give revoked writes effect. The extensions name
   * devices, because a concurrent entry can assign an author key to another member.
   */
  public static List<byte[]> acceptByDevice(MemberState state, Map<ScopeId, List<Tip>> tips) {
    Map<Digest, Map<ScopeId, List<Cid>>> byDevice = new TreeMap<>();
    tips.forEach(
        (scope, ofScope) -> {
          for (Tip tip : ofScope) {
            PublicKey device = Objects.requireNonNull(state.authors().get(tip.author()));
            byDevice
                .computeIfAbsent(Revocations.subjectOf(device), _ -> new TreeMap<>())
                .computeIfAbsent(scope, _ -> new ArrayList<>())
                .add(tip.cid());
          }
        });
    List<byte[]> payloads = new ArrayList<>();
    byDevice.forEach(
        (device, blocks) ->
            payloads.addAll(accept(device, new ReceivedBlocks(blocks, Optional.empty()))));
    return payloads;
  }
}
