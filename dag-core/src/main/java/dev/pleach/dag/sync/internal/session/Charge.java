package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.sync.Message;
import java.util.Optional;

/**
 * The reference-counted flow-control credit that a received message has consumed. The credit is
 * returned to the peer once all effects of the message are durable.
 */
public final class Charge {
  private final SessionContext context;
  private final long bytes;
  private Optional<ExchangeCredit> credit = Optional.empty();
  private long xid;
  private int holders = 1;

  public Charge(SessionContext context, long bytes) {
    this.context = context;
    this.bytes = bytes;
  }

  public long bytes() {
    return bytes;
  }

  /**
   * Also charges the message to an exchange. Returns false if that exceeds the exchange's window.
   */
  public boolean belongsTo(Exchange exchange) {
    credit = Optional.of(exchange.credit());
    xid = exchange.xid();
    return exchange.credit().window().arrived(bytes);
  }

  public void hold() {
    holders++;
  }

  public void release() {
    holders--;
    if (holders > 0 || bytes == 0) {
      return;
    }
    giveBack(context.connection().window(), 0);
    credit.ifPresent(exchange -> giveBack(exchange.window(), xid));
  }

  private void giveBack(ReceiveWindow window, long ofXid) {
    long grant = window.done(bytes, context.now(), context.rtt());
    if (grant > 0) {
      context.outbox().control(new Message.Credit(ofXid, grant));
    }
  }
}
