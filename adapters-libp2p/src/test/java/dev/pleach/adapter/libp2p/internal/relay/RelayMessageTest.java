package dev.pleach.adapter.libp2p.internal.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.bytes.Protobuf;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.dag.Signature;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Tests the encoding and decoding of {@link RelayMessage}. */
class RelayMessageTest {
  private static final SigningKey KEY = SigningKey.ofSeed(new byte[32]);
  private static final PeerId PEER = new PeerId(KEY.publicKey());
  private static final RelayMessage.CircuitLimits LIMITS =
      new RelayMessage.CircuitLimits(120, 131_072);

  @Test
  void encode_matchesSpecification() {
    String id = HexFormat.of().formatHex(PEER.multihash());
    assertThat(hex(RelayMessage.reserve())).isEqualTo("0800");
    assertThat(hex(RelayMessage.hopConnect(PEER))).isEqualTo("08011228" + "0a26" + id);
    assertThat(hex(RelayMessage.hopStatus(204))).isEqualTo("0802" + "28cc01");
    assertThat(hex(RelayMessage.connected(LIMITS)))
        .isEqualTo("0802" + "2206" + "0878" + "10808008" + "2864");
    RelayMessage.CircuitLimits unlimited =
        new RelayMessage.CircuitLimits(Integer.MAX_VALUE, Integer.MAX_VALUE);
    assertThat(hex(RelayMessage.connected(unlimited))).isEqualTo("0802" + "2864");
    assertThat(hex(RelayMessage.stopStatus(100))).isEqualTo("0801" + "2064");
    assertThat(hex(RelayMessage.stopConnect(PEER, LIMITS)))
        .isEqualTo("08001228" + "0a26" + id + "1a06" + "0878" + "10808008");
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  @Test
  void messages_roundTripThroughEncoding() throws WireFault {
    byte[] reserved =
        RelayMessage.reserved(
            1_800_000_000,
            List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/1")),
            RelayMessage.voucher(KEY, PEER, 1_800_000_000),
            LIMITS);
    assertThat(RelayMessage.decodeHop(reserved))
        .isEqualTo(new RelayMessage(2, Optional.empty(), 1_800_000_000, 100));
    assertThat(RelayMessage.decodeHop(RelayMessage.hopConnect(PEER)))
        .isEqualTo(new RelayMessage(1, Optional.of(PEER), 0, 0));
    assertThat(RelayMessage.decodeStop(RelayMessage.stopConnect(PEER, LIMITS)))
        .isEqualTo(new RelayMessage(0, Optional.of(PEER), 0, 0));
    assertThat(RelayMessage.decodeStop(new byte[0]).type()).isEqualTo(-1);
  }

  @Test
  void voucher_isASignedEnvelope() throws WireFault {
    byte[][] fields = new byte[6][];
    Protobuf.read(
        RelayMessage.voucher(KEY, PEER, 5),
        (number, field) -> {
          fields[number] = field.bytes("field", 1_000);
          return true;
        });
    assertThat(PeerIds.decodeKey(fields[1])).isEqualTo(KEY.publicKey());
    assertThat(hex(fields[2])).isEqualTo("0302");
    String id = HexFormat.of().formatHex(PEER.multihash());
    assertThat(hex(fields[3])).isEqualTo("0a26" + id + "1226" + id + "1805");
    byte[] domain = "\21libp2p-relay-rsvp\2\3\2".getBytes(StandardCharsets.US_ASCII);
    byte[] payload = PeerIds.concat(new byte[] {(byte) fields[3].length}, fields[3]);
    assertThat(KEY.publicKey().verifies(PeerIds.concat(domain, payload), Signature.of(fields[5])))
        .isTrue();
  }

  @Property(tries = 2_000)
  void decode_arbitraryBytes_succeedsOrThrowsWireFault(@ForAll @Size(max = 64) byte[] bytes) {
    try {
      assertThat(RelayMessage.decodeHop(bytes).describeStatus()).isNotEmpty();
      assertThat(RelayMessage.decodeStop(bytes).describeStatus()).isNotEmpty();
    } catch (WireFault expected) {
      assertThat(expected.text()).isNotEmpty();
    }
  }
}
