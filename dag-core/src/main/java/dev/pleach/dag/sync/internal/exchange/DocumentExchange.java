package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.sync.BlockHeader;
import dev.pleach.dag.sync.DeliveryResult;
import dev.pleach.dag.sync.DocumentView;
import dev.pleach.dag.sync.ErrorCode;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.PackRecord;
import dev.pleach.dag.sync.UnreadableDocumentException;
import dev.pleach.dag.sync.internal.exchange.ExchangeRecord.State;
import dev.pleach.dag.sync.internal.pack.Chains;
import dev.pleach.dag.sync.internal.pack.PackBody;
import dev.pleach.dag.sync.internal.session.BulkSource;
import dev.pleach.dag.sync.internal.session.Exchange;
import dev.pleach.dag.sync.internal.session.ExchangeCredit;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;
import java.util.List;
import java.util.Optional;

/**
 * The state machine that syncs one document with one peer. This is level 1 of the protocol; level 2
 * compares scopes.
 *
 * <p>The tips of a document determine its set of blocks, so the sides compare tips instead of
 * blocks. The initiator sends its heads and tips. The responder determines immediately that both
 * sides are equal, that the initiator is only behind, or which blocks each side lacks. Each side
 * then sends its blocks as one stream of topologically ordered packs. Forked authors need one more
 * round, in which both sides advertise all their blocks of the author.
 *
 * <p>Each step takes one event and returns effects. Packs and further list parts are not effects.
 * The session pulls them ({@link #hasBulk}, {@link #nextBulk}) when credit and fair scheduling
 * allow, so no block is read before it can be sent. The state is not durable: a side that loses it
 * reopens the exchange with its current heads.
 */
public final class DocumentExchange implements Exchange, BulkSource {
  /** The memory use of an exchange in bytes, excluding the data to send. */
  private static final long EXCHANGE_BYTES = 2_048;

  /** The memory use of the send plan, in bytes, above which further requests are deferred. */
  private static final long PLANNED_BYTES_MAX = 1 << 20;

  private final ExchangeRecord record;
  private final ExchangeEnding ending;
  private final ExchangeRepair repair;
  private final TipComparison tips;
  private boolean isUnreadable;

  public DocumentExchange(ExchangeSetup setup) {
    record = new ExchangeRecord(setup);
    ending = new ExchangeEnding(record);
    repair = new ExchangeRepair(record, ending);
    tips = new TipComparison(record, ending, repair);
  }

  // ---- queries of the session ----

  public DocumentId document() {
    return record.here.id();
  }

  /** Returns true while the local DOC_OPEN waits for its answer. */
  public boolean isOpening() {
    return record.state == State.OPENED;
  }

  @Override
  public long xid() {
    return record.xid;
  }

  @Override
  public ExchangeCredit credit() {
    return record.credit;
  }

  public long deadline() {
    return record.setup.timers().deadline();
  }

  public long blocksReceived() {
    return record.in.added();
  }

  /** Returns the heads that both sides have announced. Called after the exchange has ended. */
  public AnnouncedHeads endedHeads() {
    record.heads.forgetLists();
    return record.heads;
  }

  /** Returns the approximate memory use of the open exchange in bytes. */
  public long bytes() {
    return EXCHANGE_BYTES + tips.bytes() + record.out.bytes();
  }

  /** Returns true if the send backlog is so large that further requests must be deferred. */
  public boolean isFull() {
    return record.out.bytes() > PLANNED_BYTES_MAX && !record.out.isHeld();
  }

  /** Returns the number of blocks that the peer claims to have beyond the local block count. */
  public long blocksExpected() {
    return Math.max(0, record.theirBlocks - record.here.blockCount());
  }

  /**
   * Returns true while live pushes of this document must wait. They wait while the peer's missing
   * blocks are still being determined, or while blocks that a push may depend on are unsent.
   */
  public boolean holdsPushes() {
    return record.state == State.OPENED
        || record.state == State.COLLECTING
        || (record.isOpen() && record.out.isOwing());
  }

  /** Records that blocks became durable that were not in the packs of the exchange. */
  public void grewBeside(int blocks) {
    if (blocks > 0) {
      record.heads.receivedElsewhere();
    }
  }

  /** Returns true if this exchange sends the block. */
  public boolean covers(BlockHeader block) {
    return record.out.covers(block);
  }

  private void reset(long xid, boolean isOwn, Optional<Message.Intro> intro) {
    record.reset(xid, isOwn, intro);
    ending.reset();
    repair.reset();
    tips.reset(false);
  }

  // ---- events ----

  /** Opens the exchange with the current heads. */
  public List<ExchangeEffect> open(long now) {
    reset(record.setup.xids().getAsLong(), true, Optional.empty());
    if (record.here.isAbsent()) {
      return record.close();
    }
    DocumentView view = record.here.view();
    record.state = State.OPENED;
    record.setup.timers().begin(now);
    tips.open(view);
    return record.drain();
  }

