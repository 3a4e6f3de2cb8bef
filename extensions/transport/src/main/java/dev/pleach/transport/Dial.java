package dev.pleach.transport;

import dev.pleach.dag.internal.ExponentialBackoff;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.transport.noise.NoiseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Repeats the dialler's latest handshake packet until the dial ends. Runs on the event loop. */
final class Dial {
  private static final long RETRY_MILLIS_MIN = 100;

  private final Handshake handshake;
  private final Scheduler loop;
  private final CarrierDriver carrier;
  private final Duration timeout;
  private final List<DialRequest> requests = new ArrayList<>();
  private Optional<PacketCipher> cipher = Optional.empty();
  private Scheduler.Cancellation retry = () -> {};
  private Scheduler.Cancellation deadline = () -> {};
  private String status = "the peer did not answer";

  Dial(Handshake handshake, Scheduler loop, CarrierDriver carrier, Duration timeout) {
    this.handshake = handshake;
    this.loop = loop;
    this.carrier = carrier;
    this.timeout = timeout;
  }

  void start(Runnable onTimeout) {
    repeat(handshake.firstPacket(), RETRY_MILLIS_MIN);
    deadline =
        loop.runAfter(
            timeout,
            () -> {
              onTimeout.run();
              fail(
                  "timeout after "
                      + timeout.toMillis()
                      + " ms: "
                      + carrier.lastFailure().orElse(status));
            });
  }

  long id() {
    return handshake.firstPacket().id();
  }

  PeerId remote() {
    return handshake.remote();
  }

  /** Returns the cipher of the connection, if the CONFIRM packet has been sent. */
  Optional<PacketCipher> cipher() {
    return cipher;
  }

  void add(DialRequest request) {
    requests.add(request);
  }

  void receiveReply(Packet reply) {
    try {
      Handshake.Confirmation confirmation = handshake.readReply(reply);
      cipher = Optional.of(confirmation.cipher());
      status = "the peer answered, but did not accept the connection";
      repeat(confirmation.packet(), RETRY_MILLIS_MIN);
    } catch (NoiseException e) {
      status = "the answer was invalid: " + e.getMessage();
    }
  }

  private void repeat(Packet packet, long delayMillis) {
    carrier.send(remote(), packet);
    long next =
        ExponentialBackoff.next(delayMillis, Math.max(RETRY_MILLIS_MIN, timeout.toMillis() / 10));
    retry.cancel();
    retry = loop.runAfter(Duration.ofMillis(delayMillis), () -> repeat(packet, next));
  }

  void succeed() {
    finish(request -> request.result().complete(remote()));
  }

  void fail(String reason) {
    finish(request -> request.fail(reason));
  }

  private void finish(Consumer<DialRequest> completion) {
    retry.cancel();
    deadline.cancel();
    requests.forEach(completion);
  }
}
