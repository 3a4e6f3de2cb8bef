package files;

import dev.pleach.port.PeerId;
import dev.pleach.transport.MessageCarrier;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;

/** Carries messages through an MQTT broker, which has one topic for each peer. */
public final class MqttCarrier implements MessageCarrier {
  private final String uri;
  private MqttClient client;

  public MqttCarrier(String uri) {
    this.uri = uri;
  }

  @Override
  public void open(PeerId self, Receiver receiver) throws MqttException {
    client = new MqttClient(uri, self.toString(), null);
    client.setCallback(
        new MqttCallback() {
          public void messageArrived(String topic, MqttMessage message) {
            receiver.receive(message.getPayload());
          }

          public void connectionLost(Throwable cause) {
            receiver.fail(cause);
          }

          public void deliveryComplete(IMqttDeliveryToken token) {}
        });
    client.setTimeToWait(10_000);
    client.connect();
    client.subscribe("pleach/" + self, 0);
  }

  @Override
  public void send(PeerId to, byte[] message) throws MqttException {
    client.publish("pleach/" + to, message, 0, false);
  }

  @Override
  public void close() throws MqttException {
    try (MqttClient closing = client) {
      closing.disconnect(0);
    }
  }
}
