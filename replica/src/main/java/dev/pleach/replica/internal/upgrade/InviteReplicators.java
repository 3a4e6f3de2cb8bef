package dev.pleach.replica.internal.upgrade;

import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Device;
import dev.pleach.dag.member.internal.Hosts;
import dev.pleach.dag.member.internal.Member;
import dev.pleach.dag.member.internal.MemberLog;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.dial.ReplicatorRecord;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.scope.Selection;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema.Records;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Assigns the replicators that an invite has added to their private databases.
 *
 * <p>The address in an invite is only a way to reach the database, whereas the application expects
 * a sync with each address that the application has added. The builds without completeness records
 * have stored both kinds of replicator in the same way. For example, Bob has joined through Alice's
 * phone with such a build, and syncs with a host after the upgrade. His sync should be complete
 * although Alice's phone is offline, but no record says why his device dials that phone. This class
 * infers the reason from the member log, which names Alice as the inviter.
 */
final class InviteReplicators {
  private final UpgradeStore store;
  private final LocalStore local;
  private final Scopes scopes;
  private final PublicKey self;

  /** The scopes of the member logs whose invites may have named each peer. */
  private final Map<PublicKey, Set<ScopeId>> namedBy = new HashMap<>();

  /** The scopes of the member logs that list each peer as a former host. */
  private final Map<PublicKey, Set<ScopeId>> formerHostOf = new HashMap<>();

  InviteReplicators(UpgradeStore store, LocalStore local, Scopes scopes, PublicKey self) {
    this.store = store;
    this.local = local;
    this.scopes = scopes;
    this.self = self;
  }

  /** Must run before the member logs get their completeness records. */
  void convert() {
    Map<PeerAddress, ReplicatorRecord> candidates = readCandidates();
    if (candidates.isEmpty()) {
      return;
    }
    scopes.all().forEach(this::readNamedPeers);
    candidates.forEach(
        (address, replicator) ->
            namedBy.keySet().stream()
                .filter(key -> replicator.appliesTo(address, new PeerId(key)))
                .findAny()
                .ifPresent(peer -> assign(address, replicator, peer)));
  }

  /** An invite has added a replicator for everything, and without owners. */
  private Map<PeerAddress, ReplicatorRecord> readCandidates() {
    Map<PeerAddress, ReplicatorRecord> found = new LinkedHashMap<>();
    store.forEachRecord(
        Records.REPLICATORS,
        (name, value) -> {
          PeerAddress address = new PeerAddress(name.substring(Records.REPLICATORS.length()));
          ReplicatorRecord replicator =
              ReplicatorRecord.read(name, value).withStoredOwners(store, address);
          if (replicator.owners().isEmpty() && replicator.selection().equals(Selection.ALL)) {
            found.put(address, replicator);
          }
        });
    return found;
  }

  private void readNamedPeers(ScopeId scope, ScopeMembership membership) {
    if (membership.isMemberLog()
        && store.states().get(Records.COMPLETENESS + scope.hex()).isEmpty()) {
      StoredMemberLogs.read(local, scope)
          .map(MemberLog::now)
          .filter(state -> state.member(self).isPresent())
          .ifPresent(
              state -> {
                List<PublicKey> formerHosts = new Hosts(state).former();
                add(formerHostOf, formerHosts, scope);
                add(namedBy, formerHosts, scope);
                add(namedBy, invitersAndRelays(state), scope);
                add(namedBy, hostsOfAdmin(state), scope);
              });
    }
  }

  private static void add(Map<PublicKey, Set<ScopeId>> logs, List<PublicKey> peers, ScopeId log) {
    peers.forEach(peer -> logs.computeIfAbsent(peer, _ -> new HashSet<>()).add(log));
  }

  /**
   * An invite names the inviter, which may be an older device of the same member, and the relays
   * that other members have added.
   */
  private List<PublicKey> invitersAndRelays(MemberState state) {
    Member own = state.member(self).orElseThrow();
    List<PublicKey> devices = own.devices().stream().map(Device::key).toList();
    List<PublicKey> keys = new ArrayList<>(devices.subList(0, Math.max(0, devices.indexOf(self))));
    if (own.invitedBy().isPresent()) {
      state.members().stream()
          .filter(
              other ->
                  own.invitedBy().equals(Optional.of(other.id()))
                      || (other.role().equals(Optional.of(Role.RELAY))
                          && !other.invitedBy().equals(Optional.of(own.id()))))
          .forEach(other -> other.devices().forEach(device -> keys.add(device.key())));
    }
    return keys;
  }

  /**
   * The sync of an admin needs each host, whatever the kind of its replicator. The replicator must
   * still belong to the database, so that the replicator ends when the hosting ends.
   */
  private List<PublicKey> hostsOfAdmin(MemberState state) {
    return state.role(self).filter(Role::mayInvite).isPresent()
        ? List.copyOf(new Hosts(state).current().keySet())
        : List.of();
  }

  /**
   * Makes each database that was synced with a peer an owner of the replicator. A replicator that
   * also serves a public database stays with the application, because no record lists the scopes of
   * a public database. As with any other replicator, a former host loses its databases.
   */
  private void assign(PeerAddress address, ReplicatorRecord replicator, PublicKey peer) {
    Set<ScopeId> owners = new HashSet<>(namedBy.getOrDefault(peer, Set.of()));
    List<ScopeMembership> synced = new ArrayList<>();
    String prefix = Records.AGREEMENTS + peer.hex() + "/";
    store.forEachRecord(
        prefix,
        (name, _) ->
            scopes.find(ScopeId.parse(name.substring(prefix.length()))).ifPresent(synced::add));
    if (synced.stream().anyMatch(scope -> scope.closedDatabase().isEmpty())) {
      return;
    }
    synced.forEach(scope -> owners.add(scopes.logScopeOf(scope.closedDatabase().orElseThrow())));
    owners.removeAll(formerHostOf.getOrDefault(peer, Set.of()));
    store.writeAtomically(
        owners.isEmpty()
            ? ReplicatorRecord.removal(address)
            : replicator.withOwners(owners, true).toStateRecords(address),
        List.of());
  }
}
