package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.member.Role;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides which of the concurrent entries of a member log take effect, and merges them. The class
 * examines the entries after the last entry that is an ancestor or a descendant of all other
 * entries.
 *
 * <p>Entries of senior members are processed first. An entry that revokes a permission invalidates
 * the concurrent entries that less senior members wrote with that permission, and all entries that
 * depend on those entries. Because of this order, no decision needs to be revisited.
 */
final class ConcurrentEntryResolver implements CausalContext {
  /** The ancestors of this many entries take 16 MB. A larger region is searched for each query. */
  private static final int INDEXED_MAX = 16_384;

  private final List<EntryNode> nodes = new ArrayList<>();
  private final Map<EntryNode, Integer> positions = new HashMap<>();

  /** The positions of the ancestors of the first entries of the region, computed on demand. */
  private final List<BitSet> ancestorPositions = new ArrayList<>();

  private final Set<EntryNode> invalidated = new HashSet<>();

  /** The invalidated entries that would have no effect even without voluntary entries. */
  private final Set<EntryNode> invalidatedByDecision = new HashSet<>();

  private final EntryNode commonBase;

  /** True if the region adds a recovery key, so that {@link #addedKey} is the resulting key. */
  private boolean hasAdditions;

  private Optional<Recovery> addedKey = Optional.empty();

  private ConcurrentEntryResolver(List<EntryNode> heads, Function<EntryNode, MemberState> after) {
    PriorityQueue<EntryNode> pending = new PriorityQueue<>(Collections.reverseOrder());
    Set<EntryNode> queued = new HashSet<>(heads);
    pending.addAll(queued);
    while (pending.size() > 1) {
      EntryNode next = pending.remove();
      nodes.add(next);
      for (EntryNode link : next.links()) {
        if (queued.add(link)) {
          pending.add(link);
        }
      }
    }
    commonBase = pending.remove();
    Collections.reverse(nodes);
    nodes.forEach(node -> positions.put(node, positions.size()));
    if (nodes.stream().anyMatch(node -> node.entry() instanceof Entry.AddRecoveryKey)) {
      hasAdditions = true;
      chooseRecoveryKey(after);
    }
    applyRanks(new RecoveryPrecedence(after));
    applyRevocations(after, true);
  }

  /** Returns the member state after the given entries and all their ancestors. */
  static MemberState merge(List<EntryNode> heads, Function<EntryNode, MemberState> after) {
    ConcurrentEntryResolver region = new ConcurrentEntryResolver(heads, after);
    MemberState state = after.apply(region.commonBase);
    for (EntryNode node : region.nodes) {
      state = EntryApplier.apply(state, node, region);
    }
    return region.hasAdditions ? state.withRecovery(region.addedKey) : state;
  }

  /**
   * Keeps at most one of the added recovery keys, and voids all entries with a rank from another
   * key. Ranks come from the key, so they must not decide about the key. A signed addition beats
   * all others.
   */
  private void chooseRecoveryKey(Function<EntryNode, MemberState> after) {
    applyRevocations(after, false);
    List<EntryNode> additions =
        nodes.stream().filter(node -> node.entry() instanceof Entry.AddRecoveryKey).toList();
    addedKey =
        additions.stream()
            .filter(node -> !node.isUnsignedAddition())
            .findFirst()
            .or(
                () ->
                    additions.stream()
                        .filter(this::takesEffect)
                        .min(Authorization::compareBySeniority))
            .flatMap(node -> after.apply(node).recovery());
    invalidated.clear();
    invalidatedByDecision.clear();
    // Keys are compared instead of entries, because a thief can copy an addition.
    Optional<PublicKey> valid = addedKey.map(one -> one.key().key());
    for (EntryNode node : nodes) {
      if (RecoveryPrecedence.rankOf(node) > 0
          && (valid.isEmpty()
              || !valid.equals(after.apply(node).recovery().map(one -> one.key().key())))) {
        invalidated.add(node);
        invalidatedByDecision.add(node);
      } else if (node.entry() instanceof Entry.Recover recovery) {
        addedKey = addedKey.map(one -> one.with(recovery));
      }
    }
    invalidateDependents(nodes.stream().filter(node -> node.authorization().isPresent()).toList());
  }

  private void applyRanks(RecoveryPrecedence precedence) {
    List<EntryNode> ranked =
        nodes.stream()
            .filter(node -> RecoveryPrecedence.rankOf(node) > 0)
            .sorted(Comparator.comparingLong(RecoveryPrecedence::rankOf).reversed())
            .toList();
    for (EntryNode winner : ranked) {
      if (takesEffect(winner)
          && invalidateIfConcurrent(
              winner,
              nodes.stream().filter(other -> precedence.overrides(winner, other)).toList())) {
        invalidateDependents(
            nodes.stream().filter(node -> node.authorization().isPresent()).toList());
      }
    }
  }

