package dev.pleach.adapter.s3;

import dev.pleach.port.NameSystem;
import dev.pleach.testkit.tck.NameSystemTck;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/** Tests S3 storage against the name system contract. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class S3NameSystemContractTest extends NameSystemTck {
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
  protected NameSystem open(Path place) {
    NameSystem names = server.open(place.getFileName().toString()).names();
    return new SerializedWrites(names, server);
  }

  /** Serializes the writes of all devices, because the adapter sends no conditional writes. */
  private record SerializedWrites(NameSystem names, Object lock) implements NameSystem {
    @Override
    public SortedMap<String, String> list(String folder) {
      return names.list(folder);
    }

    @Override
    public Optional<Named> read(String name) {
      return names.read(name);
    }

    @Override
    public Optional<String> write(String name, byte[] bytes, Optional<String> expectedVersion) {
      synchronized (lock) {
        return names.write(name, bytes, expectedVersion);
      }
    }

    @Override
    public void delete(String name) {
      names.delete(name);
    }

    @Override
    public void close() {
      names.close();
    }
  }
}
