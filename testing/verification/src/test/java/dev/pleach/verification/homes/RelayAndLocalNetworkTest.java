package dev.pleach.verification.homes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.SigningKey;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.port.PeerId;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the relay setting keeps the default listeners and the discovery on the local network.
 *
 * <p>The test needs Linux and root, to create network namespaces, and {@code nft} (Debian:
 * nftables).
 */
@Tag("long")
@Tag("integration")
@Timeout(300)
@Tag("extended")
class RelayAndLocalNetworkTest {
  @Test
  void devicesInOneHome_relayIsUnreachable_sync(@TempDir Path folder) throws Exception {
    try (VirtualInternet network = VirtualInternet.createOrSkip();
        NodeProcess alice = new NodeProcess(network, "a", Phone.class, folder + "/alice");
        NodeProcess bob = new NodeProcess(network, "a2", Phone.class, folder + "/bob")) {
      assertThat(alice.readResponse()).isEqualTo("true");
      assertThat(bob.readResponse()).isEqualTo("true");
      alice.kill();
      bob.kill();
    }
  }

  /** Writes a document, and prints whether the other device's document has arrived. */
  static final class Phone {
    public static void main(String[] arguments) throws IOException {
      String relay =
          "/ip4/51.0.0.9/tcp/4001/p2p/" + new PeerId(SigningKey.ofSeed(new byte[32]).publicKey());
      try (Pleach pleach = Pleach.open(Path.of(arguments[0]), options -> options.relay(relay))) {
        Collection notes =
            pleach.room("a secret of two devices in one home").createCollection("notes");
        notes.insertOne(Document.of("from", arguments[0]));
        System.out.println(ScriptedNode.until(() -> notes.countDocuments() == 2));
        System.in.readAllBytes();
      }
    }
  }
}
