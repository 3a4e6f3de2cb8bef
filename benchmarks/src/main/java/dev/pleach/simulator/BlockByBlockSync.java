package dev.pleach.simulator;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.support.internal.Stages;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Runs a block-by-block sync on the simulated network, as a baseline. One peer lists the head of
 * every document in pages, and each differing block then takes one request and one response.
 *
 * <p>The frames have realistic sizes but no content. The baseline is favoured: no handshake and no
 * signature is sent, 256 requests are in flight, and a lost frame is repeated after two round
 * trips, or after 200 ms if that is longer. Not thread-safe.
 */
final class BlockByBlockSync {
  private static final int CID_BYTES = 36;
  private static final int HEAD_BYTES = 32 + CID_BYTES;
  private static final int HEADS_PER_PAGE = 900;
  private static final int IN_FLIGHT_MAX = 256;
  private static final long RETRY_MILLIS_MIN = 200;

  /** The virtual time and the bytes in both directions. */
  record Result(long millis, long bytes) {}

  /** A request, with the number of differing blocks that its response reveals. */
  private record Request(int responseBytes, long revealedBlocks) {}

  private final Timeline timeline = new Timeline();
  private final Deque<Request> queued = new ArrayDeque<>();
  private final Map<Integer, Request> inFlight = new HashMap<>();
  private final CaseConditions conditions;
  private final int blockBytes;
  private int nextNumber;
  private Duration start = Duration.ZERO;

  BlockByBlockSync(CaseConditions conditions, int blockBytes) {
    this.conditions = conditions;
    this.blockBytes = blockBytes;
  }

  /** Syncs a collection in which the changed documents are evenly spread. Call this method once. */
  Result run(long seed, int documents, long changed) {
    for (int from = 0; from < documents; from += HEADS_PER_PAGE) {
      int to = Math.min(documents, from + HEADS_PER_PAGE);
      queued.add(
          new Request(
              (to - from) * HEAD_BYTES, changed * to / documents - changed * from / documents));
    }
    SeededRandom random = SeededRandom.of(seed);
    SimulatedNetwork network =
        new SimulatedNetwork(
            timeline,
            random,
            NetworkConditions.ideal(conditions.roundTrip()).withLoss(conditions.loss()));
    Transport server = startPeer(network, random);
    Stages.ignore(startPeer(network, random).dial(server.listenAddresses().get(0)));
    if (!timeline.runUntil(() -> queued.isEmpty() && inFlight.isEmpty(), Duration.ofHours(1))) {
      throw new IllegalStateException("the baseline did not finish, seed " + seed);
    }
    return new Result(timeline.elapsed().minus(start).toMillis(), network.traffic().bytes());
  }

  private Transport startPeer(SimulatedNetwork network, SeededRandom random) {
    byte[] key = new byte[32];
    random.fill(key);
    Transport transport = network.transport(new PeerId(SigningKey.ofSeed(key).publicKey()));
    transport.start(
        connection -> {
          if (connection.isDialler()) {
            start = timeline.elapsed();
            timeline.after(Duration.ZERO, () -> sendQueued(connection));
          }
          return new Receiver(connection);
        });
    return transport;
  }

  private void sendQueued(Connection connection) {
    while (!queued.isEmpty() && inFlight.size() < IN_FLIGHT_MAX) {
      inFlight.put(nextNumber, queued.remove());
      sendUntilAnswered(connection, nextNumber++);
    }
  }

  private void sendUntilAnswered(Connection connection, int number) {
    Request request = inFlight.get(number);
    if (request != null) {
      connection.send(
          ByteBuffer.allocate(CID_BYTES).putInt(number).putInt(request.responseBytes()).array());
      timeline.after(
          Duration.ofMillis(Math.max(RETRY_MILLIS_MIN, 2 * conditions.roundTrip().toMillis())),
          () -> sendUntilAnswered(connection, number));
    }
  }

  private final class Receiver implements ConnectionListener {
    private final Connection connection;

    Receiver(Connection connection) {
      this.connection = connection;
    }

    @Override
    public void frame(byte[] frame) {
      connection.consumed(frame.length);
      ByteBuffer in = ByteBuffer.wrap(frame);
      int number = in.getInt();
      if (!connection.isDialler()) {
        connection.send(ByteBuffer.allocate(in.getInt()).putInt(number).array());
        return;
      }
      Request answered = inFlight.remove(number);
      for (int i = 0; answered != null && i < answered.revealedBlocks(); i++) {
        queued.add(new Request(blockBytes, 0));
      }
      sendQueued(connection);
    }

    @Override
    public void writable() {}

    @Override
    public void closed(String reason) {}
  }
}
