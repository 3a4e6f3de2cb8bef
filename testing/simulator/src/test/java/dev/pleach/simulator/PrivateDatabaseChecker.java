package dev.pleach.simulator;

import static dev.pleach.simulator.PrivateDatabaseScenario.key;
import static dev.pleach.simulator.PrivateDatabaseScenario.peer;
import static dev.pleach.simulator.PrivateDatabaseScenario.scope;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Keyring;
import dev.pleach.dag.member.internal.MemberLog;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.MembersHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Checks the invariants that must be true for the devices of a {@link PrivateDatabaseScenario} once
 * all devices are connected.
 *
 * @param documents returns the documents of a collection that are visible on a device
 */
record PrivateDatabaseChecker(
    SimulatedWorld world,
    List<SimulatedHost> hosts,
    PrivateDatabasePeer.ScenarioContext context,
    BiFunction<SimulatedHost, String, List<DocumentSnapshot>> documents) {
  private static final Duration CONVERGENCE_TIMEOUT = Duration.ofMinutes(5);

  /**
   * The state of one device: its members, the heads of its member log, its hashes, and whether the
   * device has local writes that have no effect on other devices.
   */
  private record DeviceState(
      MemberState state, Object log, PeerRoots roots, boolean hasRevokedWrites) {}

  private Map<SimulatedHost, DeviceState> readDeviceStates() {
    DocumentId log = ScopeMembership.memberLog(context.database()).memberLogName().documentId();
    Map<SimulatedHost, DeviceState> deviceStates = new HashMap<>();
    for (SimulatedHost host : hosts) {
      PrivateDatabasePeer peer = peer(host);
      deviceStates.put(
          host,
          new DeviceState(
              world.await(peer.members(MembersHandle::state)),
              world.await(peer.replica().heads(log)),
              world.await(peer.roots()),
              !world.await(peer.members(MembersHandle::ownUncounted)).isEmpty()));
    }
    return deviceStates;
  }

  void awaitConvergence() {
    Duration end = world.timeline().elapsed().plus(CONVERGENCE_TIMEOUT);
    Map<SimulatedHost, DeviceState> deviceStates = readDeviceStates();
    while (!haveConverged(deviceStates)) {
      if (world.timeline().elapsed().compareTo(end) > 0) {
        throw new SimulationFailedException(
            "the devices did not converge within " + CONVERGENCE_TIMEOUT + describe(deviceStates));
      }
      world.runFor(Duration.ofSeconds(1));
      deviceStates = readDeviceStates();
    }
  }

  private String describe(Map<SimulatedHost, DeviceState> deviceStates) {
    StringBuilder text = new StringBuilder();
    for (SimulatedHost host : hosts) {
      DeviceState deviceState = deviceStates.get(host);
      text.append("\n  ").append(host).append(' ').append(deviceState.state().role(key(host)));
      text.append(' ').append(deviceState.log()).append(' ').append(deviceState.roots());
      for (String collection : PrivateDatabasePeer.COLLECTIONS) {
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
  private boolean haveConverged(Map<SimulatedHost, DeviceState> deviceStates) {
    MemberState state = deviceStates.get(hosts.get(0)).state();
    List<PeerRoots> memberRoots = new ArrayList<>();
    List<PeerRoots> readerRoots = new ArrayList<>();
    for (SimulatedHost host : hosts) {
      Optional<Role> role = state.role(key(host));
      if (!state.readsOnly(key(host)).isEmpty()) {
        continue;
      }
      role.ifPresent(any -> memberRoots.add(deviceStates.get(host).roots()));
      role.filter(one -> one.mayRead() && !deviceStates.get(host).hasRevokedWrites())
          .ifPresent(any -> readerRoots.add(deviceStates.get(host).roots()));
    }
    return deviceStates.values().stream().map(DeviceState::log).distinct().count() == 1
        && memberRoots.stream().map(PeerRoots::stateRoot).distinct().count() == 1
        && readerRoots.stream().distinct().count() <= 1
        && PrivateDatabasePeer.COLLECTIONS.stream()
            .allMatch(name -> readersSeeSameDocuments(deviceStates, state, name));
  }

  private boolean readersSeeSameDocuments(
      Map<SimulatedHost, DeviceState> deviceStates, MemberState state, String name) {
    Optional<ScopeId> scope = scope(hosts.get(0), name).map(ScopeMembership::scopeId);
    return scope.isPresent()
        && hosts.stream()
                .filter(
                    host ->
                        mayRead(state, host, scope.get())
                            && !deviceStates.get(host).hasRevokedWrites())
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
    Set<ScopeId> readableScopes = state.readsOnly(key(host));
    return state.role(key(host)).filter(Role::mayRead).isPresent()
        && (readableScopes.isEmpty() || readableScopes.contains(scope));
  }

  /**
   * Checks that exactly the readers of each scope can decrypt the key for future writes to that
   * scope.
   */
  void checkKeys() {
    PrivateDatabasePeer first = peer(hosts.get(0));
    MemberLog log = new MemberLog(context.database());
    DocumentId id = ScopeMembership.memberLog(context.database()).memberLogName().documentId();
    world.await(first.replica().history(id)).forEach(log::add);
    for (SimulatedHost host : hosts) {
      Keyring keys = peer(host).extractKeys(log);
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
