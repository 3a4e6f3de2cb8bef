package dev.pleach.docdb.internal.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.ReplicaStatus;
import dev.pleach.replica.Replicator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which addresses {@link Reach} selects for an invite. */
class ReachTest {
  private static final ScopeId CATALOGUE = ScopeId.of(new byte[32]);
  private static final PeerId BOB = new PeerId(PublicKey.of(new byte[32]));
  private static final PeerAddress LOOPBACK = new PeerAddress("/ip4/127.0.0.1/tcp/1");
  private static final PeerAddress LAN = new PeerAddress("/ip4/192.168.1.2/tcp/1");
  private static final PeerAddress RELAYED =
      new PeerAddress("/dns4/relay.example.org/tcp/1/p2p/r/p2p-circuit/p2p/a");

  private static ReplicaStatus status(boolean shares, String address) {
    PeerStatus peer =
        new PeerStatus(
            BOB,
            true,
            shares ? Set.of(CATALOGUE) : Set.of(),
            0,
            true,
            0,
            0,
            0,
            0,
            Optional.empty());
    Replicator duty =
        new Replicator(new PeerAddress(address), Optional.of(BOB), true, 0, Optional.empty());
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
        List.of(duty),
        List.of(),
        List.of(),
        List.of(),
        List.of());
  }

  private static List<String> reach(boolean shares, String duty, PeerAddress... own) {
    return Reach.of(CATALOGUE, List.of(own), status(shares, duty)).stream()
        .map(PeerAddress::text)
        .toList();
  }

  @Test
  void addresses_areTheOwnOnesThatOthersReach_relaysFirst() {
    assertThat(reach(true, "/ip4/51.0.0.1/tcp/1", LOOPBACK, LAN, RELAYED))
        .containsExactly(RELAYED.text(), LAN.text());
  }

  @Test
  void linkThatOutlivesItsDevice_namesMembersToo() {
    String bob = "/ip4/51.0.0.1/tcp/1/p2p/" + BOB;
    assertThat(Reach.alsoWithoutUs(CATALOGUE, List.of(LAN), status(true, bob)))
        .extracting(PeerAddress::text)
        .containsExactly(LAN.text(), bob);
  }

  @Test
  void nodeThatNobodyReaches_namesMembersThatItKeepsUpToDate() {
    String bob = "/ip4/51.0.0.1/tcp/1";
    assertThat(reach(true, bob, LOOPBACK)).containsExactly(bob + "/p2p/" + BOB);
    assertThat(reach(true, bob + "/p2p/" + BOB)).containsExactly(bob + "/p2p/" + BOB);
    assertThat(reach(false, bob, LOOPBACK)).containsExactly(LOOPBACK.text());
    assertThat(reach(false, bob)).isEmpty();
  }

  @Test
  void addressesOfThisMachine_areNamedForWantOfOthers() {
    assertThat(reach(false, "/ip6/::1/tcp/1", LOOPBACK)).containsExactly(LOOPBACK.text());
    assertThat(reach(true, "/dns/localhost/tcp/1"))
        .containsExactly("/dns/localhost/tcp/1/p2p/" + BOB);
  }

  @Test
  void addresses_areFewEnoughForAQrCode() {
    PeerAddress[] many =
        Stream.concat(
                IntStream.range(0, 20)
                    .mapToObj(i -> new PeerAddress("/ip4/10.0.0." + i + "/tcp/1")),
                Stream.of(RELAYED))
            .toArray(PeerAddress[]::new);
    assertThat(reach(false, "/ip4/51.0.0.1/tcp/1", many)).hasSize(6).contains(RELAYED.text());
  }
}
