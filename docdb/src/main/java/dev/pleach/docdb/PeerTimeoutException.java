package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.JsonText;

/**
 * Thrown when a call names a document that a {@linkplain Subscriptions partial collection} lacks,
 * and a connected peer does not answer or disconnects. The document may exist. The call has changed
 * nothing, and can be repeated.
 */
public final class PeerTimeoutException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /** Creates an exception whose message names the document and the remedy. */
  public PeerTimeoutException(String collection, Value id) {
    super(
        "document "
            + JsonText.abbreviated(id)
            + " of '"
            + collection
            + "' is not on this device, and a connected peer did not answer; nothing was changed,"
            + " so repeat the call when the connection works, or subscribe to the document");
  }
}
