package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.Cid;
import dev.pleach.dag.sync.ErrorCode;
import dev.pleach.dag.sync.Heads;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.PackedItems;
import dev.pleach.dag.sync.internal.exchange.ExchangeRecord.State;
import java.util.List;
import java.util.Optional;

/**
 * Detects that an exchange is complete, requests blocks that are still missing, and handles ACK and
 * DONE.
 */
final class ExchangeEnding {
  private static final int NEEDS_IN_VAIN_MAX = 2;
  private static final int DIGESTS_PER_NEED = 8_000;

  /** The number of packs that one ACK covers while more are expected. Credit is returned sooner. */
  private static final int PACKS_PER_ACK = 64;

  private final ExchangeRecord record;

  /** True once the peer knows that packs will follow. DONE may then overtake the packs. */
  private boolean isAwaited;

  /** True once this side has sent DONE, and once the peer has, respectively. */
  private boolean isDoneSent;

  private boolean isDoneReceived;

  /** The number of consecutive NEED messages that made no block durable. */
  private int needsInVain;

  ExchangeEnding(ExchangeRecord record) {
    this.record = record;
  }

  /** Resets the state for a new exchange id. */
  void reset() {
    isAwaited = false;
    isDoneSent = false;
    isDoneReceived = false;
  }

  /** Records that the peer is notified that packs will follow. */
  void packsAnnounced() {
    isAwaited = true;
  }

  /** Records that blocks became durable, so the last request was successful. */
  void blocksCame() {
    needsInVain = 0;
  }

  boolean isDoneReceived() {
    return isDoneReceived;
  }

  /** Records that the peer requests more blocks, which revokes its DONE. */
  void peerNeedsMore() {
    isDoneReceived = false;
  }

  /** Records that this side requests more blocks, which revokes its DONE. */
  void needsMore() {
    isDoneSent = false;
  }

  void ack(Message.Ack ack, long now) {
    if (ack.xid() != record.xid) {
      return;
    }
    if (record.out.acked(ack.packs())) {
      record.setup.timers().progress(now);
    }
    if (ack.heads().isEmpty()) {
      record.heads.heardOurs();
    } else if (!ack.heads().get().isEmpty() && ack.heads().get().isAscending()) {
      record.heads.heard(new Heads(ack.heads().get().size(), ack.heads().get()));
    }
    advance();
  }

  void done(Message.Done done) {
    if (done.xid() != record.xid || record.state == State.COLLECTING) {
      return;
    }
    record.theirBlocks = done.blocks();
    record.heads.heardIn(done);
    isDoneReceived = true;
    record.promiseIsKnown();
    advance();
  }

  /** Ends the exchange, requests missing blocks, or does nothing if work is still in progress. */
  void advance() {
    boolean isMoving = record.state == State.TRANSFER || record.state == State.REPAIR;
    if (!isMoving && !(record.state == State.OPENED && isDoneReceived)) {
      return;
    }
    // A side that accepts no blocks never sends DONE, which would mean that it has the peer's
    // blocks.
    if (!record.here.takes()) {
      if (isDoneReceived) {
        record.withdraw();
      }
      return;
    }
    if (isDoneReceived) {
      record.out.dismissed();
    }
    if (isDoneReceived && record.state == State.OPENED) {
      record.in.giveUp();
    }
    if (!record.in.isSatisfied() || record.out.isHeld()) {
      return;
    }
    if (record.here.isUnreadable()) {
      // The document was received again, but the peer also lacks some of the corrupt blocks.
      record.withdraw();
      return;
    }
    List<Cid> missing = missing();
    if (!missing.isEmpty()) {
      askFor(missing);
      return;
    }
    record
        .heads
        .promise()
        .ifPresent(theirs -> record.here.coverage().pulled(record.here.id(), theirs));
    if (record.out.hasWithheld()) {
      record.withdraw();
      return;
    }
    if (!isDoneSent && (isAwaited || !record.out.isOwing())) {
      sendDone();
    }
    if (record.out.isDone()) {
      record.endWith(new ExchangeEffect.Closed(hasMoved()));
    }
  }

  /** Returns true if the peer has meanwhile gained blocks that this exchange did not cover. */
  private boolean hasMoved() {
    List<Cid> announced = record.heads.theirListed();
    return isDoneReceived && !record.here.missing(List.of(), announced, 1).isEmpty();
  }

  private List<Cid> missing() {
    List<Cid> announced =
        record.state == State.OPENED ? record.heads.theirListed() : record.heads.promised();
    return record.here.missing(record.in.missing(), announced, DIGESTS_PER_NEED);
  }

  private void askFor(List<Cid> missing) {
    if (isDoneReceived && record.in.added() > 0) {
      // A new exchange finds more blocks than requesting them level by level.
      record.endWith(new ExchangeEffect.Closed(true));
      return;
    }
    // A peer that sent DONE but no packs has closed the exchange.
    boolean isAlone = isDoneReceived && !record.in.hasArrived();
    if (isAlone || needsInVain == NEEDS_IN_VAIN_MAX) {
      record.fail(ErrorCode.LIMIT, true, "announced blocks but did not send them");
      return;
    }
    needsInVain++;
    record.in.missingAskedFor();
    record.state = State.REPAIR;
    PackedItems digests = PackedItems.ofDigests(missing.stream().map(Cid::digest).toList());
    ask(Repair.need(record.xid, digests, PackedItems.none(PackedItems.TIP_BYTES), List.of()));
  }

  void ask(Message.Need need) {
    record.in.expect();
    isDoneSent = false;
    record.send(need);
  }

  // ---- heads ----

  /**
   * Sends DONE, which means that all requested blocks are durable and all announced heads are
   * known. Local packs may still be in transit. Heads that the peer can derive are omitted.
   */
  void sendDone() {
    long blocks = record.here.blockCount();
    boolean isUnion = record.here.found().filter(record.heads::isUnion).isPresent();
    Heads mine = record.heads.announce(record.here.heads(), blocks);
    boolean isUnsaid = isUnion || record.heads.areTheirs(mine);
    Optional<Heads> said = isUnsaid ? Optional.empty() : Optional.of(mine);
    record.send(new Message.Done(record.xid, mine.count(), said, blocks));
    isDoneSent = true;
  }

  void ackIfDue() {
    if (record.in.unacked() >= PACKS_PER_ACK) {
      ack();
    }
  }

  /** Sends an ACK for the durable packs. The heads are left to DONE. */
  void ack() {
    if (record.isOpen() && record.here.takes() && !isDoneSent && record.in.durableBelow() > 0) {
      PackedItems unsaid = PackedItems.none(PackedItems.DIGEST_BYTES);
      record.send(new Message.Ack(record.xid, record.in.acking(), Optional.of(unsaid)));
    }
  }
}
