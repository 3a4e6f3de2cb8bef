package dev.pleach.adapter.ipfs;

import dev.pleach.port.ContentStore;
import dev.pleach.testkit.tck.ContentStoreTck;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/** Tests IPFS storage against the content store contract. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class IpfsContentStoreContractTest extends ContentStoreTck {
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
  protected ContentStore open(Path place) {
    return node.open("contents").contents();
  }
}
