package dev.pleach.adapter.libp2p.internal.nat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Tests the encoding of AutoNAT and hole punching messages, and the rate limiter for dials. */
class NatMessagesTest {
  private static final PeerId PEER = new PeerId(SigningKey.ofSeed(new byte[32]).publicKey());

  private static Multiaddr address() throws WireFault {
    return Multiaddr.parse("/ip4/51.0.0.2/tcp/4001");
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  @Test
  void encode_matchesSpecification() throws WireFault {
    String address = "0433000002060fa1";
    String id = hex(PEER.multihash());
    assertThat(hex(new HolePunchMessage(HolePunchMessage.CONNECT, List.of(address())).encode()))
        .isEqualTo("0864" + "1208" + address);
    assertThat(hex(new HolePunchMessage(HolePunchMessage.SYNC, List.of()).encode()))
        .isEqualTo("08ac02");
    assertThat(hex(AutoNat.request(PEER, List.of(address()))))
        .isEqualTo("0800" + "1234" + "0a32" + "0a26" + id + "1208" + address);
    assertThat(hex(AutoNat.Response.reached(address()).encode()))
        .isEqualTo("0801" + "1a0c" + "0800" + "1a08" + address);
  }

  @Test
  void messages_roundTripThroughEncoding() throws WireFault {
    HolePunchMessage punch =
        new HolePunchMessage(HolePunchMessage.CONNECT, List.of(address(), address()));
    assertThat(HolePunchMessage.decode(punch.encode())).isEqualTo(punch);
    assertThat(AutoNat.decodeRequest(AutoNat.request(PEER, List.of(address()))))
        .containsExactly(address());
    AutoNat.Response reached = AutoNat.Response.reached(address());
    assertThat(AutoNat.Response.decode(reached.encode())).isEqualTo(reached);
    AutoNat.Response refused = new AutoNat.Response(AutoNat.DIAL_REFUSED, Optional.empty());
    assertThat(AutoNat.Response.decode(refused.encode())).isEqualTo(refused);
  }

  @Property(tries = 500)
  void decode_arbitraryBytes_succeedsOrThrowsWireFault(@ForAll @Size(max = 200) byte[] bytes) {
    for (Decoder decoder :
        List.<Decoder>of(
            HolePunchMessage::decode, AutoNat::decodeRequest, AutoNat.Response::decode)) {
      try {
        assertThat(decoder.decode(bytes)).isNotNull();
      } catch (WireFault refused) {
        assertThat(refused.text()).isNotEmpty();
      }
    }
  }

  private interface Decoder {
    Object decode(byte[] bytes) throws WireFault;
  }

  @Test
  void rateLimiter_resetsEveryMinute() {
    long[] nanos = {5};
    RateLimiter limiter = new RateLimiter(2, () -> nanos[0]);
    assertThat(List.of(limiter.tryAcquire(), limiter.tryAcquire(), limiter.tryAcquire()))
        .containsExactly(true, true, false);
    nanos[0] += 60_000_000_000L;
    assertThat(limiter.tryAcquire()).isTrue();
  }
}
