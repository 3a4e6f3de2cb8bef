package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.sync.DocumentView;
import dev.pleach.dag.sync.ErrorCode;
import dev.pleach.dag.sync.Heads;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.dag.sync.internal.session.ExchangeCredit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The mutable state that the components of one document exchange share: its phase, its inbound and
 * outbound packs, and its pending effects.
 */
final class ExchangeRecord {
  enum State {
    IDLE,
    OPENED,
    COLLECTING,
    TRANSFER,
    REPAIR,
    CLOSED
  }

  final ExchangeSetup setup;
  final LocalDocument here;
  final List<ExchangeEffect> effects = new ArrayList<>();

  /** The current phase of the exchange. */
  State state = State.IDLE;

  /** The current exchange id, and whether this side is the initiator. */
  long xid;

  boolean isOpener;

  /** The heads that the two sides have announced to each other. */
  AnnouncedHeads heads = new AnnouncedHeads();

  /** The number of blocks that the peer claims to have. */
  long theirBlocks;

  /** The block count at the heads that this side offered last, or 0 if they were not listed. */
  private long promisedBlocks;

  /** Reads the peer's tips from its list or sketch. */
  final TipReading reading;

  /** The received packs and the answers that are still expected. */
  Inbound in = new Inbound();

  /** The packs to send and the peer's acknowledgements. */
  Outbound out = new Outbound(Optional.empty(), Optional.empty());

  /** The credit of the current exchange id, in both directions. */
  ExchangeCredit credit;

  /** The frontier that was last reported as being in sync. */
  private Optional<Frontier> reported = Optional.empty();

  ExchangeRecord(ExchangeSetup setup) {
    this.setup = setup;
    this.here = setup.here();
    this.reading = new TipReading(setup.room());
    this.credit = ExchangeCredit.ofExchange(setup.options());
  }

  boolean isOpen() {
    return state != State.IDLE && state != State.CLOSED;
  }

  void reportIfInSync() {
    Frontier mine = here.heads();
    here.found().ifPresent(view -> heads.settleUnion(mine, view));
    if (heads.areTheirs(mine) && !reported.equals(Optional.of(mine))) {
      reported = Optional.of(mine);
      here.coverage().peerHolds(here.id(), here.blockCount());
      effects.add(new ExchangeEffect.InSync(mine, heads.movedTo(mine)));
    }
  }

  /**
   * Announces the current heads in a DOC_OPEN or DOC_DELTA. The peer is not done until it has them.
   */
  Heads promise(DocumentView view) {
    Heads mine = heads.announce(view);
    promisedBlocks = mine.isListed() ? view.blockCount() : 0;
    return mine;
  }

  /** Records that the peer has the heads that this side offered. */
  void promiseIsKnown() {
    if (promisedBlocks > 0) {
      here.coverage().peerHolds(here.id(), promisedBlocks);
    }
  }

  /** Ends an exchange whose remaining blocks must not be transferred. The peer does not retry. */
  void withdraw() {
    send(new Message.Reset(xid, ErrorCode.NO_DOC.number()));
    endWith(new ExchangeEffect.Closed(false));
  }

  void fail(ErrorCode code, boolean isPeersFault, String reason) {
    send(new Message.Reset(xid, code.number()));
    endWith(new ExchangeEffect.Failed(code, isPeersFault, reason));
  }

  void endWith(ExchangeEffect effect) {
    reportIfInSync();
    state = State.CLOSED;
    reading.clear();
    out.close();
    effects.add(effect);
  }

  List<ExchangeEffect> close() {
    endWith(new ExchangeEffect.Closed(false));
    return drain();
  }

  /** Resets the state for a new exchange id, which either side may have assigned. */
  void reset(long newXid, boolean isOwn, Optional<Message.Intro> intro) {
    xid = newXid;
    isOpener = isOwn;
    heads = new AnnouncedHeads();
    reading.clear();
    in = new Inbound();
    out = new Outbound(intro.map(given -> here.id()), intro);
    if (!here.sends()) {
      out.withhold();
    }
    promisedBlocks = 0;
    credit = ExchangeCredit.ofExchange(setup.options());
  }

  /** Returns true if a document that this side was about to send was removed locally. */
  boolean isGone() {
    boolean needsView = isOpener || state == State.COLLECTING || out.isOwing();
    return isOpen() && needsView && here.isAbsent();
  }

  void send(Message message) {
    effects.add(new ExchangeEffect.Send(message));
  }

  void sendLater(Supplier<Optional<Message>> maker, long bytes) {
    effects.add(new ExchangeEffect.SendLater(maker, bytes));
  }

  List<ExchangeEffect> drain() {
    if (isOpen()) {
      reportIfInSync();
    }
    List<ExchangeEffect> drained = List.copyOf(effects);
    effects.clear();
    return drained;
  }

  Sum128 freshKey() {
    return new Sum128(setup.random().getAsLong(), setup.random().getAsLong());
  }
}
