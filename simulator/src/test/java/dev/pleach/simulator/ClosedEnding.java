package dev.pleach.simulator;

import static dev.pleach.simulator.ClosedStory.key;
import static dev.pleach.simulator.ClosedStory.peer;
import static dev.pleach.simulator.ClosedStory.scope;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Keyring;
import dev.pleach.dag.member.MemberLog;
import dev.pleach.dag.member.MemberState;
import dev.pleach.dag.member.Role;
import dev.pleach.replica.MembersHandle;
import dev.pleach.replica.ScopeMembership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Checks the invariants that must be true for the devices of a {@link ClosedStory} once all devices
 * are connected.
 *
 * @param documents returns the documents of a collection that are visible on a device
 */
record ClosedEnding(
    SimulatedWorld world,
    List<SimulatedHost> hosts,
    ClosedPeer.Home home,
    BiFunction<SimulatedHost, String, List<DocumentSnapshot>> documents) {
  private static final Duration SETTLE_MAX = Duration.ofMinutes(5);

  /**
   * The state of one device: its members, the heads of its member log, its hashes, and whether the
   * device has local writes that have no effect on other devices.
   */
  private record Sight(MemberState state, Object log, PeerRoots roots, boolean hasMore) {}

  private Map<SimulatedHost, Sight> sights() {
    DocumentId log = ScopeMembership.memberLog(home.database()).memberLogName().documentId();
    Map<SimulatedHost, Sight> sights = new HashMap<>();
    for (SimulatedHost host : hosts) {
      ClosedPeer peer = peer(host);
      sights.put(
          host,
          new Sight(
              world.await(peer.members(MembersHandle::state)),
              world.await(peer.replica().heads(log)),
              world.await(peer.roots()),
              !world.await(peer.members(MembersHandle::ownUncounted)).isEmpty()));
    }
    return sights;
  }

  void awaitAgreement() {
    Duration end = world.timeline().elapsed().plus(SETTLE_MAX);
    Map<SimulatedHost, Sight> sights = sights();
    while (!agree(sights)) {
      if (world.timeline().elapsed().compareTo(end) > 0) {
        throw new SimulationFailedException(
            "the devices did not converge within " + SETTLE_MAX + text(sights));
      }
      world.runFor(Duration.ofSeconds(1));
      sights = sights();
    }
  }

  private String text(Map<SimulatedHost, Sight> sights) {
    StringBuilder text = new StringBuilder();
    for (SimulatedHost host : hosts) {
      Sight sight = sights.get(host);
      text.append("\n  ").append(host).append(' ').append(sight.state().role(key(host)));
      text.append(' ').append(sight.log()).append(' ').append(sight.roots());
      for (String collection : ClosedPeer.COLLECTIONS) {
        documents
            .apply(host, collection)
            .forEach(document -> text.append("\n    ").append(document.toValue()));
      }
    }
    return text.toString();
  }

  /**
   * Returns true if all devices have the same member log, all members have the same blocks, and all
   * readers see the same data. A limited reader is compared only in its own collections.
   */
  private boolean agree(Map<SimulatedHost, Sight> sights) {
    MemberState state = sights.get(hosts.get(0)).state();
    List<PeerRoots> ofMembers = new ArrayList<>();
    List<PeerRoots> ofReaders = new ArrayList<>();
    for (SimulatedHost host : hosts) {
      Optional<Role> role = state.role(key(host));
      if (!state.readsOnly(key(host)).isEmpty()) {
        continue;
      }
      role.ifPresent(any -> ofMembers.add(sights.get(host).roots()));
      role.filter(one -> one.mayRead() && !sights.get(host).hasMore())
          .ifPresent(any -> ofReaders.add(sights.get(host).roots()));
    }
    return sights.values().stream().map(Sight::log).distinct().count() == 1
        && ofMembers.stream().map(PeerRoots::stateRoot).distinct().count() == 1
        && ofReaders.stream().distinct().count() <= 1
        && ClosedPeer.COLLECTIONS.stream().allMatch(name -> looksAlike(sights, state, name));
  }

  private boolean looksAlike(Map<SimulatedHost, Sight> sights, MemberState state, String name) {
    Optional<ScopeId> scope = scope(hosts.get(0), name).map(ScopeMembership::scopeId);
    return scope.isPresent()
        && hosts.stream()
                .filter(host -> mayRead(state, host, scope.get()) && !sights.get(host).hasMore())
                .map(
                    host ->
                        documents.apply(host, name).stream()
                            .map(DocumentSnapshot::toValue)
                            .toList())
                .distinct()
                .count()
            <= 1;
  }

  private static boolean mayRead(MemberState state, SimulatedHost host, ScopeId scope) {
    Set<ScopeId> only = state.readsOnly(key(host));
    return state.role(key(host)).filter(Role::mayRead).isPresent()
        && (only.isEmpty() || only.contains(scope));
  }

  /**
   * Checks that exactly the readers of each scope can decrypt the key for future writes to that
   * scope.
   */
  void checkKeys() {
    ClosedPeer first = peer(hosts.get(0));
    MemberLog log = new MemberLog(home.database());
    DocumentId id = ScopeMembership.memberLog(home.database()).memberLogName().documentId();
    world.await(first.replica().history(id)).forEach(log::add);
    for (SimulatedHost host : hosts) {
      Keyring keys = peer(host).keysIn(log);
      for (String name : List.of("", "a", "b")) {
        ScopeId scope = first.collection(name).orElseThrow().scopeId();
        if (keys.has(scope, log.now().key().orElseThrow()) != mayRead(log.now(), host, scope)) {
          throw new SimulationFailedException(
              host
                  + " has the wrong access to the key of '"
                  + name
                  + "': a device must have the key if and only if it may read");
        }
      }
    }
  }
}
