package dev.pleach.dag.sync.internal.session;

/** A document exchange or scope comparison, which has its own id and flow-control credit. */
public interface Exchange {
  long xid();

  ExchangeCredit credit();

  /** Called when the peer returns credit, which means that the sent data is durable at the peer. */
  default void onCreditGranted(long now) {}
}
