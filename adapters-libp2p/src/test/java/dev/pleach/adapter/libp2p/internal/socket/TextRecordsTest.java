package dev.pleach.adapter.libp2p.internal.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests TXT lookups against a name server on loopback. */
@Timeout(60)
class TextRecordsTest {
  @Test
  void lookUp_recordWithTwoStrings_joinsTheStrings() throws Exception {
    try (DatagramSocket server = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout(30_000);
      FutureTask<List<String>> lookup =
          new FutureTask<>(
              () ->
                  TextRecords.lookUp(
                      "dns://127.0.0.1:" + server.getLocalPort(), "_dnsaddr.node.test"));
      new Thread(lookup).start();
      DatagramPacket packet = new DatagramPacket(new byte[512], 512);
      server.receive(packet);
      ByteBuffer response = ByteBuffer.wrap(packet.getData()).position(packet.getLength());
      response.putShort(2, (short) 0x8180).putShort(6, (short) 1);
      response
          .put(HexFormat.of().parseHex("c00c001000010000003c0006"))
          .put(new byte[] {2, 'a', '=', 2, '/', 'b'});
      packet.setLength(response.position());
      server.send(packet);

      assertThat(lookup.get()).containsExactly("a=/b");
    }
  }

  @Test
  void lookUp_url_isRejected() {
    assertThatThrownBy(() -> TextRecords.lookUp("dns://127.0.0.1:1", "other:name"))
        .hasMessageContaining("is invalid");
  }
}
