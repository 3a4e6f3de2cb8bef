package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.MessageCodec;
import dev.pleach.dag.sync.internal.UnreadableDocumentException;
import java.util.Optional;
import java.util.function.Supplier;

/** An entry in the outgoing queue: either one encoded message or a supplier of several messages. */
final class OutgoingEntry {
  /** The memory overhead of a queued entry in bytes. */
  private static final int ENTRY_BYTES = 96;

  private final Optional<ExchangeCredit> credit;
  private final Supplier<Optional<Message>> supplier;
  private final boolean isLazy;
  private final long supplierBytes;
  private Optional<byte[]> encoded;

  private OutgoingEntry(
      Optional<byte[]> encoded,
      Supplier<Optional<Message>> supplier,
      long supplierBytes,
      Optional<ExchangeCredit> credit) {
    this.supplierBytes = supplierBytes;
    this.encoded = encoded;
    this.isLazy = encoded.isEmpty();
    this.supplier = supplier;
    this.credit = credit;
  }

  static OutgoingEntry ofEncoded(byte[] bytes, Optional<ExchangeCredit> credit) {
    return new OutgoingEntry(Optional.of(bytes), Optional::empty, 0, credit);
  }

  /**
   * Returns an entry whose messages are created lazily until the supplier returns empty. The
   * supplier retains the given number of bytes.
   */
  static OutgoingEntry ofSupplier(
      Supplier<Optional<Message>> supplier, long bytes, Optional<ExchangeCredit> credit) {
    return new OutgoingEntry(Optional.empty(), supplier, bytes, credit);
  }

  /** Returns the credit of the exchange that the entry belongs to, if any. */
  Optional<ExchangeCredit> credit() {
    return credit;
  }

  /** Returns true if the exchange that the entry belongs to may send. */
  boolean canSend() {
    return credit.isEmpty() || credit.get().canSend();
  }

  /** Returns true if further messages may follow the first one. */
  boolean hasMore() {
    return isLazy;
  }

  /** Returns the memory use of the queued entry in bytes. */
  long bytes() {
    return ENTRY_BYTES + supplierBytes + encoded.map(bytes -> bytes.length).orElse(0);
  }

  /** Returns the next message, or empty if there is none left. */
  Optional<byte[]> next() {
    if (encoded.isPresent()) {
      Optional<byte[]> bytes = encoded;
      encoded = Optional.empty();
      return bytes;
    }
    try {
      return supplier.get().map(MessageCodec::encode);
    } catch (UnreadableDocumentException _) {
      return Optional.empty(); // the view that threw knows the document and the cause
    }
  }
}
