package dev.pleach.adapter.libp2p;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.TransportTck;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Tests the transport contract with WebSockets over TLS, on loopback. */
@Tag("long")
@Tag("extended")
class SecureWebSocketTckTest extends TransportTck {
  @TempDir private static Path folder;
  private static Libp2pOptions.TlsFiles files;
  private static TestCertificates trust;

  @BeforeAll
  static void trustNewCertificate() throws Exception {
    files = TestCertificates.generate(folder);
    trust = TestCertificates.trust(folder);
  }

  @AfterAll
  static void restoreTrustStore() {
    trust.close();
  }

  @Override
  protected Transport create(SigningKey key) {
    return Libp2pTransportTckTest.create(
        key, Libp2pOptions.defaults().withTls(files), "/ip4/127.0.0.1/tcp/0/tls/ws");
  }
}
