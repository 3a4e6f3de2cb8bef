package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Extension;
import dev.pleach.dag.member.internal.Hosts;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.store.HostingRecord;
import dev.pleach.docdb.internal.store.MetadataRecords;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Replica;
import dev.pleach.replica.Replicator;
import dev.pleach.replica.internal.MembersHandle;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Reads and changes the hosts of one joined database. The hosts of a private database are in its
 * member log. A local record serves public databases, and the hosts that the member log lacks. On a
 * host, the record lists the targets of moves. Thread-safe.
 */
public final class DatabaseHosts {
  private static final String PEER_ID = "/p2p/";

  private final Replica replica;
  private final DatabaseId database;
  private final String record;

  public DatabaseHosts(Replica replica, DatabaseId database) {
    this.replica = replica;
    this.database = database;
    this.record = MetadataRecords.hosts(database);
  }

  private CompletionStage<Optional<MemberState>> members() {
    return database.isPrivate()
        ? replica
            .internal()
            .members(database)
            .thenCompose(MembersHandle::state)
            .thenApply(Optional::of)
        : CompletableFuture.completedFuture(Optional.empty());
  }

  private CompletionStage<Set<PeerAddress>> readRecord() {
    return replica
        .state(record)
        .thenApply(value -> new HashSet<>(MetadataRecords.hosts(record, value)));
  }

  /**
   * Returns the addresses of the hosts, the newest first.
   *
   * @param candidates further addresses, which count if this device has a replicator for them
   */
  CompletionStage<List<PeerAddress>> list(
      List<PeerAddress> candidates, List<Replicator> replicators) {
    return members()
        .thenCombine(
            readRecord(),
            (state, local) -> {
              List<PeerAddress> found = new ArrayList<>();
              state.ifPresent(
                  one ->
                      new Hosts(one)
                          .current()
                          .values()
                          .forEach(
                              text -> parse(text).ifPresent(address -> found.add(0, address))));
              for (Replicator one : replicators) {
                if ((local.contains(one.address()) || candidates.contains(one.address()))
                    && one.peer().filter(peer -> isRemoved(state, peer)).isEmpty()) {
                  found.add(
                      one.peer()
                          .map(peer -> withPeerId(one.address(), peer))
                          .orElse(one.address()));
                }
              }
              return found.stream().distinct().toList();
            });
  }

  /** Returns the addresses of the hosts except one. */
  CompletionStage<List<PeerAddress>> listWithout(PeerId peer) {
    return replica
        .status()
        .thenCompose(status -> list(List.of(), status.replicators()))
        .thenApply(
            all -> all.stream().filter(one -> !one.text().endsWith(PEER_ID + peer)).toList());
  }

  private static boolean isRemoved(Optional<MemberState> state, PeerId peer) {
    return state
        .filter(one -> one.member(peer.key()).isPresent() && one.role(peer.key()).isEmpty())
        .isPresent();
  }

