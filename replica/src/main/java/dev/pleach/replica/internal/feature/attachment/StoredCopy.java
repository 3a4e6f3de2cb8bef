package dev.pleach.replica.internal.feature.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import java.util.Optional;

/**
 * A stored attachment that this device deletes only with a receipt.
 *
 * @param document a document of the scope that references the attachment; empty on a host that
 *     cannot read the documents
 * @param mayBeOnlyCopy true if this device has added or accepted the attachment
 * @param mayBeUnreferenced true if this device cannot tell whether the reference has been purged
 */
public record StoredCopy(
    LocalAttachment attachment,
    ScopeId scope,
    Optional<DocumentId> document,
    boolean mayBeOnlyCopy,
    boolean mayBeUnreferenced) {
  public Digest id() {
    return attachment.id();
  }
}
