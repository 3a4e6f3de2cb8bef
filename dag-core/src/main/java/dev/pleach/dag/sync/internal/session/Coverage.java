package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.sync.DocumentView;
import dev.pleach.dag.sync.Flow;
import dev.pleach.dag.sync.Heads;
import dev.pleach.dag.sync.ScopeMemory;
import dev.pleach.dag.sync.Sum128;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Whether the receiving side of a scope that flows one way has all that the sending side has. Their
 * digests may differ for ever, so this stands in for equality.
 *
 * <p>One side <i>leads</i>: the receiver, or the sender if the peer knows of no flows. It begins no
 * comparison but has the peer begin, since only who answers sees all that differs. A comparison
 * that leaves nothing to move shows the scope covered. A receiver then says the sender's digest as
 * its own, by which a sender of any release finds the two equal.
 */
public final class Coverage {
  /** Documents that are remembered to differ with nothing to move; more are opened each time. */
  static final int DOCUMENTS_MAX = 65_536;

  private static final int OFFSETS_MAX = 16;

  private final Supplier<Flow> flow;
  private final BooleanSupplier isPeerHeeding;
  private final ScopeMemory memory;

  /** By doc8: the sender's state8 if this side receives, else its number of blocks. */
  private final Map<Long, Long> documents = new LatestMap<>(DOCUMENTS_MAX);

  /**
   * The sender's digest less the receiver's, at times when the scope was covered. Digests are sums,
   * so the same offset means that the same documents differ in the same way, whatever has moved.
   */
  private final Map<Sum128, Boolean> offsets = new LatestMap<>(OFFSETS_MAX);

  /** The sender's digest that was covered last. */
  private Optional<Sum128> covered = Optional.empty();

  /** The receiver's number of documents then; a smaller one means that it has lost some. */
  private long received;

  /** False if the receiver does without documents of the sender, such as those that it erased. */
  private boolean isWhole;

  Coverage(Supplier<Flow> flow, BooleanSupplier isPeerHeeding, ScopeMemory memory) {
    this.flow = flow;
    this.isPeerHeeding = isPeerHeeding;
    this.memory = memory;
  }

  /** Returns that of a scope that flows both ways. */
  public static Coverage twoWay() {
    return new Coverage(() -> Flow.BOTH, () -> false, ScopeMemory.NONE);
  }

  public Flow flow() {
    return flow.get();
  }

  /** True if this side finds out whether the scope is covered. */
  public boolean leads() {
    Flow now = flow();
    return now == Flow.IN || now == Flow.OUT && !isPeerHeeding.getAsBoolean();
  }

  /** The peer has all that was here of a document when it had so many blocks. */
  public void peerHolds(DocumentId document, long blocks) {
    memory.holds(document, blocks);
    if (leads() && flow().sends()) {
      documents.put(document.prefix64(), blocks);
    }
  }

  /** All is here that the peer had of a document in this state. */
  public void pulled(DocumentId document, Heads theirs) {
    if (flow() == Flow.IN) {
      documents.put(document.prefix64(), theirs.state().prefix64());
    }
  }

  /** True if an exchange has shown that nothing is to move in a document that differs. */
  public boolean covers(DocumentView ours, long theirState8) {
    Long known = documents.get(ours.id().prefix64());
    return known != null && known == (flow().sends() ? ours.blockCount() : theirState8);
  }

  /**
   * A comparison has left nothing to move.
   *
   * @param sent the sender's digest when it began
   */
  void found(Sum128 sent, Sum128 receivers, long receiversDocuments, boolean isAll) {
    if (isAll != isWhole) {
      offsets.clear();
    }
    isWhole = isAll;
    note(sent, receivers, receiversDocuments);
  }

  private void note(Sum128 sent, Sum128 receivers, long receiversDocuments) {
    covered = Optional.of(sent);
    received = receiversDocuments;
    offsets.put(sent.minus(receivers), true);
  }

  /** True if the scope is covered, as the two sides stand now. */
  boolean isCovered(Sum128 sent, Sum128 receivers, long receiversDocuments) {
    if (receiversDocuments < received) {
      covered = Optional.empty();
      received = 0;
      offsets.clear();
      documents.clear();
    }
    if (sent.equals(receivers)) {
      found(sent, receivers, receiversDocuments, true);
      return true;
    }
    boolean isCovered =
        covered.equals(Optional.of(sent)) || offsets.containsKey(sent.minus(receivers));
    if (isCovered) {
      note(sent, receivers, receiversDocuments);
    }
    return isCovered;
  }

  boolean isWhole() {
    return isWhole;
  }
}
