package dev.pleach.replica;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import java.util.Optional;

/**
 * Something that went wrong in the background, where no call could fail with it.
 *
 * @param kind what went wrong
 * @param peer with whom, if that is known
 * @param direction which way blocks were going: {@link Direction#BOTH} if either, or neither
 * @param scope the scope concerned, if that is known
 * @param document the document concerned, if that is known
 * @param message for people; its words may change
 * @param cause what was thrown, if anything was
 * @param count how many blocks were rejected, or how many problems were missed; else 1
 */
public record Problem(
    Kind kind,
    Optional<PeerId> peer,
    Direction direction,
    Optional<ScopeId> scope,
    Optional<DocumentId> document,
    String message,
    Optional<Throwable> cause,
    long count) {
  /** The kinds of problems; later releases may add some. */
  public enum Kind {
    /** Blocks were not taken: here ({@link Direction#PULL}), or by a peer that said so. */
    BLOCKS_REJECTED,
    /** A peer did something else that an honest one would not, or not so often. */
    RULE_BROKEN,
    /** The exchange of a document came to nothing; it is tried again. */
    EXCHANGE_FAILED,
    /** A dial of a replicator failed; it is tried again. */
    DIAL_FAILED,
    /** The store failed to write, or to read for a peer. */
    STORE_FAILED,
    /** Stored blocks of a document cannot be read; it is left out until a peer sends them. */
    DOCUMENT_DAMAGED,
    /** A storage cannot be used; it is tried again. */
    STORAGE_FAILED,
    /** Writes of this device in a document do not count: its right to write was taken. */
    WRITES_UNCOUNTED,
    /** The listener was too slow, and is not told of so many problems. */
    MISSED
  }

  /** Returns a problem of which nothing else is known. */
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

  /** Returns this problem with a peer. */
  public Problem withPeer(PeerId other, Direction way) {
    return new Problem(kind, Optional.of(other), way, scope, document, message, cause, count);
  }

  /** Returns this problem about a document. */
  public Problem withDocument(ScopeId in, DocumentId about) {
    return new Problem(
        kind, peer, direction, Optional.of(in), Optional.of(about), message, cause, count);
  }

  /** Returns this problem with a cause. */
  public Problem withCause(Throwable thrown) {
    return new Problem(kind, peer, direction, scope, document, message, Optional.of(thrown), count);
  }

  /** Returns this problem with another count. */
  public Problem withCount(long other) {
    return new Problem(kind, peer, direction, scope, document, message, cause, other);
  }
}
