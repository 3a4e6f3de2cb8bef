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

/** State that the parts of one exchange share: where it stands, what comes and what goes. */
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

  /** The step that the exchange has reached. */
  State state = State.IDLE;

  /** Number of the current exchange, and whether this side gave it. */
  long xid;

  boolean isOpener;

  /** Heads that the two sides have told each other. */
  AnnouncedHeads heads = new AnnouncedHeads();

  /** Number of blocks that the peer claims to have. */
  long theirBlocks;

  /** Number of blocks below the heads that this side promised last, one by one; else 0. */
  private long promisedBlocks;

  /** Reads the peer's tips from what it shows of them. */
  final TipReading reading;

  /** The packs that come, and what is still expected. */
  Inbound in = new Inbound();

  /** The packs that go, and what of them is durable at the other side. */
  Outbound out = new Outbound(Optional.empty(), Optional.empty());

  /** Credit of the current number, both ways. */
  ExchangeCredit credit;

  /** The frontier that was last reported as shared. */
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

  /** Announces the heads of now in an opening or a delta: the peer is not done without them. */
  Heads promise(DocumentView view) {
    Heads mine = heads.announce(view);
    promisedBlocks = mine.isListed() ? view.blockCount() : 0;
    return mine;
  }

  /** The peer has shown that it knows the heads that were promised. */
  void promiseIsKnown() {
    if (promisedBlocks > 0) {
      here.coverage().peerHolds(here.id(), promisedBlocks);
    }
  }

  /** Ends an exchange in which the rest is not to flow; the peer does not try again. */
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

  /** A new number begins, of this side or the other. */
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

  /** True if this side has dropped a document that it was about to send. */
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
