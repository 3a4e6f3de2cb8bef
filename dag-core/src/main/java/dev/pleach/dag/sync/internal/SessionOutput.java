package dev.pleach.dag.sync.internal;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.FaultCause;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Frontier;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/** An action or a notification that a {@link PeerSession} emits to its driver. */
public sealed interface SessionOutput {

  /**
   * Instructs the driver to send a frame to the peer.
   *
   * @param frame a complete frame within the frame size of the session; the driver takes ownership
   *     of the array
   */
  @SuppressWarnings("ArrayRecordComponent") // passed to the driver, never compared
  record Send(byte[] frame) implements SessionOutput {}

  /**
   * Instructs the driver to validate and store blocks, and then to call {@link PeerSession#stored}.
   */
  record Deliver(Delivery delivery) implements SessionOutput {}

  /**
   * Instructs the driver to call {@link PeerSession#tick} no later than the given time. Replaces
   * every earlier {@code WakeAt}.
   *
   * @param nanos the time, on the same clock as the inputs of the session
   */
  record WakeAt(long nanos) implements SessionOutput {}

  /**
   * Reports which scopes are shared with the peer. Emitted again whenever the set changes; above
   * 1,024 scopes, only when the size has changed by a sixteenth.
   *
   * @param shared the scopes that both sides have joined; requests for other scopes are answered
   *     with DENIED
   */
  record PeerScopes(Set<ScopeId> shared) implements SessionOutput {
    /** Copies the set. */
    public PeerScopes {
      shared = Set.copyOf(shared);
    }
  }

  /**
   * Reports that the peer durably stores the same documents in the same states as this side. If
   * blocks are not transferred in both directions ({@link PeerSession#flow}), reports that the
   * receiving side has everything that the other side has.
   */
  record ScopeInSync(ScopeId scope) implements SessionOutput {}

  /**
   * Reports that the peer durably stores exactly the same blocks of a document as this side.
   *
   * @param document the document
   * @param heads the heads that both sides have
   */
  record DocumentInSync(DocumentId document, Frontier heads) implements SessionOutput {}

  /**
   * Reports that blocks arrived for a document with an open exchange, for progress displays.
   *
   * @param document the document
   * @param blocksReceived the number of blocks stored so far
   * @param blocksExpected the number of outstanding blocks according to the peer, at least 0; only
   *     a hint for display
   */
  record Progress(DocumentId document, long blocksReceived, long blocksExpected)
      implements SessionOutput {}

  /**
   * Reports that the exchange of a document ended without reaching equality and will be retried.
   *
   * @param document the document
   * @param code the reason for the failure
   * @param retryAtNanos the earliest time of the retry
   */
  record ExchangeFailed(DocumentId document, ErrorCode code, long retryAtNanos)
      implements SessionOutput {}

  /**
   * Reports behaviour that an honest peer never exhibits, or does not exhibit this often.
   *
   * @param severity the certainty that the peer misbehaves
   * @param cause the category of the behaviour
   * @param reason a description that is suitable for a log line
   */
  record PeerFault(Severity severity, FaultCause cause, String reason) implements SessionOutput {}

  /**
   * Reports that the peer has named scopes that the session's view does not offer ({@link
   * ReplicaView#scopesOnRequest}). The driver should add those that exist locally to the view and
   * call {@link PeerSession#scopesChanged}. The remaining scopes are reported again in each round.
   *
   * @param nonce the nonce from which the peer derives its {@linkplain
   *     dev.pleach.dag.ScopeSecret#tag tags}
   * @param hints maps the first 8 bytes of each tag to the first 2 bytes of the scope id, if the
   *     peer sent them
   */
  record ScopesNamed(Sum128 nonce, Map<Long, OptionalInt> hints) implements SessionOutput {
    /** Copies the map. */
    public ScopesNamed {
      hints = Map.copyOf(hints);
    }
  }

  /**
   * Reports that the peer has too many scopes to name them. The driver should add all scopes to the
   * view and call {@link PeerSession#scopesChanged}.
   */
  record AllScopesWanted() implements SessionOutput {}

  /**
   * Passes on the untrusted bytes that the peer's driver has given to {@link
   * PeerSession#subscribe}.
   */
  record Subscribed(ScopeId scope, Value.ByteString body) implements SessionOutput {}

  /**
   * Reports that the peer uses another protocol level, which is no fault. The session ignores the
   * peer from now on, and emits {@link Close} once the peer has had time to read the local HELLO.
   *
   * @param level the unverified level of the peer, which differs from {@link Message#LEVEL}
   */
  record OtherLevel(long level) implements SessionOutput {}

  /**
   * Reports that the peer has answered with ERR UNSUPPORTED.
   *
   * @param text the peer's untrusted description of what the peer does not support
   */
  record Unsupported(String text) implements SessionOutput {}

  /** Instructs the driver to close the connection. No output follows. */
  record Close(String reason) implements SessionOutput {}

  /** The certainty with which a fault indicates a misbehaving peer. */
  enum Severity {
    /** Message loss or bad timing can also cause the fault, so it matters only if it repeats. */
    MINOR,
    /** No honest peer of any version causes the fault. */
    GRAVE
  }
}
