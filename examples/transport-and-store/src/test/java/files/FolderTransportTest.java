package files;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.TransportTck;
import dev.pleach.transport.MessageTransport;
import dev.pleach.transport.MessageTransportOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link FolderCarrier} with the contract suite for transports. */
class FolderTransportTest extends TransportTck {
  @TempDir Path folder;

  @Override
  protected Transport create(SigningKey key) {
    var options = MessageTransportOptions.defaults().withDialTimeout(Duration.ofSeconds(3));
    return MessageTransport.over("folder", key, new FolderCarrier(folder), options);
  }
}
