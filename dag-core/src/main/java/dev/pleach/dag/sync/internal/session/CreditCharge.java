package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.sync.internal.Message;
import java.util.Optional;

/**
 * The reference-counted flow-control credit that a received message has consumed. The credit is
 * returned to the peer once all effects of the message are durable.
 */
public final class CreditCharge {
  private final SessionContext context;
  private final long bytes;
  private Optional<ExchangeCredit> credit = Optional.empty();
  private long xid;
  private int references = 1;

  public CreditCharge(SessionContext context, long bytes) {
    this.context = context;
    this.bytes = bytes;
  }

  public long bytes() {
    return bytes;
  }

  /**
   * Also charges the message to an exchange. Returns false if that exceeds the exchange's window.
   */
  public boolean assignTo(Exchange exchange) {
    credit = Optional.of(exchange.credit());
    xid = exchange.xid();
    return exchange.credit().window().recordReceived(bytes);
  }

  public void retain() {
    references++;
  }

  public void release() {
    references--;
    if (references > 0 || bytes == 0) {
      return;
    }
    returnCredit(context.connection().window(), 0);
    credit.ifPresent(exchange -> returnCredit(exchange.window(), xid));
  }

  private void returnCredit(ReceiveWindow window, long ofXid) {
    long grant = window.recordProcessed(bytes, context.now(), context.rtt());
    if (grant > 0) {
      context.outbox().sendControl(new Message.Credit(ofXid, grant));
    }
  }
}