  /** Pushes a document that the peer is known to lack. */
  public List<ExchangeEffect> pushAll(Message.Intro intro, long now) {
    reset(record.setup.xids().getAsLong(), true, Optional.of(intro));
    DocumentView view = record.here.view();
    record.state = State.TRANSFER;
    record.setup.timers().begin(now);
    record.heads.beginsWith(view);
    record.out.send(view, Chains.above(view, view.tips(), List.of()));
    return record.drain();
  }

  /** Starts receiving a locally unknown document that the peer pushes under its own exchange id. */
  public void receiveAll(long theirXid, long now) {
    reset(theirXid, false, Optional.empty());
    record.state = State.TRANSFER;
    record.setup.timers().begin(now);
    record.in.expect();
  }

  @Override
  public void granted(long now) {
    record.setup.timers().progress(now); // credit is returned for blocks that are durable
    record.setup.timers().heard(now, isOnlySending());
  }

  /** Handles a message of this exchange, or a DOC_OPEN for its document. */
  public List<ExchangeEffect> message(Message message, long now) {
    if (record.isGone()) {
      record.send(new Message.Reset(record.xid, ErrorCode.NO_DOC.number()));
      return record.close();
    }
    switch (message.type()) {
      case 16 -> docOpen((Message.DocOpen) message, now);
      case 17 -> tips.docMore((Message.DocMore) message);
      case 18 -> tips.docSymbols((Message.DocSymbols) message);
      case 19 -> tips.docList((Message.DocList) message);
      case 20 -> tips.docDelta((Message.DocDelta) message);
      case 21 -> pack((Message.Pack) message, now);
      case 22 -> repair.need((Message.Need) message);
      case 23 -> ending.ack((Message.Ack) message, now);
      case 24 -> ending.done((Message.Done) message);
      default ->
          record.fail(ErrorCode.UNSUPPORTED, false, "unsupported message type " + message.type());
    }
    record.setup.timers().heard(now, isOnlySending());
    return record.drain();
  }

  /** Handles a RESET from the peer. */
  public List<ExchangeEffect> wasReset(long code) {
    ErrorCode known = ErrorCode.of(code).orElse(ErrorCode.UNSUPPORTED);
    if (known == ErrorCode.SUPERSEDED || known == ErrorCode.NO_DOC) {
      return record.close();
    }
    if (known == ErrorCode.UNSUPPORTED && repair.isForkSketched()) {
      record.setup.sketches().forksAreNotRead(); // an earlier release; list a sample next time
    }
    record.endWith(new ExchangeEffect.Failed(known, false, "reset by the peer: " + known));
    return record.drain();
  }

  /** Closes the exchange because this side no longer syncs the document. */
  public List<ExchangeEffect> drop() {
    return record.close();
  }

  /** Closes the exchange of an unreadable document, which is reported to the peer as absent. */
  public List<ExchangeEffect> unreadable() {
    record.effects.clear();
    isUnreadable = false;
    record.send(new Message.Reset(record.xid, ErrorCode.NO_DOC.number()));
    return record.close();
  }

  /** Returns true if the document turned out to be unreadable while a pack was built. */
  public boolean isUnreadable() {
    return isUnreadable && record.isOpen();
  }

  /**
   * Makes the exchange also wait for blocks that arrived outside its packs and are being stored.
   */
  public void awaitsStray() {
    record.in.strayArrived();
  }

  /**
   * Handles the result of storing a pack, or of storing blocks that arrived outside the exchange
   * ({@code pack} is -1).
   */
  public List<ExchangeEffect> stored(long ofXid, long pack, DeliveryResult result, long now) {
    if (!record.isOpen()) {
      return record.drain();
    }
    if (result.added() > 0) {
      ending.blocksCame();
      record.setup.timers().progress(now);
    }
    boolean isOfLedger = pack >= 0 && ofXid == record.xid;
    if (isOfLedger) {
      record.in.durable(pack, result.added());
    } else {
      record.in.strayStored(result.added());
      grewBeside(result.added());
    }
    record.in.missing(result.missing());
    if (result.isRefused()) {
      record.fail(ErrorCode.BUSY, false, "the blocks could not be stored locally");
    } else if (result.rejections().stream().anyMatch(one -> one.isSendersFault())) {
      record.fail(ErrorCode.GARBAGE, true, result.rejections().get(0).reason());
    } else {
      ending.advance();
      ending.ackIfDue();
    }
    record.setup.timers().activity(now, isOnlySending());
    return record.drain();
  }

  /**
   * Handles the passage of time. {@code isBusy} is true if the connection itself causes the delay.
   */
  public List<ExchangeEffect> tick(long now, boolean isBusy) {
    ExchangeTimers timers = record.setup.timers();
    if (!record.isOpen() || now < timers.deadline()) {
      return record.drain();
    }
    if (record.in.isWaitingForStore() || (isBusy && !timers.isStale(now))) {
      timers.activity(now, isOnlySending());
      return record.drain();
    }
    if (!timers.tryAgain(now)) {
      record.fail(ErrorCode.LIMIT, false, "no progress");
      return record.drain();
    }
    return record.here.isAbsent() ? record.close() : open(now);
  }

