package dev.pleach.test.model;

/**
 * Lists every case in which the tester accepts that a write is missing. Each constant quotes its
 * sentence in docs/explanation/guarantees.md. The sequential law has no exemption.
 */
enum Exemption {
  ONLY_COPY("Data on a single device is lost with that device"),
  ERASED("An erasure also removes the concurrent edits of the document."),

  REVOKED_ERASURE(
      "If an erasure is revoked, the document returns without the writes whose last copy the erasure has deleted, and without a later edit until its author has synced."),
  PURGED(
      "A concurrent edit or undo cannot bring back a purged value, and the device reports the document."),
  REVOKED_PURGE(
      "A write that exists only in a revoked purge is hidden, and the device reports the document."),
  REVOKED("A removal or demotion revokes the writes that the deciding device had not received."),

  CUTOFF("A removed member's write can be hidden until the member's later writes arrive."),
  NO_KEY("A device cannot show a write whose key the device has not received."),
  WAITING("A document shows its earlier state while a part of a transaction is missing."),
  SPLIT(
      "A peer shows a part of a transaction if the other parts are lost, erased, or not synced by the peer or its sources."),
  SPLIT_BY_DECISION(
      "A device that cannot wait for a revoked part shows the other parts, and reports the transaction."),
  CONFLICT("A write to a field replaces all conflicting values that its device has received."),
  TREE_NODE("Deleting a tree node also deletes the nodes that were placed in the node."),
  ATTACHMENT("Undo does not restore the bytes of a purged attachment.");

  final String sentence;

  Exemption(String sentence) {
    this.sentence = sentence;
  }

  /** Returns the condition. The call lets a reader find each use of an exemption. */
  boolean covers(boolean condition) {
    return condition;
  }
}
