package dev.pleach.replica.internal.kernel.ingest;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.internal.Delivery;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Direction;
import dev.pleach.replica.Problem;
import dev.pleach.replica.internal.kernel.access.BlockAdmission;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import java.time.Duration;
import java.util.Optional;

/**
 * The reason why this replica does not store delivered blocks yet, although the blocks may be
 * valid. The blocks are delivered again, so most refusals are reported only if they last.
 */
public enum BlockRefusal {
  QUOTA("the quota is full. Raise the quota, or erase or purge data"),
  STORE("the store fails. Free disk space, or repair the store"),
  UNKNOWN_DOCUMENT(
      "the document is unknown here, and the peer has not sent its name. Reconnect to the peer"),
  MEMBER_LOG(
      "they depend on a change of the members that has not arrived or is not accepted. Sync with"
          + " an admin device"),
  PURGE_RECORD(
      "they are purged, and the record of the purge has not arrived. Sync with an admin device"),
  UNADMITTED_JOIN(
      "they belong to a join that no member has admitted, for example because the invite has"
          + " expired. Send the joining device a new invite"),
  INTERNAL_ERROR("their processing fails. Report the exception in the log to Pleach's maintainers");

  private static final Duration GRACE = Duration.ofMinutes(1);

  /** The grace period of a refusal that is only listed, because another report covers it. */
  private static final Duration NEVER = Duration.ofNanos(Long.MAX_VALUE);

  private static final String ATTACHMENT_MESSAGE =
      "this device refuses an attachment, because the quota or the disk is full. Raise the quota, or"
          + " free space";

  /**
   * Identifies a refusal among the ongoing problems.
   *
   * @param subject the source of the blocks, or the member log of the attachment's database
   */
  private record Key(BlockRefusal reason, PeerId from, Object subject) {}

  private final String message;

  BlockRefusal(String reasonAndRemedy) {
    this.message = "this device refuses blocks, because " + reasonAndRemedy;
  }

  /** Records the refusal of a delivery. An import of an archive tells its caller instead. */
  void report(ReplicaEvents events, Delivery delivery, PeerId from, BlockAdmission.Source source) {
    if (source == BlockAdmission.Source.ARCHIVE) {
      return;
    }
    // The status of a remote storage tells which parts of its logs still wait.
    boolean isCovered = this == STORE || source == BlockAdmission.Source.STORAGE;
    events.reportOngoing(
        new Key(this, from, source),
        Problem.of(Problem.Kind.EXCHANGE_FAILED, message)
            .withPeer(from, Direction.PULL)
            .withDocument(delivery.scope(), delivery.document()),
        isCovered ? NEVER : this == QUOTA ? Duration.ZERO : GRACE);
  }

  /**
   * Reports that a host has no room for an attachment of a private database. A call with {@code
   * isRefused} false ends the condition.
   */
  public static void reportAttachment(
      ReplicaEvents events, PeerId from, ScopeId log, boolean isRefused) {
    Key key = new Key(QUOTA, from, log);
    if (isRefused) {
      events.reportOngoing(
          key,
          Problem.of(Problem.Kind.EXCHANGE_FAILED, ATTACHMENT_MESSAGE)
              .withPeer(from, Direction.PULL)
              .withScope(log));
    } else {
      events.endProblem(key);
    }
  }

  /** Returns true if the key of an ongoing problem identifies a refusal for this reason. */
  public boolean isReasonOf(Object key) {
    return key instanceof Key refusal && refusal.reason() == this;
  }

  /** Returns true if a problem is a refusal of incoming blocks of a document. */
  public static boolean concerns(Problem problem, DocumentId document) {
    return problem.kind() == Problem.Kind.EXCHANGE_FAILED
        && problem.direction() == Direction.PULL
        && problem.document().equals(Optional.of(document));
  }
}
