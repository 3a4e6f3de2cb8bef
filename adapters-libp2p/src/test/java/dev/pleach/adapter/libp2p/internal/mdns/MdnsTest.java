package dev.pleach.adapter.libp2p.internal.mdns;

import static dev.pleach.adapter.libp2p.internal.mdns.AnnouncementSchedule.Action.ANNOUNCE;
import static dev.pleach.adapter.libp2p.internal.mdns.AnnouncementSchedule.Action.GOODBYE;
import static dev.pleach.adapter.libp2p.internal.mdns.AnnouncementSchedule.Action.QUERY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pTransports;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the parts of mDNS discovery that need no network. */
@Tag("integration")
class MdnsTest {
  private static final PeerId ALICE = peer(1);
  private static final PeerId BOB = peer(2);
  private static final String LOCAL_ADDRESS = "/ip4/10.0.0.2/tcp/4001/p2p/";

  private static PeerId peer(int number) {
    byte[] key = new byte[32];
    key[0] = (byte) number;
    return new PeerId(PublicKey.of(key));
  }

  private static LocalPeerTable tableOfAlice() {
    return new LocalPeerTable(ALICE, ip -> ip.getHostAddress().startsWith("10."));
  }

  private static Announcement announcement(String name, String... addresses) {
    return new Announcement(name, 120, List.of(addresses), Set.of());
  }

  private static Announcement roundTrip(Announcement announcement) throws WireFault {
    List<Announcement> read = Announcement.read(DnsMessage.decode(announcement.message().encode()));
    assertThat(read).hasSize(1);
    return read.get(0);
  }

  @Test
  void announcement_roundTripsUpToTheTagLimit() throws WireFault {
    Set<Long> tags = LongStream.range(-5, 507).boxed().collect(Collectors.toSet());
    Announcement atLimit =
        new Announcement("abc", 120, List.of(LOCAL_ADDRESS + BOB, LOCAL_ADDRESS + ALICE), tags);
    assertThat(tags).hasSize(Announcement.TAGS_MAX);
    assertThat(roundTrip(atLimit)).isEqualTo(atLimit);
    tags.add(1_000L);
    Announcement more =
        new Announcement("abc", 120, List.of(LOCAL_ADDRESS + BOB, LOCAL_ADDRESS + ALICE), tags);
    assertThat(roundTrip(more)).isEqualTo(atLimit);
  }

  @Test
  void tag_dependsOnTopicAndName() {
    Topic topic = new Topic("hedges");
    assertThat(Announcement.tag(topic, "abc")).isEqualTo(Announcement.tag(topic, "abc"));
    assertThat(Announcement.tag(topic, "abd")).isNotEqualTo(Announcement.tag(topic, "abc"));
    assertThat(Announcement.tag(new Topic("hedge"), "abc"))
        .isNotEqualTo(Announcement.tag(topic, "abc"));
  }

  @Test
  void read_messageOfAnotherService_returnsEmpty() {
    DnsMessage printer =
        DnsMessage.response(
            List.of(
                new DnsMessage.ResourceRecord(
                    "_ipp._tcp.local", DnsMessage.PTR, 120, List.of("x._ipp._tcp.local"))));
    assertThat(Announcement.read(printer)).isEmpty();
  }

  @Test
  void peerTable_acceptsOnlyPeersDialableOnLocalNetwork() {
    LocalPeerTable table = tableOfAlice();
    String remoteAddress = "/ip4/51.0.0.1/tcp/25/p2p/" + BOB;
    String dnsAddress = "/dns4/example.org/tcp/443/p2p/" + BOB;
    assertThat(table.update(announcement("a", remoteAddress, dnsAddress, "/ip4/10.0.0.2/tcp/1"), 0))
        .isFalse();
    assertThat(table.update(announcement("a", LOCAL_ADDRESS + BOB, LOCAL_ADDRESS + peer(3)), 0))
        .isFalse();
    assertThat(table.update(announcement("a", LOCAL_ADDRESS + ALICE), 0))
        .as("this node itself")
        .isFalse();
    assertThat(table.update(announcement("a", "/quic", remoteAddress, LOCAL_ADDRESS + BOB), 0))
        .isTrue();
    assertThat(table.all().get(BOB).addresses())
        .containsExactly(new PeerAddress(LOCAL_ADDRESS + BOB));
  }

  @Test
  void peerTable_entryExpiresUnlessRefreshed() {
    LocalPeerTable table = tableOfAlice();
    assertThat(table.update(announcement("a", LOCAL_ADDRESS + BOB), 0)).isTrue();
    assertThat(table.update(announcement("a", LOCAL_ADDRESS + BOB), 60_000))
        .as("no change")
        .isFalse();
    assertThat(table.nextExpiryMillis()).isEqualTo(180_000);
    assertThat(table.evict(179_999)).isFalse();
    assertThat(table.evict(180_000)).isTrue();
    assertThat(table.all()).isEmpty();
  }

