package files;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.TransportTck;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link FolderTransport} with the contract suite for transports. */
class FolderTransportTest extends TransportTck {
  @TempDir Path folder;

  @Override
  protected Transport create(SigningKey key) {
    return new FolderTransport(folder, key);
  }
}
