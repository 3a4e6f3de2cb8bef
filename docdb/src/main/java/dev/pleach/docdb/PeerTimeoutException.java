package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.JsonText;

/**
 * Thrown when a call names a document that a {@linkplain Subscriptions partial collection} lacks,
 * and no peer with the whole collection is connected, or the peer does not answer. The document may
 * exist. The write has changed nothing, and can be repeated when a peer is connected. In a bulk
 * write, this exception is one of the {@link BulkWriteException#failures}, and other writes may
 * have taken effect.
 */
public final class PeerTimeoutException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /** Creates an exception whose message names the document and the remedy. */
  public PeerTimeoutException(String collection, Value id) {
    super(message("document " + JsonText.abbreviated(id), collection));
  }

  /** Creates an exception for a write that names no {@code _id}, such as an undo. */
  public PeerTimeoutException(String collection) {
    super(message("a document", collection));
  }

  private static String message(String document, String collection) {
    return document
        + " of '"
        + collection
        + "' is not on this device, and a peer did not answer or is offline; this write was not applied,"
        + " so repeat this write when a peer is connected, or subscribe to the document";
  }
}
