package dev.pleach.replica.internal.kernel.peers;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.FaultCause;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.internal.Delivery;
import dev.pleach.dag.sync.internal.DeliveryResult;
import dev.pleach.dag.sync.internal.ErrorCode;
import dev.pleach.dag.sync.internal.SessionOutput;
import dev.pleach.port.PeerId;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Direction;
import dev.pleach.replica.Problem;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reports the failures on a connection as ongoing problems, and ends the problems of the peer when
 * the documents are in sync. A problem outlasts its connection, so a reconnection does not repeat
 * the report. Must be used only on the engine thread.
 */
final class LinkProblemReporter {
  /** A peer refuses blocks briefly in normal operation, for example until it has the members. */
  private static final Duration REFUSAL_GRACE = Duration.ofMinutes(1);

  /** Exchanges time out on a bad connection, and usually succeed after some retries. */
  private static final Duration FAILURE_GRACE = Duration.ofMinutes(10);

  private final PeerId peer;
  private final StoredReplica replica;

  /**
   * The reason of the last block rejection. The block receiver has already reported it, and the
   * session repeats it as a fault.
   */
  private String lastRejection = "";

  /** The documents of the current deliveries whose refusal the block receiver has reported. */
  private final Set<DocumentId> refusedHere = new HashSet<>();

  /** The scopes in which a quota or the store of the peer has refused blocks. */
  private final Set<ScopeId> fullAtPeer = new HashSet<>();

  /** True if an exchange is about to fail because of a fault that has already been reported. */
  private boolean isFailureReported;

  private boolean hasBrokenRule;
  private boolean hasPeerRefused;

  LinkProblemReporter(PeerId peer, StoredReplica replica) {
    this.peer = peer;
    this.replica = replica;
  }

  void onStored(Delivery delivery, DeliveryResult result) {
    if (!result.rejections().isEmpty()) {
      lastRejection = result.rejections().get(0).reason();
    }
    if (result.isRefused()) {
      refusedHere.add(delivery.document());
    }
  }

  /** Called when the session has handled the results of all deliveries. */
  void afterDeliveries() {
    refusedHere.clear();
  }

  void onPeerFull(ScopeId scope) {
    fullAtPeer.add(scope);
  }

  void onOutput(SessionOutput output) {
    switch (output) {
      case SessionOutput.PeerFault fault -> reportFault(fault);
      case SessionOutput.ExchangeFailed failed -> {
        if (!isFailureReported && !refusedHere.contains(failed.document())) {
          reportFailedExchange(failed);
        }
      }
      case SessionOutput.Unsupported error -> reportUnsupported(error.text());
      case SessionOutput.DocumentInSync same ->
          endProblems(problem -> problem.document().equals(Optional.of(same.document())));
      case SessionOutput.ScopeInSync same -> {
        fullAtPeer.remove(same.scope());
        endProblems(problem -> problem.scope().map(same.scope()::equals).orElse(!hasBrokenRule));
      }
      case SessionOutput.Send _,
          SessionOutput.Deliver _,
          SessionOutput.WakeAt _,
          SessionOutput.PeerScopes _,
          SessionOutput.Progress _,
          SessionOutput.ScopesNamed _,
          SessionOutput.AllScopesWanted _,
          SessionOutput.Subscribed _,
          SessionOutput.OtherLevel _,
          SessionOutput.Close _ -> {}
    }
    isFailureReported =
        output instanceof SessionOutput.PeerFault fault
            && fault.severity() == SessionOutput.Severity.GRAVE;
  }

  /** The text comes from the peer, and must not forge log lines. */
  private void reportUnsupported(String text) {
    String message =
        "the peer does not support a message of this device ("
            + text.replaceAll("\\p{Cntrl}", " ")
            + "). Run the same release on both devices";
    replica
        .events()
        .reportOngoing(
            List.of(peer, SessionOutput.Unsupported.class),
            Problem.of(Problem.Kind.EXCHANGE_FAILED, message).withPeer(peer, Direction.BOTH));
  }

  private void endProblems(Predicate<Problem> isOver) {
    replica.events().endProblems(problem -> concernsSyncWithPeer(problem) && isOver.test(problem));
  }

  private boolean concernsSyncWithPeer(Problem problem) {
    return switch (problem.kind()) {
      // A refusal without a document concerns an attachment, and outlasts the sync of the blocks.
      case BLOCKS_REJECTED, EXCHANGE_FAILED ->
          problem.peer().equals(Optional.of(peer))
              && (problem.direction() != Direction.PULL || problem.document().isPresent());
      // Two devices with the same peer key also sync, so that problem only expires.
      case RULE_BROKEN ->
          problem.peer().equals(Optional.of(peer)) && problem.direction() == Direction.PULL;
      default -> false;
    };
  }

  void reportFault(SessionOutput.PeerFault fault) {
    if (isViolation(fault) && !fault.reason().equals(lastRejection)) {
      hasBrokenRule = true;
      replica
          .events()
          .reportOngoing(
              List.of(peer, fault.cause()),
              Problem.of(Problem.Kind.RULE_BROKEN, fault.cause() + ": " + fault.reason())
                  .withPeer(peer, Direction.PULL));
    }
  }

  /** A slow peer breaks no rule, and neither does a peer that requests refused blocks again. */
  private boolean isViolation(SessionOutput.PeerFault fault) {
    return fault.cause() != FaultCause.STALLING
        && !(fault.cause() == FaultCause.REPETITION && hasPeerRefused);
  }

  private void reportFailedExchange(SessionOutput.ExchangeFailed failed) {
    DocumentId document = failed.document();
    ScopeId scope = replica.scopeOf(document).map(found -> found.id()).orElse(null);
    if (scope == null) {
      return;
    }
    Problem problem =
        Problem.of(Problem.Kind.EXCHANGE_FAILED, describe(failed.code(), scope))
            .withDocument(scope, document);
    if (failed.code() == ErrorCode.GARBAGE) {
      replica
          .events()
          .reportOngoing(
              List.of(peer, document),
              Problem.of(Problem.Kind.BLOCKS_REJECTED, problem.message())
                  .withDocument(scope, document)
                  .withPeer(peer, Direction.PUSH));
    } else {
      boolean isRefusal = failed.code() == ErrorCode.BUSY;
      hasPeerRefused |= isRefusal;
      replica
          .events()
          .reportOngoing(
              List.of(peer, failed.code()),
              problem.withPeer(peer, isRefusal ? Direction.PUSH : Direction.BOTH),
              isRefusal ? REFUSAL_GRACE : FAILURE_GRACE);
    }
  }

  private String describe(ErrorCode code, ScopeId scope) {
    return switch (code) {
      case GARBAGE -> "the peer rejects blocks from this replica";
      case BUSY ->
          fullAtPeer.contains(scope)
              ? "the peer refuses blocks, because its quota or disk is full. Give the peer more"
                  + " space. Erasing or purging data also frees quota"
              : "the peer keeps refusing blocks. The problems of the peer name the reason and the"
                  + " remedy";
      case UNSUPPORTED -> "the peer runs an incompatible release. Upgrade both devices";
      case LIMIT ->
          "the sync of a document keeps timing out or exceeding a limit. Check the connection to"
              + " the peer";
      default -> "the sync of a document keeps failing with " + code + ". Reconnect to the peer";
    };
  }

  void reportStoreFailure(StoreException cause) {
    replica
        .events()
        .report(
            Problem.of(Problem.Kind.STORE_FAILED, String.valueOf(cause.getMessage()))
                .withPeer(peer, Direction.BOTH)
                .withCause(cause));
  }
}
