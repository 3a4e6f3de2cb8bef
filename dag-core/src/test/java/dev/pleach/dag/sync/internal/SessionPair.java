package dev.pleach.dag.sync.internal;

import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;

/**
 * Connects the sessions of two replicas, and lets a test choose the order of all inputs. No message
 * arrives, no delivery is stored and no timer fires until the test asks for the input. Every
 * message must fit into one frame.
 */
final class SessionPair {
  private static final int INPUTS_MAX = 10_000;

  /**
   * A message that a side has sent.
   *
   * @param trips the length of the chain of messages that ends with this message, in which each
   *     message has caused the next one; two trips are one round trip
   */
  record Sent(Side from, Message message, int trips) {}

  private record PendingDelivery(Delivery delivery, int trips) {}

  final Side a = new Side("A");
  final Side b = new Side("B");
  final List<Side> sides = List.of(a, b);

  /** The messages that were sent and not dropped. */
  final List<Sent> log = new ArrayList<>();

  /** Selects the messages that never arrive. */
  Predicate<Message> dropped = message -> false;

  long now = 1_000 * SyncSimulation.SECOND;

  private final SessionOptions options;

  /** One replica and its end of the connection. */
  final class Side {
    final String name;
    final TestReplica replica;
    final TestScope scope;

    /** The messages in transit to this side, oldest first. */
    final List<Sent> inbox = new ArrayList<>();

    /** The outputs of the session, except for frames, deliveries and timers. */
    final List<SessionOutput> outputs = new ArrayList<>();

    private final List<PendingDelivery> deliveries = new ArrayList<>();
    private Optional<PeerSession> session = Optional.empty();
    private long wakeAt = Long.MAX_VALUE;

    private Side(String name) {
      this.name = name;
      this.replica = new TestReplica(TestReplica.keyOf(name));
      this.scope = replica.join("tasks");
    }

    Side peer() {
      return name.equals("A") ? b : a;
    }

    PeerSession session() {
      return session.orElseThrow();
    }

    boolean hasDelivery() {
      return !deliveries.isEmpty();
    }

    /** Passes the message at an index of the inbox to the session. */
    void receive(int index) {
      Sent sent = inbox.remove(index);
      byte[] encoded = MessageCodec.encode(sent.message());
      session().frame(FrameCodec.cut(encoded, 0, options.frameBytesMax()).get(0), now);
      drain(sent.trips());
    }

    /** Stores the oldest pending delivery. */
    void store() {
      PendingDelivery pending = deliveries.remove(0);
      session().stored(replica.ingest(pending.delivery(), new ArrayList<>()), now);
      drain(pending.trips());
    }

    /** Refuses the oldest pending delivery, as a full disk does. */
    void refuse() {
      PendingDelivery pending = deliveries.remove(0);
      session().stored(DeliveryResult.refused(pending.delivery().number()), now);
      drain(pending.trips());
    }

    /** Fires the timers that are due. */
    void tick() {
      wakeAt = Long.MAX_VALUE;
      session().tick(now);
      drain(0);
    }

    /** Collects the outputs after an input that the given number of trips has caused. */
    void drain(int trips) {
      for (int i = 0; i < INPUTS_MAX; i++) {
        Optional<SessionOutput> output = session().poll();
        if (output.isEmpty()) {
          return;
        }
        collect(output.get(), trips);
      }
      throw new AssertionError("poll never returns empty");
    }

    private void collect(SessionOutput output, int trips) {
      if (output instanceof SessionOutput.Send send) {
        Message message =
            MessageCodec.decode(FrameCodec.read(send.frame()).orThrow().bytes()).orThrow();
        if (!dropped.test(message)) {
          Sent sent = new Sent(this, message, trips + 1);
          log.add(sent);
          peer().inbox.add(sent);
        }
      } else if (output instanceof SessionOutput.Deliver deliver) {
        deliveries.add(new PendingDelivery(deliver.delivery(), trips));
      } else if (output instanceof SessionOutput.WakeAt wake) {
        wakeAt = wake.nanos();
      } else {
        outputs.add(output);
      }
    }
  }

  SessionPair(SessionOptions options) {
    this.options = options;
  }

  /**
   * Starts new sessions, with A as the dialler. The messages and deliveries of an earlier
   * connection are lost.
   */
  void connect() {
    for (Side side : sides) {
      side.inbox.clear();
      side.deliveries.clear();
      side.session =
          Optional.of(
              new PeerSession(
                  options,
                  side.replica.peerKey(),
                  side.peer().replica.peerKey(),
                  side.equals(a),
                  side.replica,
                  new Random(side.name.hashCode())::nextLong));
    }
    for (Side side : sides) {
      side.session().start(now);
      side.drain(0);
    }
  }

  /** Returns true if no message is in transit and no delivery is pending. */
  boolean isQuiescent() {
    return sides.stream().allMatch(side -> side.inbox.isEmpty() && !side.hasDelivery());
  }

  /** Passes all messages and stores all deliveries in their order. No time passes. */
  void runUntilQuiescent() {
    for (int i = 0; !isQuiescent(); i++) {
      if (i == INPUTS_MAX) {
        throw new AssertionError("the sessions never stop sending");
      }
      Side side = sides.get(i % 2);
      if (side.hasDelivery()) {
        side.store();
      } else if (!side.inbox.isEmpty()) {
        side.receive(0);
      }
    }
  }

  /** Advances the clock to the next timer of either side, and fires that timer. */
  void fireNextTimer() {
    Side side = a.wakeAt <= b.wakeAt ? a : b;
    now = Math.max(now, side.wakeAt);
    side.tick();
  }
}
