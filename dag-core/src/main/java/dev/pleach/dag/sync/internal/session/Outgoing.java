package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.MessageCodec;
import dev.pleach.dag.sync.UnreadableDocumentException;
import java.util.Optional;
import java.util.function.Supplier;

/** An entry in the outgoing queue: either one encoded message or a supplier of several messages. */
final class Outgoing {
  /** The memory overhead of a queued entry in bytes. */
  private static final int ENTRY_BYTES = 96;

  private final Optional<ExchangeCredit> credit;
  private final Supplier<Optional<Message>> maker;
  private final boolean isMade;
  private final long madeOf;
  private Optional<byte[]> whole;

  private Outgoing(
      Optional<byte[]> whole,
      Supplier<Optional<Message>> maker,
      long madeOf,
      Optional<ExchangeCredit> credit) {
    this.madeOf = madeOf;
    this.whole = whole;
    this.isMade = whole.isEmpty();
    this.maker = maker;
    this.credit = credit;
  }

  static Outgoing whole(byte[] bytes, Optional<ExchangeCredit> credit) {
    return new Outgoing(Optional.of(bytes), Optional::empty, 0, credit);
  }

  /**
   * Returns an entry whose messages are created lazily until the supplier returns empty. The
   * supplier retains the given number of bytes.
   */
  static Outgoing made(
      Supplier<Optional<Message>> maker, long bytes, Optional<ExchangeCredit> credit) {
    return new Outgoing(Optional.empty(), maker, bytes, credit);
  }

  /** Returns the credit of the exchange that the entry belongs to, if any. */
  Optional<ExchangeCredit> credit() {
    return credit;
  }

  /** Returns true if the exchange that the entry belongs to may send. */
  boolean isOpen() {
    return credit.isEmpty() || credit.get().isOpen();
  }

  /** Returns true if further messages may follow the first one. */
  boolean hasMore() {
    return isMade;
  }

  /** Returns the memory use of the queued entry in bytes. */
  long bytes() {
    return ENTRY_BYTES + madeOf + whole.map(bytes -> bytes.length).orElse(0);
  }

  /** Returns the next message, or empty if there is none left. */
  Optional<byte[]> next() {
    if (whole.isPresent()) {
      Optional<byte[]> bytes = whole;
      whole = Optional.empty();
      return bytes;
    }
    try {
      return maker.get().map(MessageCodec::encode);
    } catch (UnreadableDocumentException e) {
      return Optional.empty(); // the view that threw knows the document and the cause
    }
  }
}
