package dev.pleach.adapter.ipfs;

import dev.pleach.port.NameSystem;
import dev.pleach.testkit.tck.NameSystemTck;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests IPFS storage against the name system contract, with devices that share a node and a key.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class IpfsNameSystemContractTest extends NameSystemTck {
  private IpfsNodeFixture node;

  @BeforeAll
  void start() throws Exception {
    node = new IpfsNodeFixture();
  }

  @AfterAll
  void stop() {
    node.close();
  }

  @Override
  protected NameSystem open(Path place) {
    return node.open(place.getFileName().toString()).names();
  }
}