  /** Returns an address that another device has supplied, or empty if the address is invalid. */
  static Optional<PeerAddress> parse(String text) {
    try {
      return Optional.of(new PeerAddress(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Appends the peer id, so that a device accepts no other peer at the address. */
  static PeerAddress withPeerId(PeerAddress address, PeerId peer) {
    return address.text().endsWith(PEER_ID + peer)
        ? address
        : new PeerAddress(address.text() + PEER_ID + peer);
  }

  CompletionStage<Void> add(PeerId peer, PeerAddress address) {
    return writeEntry(peer, dialable(peer, address).text())
        .thenCombine(isHostedHere(), (isInLog, isMove) -> !isInLog || isMove)
        .thenCompose(isListed -> updateRecord(address, isListed));
  }

  private PeerAddress dialable(PeerId peer, PeerAddress address) {
    PeerAddress full = withPeerId(address, peer);
    return replica.canDial(full) ? full : address;
  }

  /**
   * Lists a peer in the member log in place of this node. Completes with false, and keeps this node
   * in the list, if this node has no right to list the peer.
   */
  CompletionStage<Boolean> replaceSelfWith(PeerId peer, PeerAddress address) {
    return writeEntry(peer, dialable(peer, address).text())
        .thenCompose(_ -> members())
        .thenCompose(
            state ->
                new Hosts(state.orElseThrow()).current().containsKey(peer.key())
                    ? writeEntry(replica.peerId(), "")
                    : CompletableFuture.completedFuture(false));
  }

  CompletionStage<Void> remove(PeerId peer, PeerAddress address) {
    return writeEntry(peer, "").thenCompose(_ -> updateRecord(address, false));
  }

  /**
   * Records that this node has copied a hosted database to another host. Does nothing on a device.
   */
  CompletionStage<Boolean> replaceSelf() {
    return isHostedHere()
        .thenCompose(
            isHosted ->
                isHosted
                    ? writeEntry(replica.peerId(), "")
                    : CompletableFuture.completedFuture(false));
  }

  CompletionStage<Boolean> isHostedHere() {
    return replica.state(HostingRecord.nameOf(database)).thenApply(Optional::isPresent);
  }

  /** Returns the nodes to which this node has begun to move a database that it hosts. */
  CompletionStage<Set<PeerAddress>> successors() {
    return isHostedHere()
        .thenCompose(
            isHosted ->
                isHosted
                    ? readRecord().thenCombine(members(), this::withReplacements)
                    : CompletableFuture.completedFuture(Set.of()));
  }

  /** A restored host lacks its local record. */
  private Set<PeerAddress> withReplacements(Set<PeerAddress> local, Optional<MemberState> state) {
    Set<PeerAddress> all = new HashSet<>(local);
    state
        .map(Hosts::new)
        .filter(hosts -> hosts.isReplaced(replica.peerId().key()))
        .ifPresent(
            hosts -> hosts.current().values().forEach(text -> parse(text).ifPresent(all::add)));
    return all;
  }

  /** Completes with true if the member log then has the address. */
  private CompletionStage<Boolean> writeEntry(PeerId host, String address) {
    return members()
        .thenCompose(
            state -> {
              boolean isCurrent =
                  state
                      .map(Hosts::new)
                      .filter(
                          one ->
                              address.isEmpty()
                                  ? one.former().contains(host.key())
                                  : address.equals(one.current().get(host.key())))
                      .isPresent();
              boolean mayWrite =
                  state
                      .flatMap(one -> one.role(replica.peerId().key()))
                      .filter(role -> role.mayInvite() || role == Role.RELAY)
                      .isPresent();
              if (isCurrent || !mayWrite) {
                return CompletableFuture.completedFuture(isCurrent);
              }
              return replica
                  .internal()
                  .members(database)
                  .thenCompose(
                      members ->
                          members.writeExtensions(
                              Extension.Type.HOST,
                              (_, _) -> List.of(Hosts.encode(host.key(), address))))
                  .thenApply(_ -> true);
            });
  }

  private CompletionStage<Void> updateRecord(PeerAddress address, boolean isListed) {
    return readRecord()
        .thenCompose(
            all ->
                (isListed ? all.add(address) : all.remove(address))
                    ? replica.putState(MetadataRecords.hosts(record, all))
                    : CompletableFuture.completedFuture(null));
  }

  /**
   * Stores the hosts that this node names after leaving the database, with the given hosts first.
   */
  public CompletionStage<Void> recordRedirect(List<PeerAddress> first) {
    return listWithout(replica.peerId())
        .thenCompose(
            known ->
                writeRedirect(Stream.concat(first.stream(), known.stream()).distinct().toList()));
  }

  /** Stores the only host that this node names after leaving the database. */
  CompletionStage<Void> recordRedirect(PeerId peer, PeerAddress address) {
    return writeRedirect(List.of(dialable(peer, address)));
  }

  private CompletionStage<Void> writeRedirect(List<PeerAddress> all) {
    return replica.putState(
        replica
            .internal()
            .syncStates()
            .redirectRecord(JoinedDatabase.commonScopeOf(database), all));
  }
}
