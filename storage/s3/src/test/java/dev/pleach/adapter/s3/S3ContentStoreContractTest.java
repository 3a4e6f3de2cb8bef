package dev.pleach.adapter.s3;

import dev.pleach.port.ContentStore;
import dev.pleach.testkit.tck.ContentStoreTck;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/** Tests S3 storage against the content store contract. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class S3ContentStoreContractTest extends ContentStoreTck {
  private S3ServerFixture server;

  @BeforeAll
  void start() throws Exception {
    server = new S3ServerFixture();
  }

  @AfterAll
  void stop() throws Exception {
    server.close();
  }

  @Override
  protected ContentStore open(Path place) {
    return server.open(place.getFileName().toString()).contents();
  }
}
