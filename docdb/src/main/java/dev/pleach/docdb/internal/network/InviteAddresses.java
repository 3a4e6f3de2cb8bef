package dev.pleach.docdb.internal.network;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.RelayAddress;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.ReplicaStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Selects the addresses at which other peers can reach a database, for use in invites. */
public final class InviteAddresses {
  /**
   * The maximum number of addresses. More addresses are not useful, and produce a QR code that
   * phones cannot read.
   */
  private static final int ADDRESSES_MAX = 6;

  private static final Pattern LOOPBACK =
      Pattern.compile("/(ip4/127\\.|ip6/::1/|dns[46]?/localhost/).*");

  private static final String RELAYED = "/p2p-circuit";

  private InviteAddresses() {}

  public static boolean isNonLoopback(PeerAddress address) {
    return !LOOPBACK.matcher(address.text()).matches();
  }

  /**
   * Returns the addresses of this node. If other machines cannot reach these addresses, returns the
   * addresses of the members that this node replicates to, because those members receive all local
   * writes. Returns loopback addresses only if there are no other addresses.
   */
  public static List<PeerAddress> select(
      ScopeId catalogue, List<PeerAddress> own, ReplicaStatus status) {
    List<PeerAddress> others = memberAddresses(catalogue, status);
    return Stream.of(
            withPublicMembers(nonLoopback(own), nonLoopback(others)),
            nonLoopback(others),
            own,
            others)
        .filter(addresses -> !addresses.isEmpty())
        .findFirst()
        .orElse(List.of())
        .stream()
        // Relayed addresses come first, because they are reachable from everywhere.
        .sorted(Comparator.comparing(address -> !address.text().contains(RELAYED)))
        .limit(ADDRESSES_MAX)
        .toList();
  }

  /**
   * Returns addresses from {@link #select}, and always adds the members that this node replicates
   * to. This device may be lost by the time the addresses are used.
   */
  public static List<PeerAddress> selectWithFallbacks(
      ScopeId catalogue, List<PeerAddress> own, ReplicaStatus status) {
    return Stream.concat(
            select(catalogue, own, status).stream().limit(ADDRESSES_MAX / 2),
            nonLoopback(memberAddresses(catalogue, status)).stream())
        .distinct()
        .limit(ADDRESSES_MAX)
        .toList();
  }

  /** Prepends the addresses of the nodes that host a database. */
  static List<PeerAddress> withHosts(List<PeerAddress> others, List<PeerAddress> hosts) {
    return Stream.concat(hosts.stream(), others.stream()).distinct().limit(ADDRESSES_MAX).toList();
  }

  /**
   * Adds the members that other networks can reach, if this node is reachable only in its own
   * network.
   */
  private static List<PeerAddress> withPublicMembers(
      List<PeerAddress> own, List<PeerAddress> members) {
    if (own.isEmpty() || !own.stream().allMatch(RelayAddress::isNeededFor)) {
      return own;
    }
    List<PeerAddress> added =
        members.stream()
            .filter(member -> !RelayAddress.isNeededFor(member))
            .limit(ADDRESSES_MAX / 2)
            .toList();
    return Stream.concat(own.stream().limit(ADDRESSES_MAX - added.size()), added.stream()).toList();
  }

  private static List<PeerAddress> nonLoopback(List<PeerAddress> addresses) {
    return addresses.stream().filter(InviteAddresses::isNonLoopback).toList();
  }

  private static List<PeerAddress> memberAddresses(ScopeId catalogue, ReplicaStatus status) {
    Set<PeerId> sharing =
        status.peers().stream()
            .filter(peer -> peer.shared().contains(catalogue))
            .map(PeerStatus::peer)
            .collect(Collectors.toSet());
    return status.replicators().stream()
        .filter(replicator -> replicator.peer().filter(sharing::contains).isPresent())
        .map(one -> DatabaseHosts.withPeerId(one.address(), one.peer().orElseThrow()))
        .toList();
  }
}
