package dev.pleach.test;

import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.simulator.SimulatedNetwork;
import dev.pleach.simulator.SimulatedProcess;
import dev.pleach.simulator.Timeline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Delivers each broadcast to the subscribers that are connected to its sender. Not thread-safe. */
final class Broadcasts {
  private final Timeline timeline;
  private final SimulatedNetwork network;
  private final Map<Topic, List<Subscriber>> subscribers = new HashMap<>();

  Broadcasts(Timeline timeline, SimulatedNetwork network) {
    this.timeline = timeline;
    this.network = network;
  }

  /** Returns the broadcaster of one process. */
  Broadcaster of(SimulatedProcess process) {
    return new Broadcaster() {
      @Override
      public Subscription subscribe(Topic topic, Listener listener) {
        Subscriber subscriber = new Subscriber(process, listener);
        subscribers.computeIfAbsent(topic, _ -> new ArrayList<>()).add(subscriber);
        return subscriber;
      }

      @Override
      public void publish(Topic topic, byte[] message) {
        if (message.length > MESSAGE_BYTES_MAX) {
          throw new IllegalArgumentException(
              "a message may have at most " + MESSAGE_BYTES_MAX + " bytes, not " + message.length);
        }
        if (process.isAlive()) {
          send(process.transport().self(), topic, message);
        }
      }
    };
  }

  private void send(PeerId sender, Topic topic, byte[] message) {
    List<Subscriber> all = subscribers.getOrDefault(topic, new ArrayList<>());
    all.removeIf(subscriber -> subscriber.isClosed || !subscriber.process.isAlive());
    for (Subscriber subscriber : all) {
      if (network.isConnected(sender, subscriber.process.transport().self())) {
        byte[] copy = message.clone();
        timeline.after(network.conditions().latency(), () -> subscriber.receive(sender, copy));
      }
    }
  }

  private static final class Subscriber implements Broadcaster.Subscription {
    private final SimulatedProcess process;
    private final Broadcaster.Listener listener;
    private boolean isClosed;

    Subscriber(SimulatedProcess process, Broadcaster.Listener listener) {
      this.process = process;
      this.listener = listener;
    }

    void receive(PeerId sender, byte[] message) {
      if (!isClosed) {
        process.call(() -> listener.message(sender, message));
      }
    }

    @Override
    public void close() {
      isClosed = true;
    }
  }
}
