package dev.pleach.docdb.internal.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Route;
import dev.pleach.replica.Direction;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.ReplicaStatus;
import dev.pleach.replica.Replicator;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which addresses {@link InviteAddresses} selects for an invite. */
class InviteAddressesTest {
  private static final ScopeId CATALOGUE = ScopeId.of(new byte[32]);
  private static final PeerId BOB = new PeerId(PublicKey.of(new byte[32]));
  private static final PeerAddress LOOPBACK = new PeerAddress("/ip4/127.0.0.1/tcp/1");
  private static final PeerAddress LAN = new PeerAddress("/ip4/192.168.1.2/tcp/1");
  private static final PeerAddress RELAYED =
      new PeerAddress("/dns4/relay.example.org/tcp/1/p2p/r/p2p-circuit/p2p/a");

  private static ReplicaStatus status(boolean sharesDatabase, String address) {
    PeerStatus peer =
        new PeerStatus(
            BOB,
            true,
            sharesDatabase ? Set.of(CATALOGUE) : Set.of(),
            0,
            true,
            0,
            0,
            0,
            0,
            Optional.empty(),
            Route.UNKNOWN,
            Instant.EPOCH,
            0);
    Replicator replicator =
        new Replicator(
            new PeerAddress(address),
            Optional.of(BOB),
            true,
            0,
            Optional.empty(),
            Optional.empty(),
            Set.of(),
            false,
            OptionalLong.empty(),
            Direction.BOTH);
    return new ReplicaStatus(
        BOB,
        AuthorId.of(new byte[32]),
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        List.of(peer),
        List.of(replicator),
        List.of(),
        List.of(),
        List.of(),
        List.of());
  }

  private static List<String> inviteAddresses(
      boolean sharesDatabase, String replicator, PeerAddress... localAddresses) {
    return InviteAddresses.select(
            CATALOGUE, List.of(localAddresses), status(sharesDatabase, replicator))
        .stream()
        .map(PeerAddress::text)
        .toList();
  }

  @Test
  void addresses_reachableLocalAddresses_areListedWithRelaysFirst() {
    assertThat(inviteAddresses(true, "/ip4/51.0.0.1/tcp/1", LOOPBACK, LAN, RELAYED))
        .containsExactly(RELAYED.text(), LAN.text());
  }

  @Test
  void addresses_inviteMustWorkWithoutThisDevice_includeMembers() {
    String bob = "/ip4/51.0.0.1/tcp/1/p2p/" + BOB;
    assertThat(InviteAddresses.selectWithFallbacks(CATALOGUE, List.of(LAN), status(true, bob)))
        .extracting(PeerAddress::text)
        .containsExactly(LAN.text(), bob);
  }

  @Test
  void addresses_nodeIsUnreachable_areThoseOfReplicatedMembers() {
    String bob = "/ip4/51.0.0.1/tcp/1";
    assertThat(inviteAddresses(true, bob, LOOPBACK)).containsExactly(bob + "/p2p/" + BOB);
    assertThat(inviteAddresses(true, bob + "/p2p/" + BOB)).containsExactly(bob + "/p2p/" + BOB);
    assertThat(inviteAddresses(false, bob, LOOPBACK)).containsExactly(LOOPBACK.text());
    assertThat(inviteAddresses(false, bob)).isEmpty();
  }

  @Test
  void addresses_onlyLoopbackAvailable_includeLoopback() {
    assertThat(inviteAddresses(false, "/ip6/::1/tcp/1", LOOPBACK)).containsExactly(LOOPBACK.text());
    assertThat(inviteAddresses(true, "/dns/localhost/tcp/1"))
        .containsExactly("/dns/localhost/tcp/1/p2p/" + BOB);
  }

  @Test
  void addresses_manyAvailable_areLimitedToFitInQrCode() {
    PeerAddress[] many =
        Stream.concat(
                IntStream.range(0, 20)
                    .mapToObj(i -> new PeerAddress("/ip4/10.0.0." + i + "/tcp/1")),
                Stream.of(RELAYED))
            .toArray(PeerAddress[]::new);
    assertThat(inviteAddresses(false, "/ip4/51.0.0.1/tcp/1", many))
        .hasSize(6)
        .contains(RELAYED.text());
  }

  @Test
  void addresses_onlyPrivateAddresses_includePublicMembers() {
    String bob = "/ip4/51.0.0.1/tcp/1/p2p/" + BOB;
    assertThat(inviteAddresses(true, bob, LAN)).containsExactly(LAN.text(), bob);
    assertThat(inviteAddresses(true, "/ip4/10.0.0.1/tcp/1", LAN)).containsExactly(LAN.text());
  }
}
