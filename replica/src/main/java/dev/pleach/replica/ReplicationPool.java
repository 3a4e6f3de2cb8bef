package dev.pleach.replica;

import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.internal.kernel.pool.PeerPool;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import java.util.concurrent.CompletionStage;

/**
 * Replicates with all peers in a topic. The pool discovers peers, dials and redials them over any
 * transport, and keeps them in sync. The scopes that both sides have joined are replicated.
 *
 * <p>Thread-safe. Methods return immediately. Results complete and listeners are called on the
 * engine thread.
 */
public final class ReplicationPool implements AutoCloseable {
  private final Topic topic;
  private final EngineExecutor executor;
  private final PeerPool pool;

  ReplicationPool(Topic topic, EngineExecutor executor, PeerPool pool) {
    this.topic = topic;
    this.executor = executor;
    this.pool = pool;
  }

  /** Returns the topic under which the pool discovers peers. */
  public Topic topic() {
    return topic;
  }

  /** Returns the status of the pool. */
  public CompletionStage<PoolStatus> status() {
    return executor.call(pool::status);
  }

  /**
   * Completes with a peer as soon as one is connected. Fails with {@link PoolCancelledException} if
   * the pool is cancelled first, and with {@link ReplicaClosedException} if the replica closes
   * first.
   */
  public CompletionStage<PeerId> awaitFirstPeer() {
    return executor.composeWait(pool::firstPeer);
  }

  /**
   * Completes when at least one peer is in sync, all connected peers that share a scope are in
   * sync, and no first dial is in progress. A peer does not delay the result if it is unreachable,
   * if it has violated the protocol and has not been in sync since, or if it makes no progress
   * during one minute of waiting. Fails like {@link #awaitFirstPeer}.
   */
  public CompletionStage<Void> awaitInSync() {
    return executor.composeWait(pool::inSync);
  }

  /** Registers a listener for the events of the pool. */
  public Subscription subscribe(PoolListener listener) {
    Stages.ignore(executor.call(() -> pool.add(listener)));
    return () -> Stages.ignore(executor.call(() -> pool.remove(listener)));
  }

  /**
   * Leaves the topic and disconnects from its peers until {@link #resume} is called. Has no effect
   * if the pool is already paused. While all pools of a replica are paused, the replica accepts
   * connections only from the peers of its replicators.
   */
  public CompletionStage<Void> pause() {
    return executor.call(() -> pool.pause(true)).thenAccept(_ -> {});
  }

  /** Rejoins the topic. Has no effect if the pool is not paused. */
  public CompletionStage<Void> resume() {
    return executor.call(() -> pool.pause(false)).thenAccept(_ -> {});
  }

  /**
   * Stops the pool: leaves the topic, disconnects from the peers that are not needed otherwise, and
   * stops dialling. No listener is called after the result completes. Further calls have no effect.
   */
  public CompletionStage<Void> cancel() {
    return executor.call(pool::cancel).thenAccept(_ -> {});
  }

  /** Cancels the pool without waiting for the cancellation to complete. */
  @Override
  public void close() {
    Stages.ignore(cancel());
  }
}
