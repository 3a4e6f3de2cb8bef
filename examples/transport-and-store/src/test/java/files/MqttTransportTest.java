package files;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.TransportTck;
import dev.pleach.transport.MessageTransport;
import dev.pleach.transport.MessageTransportOptions;
import java.time.Duration;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@link MqttCarrier} with the contract suite for transports and a real broker. */
class MqttTransportTest extends TransportTck {
  @RegisterExtension static final Mosquitto BROKER = new Mosquitto();

  @Override
  protected Transport create(SigningKey key) {
    var options = MessageTransportOptions.defaults().withDialTimeout(Duration.ofSeconds(3));
    return MessageTransport.over("mqtt", key, new MqttCarrier(BROKER.uri()), options);
  }
}
