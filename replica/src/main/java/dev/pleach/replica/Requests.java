package dev.pleach.replica;

import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.engine.Engine;
import dev.pleach.replica.internal.peers.RequestExchange;
import dev.pleach.replica.internal.turns.EngineExecutor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Short questions from one program to that of a connected peer, beside syncing. Safe for use by
 * many threads; results complete on the engine's lane.
 */
public final class Requests {
  /** Longest request, and longest answer: with its head it fits the shortest frame. */
  public static final int BYTES_MAX = RequestExchange.BYTES_MAX;

  private final EngineExecutor lane;
  private final Engine engine;

  Requests(EngineExecutor lane, Engine engine) {
    this.lane = lane;
    this.engine = engine;
  }

  /**
   * Asks a peer, and again every few seconds until it answers; it may be connected later.
   *
   * @return the answer, or empty if none comes in time: the peer is away, answers nobody, or is of
   *     an earlier release. Fails with an {@link IllegalArgumentException} if the request is too
   *     long
   */
  public CompletionStage<Optional<byte[]>> ask(PeerId peer, byte[] request, Duration timeout) {
    byte[] own = request.clone();
    return lane.callWithFuture(result -> engine.links().requests().ask(peer, own, timeout, result));
  }

  /**
   * Sets what answers requests from now on, in place of any before.
   *
   * @param answers called on the lane with the proven peer and a stranger's bytes, for one request
   *     of each peer at a time; it must not block, and may be asked the same again
   */
  public CompletionStage<Void> answerBy(
      BiFunction<PeerId, byte[], CompletionStage<byte[]>> answers) {
    return lane.call(() -> engine.links().requests()).thenAccept(all -> all.answerBy(answers));
  }
}