  /**
   * Applies the revocations in the order of their seniority.
   *
   * @param countsAll false to omit the entries with a rank, and the entries that give up their
   *     author's own rights, which any stolen device can backdate
   */
  private void applyRevocations(Function<EntryNode, MemberState> after, boolean countsAll) {
    List<EntryNode> authorizedNodes =
        nodes.stream().filter(node -> node.authorization().isPresent()).toList();
    Map<Object, List<EntryNode>> byActor = new HashMap<>();
    for (EntryNode node : authorizedNodes) {
      Authorization authorization = node.authorization().orElseThrow();
      byActor.computeIfAbsent(authorization.device(), _ -> new ArrayList<>()).add(node);
      byActor.computeIfAbsent(authorization.member(), _ -> new ArrayList<>()).add(node);
      Optional<Cid> invite =
          authorization
              .invite()
              .map(EntryNode::cid)
              .filter(by -> !by.equals(authorization.member()));
      invite.ifPresent(by -> byActor.computeIfAbsent(by, _ -> new ArrayList<>()).add(node));
    }
    Map<EntryNode, List<EntryNode>> revocations = new TreeMap<>(Authorization::compareBySeniority);
    for (EntryNode node : authorizedNodes) {
      switch (node.entry()) {
        case Entry.AssignRole decide ->
            revocations.put(node, byActor.getOrDefault(decide.member(), List.of()));
        case Entry.RemoveDevice removal ->
            revocations.put(node, byActor.getOrDefault(removal.device(), List.of()));
        case Entry.RevokeInvite revokeInvite ->
            revocations.put(node, byActor.getOrDefault(revokeInvite.invite(), List.of()));
        case Entry.Genesis _,
            Entry.Recover _,
            Entry.AddRecoveryKey _,
            Entry.Invite _,
            Entry.InviteDevice _,
            Entry.Join _,
            Entry.Author _,
            Entry.Key _,
            Entry.Scope _,
            Entry.Label _,
            Entry.Share _ -> {}
      }
    }
    revocations.forEach(
        (revocation, affected) -> {
          Authorization by = revocation.authorization().orElseThrow();
          if (invalidated.contains(revocation)
              || (!countsAll && (by.rank() > 0 || by.isSelfRevocation(revocation.entry())))) {
            return;
          }
          Stream<EntryNode> revoked =
              affected.stream()
                  .filter(one -> one.authorization().orElseThrow().isRevokedBy(revocation.entry()));
          if (revocation.isFinalRemoval()) {
            revoked =
                Stream.concat(
                    revoked, entriesOfUnseenGuests(revocation, after.apply(revocation), byActor));
          }
          if (invalidateConcurrent(revocation, revoked)) {
            invalidateDependents(authorizedNodes);
          }
        });
  }

  /**
   * Returns the entries of the devices that have joined with an invite of a removed device, unless
   * the removal descends from the join.
   *
   * @param byActor the entries by their device, their member and the invite of their device
   */
  private Stream<EntryNode> entriesOfUnseenGuests(
      EntryNode removal, MemberState state, Map<Object, List<EntryNode>> byActor) {
    DeviceRecord removed = state.devices().get(((Entry.RemoveDevice) removal.entry()).device());
    List<EntryNode> found = new ArrayList<>();
    byActor.forEach(
        (actor, entries) -> {
          DeviceRecord invite = actor instanceof Cid id ? state.invites().get(id) : null;
          if (removed != null && invite != null && removed.knowsSecretOf(invite)) {
            for (EntryNode entry : entries) {
              Authorization author = entry.authorization().orElseThrow();
              if (author.invite().equals(invite.effectiveChange().invite())
                  && !happenedBefore(author.deviceSince(), removal)) {
                found.add(entry);
              }
            }
          }
        });
    return found.stream();
  }

  private boolean invalidateConcurrent(EntryNode revocation, Stream<EntryNode> affected) {
    Authorization authorization = revocation.authorization().orElseThrow();
    List<EntryNode> juniors =
        affected
            .filter(node -> RecoveryPrecedence.rankOf(node) <= authorization.rank())
            .filter(
                node -> {
                  Authorization by = node.authorization().orElseThrow();
                  return !by.deviceSince().isSparedBy(revocation, by.invite(), this);
                })
            .filter(
                node ->
                    authorization.isSelfRevocation(revocation.entry())
                        || voidsDeviceInvite(revocation, node)
                        || authorization.isSeniorTo(node.authorization().orElseThrow()))
            .toList();
    return invalidateIfConcurrent(revocation, juniors);
  }

