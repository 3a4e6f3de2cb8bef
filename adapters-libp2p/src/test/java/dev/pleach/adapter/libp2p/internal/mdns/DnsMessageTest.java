package dev.pleach.adapter.libp2p.internal.mdns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

/** Tests the encoding, decoding and limits of {@link DnsMessage}. */
class DnsMessageTest {
  private static final String SERVICE = Announcement.SERVICE;

  /** The wire encoding of {@code _p2p._udp.local}. */
  private static final String SERVICE_HEX = "045f703270045f756470056c6f63616c00";

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }

  private static void assertRefused(byte[] bytes, String reason) {
    assertThatThrownBy(() -> DnsMessage.decode(bytes))
        .isInstanceOf(WireFault.class)
        .hasMessageContaining(reason);
  }

  @Example
  void encode_query_matchesStandardEncoding() throws WireFault {
    byte[] bytes = DnsMessage.query(SERVICE).encode();
    assertThat(bytes).isEqualTo(hex("0000 0000 0001 0000 0000 0000" + SERVICE_HEX + "000c 0001"));
    assertThat(DnsMessage.decode(bytes)).isEqualTo(DnsMessage.query(SERVICE));
  }

  /** The response contains a record of another type, upper-case characters and compressed names. */
  @Example
  void decode_responseWithPointers_succeeds() throws WireFault {
    String response =
        "0000 8400 0000 0001 0000 0002"
            + "045f503250045f756470056c6f63616c00" // _P2P._udp.local at offset 12
            + "000c 0001 00000078 0004 01 61 c00c" // PTR a.(12), at offset 39
            + "c027 0021 8001 00000078 0007 0000 0000 0fa1 00" // SRV
            + "c027 0010 8001 00000078 0005 01 78 02 79 7a"; // TXT
    assertThat(DnsMessage.decode(hex(response)))
        .isEqualTo(
            DnsMessage.response(
                List.of(
                    new DnsMessage.ResourceRecord(
                        SERVICE, DnsMessage.PTR, 120, List.of("a." + SERVICE)),
                    new DnsMessage.ResourceRecord(
                        "a." + SERVICE, DnsMessage.TXT, 120, List.of("x", "yz")))));
  }

  @Example
  void decode_pointerNotBackwards_throws() {
    for (String name : List.of("c00c", "c00e", "01 61 c00c", "4061")) {
      assertRefused(
          hex("0000 0000 0001 0000 0000 0000" + name + "000c 0001 00"), "point backwards");
    }
  }

  @Example
  void decode_acceptsAtLimitAndRejectsAboveLimit() throws WireFault {
    List<DnsMessage.ResourceRecord> atLimit =
        Collections.nCopies(
            DnsMessage.ITEMS_MAX,
            new DnsMessage.ResourceRecord("a", DnsMessage.TXT, 1, List.of("b")));
    byte[] full = DnsMessage.response(atLimit).encode();
    assertThat(DnsMessage.decode(full).records()).hasSize(DnsMessage.ITEMS_MAX);
    ByteBuffer.wrap(full).putShort(6, (short) (DnsMessage.ITEMS_MAX + 1));
    assertRefused(full, "more than 64");
    assertRefused(new byte[DnsMessage.BYTES_MAX + 1], "9001");
    String label = "a".repeat(49) + ".";
    String longest = label.repeat(5) + "abc";
    assertThat(longest).hasSize(DnsMessage.NAME_BYTES_MAX - 2);
    byte[] query = DnsMessage.query(longest).encode();
    assertThat(DnsMessage.decode(query).questions().get(0).name()).isEqualTo(longest);
    assertRefused(DnsMessage.query(longest + "d").encode(), "256");
  }

  @Example
  void decode_unicastDnsMessage_throws() {
    assertRefused(hex("0000 0003 0000 0000 0000 0000"), "multicast");
  }

  @Property
  void decode_arbitraryBytes_succeedsOrThrowsWireFault(@ForAll @Size(max = 120) byte[] tail) {
    byte[] head = hex("0000 8400 0001 0003 0000 0000");
    byte[] bytes = ByteBuffer.allocate(12 + tail.length).put(head).put(tail).array();
    try {
      assertThat(Announcement.read(DnsMessage.decode(bytes))).isNotNull();
    } catch (WireFault e) {
      assertThat(e.text().getBytes(StandardCharsets.UTF_8)).isNotEmpty();
    }
  }

  @Property
  void decode_truncatedResponse_throws(@ForAll byte lengthSeed) throws WireFault {
    byte[] response =
        new Announcement("a", 120, List.of("/ip4/10.0.0.1/tcp/1"), Set.of(1L)).message().encode();
    int length = (lengthSeed & 0xff) % response.length;
    assertRefused(Arrays.copyOf(response, length), "");
  }
}
