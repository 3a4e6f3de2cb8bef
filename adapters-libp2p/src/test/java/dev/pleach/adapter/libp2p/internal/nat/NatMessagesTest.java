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
  void messages_haveTheSpecificationsFields() throws WireFault {
    String address = "0433000002060fa1";
    String id = hex(PEER.multihash());
    assertThat(hex(new PunchMessage(PunchMessage.CONNECT, List.of(address())).encode()))
        .isEqualTo("0864" + "1208" + address);
    assertThat(hex(new PunchMessage(PunchMessage.SYNC, List.of()).encode())).isEqualTo("08ac02");
    assertThat(hex(AutoNat.request(PEER, List.of(address()))))
        .isEqualTo("0800" + "1234" + "0a32" + "0a26" + id + "1208" + address);
    assertThat(hex(AutoNat.Answer.reached(address()).encode()))
        .isEqualTo("0801" + "1a0c" + "0800" + "1a08" + address);
  }

  @Test
  void messages_readBack() throws WireFault {
    PunchMessage punch = new PunchMessage(PunchMessage.CONNECT, List.of(address(), address()));
    assertThat(PunchMessage.decode(punch.encode())).isEqualTo(punch);
    assertThat(AutoNat.requested(AutoNat.request(PEER, List.of(address()))))
        .containsExactly(address());
    AutoNat.Answer reached = AutoNat.Answer.reached(address());
    assertThat(AutoNat.Answer.decode(reached.encode())).isEqualTo(reached);
    AutoNat.Answer refused = new AutoNat.Answer(AutoNat.DIAL_REFUSED, Optional.empty());
    assertThat(AutoNat.Answer.decode(refused.encode())).isEqualTo(refused);
  }

  @Property(tries = 500)
  void anyBytes_areAMessageOrAFault(@ForAll @Size(max = 200) byte[] bytes) {
    for (Decoder decoder :
        List.<Decoder>of(PunchMessage::decode, AutoNat::requested, AutoNat.Answer::decode)) {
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
  void quota_isForEachMinute() {
    long[] nanos = {5};
    Quota quota = new Quota(2, () -> nanos[0]);
    assertThat(List.of(quota.take(), quota.take(), quota.take()))
        .containsExactly(true, true, false);
    nanos[0] += 60_000_000_000L;
    assertThat(quota.take()).isTrue();
  }
}
