package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Digest;
import java.util.Set;

/**
 * The reason for which stored documents or attachments may be deleted. Every method that deletes
 * user data requires a permit, and an architecture test lists the classes that may create each kind
 * (docs/design/0055-receipts.md). A sync state is no permit, because the other copy may be gone.
 */
public sealed interface DeletionPermit {
  /** The permits that need no other copy. */
  enum WithoutReceipt implements DeletionPermit {
    /** The application has given the data up. */
    DISCARD,
    /** An erasure or a purge applies to the data. */
    ERASURE,
    /** The store records that a deletion has begun with another permit. */
    BEGUN,
    /** The data is an attachment that no document references, or a scope without documents. */
    UNUSED,
    /** The data is a download from a database with a host, and no device relies on this copy. */
    CACHE,
    /** The data is a member log in which this device has no confirmed membership. */
    FOREIGN_LOG
  }

  /**
   * The statement of another holder that the holder stores some content and keeps the content. The
   * statement answers one request for a deletion.
   *
   * @param content the ids of the scopes, documents or attachments, or the digests of log records
   */
  record Receipt(Set<Digest> content) implements DeletionPermit {
    /** Copies the set. */
    public Receipt {
      content = Set.copyOf(content);
    }
  }

  /**
   * Checks that this permit covers a scope, a document, an attachment or a log record.
   *
   * @throws IllegalArgumentException if this permit is a receipt for other content
   */
  default void requireCovers(byte[] id) {
    if (this instanceof Receipt receipt && !receipt.content().contains(Digest.of(id))) {
      throw new IllegalArgumentException("the receipt does not name " + Digest.of(id).hex());
    }
  }

  /** Returns true if the data is deleted on all devices, and may not return. */
  default boolean isErasure() {
    return this == WithoutReceipt.ERASURE;
  }
}