  @Test
  void peerTable_goodbyeForNameBeforeRestart_isIgnored() {
    LocalPeerTable table = tableOfAlice();
    table.update(announcement("before", LOCAL_ADDRESS + BOB), 0);
    table.update(announcement("after", LOCAL_ADDRESS + BOB), 1);
    assertThat(table.evict("before")).isFalse();
    assertThat(table.evict("after")).isTrue();
  }

  @Test
  void peerTable_aboveLimit_ignoresNewPeers() {
    LocalPeerTable table = tableOfAlice();
    IntStream.range(0, LocalPeerTable.PEERS_MAX).forEach(i -> addPeer(table, i));
    addPeer(table, LocalPeerTable.PEERS_MAX);
    assertThat(table.all()).hasSize(LocalPeerTable.PEERS_MAX);
  }

  private static void addPeer(LocalPeerTable table, int number) {
    byte[] key = new byte[32];
    key[1] = (byte) (number >> 8);
    key[2] = (byte) number;
    key[3] = 1;
    table.update(announcement("n" + number, LOCAL_ADDRESS + new PeerId(PublicKey.of(key))), 0);
  }

  @Test
  void schedule_announcesChangeThreeTimes_thenRepeatsWithinTtl() {
    AnnouncementSchedule schedule = new AnnouncementSchedule();
    assertThat(schedule.due(0, 0 + 17_000)).isEmpty();
    schedule.onQuery(0);
    assertThat(schedule.due(0, 0 + 17_000)).as("nothing to announce").isEmpty();
    schedule.restart(0);
    for (long at : new long[] {0, 1_000, 3_000}) {
      assertThat(schedule.nextMillis()).isEqualTo(at);
      assertThat(schedule.due(at, at + 17_000)).containsExactly(ANNOUNCE, QUERY);
      assertThat(schedule.due(at, at + 17_000)).isEmpty();
    }
    assertThat(schedule.nextMillis()).isEqualTo(43_000);
    assertThat(schedule.due(43_000, 43_000 + 17_000)).containsExactly(ANNOUNCE);
    schedule.stop();
    assertThat(schedule.due(43_001, 43_001 + 17_000)).containsExactly(GOODBYE);
    assertThat(schedule.nextMillis()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void schedule_respondsToQueriesAtMostOncePerSecond() {
    AnnouncementSchedule schedule = new AnnouncementSchedule();
    schedule.restart(0);
    schedule.due(3_000, 3_000 + 17_000);
    schedule.onQuery(3_100);
    schedule.onQuery(3_200);
    assertThat(schedule.due(3_999, 3_999 + 17_000)).isEmpty();
    assertThat(schedule.due(4_000, 4_000 + 17_000)).containsExactly(ANNOUNCE);
    schedule.onQuery(9_000);
    assertThat(schedule.due(9_000, 9_000 + 17_000)).containsExactly(ANNOUNCE);
  }

  @Test
  void multicastLan_onlyLoopback_opensNoSocket() throws WireFault {
    List<Multiaddr> loopback = List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/1"));
    try (MulticastLan lan = new MulticastLan(() -> loopback)) {
      lan.send(DnsMessage.query(Announcement.SERVICE).encode());
      assertThat(lan.failureReason()).contains("this node does not listen on any local network");
      assertThat(lan.isOpen()).isFalse();
    }
  }

  @Test
  void discovery_requiresNonLoopbackListenAddressAndMdnsEnabled() {
    assertThat(hasDiscovery("/ip4/0.0.0.0/tcp/0", true)).isTrue();
    assertThat(hasDiscovery("/ip4/10.0.0.1/tcp/0/ws", true)).isTrue();
    assertThat(hasDiscovery("/ip4/0.0.0.0/tcp/0", false)).isFalse();
    assertThat(hasDiscovery("/ip4/127.0.0.1/tcp/0", true)).isFalse();
    assertThat(hasDiscovery(LOCAL_ADDRESS + BOB + "/p2p-circuit", true))
        .as("listens only on a relay")
        .isFalse();
  }

  /**
   * Returns whether the transport has discovery. The transport is created but not started, so it
   * opens no socket.
   */
  private static boolean hasDiscovery(String listen, boolean isOn) {
    Libp2pOptions options = Libp2pOptions.defaults().withListen(new PeerAddress(listen));
    SigningKey key = SigningKey.ofSeed(new byte[32]);
    try (Transport transport =
        Libp2pTransports.create(key, isOn ? options : options.withoutMdns())) {
      return transport.discovery().isPresent();
    }
  }
}
