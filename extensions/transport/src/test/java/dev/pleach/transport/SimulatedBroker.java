package dev.pleach.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Scheduler.Cancellation;
import dev.pleach.testkit.time.VirtualScheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Connects transports in virtual time, with faults that a seed determines. */
final class SimulatedBroker extends VirtualScheduler {
  private final Thread owner = Thread.currentThread();
  final Random random;
  final List<byte[]> messages = new ArrayList<>();
  final Map<PeerId, MessageCarrier.Receiver> receivers = new LinkedHashMap<>();

  /** The probability of each of these faults: loss, duplication and corruption. */
  double faultRate;

  int jitterMillis;
  int messageBytesMax = 1_024;
  long nanosPerByte;
  boolean isAvailable = true;
  boolean deliversToAll;
  Predicate<byte[]> filter = message -> true;

  SimulatedBroker(long seed) {
    super(Order.SUBMISSION);
    random = new Random(seed);
  }

  static SigningKey key(int number) {
    return SigningKey.ofSeed(ByteBuffer.allocate(32).putInt(number).array());
  }

  RecordingPeer start(int number) {
    return start(key(number));
  }

  RecordingPeer start(SigningKey key) {
    var options = MessageTransportOptions.defaults().withPorts(this, this, random::nextBytes);
    RecordingPeer peer =
        new RecordingPeer(MessageTransport.over("test", key, new Carrier(), options));
    advance(Duration.ofMillis(1));
    return peer;
  }

  void runSeconds(int seconds) {
    advance(Duration.ofSeconds(seconds));
  }

  void deliverToAll(byte[] message) {
    receivers.values().forEach(receiver -> receiver.receive(message));
  }

  @Override
  public Cancellation runAfter(Duration delay, Runnable task) {
    assertThat(Thread.currentThread()).isSameAs(owner);
    return super.runAfter(delay.isNegative() ? Duration.ZERO : delay, task);
  }

  @Override
  public Scheduler newWorker(String name, Consumer<Throwable> failures) {
    return this;
  }

  @Override
  public boolean await(CompletableFuture<?> future, Duration timeout) {
    return runUntil(future::isDone, timeout);
  }

  private final class Carrier implements MessageCarrier {
    private Optional<PeerId> id = Optional.empty();
    private long busyUntil;
    private final int bytesMax = messageBytesMax;

    @Override
    public void open(PeerId self, Receiver receiver) throws IOException {
      if (!isAvailable) {
        throw new IOException("the broker is down");
      }
      id = Optional.of(self);
      receivers.put(self, receiver);
    }

    @Override
    public void send(PeerId to, byte[] message) {
      assertThat(message.length).isLessThanOrEqualTo(bytesMax);
      messages.add(message);
      busyUntil = Math.max(busyUntil, nanos()) + nanosPerByte * message.length;
      int copies = !filter.test(message) || hasFault() ? 0 : hasFault() ? 2 : 1;
      for (int i = 0; i < copies; i++) {
        byte[] copy = message.clone();
        if (hasFault()) {
          copy[random.nextInt(copy.length)] ^= 1;
        }
        Duration latency = Duration.ofMillis(5 + random.nextInt(jitterMillis + 1));
        runAfter(latency.plusNanos(busyUntil - nanos()), () -> deliver(to, copy));
      }
    }

    private void deliver(PeerId to, byte[] message) {
      if (deliversToAll) {
        deliverToAll(message);
      } else {
        Optional.ofNullable(receivers.get(to)).ifPresent(receiver -> receiver.receive(message));
      }
    }

    private boolean hasFault() {
      return random.nextDouble() < faultRate;
    }

    @Override
    public void close() {
      id.ifPresent(receivers::remove);
    }

    @Override
    public int messageBytesMax() {
      return bytesMax;
    }
  }
}
