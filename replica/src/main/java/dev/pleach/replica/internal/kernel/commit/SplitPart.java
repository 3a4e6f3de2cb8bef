package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;

/**
 * A visible part of a transaction, whose other part is missing or revoked.
 *
 * @param document the document that shows the part
 * @param block the first block of the visible part
 * @param missing the other part, and the author of the transaction
 * @param isAuthorRestricted true if a decision has limited the writes of the author
 */
public record SplitPart(
    DocumentName document,
    Cid block,
    TransactionMarker.Dependency missing,
    boolean isAuthorRestricted) {
  static final String RESTRICTED_AUTHOR =
      "the document shows a part of a transaction whose author may no longer write"
          + " another part; sync with the author, and ask an admin to accept the writes";

  /** Returns the reason and the remedy, for a user. */
  public String message() {
    return isAuthorRestricted
        ? RESTRICTED_AUTHOR
        : "the document shows a part of a transaction, but the transaction's write to another"
            + " document has not arrived; sync with the device that has written the transaction,"
            + " or with a device that has all of its documents";
  }
}
