package dev.pleach.adapter.libp2p.internal.gossip;

import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerId;
import dev.pleach.port.support.Lane;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues messages for one listener, and delivers them one at a time on a thread other than the
 * router's thread.
 */
final class ListenerQueue {
  /**
   * The maximum total size of the messages queued for a slow listener. Further messages are dropped
   * for that listener.
   */
  static final int QUEUED_BYTES_MAX = 4 * 1024 * 1024;

  /** The memory overhead of one queued message, in addition to its own bytes. */
  static final int ENTRY_BYTES = 256;

  private static final Logger LOG = LoggerFactory.getLogger(ListenerQueue.class);

  private final Broadcaster.Listener listener;
  private final Lane executor;
  private final AtomicLong queuedBytes = new AtomicLong();
  private volatile boolean closed;

  ListenerQueue(Broadcaster.Listener listener, Executor threads) {
    this.listener = listener;
    this.executor = new Lane(threads, e -> LOG.error("a listener of a topic failed", e));
  }

  void offer(PeerId from, byte[] message) {
    int size = message.length + ENTRY_BYTES;
    if (queuedBytes.addAndGet(size) > QUEUED_BYTES_MAX) {
      queuedBytes.addAndGet(-size);
      return;
    }
    executor.run(
        () -> {
          queuedBytes.addAndGet(-size);
          if (!closed) {
            listener.message(from, message.clone());
          }
        });
  }

  void close() {
    closed = true;
  }
}
