package dev.pleach.replica;

import dev.pleach.port.Topic;

/** Signals that a {@link ReplicationPool} was cancelled before the awaited event happened. */
public final class PoolCancelledException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates an exception that names the topic of the pool. */
  public PoolCancelledException(Topic topic) {
    super("the pool of topic '" + topic + "' was cancelled");
  }
}
