package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.libp2p.internal.mdns.MdnsQueryTool;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that js-libp2p discovers a Pleach node on a local network, and that Pleach can parse the
 * announcements of js-libp2p.
 */
@Tag("interop")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("extended")
class JsLocalNetworkInteropTest {
  @Test
  void mdnsAnnouncements_areReadByBothImplementations() throws IOException {
    List<String> js = JsPeer.command("mdns.mjs", "/ip4/10.9.0.2/tcp/4001");
    try (LocalNetwork network = LocalNetwork.createOrSkip();
        HostProcess other = new HostProcess(network, 2, js);
        HostProcess alice =
            HostProcess.java(network, 1, DiscoveryPeer.class, "/ip4/0.0.0.0/tcp/4001", "hedges")) {
      assertThat(other.readLine()).isEqualTo("found " + alice.name() + " /ip4/10.9.0.1/tcp/4001");
      try (HostProcess third =
          HostProcess.java(network, 3, MdnsQueryTool.class, "/ip4/10.9.0.3/tcp/1")) {
        String line = third.name();
        while (!line.contains(other.name())) {
          line = third.readLine();
        }
        assertThat(line).isEqualTo("/ip4/10.9.0.2/tcp/4001/p2p/" + other.name());
      }
    }
  }
}
