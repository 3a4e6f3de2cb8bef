package dev.pleach.adapter.inmem;

import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.support.Lane;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the topic subscriptions of an in-memory network and delivers broadcast messages. A message
 * travels from peer to peer over the existing links, and only peers that subscribe to the topic
 * forward it. Thread-safe.
 */
final class InMemBroadcasts {
  private static final Logger LOG = LoggerFactory.getLogger(InMemBroadcasts.class);

  /** The maximum number of messages queued for one listener. Further messages are dropped. */
  private static final int WAITING_MAX = 1_024;

  private final InMemNetwork network;
  private final Executor executor;
  private final List<Ear> ears = new ArrayList<>();

  InMemBroadcasts(InMemNetwork network, Executor executor) {
    this.network = network;
    this.executor = executor;
  }

  /** Returns the broadcaster for one transport. */
  Broadcaster of(InMemTransport transport) {
    return new Broadcaster() {
      @Override
      public Subscription subscribe(Topic topic, Listener listener) {
        Ear ear = new Ear(transport, topic, listener);
        synchronized (InMemBroadcasts.this) {
          ears.add(ear);
        }
        return () -> remove(ear);
      }

      @Override
      public void publish(Topic topic, byte[] message) {
        if (message.length > MESSAGE_BYTES_MAX) {
          throw new IllegalArgumentException(
              "a message must have at most " + MESSAGE_BYTES_MAX + " bytes, got " + message.length);
        }
        send(transport, topic, message.clone());
      }
    };
  }

  private synchronized void remove(Ear ear) {
    ear.gone = true;
    ears.remove(ear);
  }

  synchronized void leave(InMemTransport transport) {
    List.copyOf(ears).stream().filter(ear -> ear.transport == transport).forEach(this::remove);
  }

  private synchronized void send(InMemTransport from, Topic topic, byte[] message) {
    Set<InMemTransport> reached = new HashSet<>(Set.of(from));
    Queue<InMemTransport> passOn = new ArrayDeque<>(Set.of(from));
    while (!passOn.isEmpty()) {
      for (InMemTransport next : network.linked(passOn.remove())) {
        List<Ear> hear = reached.add(next) ? earsOf(next, topic) : List.of();
        hear.forEach(ear -> ear.hear(from.self(), message.clone()));
        if (!hear.isEmpty()) {
          passOn.add(next);
        }
      }
    }
  }

  private List<Ear> earsOf(InMemTransport transport, Topic topic) {
    return ears.stream()
        .filter(ear -> ear.transport == transport && ear.topic.equals(topic))
        .toList();
  }

  /** The subscription of one peer to one topic. */
  private final class Ear {
    private final InMemTransport transport;
    private final Topic topic;
    private final Broadcaster.Listener listener;
    private final Lane lane = new Lane(executor, e -> LOG.error("a topic listener failed", e));
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile boolean gone;

    Ear(InMemTransport transport, Topic topic, Broadcaster.Listener listener) {
      this.transport = transport;
      this.topic = topic;
      this.listener = listener;
    }

    void hear(PeerId from, byte[] message) {
      if (waiting.incrementAndGet() > WAITING_MAX) {
        waiting.decrementAndGet();
        return;
      }
      lane.run(
          () -> {
            waiting.decrementAndGet();
            if (!gone) {
              listener.message(from, message);
            }
          });
    }
  }
}
