package dev.pleach.replica;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import java.util.Optional;

/**
 * A failure in background work, or a consequence of a decision, which no method call could report.
 *
 * @param kind the kind of failure
 * @param peer the peer involved, if known
 * @param direction the direction in which blocks were being sent; {@link Direction#BOTH} if the
 *     failure concerns both directions or neither
 * @param scope the scope involved, if known
 * @param document the document involved, if known
 * @param message a human-readable description, whose wording may change
 * @param cause the exception, if one was thrown
 * @param count the number of rejected blocks, of missed problems or of documents with revoked or
 *     voided writes or erasures; 1 for all other kinds
 * @param member the id of the member whose write, invite, role, removal or rule a decision has
 *     voided
 */
public record Problem(
    Kind kind,
    Optional<PeerId> peer,
    Direction direction,
    Optional<ScopeId> scope,
    Optional<DocumentId> document,
    String message,
    Optional<Throwable> cause,
    long count,
    Optional<String> member) {
  /** Creates a problem without a member. */
  public Problem(
      Kind kind,
      Optional<PeerId> peer,
      Direction direction,
      Optional<ScopeId> scope,
      Optional<DocumentId> document,
      String message,
      Optional<Throwable> cause,
      long count) {
    this(kind, peer, direction, scope, document, message, cause, count, Optional.empty());
  }

  /** The kind of a problem. Later releases may add kinds. */
  public enum Kind {
    /**
     * Blocks were rejected, either by this replica ({@link Direction#PULL}) or by a peer that
     * reported the rejection.
     */
    BLOCKS_REJECTED,
    /**
     * A peer violated the protocol in another way, or did something more often than an honest peer
     * would. A slow or silent peer is not reported.
     */
    RULE_BROKEN,
    /**
     * The sync of a document keeps failing, because this replica ({@link Direction#PULL}) or the
     * peer ({@link Direction#PUSH}) refuses the blocks, or for another reason. The message has the
     * reason and the remedy. The sync is retried, and a failure that an early retry ends is not
     * reported.
     */
    EXCHANGE_FAILED,
    /** A replicator failed to dial its peer. The dial is retried. */
    DIAL_FAILED,
    /** A write to the store failed, or a read on behalf of a peer failed. */
    STORE_FAILED,
    /**
     * Stored blocks of a document are corrupt. The document is unavailable until a peer resends the
     * blocks.
     */
    DOCUMENT_DAMAGED,
    /**
     * A remote storage cannot be used, and the access is retried. Also reports a storage that has
     * lost all its files, such as a renamed folder, which the device has filled again.
     */
    STORAGE_FAILED,
    /**
     * Local writes to a document have no effect, because this device's write access was revoked, or
     * because a concurrent rule forbids the writes.
     */
    WRITES_UNCOUNTED,
    /**
     * The listener was too slow, so problems were dropped. The problem's count is the number of
     * dropped problems. A problem with a cause instead reports that a watch of a collection has
     * lost events and has ended.
     */
    MISSED,

    /**
     * The write rule of this device is missing or differs from the rule that an admin has recorded.
     * This device may show other documents than its peers, and does not purge.
     */
    WRITE_RULE_DIFFERS,

    /**
     * A decision has revoked writes of a member, which {@code acceptWrites} restores. Only admin
     * devices report this kind. For each member and collection, the first 100 problems name one
     * document each, and further problems only count documents.
     */
    MEMBER_WRITES_REVOKED,

    /**
     * A concurrent decision has voided an invite, a join, a role change, a change of rules, a
     * recovery link, or the sign-out of the last owner device. Only admin devices and the device
     * that has made the change report this kind.
     */
    ADMIN_CHANGE_VOIDED,

    /**
     * A concurrent decision has voided the removal of a member or a device, or the cancellation of
     * an invite. <b>The member, device or invite has access again</b>, until an admin repeats the
     * removal. Only admin devices report this kind.
     */
    REMOVAL_VOIDED,

    /**
     * This device shows a part of a transaction whose other parts are revoked, or stay missing
     * although the device syncs their whole collections. The problem names the document of the
     * visible part, and ends when the other parts arrive. An admin restores revoked parts with
     * {@code acceptWrites}.
     */
    TRANSACTION_SPLIT,

    /**
     * A revoked purge hides valid writes of a document. {@code acceptWrites} for the member in the
     * message restores the writes.
     */
    REVOKED_PURGE,

    /**
     * A decision has revoked an erasure, so <b>the erased documents return</b>. Admin devices
     * report each collection, with the member who has erased, until an admin erases the documents
     * again or calls {@code acceptWrites} for that member. {@code revokedWrites} lists the
     * documents.
     *
     * <p>A problem that names a document reports that the document lacks writes. Either the erasure
     * has deleted the writes, or the writes have followed the erasure and wait for their author's
     * device, which is the problem's peer. Such a problem is reported once after each start.
     */
    REVOKED_ERASURE,

    /**
     * A new or changed write rule forbids earlier writes, so documents of a collection have changed
     * on this device. The problem names one document, and its count is the number of documents.
     * Reported only after the first start with that rule.
     */
    WRITES_VOIDED_BY_RULE,
    /**
     * A peer uses another protocol level, so nothing syncs with that peer. The message says which
     * side must upgrade. The problem ends after the upgrade, or when the peer stays away for five
     * minutes. Also reports a remote storage that has logs of a newer level.
     */
    INCOMPATIBLE_PEER
  }

  /** Returns a problem with only a kind and a message. */
  public static Problem of(Kind kind, String message) {
    return new Problem(
        kind,
        Optional.empty(),
        Direction.BOTH,
        Optional.empty(),
        Optional.empty(),
        message,
        Optional.empty(),
        1);
  }

  /** Returns a copy with the given peer and direction. */
  public Problem withPeer(PeerId other, Direction newDirection) {
    return new Problem(
        kind, Optional.of(other), newDirection, scope, document, message, cause, count, member);
  }

  /** Returns a copy with the given scope. */
  public Problem withScope(ScopeId newScope) {
    return new Problem(
        kind, peer, direction, Optional.of(newScope), document, message, cause, count, member);
  }

  /** Returns a copy with the given message. */
  public Problem withMessage(String newMessage) {
    return new Problem(kind, peer, direction, scope, document, newMessage, cause, count, member);
  }

  /** Returns a copy with the given scope and document. */
  public Problem withDocument(ScopeId newScope, DocumentId newDocument) {
    return new Problem(
        kind,
        peer,
        direction,
        Optional.of(newScope),
        Optional.of(newDocument),
        message,
        cause,
        count,
        member);
  }

  /** Returns a copy with the given cause. */
  public Problem withCause(Throwable newCause) {
    return new Problem(
        kind, peer, direction, scope, document, message, Optional.of(newCause), count, member);
  }

  /** Returns a copy with the given count. */
  public Problem withCount(long other) {
    return new Problem(kind, peer, direction, scope, document, message, cause, other, member);
  }
}
