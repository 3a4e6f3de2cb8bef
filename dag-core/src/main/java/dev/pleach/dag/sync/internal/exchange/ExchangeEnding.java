package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.Cid;
import dev.pleach.dag.sync.ErrorCode;
import dev.pleach.dag.sync.Heads;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.PackedItems;
import dev.pleach.dag.sync.internal.exchange.ExchangeRecord.State;
import java.util.List;
import java.util.Optional;

/** Finds out that an exchange has everything, and tells the other side so. */
final class ExchangeEnding {
  private static final int NEEDS_IN_VAIN_MAX = 2;
  private static final int DIGESTS_PER_NEED = 8_000;

  /** Packs that are acknowledged together while more are to come; their credit comes sooner. */
  private static final int PACKS_PER_ACK = 64;

  private final ExchangeRecord record;

  /** True once the other side knows that packs come: then DONE may overtake them. */
  private boolean isAwaited;

  /** True once this side has said that it has everything it asked for, and once the peer has. */
  private boolean isDoneSent;

  private boolean isDoneReceived;

  /** Single blocks asked for in a row without any becoming durable. */
  private int needsInVain;

  ExchangeEnding(ExchangeRecord record) {
    this.record = record;
  }

  /** A new number begins. */
  void reset() {
    isAwaited = false;
    isDoneSent = false;
    isDoneReceived = false;
  }

  /** The other side is told that packs come. */
  void packsAnnounced() {
    isAwaited = true;
  }

  /** Blocks became durable, so what was asked for was not asked in vain. */
  void blocksCame() {
    needsInVain = 0;
  }

  boolean isDoneReceived() {
    return isDoneReceived;
  }

  /** The other side asks for more. */
  void peerNeedsMore() {
    isDoneReceived = false;
  }

  /** This side asks for more. */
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

  /**
   * Ends the exchange, asks for what is missing, or does nothing because something is under way.
   */
  void advance() {
    boolean isMoving = record.state == State.TRANSFER || record.state == State.REPAIR;
    if (!isMoving && !(record.state == State.OPENED && isDoneReceived)) {
      return;
    }
    // A side that takes nothing never says DONE, which would mean that it has the peer's blocks.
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
      // It came again, and some of what is damaged here the peer does not have either.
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

  /** True if the peer has got blocks meanwhile that this exchange was not about. */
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
      record.endWith(
          new ExchangeEffect.Closed(true)); // a fresh look finds more than asking level by level
      return;
    }
    boolean isAlone = isDoneReceived && !record.in.hasArrived(); // who sent nothing has closed
    if (isAlone || needsInVain == NEEDS_IN_VAIN_MAX) {
      record.fail(ErrorCode.LIMIT, true, "announced blocks that it does not send");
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
   * All that was asked for is durable and all announced heads are known; own packs may still be on
   * their way. Heads that the other side can find out by itself are not said.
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

  /** Says how much is durable; heads are left to DONE. */
  void ack() {
    if (record.isOpen() && record.here.takes() && !isDoneSent && record.in.durableBelow() > 0) {
      PackedItems unsaid = PackedItems.none(PackedItems.DIGEST_BYTES);
      record.send(new Message.Ack(record.xid, record.in.acking(), Optional.of(unsaid)));
    }
  }
}
