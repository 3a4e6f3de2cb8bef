package dev.pleach.adapter.libp2p.internal.mdns;

import static dev.pleach.adapter.libp2p.internal.mdns.Timetable.Word.ANNOUNCE;
import static dev.pleach.adapter.libp2p.internal.mdns.Timetable.Word.ASK;
import static dev.pleach.adapter.libp2p.internal.mdns.Timetable.Word.GOODBYE;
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
  private static final String HERE = "/ip4/10.0.0.2/tcp/4001/p2p/";

  private static PeerId peer(int number) {
    byte[] key = new byte[32];
    key[0] = (byte) number;
    return new PeerId(PublicKey.of(key));
  }

  private static Neighbours ofAlice() {
    return new Neighbours(ALICE, ip -> ip.getHostAddress().startsWith("10."));
  }

  private static Announcement told(String name, String... addresses) {
    return new Announcement(name, 120, List.of(addresses), Set.of());
  }

  private static Announcement again(Announcement told) throws WireFault {
    List<Announcement> read = Announcement.read(DnsMessage.decode(told.message().encode()));
    assertThat(read).hasSize(1);
    return read.get(0);
  }

  @Test
  void announcement_isReadAgain_withAsManyTopicsAsThereMayBe() throws WireFault {
    Set<Long> tags = LongStream.range(-5, 507).boxed().collect(Collectors.toSet());
    Announcement most = new Announcement("abc", 120, List.of(HERE + BOB, HERE + ALICE), tags);
    assertThat(tags).hasSize(Announcement.TAGS_MAX);
    assertThat(again(most)).isEqualTo(most);
    tags.add(1_000L);
    Announcement more = new Announcement("abc", 120, List.of(HERE + BOB, HERE + ALICE), tags);
    assertThat(again(more)).isEqualTo(most);
  }

  @Test
  void tag_tellsATopicToThoseWhoKnowIt_andNothingElse() {
    Topic topic = new Topic("hedges");
    assertThat(Announcement.tag(topic, "abc")).isEqualTo(Announcement.tag(topic, "abc"));
    assertThat(Announcement.tag(topic, "abd")).isNotEqualTo(Announcement.tag(topic, "abc"));
    assertThat(Announcement.tag(new Topic("hedge"), "abc"))
        .isNotEqualTo(Announcement.tag(topic, "abc"));
  }

  @Test
  void messageOfAnotherService_tellsOfNobody() {
    DnsMessage printer =
        DnsMessage.answer(
            List.of(
                new DnsMessage.Item(
                    "_ipp._tcp.local", DnsMessage.PTR, 120, List.of("x._ipp._tcp.local"))));
    assertThat(Announcement.read(printer)).isEmpty();
  }

  @Test
  void neighbour_isWhoCanBeDialledOnThisNetwork() {
    Neighbours neighbours = ofAlice();
    String away = "/ip4/51.0.0.1/tcp/25/p2p/" + BOB;
    String named = "/dns4/example.org/tcp/443/p2p/" + BOB;
    assertThat(neighbours.hear(told("a", away, named, "/ip4/10.0.0.2/tcp/1"), 0)).isFalse();
    assertThat(neighbours.hear(told("a", HERE + BOB, HERE + peer(3)), 0)).isFalse();
    assertThat(neighbours.hear(told("a", HERE + ALICE), 0)).as("this node itself").isFalse();
    assertThat(neighbours.hear(told("a", "/quic", away, HERE + BOB), 0)).isTrue();
    assertThat(neighbours.all().get(BOB).addresses()).containsExactly(new PeerAddress(HERE + BOB));
  }

  @Test
  void neighbour_staysAsLongAsItIsHeardOf() {
    Neighbours neighbours = ofAlice();
    assertThat(neighbours.hear(told("a", HERE + BOB), 0)).isTrue();
    assertThat(neighbours.hear(told("a", HERE + BOB), 60_000)).as("no change").isFalse();
    assertThat(neighbours.nextMillis()).isEqualTo(180_000);
    assertThat(neighbours.forget(179_999)).isFalse();
    assertThat(neighbours.forget(180_000)).isTrue();
    assertThat(neighbours.all()).isEmpty();
  }

  @Test
  void goodbyeOfTheNameBeforeARestart_doesNoHarm() {
    Neighbours neighbours = ofAlice();
    neighbours.hear(told("before", HERE + BOB), 0);
    neighbours.hear(told("after", HERE + BOB), 1);
    assertThat(neighbours.forget("before")).isFalse();
    assertThat(neighbours.forget("after")).isTrue();
  }

  @Test
  void neighbours_haveAMost() {
    Neighbours neighbours = ofAlice();
    IntStream.range(0, Neighbours.PEERS_MAX).forEach(i -> hearSomebody(neighbours, i));
    hearSomebody(neighbours, Neighbours.PEERS_MAX);
    assertThat(neighbours.all()).hasSize(Neighbours.PEERS_MAX);
  }

  private static void hearSomebody(Neighbours neighbours, int number) {
    byte[] key = new byte[32];
    key[1] = (byte) (number >> 8);
    key[2] = (byte) number;
    key[3] = 1;
    neighbours.hear(told("n" + number, HERE + new PeerId(PublicKey.of(key))), 0);
  }

  @Test
  void timetable_saysNewThingsThrice_andThenAsOftenAsTheyHold() {
    Timetable timetable = new Timetable();
    assertThat(timetable.due(0)).isEmpty();
    timetable.asked(0);
    assertThat(timetable.due(0)).as("nothing to announce").isEmpty();
    timetable.renew(0);
    for (long at : new long[] {0, 1_000, 3_000}) {
      assertThat(timetable.nextMillis()).isEqualTo(at);
      assertThat(timetable.due(at)).containsExactly(ANNOUNCE, ASK);
      assertThat(timetable.due(at)).isEmpty();
    }
    assertThat(timetable.nextMillis()).isEqualTo(43_000);
    assertThat(timetable.due(43_000)).containsExactly(ANNOUNCE);
    timetable.rest();
    assertThat(timetable.due(43_001)).containsExactly(GOODBYE);
    assertThat(timetable.nextMillis()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void questions_areAnsweredOnceASecond() {
    Timetable timetable = new Timetable();
    timetable.renew(0);
    timetable.due(3_000);
    timetable.asked(3_100);
    timetable.asked(3_200);
    assertThat(timetable.due(3_999)).isEmpty();
    assertThat(timetable.due(4_000)).containsExactly(ANNOUNCE);
    timetable.asked(9_000);
    assertThat(timetable.due(9_000)).containsExactly(ANNOUNCE);
  }

  @Test
  void nodeOnLoopback_speaksToNobody() throws WireFault {
    List<Multiaddr> loopback = List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/1"));
    try (MulticastLan lan = new MulticastLan(() -> loopback)) {
      lan.send(DnsMessage.ask(Announcement.SERVICE).encode());
      assertThat(lan.trouble()).contains("this node does not listen on any local network");
      assertThat(lan.isOpen()).isFalse();
    }
  }

  @Test
  void discovery_isThereWhereSomebodyOnANetworkCanDial_unlessItIsOff() {
    assertThat(finds("/ip4/0.0.0.0/tcp/0", true)).isTrue();
    assertThat(finds("/ip4/10.0.0.1/tcp/0/ws", true)).isTrue();
    assertThat(finds("/ip4/0.0.0.0/tcp/0", false)).isFalse();
    assertThat(finds("/ip4/127.0.0.1/tcp/0", true)).isFalse();
    assertThat(finds(HERE + BOB + "/p2p-circuit", true)).as("listens only on a relay").isFalse();
  }

  /**
   * Returns whether the transport has discovery. The transport is created but not started, so it
   * opens no socket.
   */
  private static boolean finds(String listen, boolean isOn) {
    Libp2pOptions options = Libp2pOptions.defaults().withListen(new PeerAddress(listen));
    SigningKey key = SigningKey.ofSeed(new byte[32]);
    try (Transport transport =
        Libp2pTransports.create(key, isOn ? options : options.withoutMdns())) {
      return transport.discovery().isPresent();
    }
  }
}
