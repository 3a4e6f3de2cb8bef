package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.sync.internal.ErrorCode;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PackRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** An action that a step of a {@link DocumentExchange} requests from the session. */
public sealed interface ExchangeEffect {

  /** Requests that a small message be sent. */
  record Send(Message message) implements ExchangeEffect {}

  /**
   * Requests that small messages be created lazily and sent until the supplier returns empty. The
   * supplier retains the given number of bytes.
   */
  record SendLater(Supplier<Optional<Message>> maker, long bytes) implements ExchangeEffect {}

  /**
   * Requests that blocks be stored and the result be reported to the exchange.
   *
   * @param xid the id of the exchange in which the pack was sent
   * @param pack the index of the pack; -1 if its exchange has since been abandoned
   */
  record Deliver(long xid, long pack, List<PackRecord> records) implements ExchangeEffect {}

  /**
   * Reports that both sides have the same blocks.
   *
   * @param heads the heads of both sides
   * @param before the SHA-256 hash of the different heads that the peer last reported; empty if it
   *     reported none
   */
  record InSync(Frontier heads, Optional<Digest> before) implements ExchangeEffect {}

  /**
   * Reports that the exchange has ended. If {@code again} is true, another exchange is due
   * immediately.
   */
  record Closed(boolean again) implements ExchangeEffect {}

  /** Reports that the exchange has failed. The document is retried after a backoff. */
  record Failed(ErrorCode code, boolean isPeersFault, String reason) implements ExchangeEffect {}
}
