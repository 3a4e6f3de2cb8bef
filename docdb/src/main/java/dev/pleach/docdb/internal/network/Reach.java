package dev.pleach.docdb.internal.network;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.ReplicaStatus;
import dev.pleach.replica.Replicator;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Selects the addresses at which other peers can reach a database, for use in invites. */
public final class Reach {
  /**
   * The maximum number of addresses. More addresses are not useful, and produce a QR code that
   * phones cannot read.
   */
  private static final int ADDRESSES_MAX = 6;

  private static final Pattern THIS_MACHINE =
      Pattern.compile("/(ip4/127\\.|ip6/::1/|dns[46]?/localhost/).*");

  private static final String RELAYED = "/p2p-circuit";
  private static final String ID = "/p2p/";

  private Reach() {}

  public static boolean isBeyondThisMachine(PeerAddress address) {
    return !THIS_MACHINE.matcher(address.text()).matches();
  }

  /**
   * Returns the addresses of this node. If other machines cannot reach these addresses, returns the
   * addresses of the members that this node replicates to, because those members receive all local
   * writes. Returns loopback addresses only if there are no other addresses.
   */
  public static List<PeerAddress> of(
      ScopeId catalogue, List<PeerAddress> own, ReplicaStatus status) {
    List<PeerAddress> others = members(catalogue, status);
    return Stream.of(beyond(own), beyond(others), own, others)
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
   * Returns addresses from {@link #of}, and always adds the members that this node replicates to.
   * This device may be lost by the time the addresses are used.
   */
  public static List<PeerAddress> alsoWithoutUs(
      ScopeId catalogue, List<PeerAddress> own, ReplicaStatus status) {
    return Stream.concat(
            of(catalogue, own, status).stream().limit(ADDRESSES_MAX / 2),
            beyond(members(catalogue, status)).stream())
        .distinct()
        .limit(ADDRESSES_MAX)
        .toList();
  }

  /**
   * Prepends the addresses of the nodes that host a database, if this node still has a replicator
   * for them.
   */
  public static List<PeerAddress> withHosts(
      List<PeerAddress> others, Set<PeerAddress> hosts, ReplicaStatus status) {
    Stream<PeerAddress> first =
        status.replicators().stream()
            .filter(duty -> hosts.contains(duty.address()))
            .map(duty -> duty.peer().isPresent() ? named(duty) : duty.address());
    return Stream.concat(first, others.stream()).distinct().limit(ADDRESSES_MAX).toList();
  }

  private static List<PeerAddress> beyond(List<PeerAddress> addresses) {
    return addresses.stream().filter(Reach::isBeyondThisMachine).toList();
  }

  private static List<PeerAddress> members(ScopeId catalogue, ReplicaStatus status) {
    Set<PeerId> sharing =
        status.peers().stream()
            .filter(peer -> peer.shared().contains(catalogue))
            .map(PeerStatus::peer)
            .collect(Collectors.toSet());
    return status.replicators().stream()
        .filter(duty -> duty.peer().filter(sharing::contains).isPresent())
        .map(Reach::named)
        .toList();
  }

  /**
   * Returns the address of a replicator with the peer id appended. The peer at that address is
   * known, and a client must not accept any other peer there.
   */
  private static PeerAddress named(Replicator duty) {
    String text = duty.address().text();
    String id = ID + duty.peer().map(PeerId::toString).orElse("");
    return text.endsWith(id) ? duty.address() : new PeerAddress(text + id);
  }
}
