package files;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.Interceptor;
import dev.pleach.testkit.tck.TransportSecurityTck;
import dev.pleach.transport.MessageTransport;
import dev.pleach.transport.MessageTransportOptions;
import java.time.Duration;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests confidentiality, authentication and liveness with a real broker. */
class MqttSecurityTest extends TransportSecurityTck {
  @RegisterExtension static final Mosquitto BROKER = new Mosquitto();

  private static final MessageTransportOptions SHORT_TIMEOUTS =
      MessageTransportOptions.defaults()
          .withDialTimeout(Duration.ofSeconds(3))
          .withIdleTimeout(Duration.ofSeconds(3));

  @Override
  protected Transport create(SigningKey key, Interceptor interceptor) {
    var carrier = new InterceptedCarrier(new MqttCarrier(BROKER.uri()), interceptor);
    return MessageTransport.over("mqtt", key, carrier, SHORT_TIMEOUTS);
  }
}
