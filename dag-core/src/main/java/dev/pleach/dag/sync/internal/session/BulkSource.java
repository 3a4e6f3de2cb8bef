package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.sync.internal.Message;
import java.util.Optional;

/** A source of large messages, each of which is created only when it can be sent. */
public interface BulkSource {
  /** Returns true if the source has a message to send and its own credit allows sending. */
  boolean hasBulk();

  /** Creates the next message, or returns empty if there turns out to be nothing to send. */
  Optional<Message> nextBulk(long now);

  /**
   * Returns the credit that the messages consume in addition to the connection's credit, if any.
   */
  Optional<ExchangeCredit> bulkCredit();
}
