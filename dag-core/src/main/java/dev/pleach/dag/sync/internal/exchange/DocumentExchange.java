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
 * The exchange of one document with one peer: level 1.
 *
 * <p>A document's block set is determined by its tips, so tips are compared, not blocks. The opener
 * shows heads and tips; the answering side sees at once that both are equal, that the opener is
 * merely behind, or what each lacks; then blocks flow in topological packs, each side's in one
 * stream. Forked authors take one more round, in which both sides show all their blocks of the
 * author.
 *
 * <p>A machine: each step takes one event and gives effects. Packs and further list parts are not
 * effects but pulled ({@link #hasBulk}, {@link #nextBulk}), when credit and fairness let them go,
 * so no body is read before its turn. Nothing here is durable; whoever loses it opens anew, with
 * the heads of that moment.
 */
public final class DocumentExchange implements Exchange, BulkSource {
  /** Memory of an exchange besides what it is to send. */
  private static final long EXCHANGE_BYTES = 2_048;

  /** Most bytes held to make packs of before further requests wait. */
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

  // ---- what the session asks ----

  public DocumentId document() {
    return record.here.id();
  }

  /** True while the own opening waits for its answer. */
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

  /** Returns what the two sides have told each other, once the exchange is over. */
  public AnnouncedHeads endedHeads() {
    record.heads.forgetLists();
    return record.heads;
  }

  /** Returns about what is held for the peer as long as the exchange is open. */
  public long bytes() {
    return EXCHANGE_BYTES + tips.bytes() + record.out.bytes();
  }

  /** True if so much is to be sent that what is asked for further must wait for it. */
  public boolean isFull() {
    return record.out.bytes() > PLANNED_BYTES_MAX && !record.out.isHeld();
  }

  /** Blocks that the peer claims to have beyond what is here. */
  public long blocksExpected() {
    return Math.max(0, record.theirBlocks - record.here.blockCount());
  }

  /**
   * True while live pushes of this document must wait: what the peer lacks is still being found
   * out, or blocks that a push may stand on are not sent yet.
   */
  public boolean holdsPushes() {
    return record.state == State.OPENED
        || record.state == State.COLLECTING
        || (record.isOpen() && record.out.isOwing());
  }

  /** Blocks became durable that were not in the packs of the exchange. */
  public void grewBeside(int blocks) {
    if (blocks > 0) {
      record.heads.receivedElsewhere();
    }
  }

  /** True if the block is part of what this exchange sends. */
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

  /** The wish to sync: opens an exchange with the heads of now. */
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

  /** The peer pushes a document that is not known here, under a number of its own. */
  public void receiveAll(long theirXid, long now) {
    reset(theirXid, false, Optional.empty());
    record.state = State.TRANSFER;
    record.setup.timers().begin(now);
    record.in.expect();
  }

  @Override
  public void granted(long now) {
    record.setup.timers().progress(now); // credit comes back for what has become durable
    record.setup.timers().heard(now, isOnlySending());
  }

  /** A message of this exchange, or a DOC_OPEN over its document. */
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
      default -> record.fail(ErrorCode.UNSUPPORTED, false, "message " + message.type());
    }
    record.setup.timers().heard(now, isOnlySending());
    return record.drain();
  }

  /** The peer ended the exchange. */
  public List<ExchangeEffect> wasReset(long code) {
    ErrorCode known = ErrorCode.of(code).orElse(ErrorCode.UNSUPPORTED);
    if (known == ErrorCode.SUPERSEDED || known == ErrorCode.NO_DOC) {
      return record.close();
    }
    if (known == ErrorCode.UNSUPPORTED && repair.isForkSketched()) {
      record.setup.sketches().forksAreNotRead(); // an earlier release: a sample is listed next time
    }
    record.endWith(new ExchangeEffect.Failed(known, false, "reset by the peer: " + known));
    return record.drain();
  }

  /** This side has no more to do with the document. */
  public List<ExchangeEffect> drop() {
    return record.close();
  }

  /** The document cannot be read here: to the peer it is as if it were not here. */
  public List<ExchangeEffect> unreadable() {
    record.effects.clear();
    isUnreadable = false;
    record.send(new Message.Reset(record.xid, ErrorCode.NO_DOC.number()));
    return record.close();
  }

  /** True if that was found out while a pack was made. */
  public boolean isUnreadable() {
    return isUnreadable && record.isOpen();
  }

  /** Blocks that came beside the packs of this exchange are being stored; it waits for them too. */
  public void awaitsStray() {
    record.in.strayArrived();
  }

  /** Blocks of a pack of this exchange were stored, or strays ({@code pack} is -1). */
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
      record.fail(ErrorCode.BUSY, false, "the blocks could not be stored here");
    } else if (result.rejections().stream().anyMatch(one -> one.isSendersFault())) {
      record.fail(ErrorCode.GARBAGE, true, result.rejections().get(0).reason());
    } else {
      ending.advance();
      ending.ackIfDue();
    }
    record.setup.timers().activity(now, isOnlySending());
    return record.drain();
  }

  /** Time passed. {@code isBusy} if the connection itself is what holds things up. */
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

  // ---- bulk, pulled ----

  @Override
  public boolean hasBulk() {
    boolean isOwing = record.isOpen() && (tips.hasMore() || record.out.hasPack());
    return isOwing
        && !isUnreadable
        && record.credit.isOpen()
        && !record.isGone(); // the last costs a look-up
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
      return; // a double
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

  /** Packs at once in answer to an opening show that the peer has all that is here, and more. */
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
      record.fail(ErrorCode.UNSUPPORTED, false, "a pack of encoding " + pack.enc());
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
      record.fail(ErrorCode.LIMIT, true, "pack " + pack.index() + " runs far ahead");
    } else {
      // A pack that comes before this side has asked answers an earlier opening.
      record.in.arrived(pack.index(), pack.last() && record.state != State.COLLECTING);
      record.heads.received(records.size());
      if (record.in.haveLastsCome()) {
        record.out.release(); // the other side had nothing to ask that the held blocks stand on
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
