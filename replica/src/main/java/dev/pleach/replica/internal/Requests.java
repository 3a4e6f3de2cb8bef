package dev.pleach.replica.internal;

import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.kernel.peers.RequestExchange;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Exchanges short requests and responses with the applications of connected peers, independently of
 * document sync.
 *
 * <p>Thread-safe. Results complete on the engine thread.
 */
public final class Requests {
  /**
   * The maximum size of a request or response, in bytes. Together with its header, a message of
   * this size fits the smallest frame limit.
   */
  public static final int BYTES_MAX = RequestExchange.BYTES_MAX;

  private final EngineExecutor executor;
  private final RequestExchange exchange;

  Requests(EngineExecutor executor, RequestExchange exchange) {
    this.executor = executor;
    this.exchange = exchange;
  }

  /**
   * Sends a request to a peer, and resends the request every few seconds until the peer responds.
   * The peer need not be connected yet.
   *
   * @return the response, or empty if the timeout elapses because the peer is offline, has no
   *     request handler, or uses another protocol level. Fails with an {@link
   *     IllegalArgumentException} if the request is too long
   */
  public CompletionStage<Optional<byte[]>> ask(PeerId peer, byte[] request, Duration timeout) {
    byte[] copy = request.clone();
    return executor.startWait(result -> exchange.sendRequest(peer, copy, timeout, result));
  }

  /**
   * Waits for the handshake with a peer that was just dialled.
   *
   * @return the reason and the side that must upgrade, if the peer uses another protocol level;
   *     otherwise empty, also if the timeout elapses
   */
  public CompletionStage<Optional<String>> findIncompatibility(PeerId peer, Duration timeout) {
    return executor.startWait(result -> exchange.findIncompatibility(peer, timeout, result));
  }

  /**
   * Sets the handler for incoming requests, replacing any previous handler.
   *
   * @param handler receives the authenticated peer and the untrusted request bytes, and returns the
   *     response. Called on the engine thread, for one request per peer at a time. The handler must
   *     not block, and may receive the same request more than once
   */
  public CompletionStage<Void> answerBy(
      BiFunction<PeerId, byte[], CompletionStage<byte[]>> handler) {
    return executor.call(() -> exchange).thenAccept(target -> target.setHandler(handler));
  }
}
