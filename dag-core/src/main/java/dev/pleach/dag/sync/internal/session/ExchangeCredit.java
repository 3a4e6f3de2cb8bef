package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.sync.internal.SessionOptions;

/** The flow-control credit of one exchange or of the connection, in both directions. */
public final class ExchangeCredit {
  /**
   * The initial window of an exchange. It equals the connection's window, which bounds all
   * exchanges together. A hundred thousand missing blocks of five authors fit into the window, and
   * so arrive in one round trip.
   */
  static final long EXCHANGE_BYTES = 1 << 20;

  private static final long CREDIT_MAX = 1L << 40;

  private long sendCredit;
  private final ReceiveWindow window;

  public ExchangeCredit(long sendCredit, long window, long windowMax) {
    this.sendCredit = Math.min(sendCredit, CREDIT_MAX);
    this.window = new ReceiveWindow(window, windowMax);
  }

  /** Returns the initial credit of an exchange, which is the same on both sides. */
  public static ExchangeCredit ofExchange(SessionOptions options) {
    return new ExchangeCredit(EXCHANGE_BYTES, EXCHANGE_BYTES, options.windowBytesMax());
  }

  /** Returns true while a message may be sent. The last message may exceed the credit. */
  public boolean canSend() {
    return sendCredit > 0;
  }

  public void grant(long bytes) {
    sendCredit = Math.min(sendCredit + bytes, CREDIT_MAX);
  }

  void spend(long bytes) {
    sendCredit -= bytes;
  }

  public ReceiveWindow window() {
    return window;
  }
}
