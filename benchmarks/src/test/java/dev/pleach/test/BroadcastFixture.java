package dev.pleach.test;

import dev.pleach.port.Broadcaster;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import dev.pleach.simulator.SimulatedNetwork;
import dev.pleach.simulator.SimulatedProcess;
import dev.pleach.simulator.Timeline;
import java.util.function.Consumer;

/** Provides the broadcasts of {@link TestNetwork} to other simulations. Not thread-safe. */
public final class BroadcastFixture {
  private final Broadcasts broadcasts;

  public BroadcastFixture(Timeline timeline, SimulatedNetwork network) {
    this.broadcasts = new Broadcasts(timeline, network);
  }

  /** Returns the transport of a process, which reports each message that the process publishes. */
  public Transport transport(SimulatedProcess process, Consumer<byte[]> onPublish) {
    Broadcaster inner = broadcasts.of(process);
    return new DeviceTransport(
        process.transport(),
        new Broadcaster() {
          @Override
          public Broadcaster.Subscription subscribe(Topic topic, Broadcaster.Listener listener) {
            return inner.subscribe(topic, listener);
          }

          @Override
          public void publish(Topic topic, byte[] message) {
            onPublish.accept(message);
            inner.publish(topic, message);
          }
        });
  }
}