  /** A device that its own account has removed cannot add a device, even if it is senior. */
  private static boolean voidsDeviceInvite(EntryNode revocation, EntryNode node) {
    return node.entry() instanceof Entry.InviteDevice
        && revocation.entry() instanceof Entry.RemoveDevice removal
        && removal.cutoff().has(CutoffMarker.OWN_ACCOUNT);
  }

  private boolean invalidateIfConcurrent(EntryNode revocation, List<EntryNode> juniors) {
    if (juniors.isEmpty()) {
      return false;
    }
    Set<EntryNode> concurrent = new HashSet<>(juniors);
    concurrent.removeAll(descendantsAndSelf(revocation));
    concurrent.removeAll(ancestors(revocation, 0));
    boolean hasNewCause =
        !CutoffMarker.isVoluntary(revocation.entry()) && invalidatedByDecision.addAll(concurrent);
    return invalidated.addAll(concurrent) || hasNewCause;
  }

  /** Returns the given entry and its descendants. */
  private Set<EntryNode> descendantsAndSelf(EntryNode earlier) {
    Set<EntryNode> after = new HashSet<>(Set.of(earlier));
    for (EntryNode node : nodes) {
      if (node.links().stream().anyMatch(after::contains)) {
        after.add(node);
      }
    }
    return after;
  }

  /**
   * Invalidates the entries whose permission depends on an invalidated entry. One pass is enough,
   * because the prerequisites of an entry come before the entry.
   */
  private void invalidateDependents(List<EntryNode> authorizedNodes) {
    for (EntryNode node : authorizedNodes) {
      for (Set<EntryNode> voided : List.of(invalidated, invalidatedByDecision)) {
        if (node.authorization().orElseThrow().prerequisites().stream()
            .anyMatch(voided::contains)) {
          voided.add(node);
        }
      }
    }
  }

  @Override
  public boolean takesEffect(EntryNode entry) {
    return !invalidated.contains(entry);
  }

  @Override
  public boolean isVoidedVoluntarily(EntryNode entry) {
    return invalidated.contains(entry) && !invalidatedByDecision.contains(entry);
  }

  @Override
  public boolean isAuthorDemoted(EntryNode entry) {
    Authorization author = entry.authorization().orElseThrow();
    // The seniority has already decided about an entry that requires an admin.
    return !author.requiredRole().mayInvite()
        && (invalidated.contains(author.roleSince())
            || nodes.stream()
                .anyMatch(
                    node ->
                        node.entry() instanceof Entry.AssignRole assignment
                            && assignment.member().equals(author.member())
                            && assignment.role().filter(Role::mayInvite).isEmpty()
                            && !(assignment.cutoff().has(CutoffMarker.OWN_ACCOUNT)
                                && isAcceptance(entry))
                            && takesEffect(node)
                            && !happenedBefore(node, entry)
                            && !happenedBefore(entry, node)));
  }

  /** Returns true if an entry accepts revoked writes, which stepping down does not cancel. */
  private static boolean isAcceptance(EntryNode node) {
    return node.entry() instanceof Entry.RevokeInvite revocation
        && Extension.decode(node.cid(), revocation.cutoff())
            .filter(one -> one.type() == Extension.Type.AMENDMENT)
            .flatMap(one -> Amendment.decode(one.payload()))
            .filter(one -> one.decision().isEmpty())
            .isPresent();
  }

  @Override
  public boolean happenedBefore(EntryNode earlier, EntryNode later) {
    Integer first = positions.get(earlier);
    Integer second = positions.get(later);
    if (first == null) {
      return true;
    }
    return second == null || second >= INDEXED_MAX
        ? ancestors(later, earlier.height()).contains(earlier)
        : ancestorsAt(second).get(first);
  }

  /** A stored removal can be concurrent with all entries of many years. */
  private BitSet ancestorsAt(int position) {
    while (ancestorPositions.size() <= position) {
      BitSet found = new BitSet();
      for (EntryNode link : nodes.get(ancestorPositions.size()).links()) {
        Integer at = positions.get(link);
        if (at != null) {
          found.or(ancestorPositions.get(at));
          found.set(at);
        }
      }
      ancestorPositions.add(found);
    }
    return ancestorPositions.get(position);
  }

  /** Returns the ancestors of an entry within the concurrent region, down to the given height. */
  private Set<EntryNode> ancestors(EntryNode later, long height) {
    Set<EntryNode> found = new HashSet<>();
    Deque<EntryNode> pending = new ArrayDeque<>(List.of(later));
    while (!pending.isEmpty()) {
      for (EntryNode link : pending.pop().links()) {
        if (link.height() >= height && positions.containsKey(link) && found.add(link)) {
          pending.push(link);
        }
      }
    }
    return found;
  }
}
