package dev.pleach.replica.internal.peers;

import dev.pleach.dag.sync.FrameCodec;
import dev.pleach.port.PeerId;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.ReplicaPorts;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends and answers requests between applications on different peers. A frame consists of the frame
 * kind 3 (1 byte), 3 for a request or 4 for a response (1), the number of the request (8), and the
 * payload. The frames use the frame kind of chunks, in which earlier releases ignore unknown
 * messages.
 *
 * <p>Must be used only on the engine thread, except for {@link #answerBy}.
 */
public final class RequestExchange {
  public static final int BYTES_MAX = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(RequestExchange.class);
  private static final byte REQUEST = 3;
  private static final byte ANSWER = 4;
  private static final int HEAD_BYTES = 2 + Long.BYTES;
  private static final Duration AGAIN = Duration.ofSeconds(2);

  @SuppressWarnings("ArrayRecordComponent") // sent unchanged, never compared
  private record Asked(PeerId peer, byte[] frame, CompletableFuture<Optional<byte[]>> result) {}

  private final ReplicaPorts ports;
  private final BiConsumer<PeerId, byte[]> send;
  private final Map<Long, Asked> asked = new LinkedHashMap<>();
  private final Set<PeerId> answering = new HashSet<>();
  private volatile Optional<BiFunction<PeerId, byte[], CompletionStage<byte[]>>> answers =
      Optional.empty();

  /**
   * Creates an exchange without pending requests.
   *
   * @param send sends a frame to a peer, if that is currently possible
   */
  RequestExchange(ReplicaPorts ports, BiConsumer<PeerId, byte[]> send) {
    this.ports = ports;
    this.send = send;
  }

  public void answerBy(BiFunction<PeerId, byte[], CompletionStage<byte[]>> given) {
    answers = Optional.of(given);
  }

  public void ask(
      PeerId peer, byte[] request, Duration timeout, CompletableFuture<Optional<byte[]>> result) {
    byte[] random =
        new byte[Long.BYTES]; // random, so that responses from before a restart never match
    ports.entropy().fill(random);
    long number = ByteBuffer.wrap(random).getLong();
    asked.put(number, new Asked(peer, frame(REQUEST, number, request), result));
    repeat(number, timeout);
  }

  private void repeat(long number, Duration left) {
    Asked one = asked.get(number);
    if (one == null) {
      return;
    }
    if (left.compareTo(Duration.ZERO) <= 0 || one.result().isDone()) {
      asked.remove(number);
      one.result().complete(Optional.empty());
      return;
    }
    send.accept(one.peer(), one.frame());
    Duration pause = left.compareTo(AGAIN) < 0 ? left : AGAIN;
    ports.scheduler().runAfter(pause, () -> repeat(number, left.minus(pause)));
  }

  /**
   * Sends the pending requests to a peer as soon as its handshake is complete, without waiting for
   * the next retry.
   */
  void greeted(PeerId peer) {
    List.copyOf(asked.values()).stream()
        .filter(one -> one.peer().equals(peer))
        .forEach(one -> send.accept(peer, one.frame()));
  }

  private static byte[] frame(byte kind, long number, byte[] bytes) {
    if (bytes.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "a request or a response has at most " + BYTES_MAX + " bytes, got " + bytes.length);
    }
    return ByteBuffer.allocate(HEAD_BYTES + bytes.length)
        .put((byte) FrameCodec.KIND_CHUNK)
        .put(kind)
        .putLong(number)
        .put(bytes)
        .array();
  }

  /** Handles a frame of kind 3 that is not about a chunk. */
  void take(PeerId peer, byte[] frame) {
    if (frame.length < HEAD_BYTES || frame.length > HEAD_BYTES + BYTES_MAX) {
      return;
    }
    long number = ByteBuffer.wrap(frame).getLong(2);
    byte[] bytes = Arrays.copyOfRange(frame, HEAD_BYTES, frame.length);
    Asked one = asked.get(number);
    if (frame[1] == ANSWER && one != null && one.peer().equals(peer)) {
      asked.remove(number);
      ports.scheduler().run(() -> one.result().complete(Optional.of(bytes)));
    } else if (frame[1] == REQUEST && answers.isPresent() && answering.add(peer)) {
      ports.scheduler().run(() -> answer(peer, number, bytes));
    }
  }

  private void answer(PeerId peer, long number, byte[] request) {
    var unused =
        CompletableFuture.completedFuture(answers.orElseThrow())
            .thenCompose(by -> by.apply(peer, request))
            .thenApply(answer -> frame(ANSWER, number, answer))
            .whenComplete(
                (frame, failure) -> ports.scheduler().run(() -> answered(peer, frame, failure)));
  }

  private void answered(PeerId peer, byte @Nullable [] frame, @Nullable Throwable failure) {
    answering.remove(peer);
    if (frame != null) {
      send.accept(peer, frame);
    } else {
      LOG.warn("a request from {} is not answered: {}", peer, Replicators.messageOf(failure));
    }
  }

  void close() {
    List<Asked> all = List.copyOf(asked.values());
    asked.clear();
    all.forEach(one -> one.result().completeExceptionally(new ReplicaClosedException()));
  }
}