  private boolean isOnlySending() {
    boolean isMoving = record.state == State.TRANSFER || record.state == State.REPAIR;
    return isMoving && record.in.isSatisfied() && !record.out.isHeld() && !record.out.isDone();
  }

  // ---- bulk messages, pulled by the session ----

  @Override
  public boolean hasBulk() {
    boolean isOwing = record.isOpen() && (tips.hasMore() || record.out.hasPack());
    return isOwing
        && !isUnreadable
        && record.credit.isOpen()
        && !record.isGone(); // the last check costs a lookup
  }

  @Override
  public Optional<ExchangeCredit> bulkCredit() {
    return Optional.of(record.credit);
  }

  @Override
  public Optional<Message> nextBulk(long now) {
    Optional<Message> next = tips.hasMore() ? Optional.of(tips.next()) : nextPack();
    record.setup.timers().activity(now, isOnlySending());
    return next;
  }

  private Optional<Message> nextPack() {
    try {
      Optional<Message> pack =
          Optional.of(record.out.next(record.here.view(), record.xid, record.setup.packs().get()));
      if (record.out.hasVouchers()) {
        record.heads.sentVouchers();
      }
      return pack;
    } catch (UnreadableDocumentException e) {
      isUnreadable = true;
      return Optional.empty();
    }
  }

  // ---- opening and answering ----

  private void docOpen(Message.DocOpen open, long now) {
    boolean isSwap = record.isOpen() && open.xid() == record.xid;
    if (isSwap && (!record.isOpener || record.state != State.OPENED)) {
      return; // a duplicate
    }
    if (!isSwap && record.state == State.OPENED && record.setup.isSelfSmaller()) {
      record.send(new Message.Reset(open.xid(), ErrorCode.SUPERSEDED.number()));
      return;
    }
    ExchangeCredit before = record.credit;
    reset(open.xid(), false, Optional.empty());
    if (isSwap) {
      tips.reset(true);
      record.credit = before;
    }
    record.setup.timers().begin(now);
    record.heads.heardPromised(open.heads());
    record.theirBlocks = open.blocks();
    tips.answer(open);
  }

  // ---- transfer and repair ----

  private void pack(Message.Pack pack, long now) {
    if (!record.here.takes()) {
      passOver(pack, now);
      return;
    }
    Optional<List<PackRecord>> records = recordsOf(pack);
    if (records.isEmpty()) {
      return;
    }
    if (pack.xid() != record.xid) {
      record.in.strayArrived();
      record.effects.add(new ExchangeEffect.Deliver(pack.xid(), -1, records.get()));
      return;
    }
    if (record.state == State.OPENED) {
      record.state = State.TRANSFER;
      record.in.expect();
    }
    take(pack, records.get(), now);
  }

  /**
   * Discards the blocks of a pack because this side accepts none. A pack that directly answers a
   * DOC_OPEN proves that the peer has all local blocks, and more.
   */
  private void passOver(Message.Pack pack, long now) {
    if (pack.xid() == record.xid && record.state == State.OPENED) {
      record.promiseIsKnown();
      record.withdraw();
    } else if (pack.xid() == record.xid) {
      take(pack, List.of(), now);
    }
  }

  private Optional<List<PackRecord>> recordsOf(Message.Pack pack) {
    if (!PackBody.of(pack).isSpoken()) {
      record.fail(ErrorCode.UNSUPPORTED, false, "unsupported pack encoding " + pack.enc());
      return Optional.empty();
    }
    Decoded<List<PackRecord>> records = PackBody.of(pack).read(document());
    records.refusal().ifPresent(reason -> record.fail(ErrorCode.GARBAGE, true, reason));
    return records.value();
  }

  private void take(Message.Pack pack, List<PackRecord> records, long now) {
    if (record.in.isKnown(pack.index())) {
      if (record.in.isDurable(pack.index())) {
        ending.ack();
      }
    } else if (record.in.isTooFarAhead(pack.index())) {
      record.fail(
          ErrorCode.LIMIT, true, "pack " + pack.index() + " is too far ahead of the stored packs");
    } else {
      // A pack that arrives before this side has requested any answers an earlier DOC_OPEN.
      record.in.arrived(pack.index(), pack.last() && record.state != State.COLLECTING);
      record.heads.received(records.size());
      if (record.in.haveLastsCome()) {
        record.out.release(); // the peer requested no block that the paused blocks depend on
      }
      if (records.isEmpty()) {
        record.in.durable(pack.index(), 0);
        record.setup.timers().progress(now);
        ending.advance();
        ending.ackIfDue();
      } else {
        record.effects.add(new ExchangeEffect.Deliver(record.xid, pack.index(), records));
      }
    }
  }
}
