package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.RelayAddress;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Creates invites with the current addresses, hosts and relays of a database. Thread-safe. */
public final class InviteFactory {
  private final Replica replica;
  private final EngineInvoker executor;
  private final RelaySettings relays;

  public InviteFactory(Replica replica, EngineInvoker executor, RelaySettings relays) {
    this.replica = replica;
    this.executor = executor;
    this.relays = relays;
  }

  /**
   * Creates an invite that grants no membership.
   *
   * @param hasFallbacks whether the invite must also work after this device is lost
   */
  public Invite create(JoinedDatabase database, boolean hasFallbacks) {
    ReplicaStatus status = executor.await(replica::status);
    List<RelayAddress> shared = read(() -> relays.sharedWith(database.id()));
    List<PeerAddress> own = ownAddresses(shared);
    List<PeerAddress> peers =
        hasFallbacks
            ? InviteAddresses.selectWithFallbacks(database.commonScope(), own, status)
            : InviteAddresses.select(database.commonScope(), own, status);
    return withRelayTokens(
        database.id(), InviteAddresses.withHosts(peers, hostsOf(database.id(), status)), shared);
  }

  /**
   * Returns true if the invites of a database name a relay. Must be called on the engine thread.
   */
  public boolean hasRelay(DatabaseId database) {
    return !relays.sharedWith(database).isEmpty();
  }

  /** Creates an invite for a database that is not stored yet, and therefore has no hosts. */
  public Invite createForNewDatabase(DatabaseId database) {
    List<RelayAddress> shared = read(() -> relays.sharedWith(database));
    List<PeerAddress> peers =
        InviteAddresses.select(
            JoinedDatabase.commonScopeOf(database),
            ownAddresses(shared),
            executor.await(replica::status));
    return withRelayTokens(database, peers, shared);
  }

  private static Invite withRelayTokens(
      DatabaseId database, List<PeerAddress> peers, List<RelayAddress> shared) {
    List<PeerAddress> entries = new ArrayList<>(peers);
    shared.stream()
        .filter(relay -> relay.token().isPresent())
        .forEach(relay -> entries.add(new PeerAddress(relay.text())));
    return new Invite(database, entries);
  }

  /** Omits the relays of other databases, unless this database has no relay in use. */
  private List<PeerAddress> ownAddresses(List<RelayAddress> shared) {
    Set<PeerId> others =
        new HashSet<>(read(relays::active).stream().map(RelayAddress::peer).toList());
    boolean hasRelay = others.removeAll(shared.stream().map(RelayAddress::peer).toList());
    return replica.listenAddresses().stream()
        .filter(
            address ->
                !hasRelay
                    || InviteRelays.relayOf(address)
                        .map(RelayAddress::peer)
                        .filter(others::contains)
                        .isEmpty())
        .toList();
  }

  /** Includes the relays of received invites, because one server often relays and hosts. */
  private List<PeerAddress> hostsOf(DatabaseId database, ReplicaStatus status) {
    List<PeerAddress> received =
        new ArrayList<>(
            executor.await(
                () ->
                    replica
                        .internal()
                        .syncStates()
                        .redirectOf(JoinedDatabase.commonScopeOf(database))));
    read(() -> relays.receivedFor(database)).forEach(relay -> received.add(relay.address()));
    return executor.await(
        () -> new DatabaseHosts(replica, database).list(received, status.replicators()));
  }

  private List<RelayAddress> read(Supplier<List<RelayAddress>> query) {
    return executor.await(() -> executor.call(query));
  }
}
