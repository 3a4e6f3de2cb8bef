package dev.pleach.replica.internal.peers;

import dev.pleach.dag.sync.DeliveryResult;
import dev.pleach.dag.sync.ErrorCode;
import dev.pleach.dag.sync.SessionOutput;
import dev.pleach.port.PeerId;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Direction;
import dev.pleach.replica.Problem;
import dev.pleach.replica.internal.scope.StoredReplica;

/**
 * Reports each failure on a connection as exactly one {@link Problem}. Must be used only on the
 * engine thread.
 */
final class LinkProblemReporter {
  private final PeerId peer;
  private final StoredReplica replica;

  /**
   * The reason of the last block rejection. The block receiver has already reported it, and the
   * session repeats it as a fault.
   */
  private String lastRejection = "";

  /** True if an exchange is about to fail because of a fault that has already been reported. */
  private boolean isFailureReported;

  LinkProblemReporter(PeerId peer, StoredReplica replica) {
    this.peer = peer;
    this.replica = replica;
  }

  void onStored(DeliveryResult result) {
    if (!result.rejections().isEmpty()) {
      lastRejection = result.rejections().get(0).reason();
    }
  }

  void onOutput(SessionOutput output) {
    if (output instanceof SessionOutput.PeerFault fault) {
      reportFault(fault);
    } else if (output instanceof SessionOutput.ExchangeFailed failed && !isFailureReported) {
      reportFailedExchange(failed);
    }
    isFailureReported =
        output instanceof SessionOutput.PeerFault fault
            && fault.severity() == SessionOutput.Severity.GRAVE;
  }

  void reportFault(SessionOutput.PeerFault fault) {
    if (!fault.reason().equals(lastRejection)) {
      report(
          Problem.of(Problem.Kind.RULE_BROKEN, fault.cause() + ": " + fault.reason())
              .withPeer(peer, Direction.PULL));
    }
  }

  private void reportFailedExchange(SessionOutput.ExchangeFailed failed) {
    Problem problem =
        failed.code() == ErrorCode.GARBAGE
            ? Problem.of(Problem.Kind.BLOCKS_REJECTED, "the peer rejects blocks from this replica")
                .withPeer(peer, Direction.PUSH)
            : Problem.of(Problem.Kind.EXCHANGE_FAILED, "an exchange ended with " + failed.code())
                .withPeer(peer, Direction.BOTH);
    report(
        replica
            .scopeOf(failed.document())
            .map(scope -> problem.withDocument(scope.id(), failed.document()))
            .orElse(problem));
  }

  void reportStoreFailure(StoreException cause) {
    report(
        Problem.of(Problem.Kind.STORE_FAILED, String.valueOf(cause.getMessage()))
            .withPeer(peer, Direction.BOTH)
            .withCause(cause));
  }

  private void report(Problem problem) {
    replica.events().report(problem);
  }
}
