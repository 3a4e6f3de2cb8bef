package dev.pleach.replica;

/** The reason why a document changed on this device. */
public enum ChangeCause {
  /** New blocks were stored, from a local edit or from a peer. */
  COMMITTED,

  /**
   * Stored blocks became visible that had waited for the rest of their transaction. The rest has
   * arrived, the wait has expired, or the document is about to be edited on this device.
   */
  RELEASED,

  /**
   * A peer or an archive supplied the blocks that were corrupt in the store. The change includes
   * all changes that the document has had while it was corrupt.
   */
  REPAIRED,

  /**
   * The document was merged again from its stored blocks. Access rights or keys have changed, or a
   * purge has changed the state.
   */
  REEVALUATED,

  /** The document was erased for all devices, or its history was purged. */
  ERASED,

  /**
   * The document took the place of an erased one. The change's {@code before} is the state of the
   * erased document, and {@code added} is the complete history of the new one.
   */
  REPLACED,

  /**
   * The document was removed from this device only. Subscribers get such a change only in a
   * collection of which this device stores a part.
   */
  DISCARDED
}
