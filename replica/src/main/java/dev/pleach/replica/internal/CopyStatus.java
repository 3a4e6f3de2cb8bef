package dev.pleach.replica.internal;

/**
 * The part of a database that a peer has confirmed.
 *
 * @param documents the number of confirmed documents, including those of the metadata
 * @param attachments the number of confirmed attachments
 * @param hasProgressed true if the peer has received or confirmed anything since the last status
 */
public record CopyStatus(State state, long documents, long attachments, boolean hasProgressed) {
  /** What the peer lacks. A later constant is a more specific reason. */
  public enum State {
    COMPLETE,
    LACKS_ATTACHMENTS,
    LACKS_DOCUMENTS,
    /** The peer is not connected, or does not sync a scope. */
    NOT_SHARED,
    /** The peer does not accept hosted attachments from this node. */
    DENIED,
    /** The quota or the store of the peer has refused data. */
    NO_SPACE
  }
}
