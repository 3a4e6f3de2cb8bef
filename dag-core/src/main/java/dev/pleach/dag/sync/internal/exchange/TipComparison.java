package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.sync.DocumentView;
import dev.pleach.dag.sync.ErrorCode;
import dev.pleach.dag.sync.Heads;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.OpenBody;
import dev.pleach.dag.sync.PackedItems;
import dev.pleach.dag.sync.TipItem;
import dev.pleach.dag.sync.internal.exchange.ExchangeRecord.State;
import dev.pleach.dag.sync.internal.pack.ChainSegment;
import dev.pleach.dag.sync.internal.pack.Chains;
import java.util.List;

/**
 * Sends the local tips, reads the peer's tips, and decides which blocks this side sends and
 * requests.
 */
final class TipComparison {
  /** The maximum number of answers to earlier DOC_OPENs that are handled, one for each attempt. */
  private static final int EARLIER_MAX = 3;

  private final ExchangeRecord record;
  private final ExchangeEnding ending;
  private final ExchangeRepair repair;

  /** The blocks that the responder requests from this side. */
  private Deltas deltas = new Deltas();

  /** The local tips, in the form in which they are sent to the peer. */
  private ShownTips shown = ShownTips.none();

  /** True once the sides have swapped roles under the current exchange id. */
  private boolean isSwapped;

  private int earlier;

  TipComparison(ExchangeRecord record, ExchangeEnding ending, ExchangeRepair repair) {
    this.record = record;
    this.ending = ending;
    this.repair = repair;
  }

  /** Resets the state for a new exchange id, or for a role swap under the same id. */
  void reset(boolean isSwap) {
    deltas = new Deltas();
    shown = ShownTips.none();
    isSwapped = isSwap;
  }

  long bytes() {
    return shown.bytes() + record.reading.bytes();
  }

  /** Returns true if tips remain to be sent. */
  boolean hasMore() {
    return shown.hasMore();
  }

  Message next() {
    return shown.next(record.xid);
  }

  /** Sends the heads and tips in the form that is likely to be the shortest. */
  void open(DocumentView view) {
    earlier = 0;
    record.heads.beginsWith(view);
    Heads mine = record.promise(view);
    shown = ShownTips.of(view);
    sendOpen(mine, view, listOrSketch(mine.digests().raw().length));
  }

  private OpenBody listOrSketch(int besideBytes) {
    if (shown.size() <= ShownTips.LISTED_AT_ONCE) {
      return shown.list(besideBytes);
    }
    return shown.sketch(record.freshKey(), record.setup.sketches().first(record.here.id()));
  }

  private void sendOpen(Heads mine, DocumentView view, OpenBody body) {
    PackedItems convicted = PackedItems.none(PackedItems.NAME_BYTES);
    record.send(
        new Message.DocOpen(
            record.xid, record.here.id(), mine, view.blockCount(), convicted, body));
  }

  /** Answers a DOC_OPEN. */
  void answer(Message.DocOpen open) {
    if (record.here.isAbsent()) {
      record.send(new Message.Reset(record.xid, ErrorCode.NO_DOC.number()));
      record.endWith(new ExchangeEffect.Closed(false));
      return;
    }
    DocumentView view = record.here.view();
    record.heads.beginsWith(view);
    if (open.heads().areOf(view.heads())) {
      ending.sendDone();
      record.endWith(new ExchangeEffect.Closed(false));
    } else if (open.heads().isListed() && open.heads().listed().stream().allMatch(view::known)) {
      record.state = State.TRANSFER;
      record.out.send(view, Chains.notBelow(view, open.heads().listed()));
      if (!record.here.sends()) {
        ending.advance();
      }
    } else {
      record.state = State.COLLECTING;
      read(record.reading.open(view, open.body()));
    }
  }

  void docMore(Message.DocMore more) {
    if (record.state != State.OPENED || more.xid() != record.xid) {
      return;
    }
    if (more.count() != 0) {
      if (!shown.askedFor(more.from(), more.count())) {
        record.fail(
            ErrorCode.LIMIT,
            false,
            "invalid request for symbols " + more.from() + " + " + more.count());
      }
      return;
    }
    shown.restart();
    if (!shown.hasMore()) {
      record.send(shown.next(record.xid));
    }
  }

  void docSymbols(Message.DocSymbols symbols) {
    if (record.state == State.COLLECTING && symbols.xid() == record.xid) {
      read(record.reading.symbols(symbols));
    }
  }

  void docList(Message.DocList list) {
    if (record.state == State.COLLECTING && list.xid() == record.xid) {
      read(record.reading.list(list.tips(), list.last()));
    }
  }

  private void read(TipReading.Outcome outcome) {
    if (outcome instanceof TipReading.Outcome.Read read) {
      record
          .reading
          .difference()
          .ifPresent(tips -> record.setup.sketches().found(record.here.id(), tips));
      record.reading.clear();
      answerList(record.here.view(), read.tips());
    } else if (outcome instanceof TipReading.Outcome.More more) {
      record.send(new Message.DocMore(record.xid, more.from(), more.count()));
    } else if (outcome instanceof TipReading.Outcome.Unreadable unreadable) {
      record.reading.clear();
      haveListed(record.here.view(), unreadable.claimed());
    } else if (outcome instanceof TipReading.Outcome.TooMany) {
      record.fail(ErrorCode.LIMIT, true, "too many tips");
    }
  }

  /**
   * Falls back to a list, which the side with fewer tips sends. If that is this side, the sides
   * swap roles. They also swap roles if the initiator has not reported its number of tips; this
   * side then opens in the form that it would normally choose.
   */
  private void haveListed(DocumentView view, long claimed) {
    boolean isUnsaid = claimed == 0;
    if (isSwapped || !(isUnsaid || view.tips().size() < claimed)) {
      record.send(new Message.DocMore(record.xid, 0, 0));
      return;
    }
    isSwapped = true;
    record.isOpener = true;
    record.state = State.OPENED;
    shown = ShownTips.of(view);
    Heads mine = record.promise(view);
    int beside = mine.digests().raw().length;
    sendOpen(mine, view, isUnsaid ? listOrSketch(beside) : shown.list(beside));
  }

  private void answerList(DocumentView view, List<TipItem> theirs) {
    TipDifference difference = TipDifference.of(view, theirs);
    if (!record.here.takes()) {
      difference.wantNothing();
    }
    ending.packsAnnounced();
    List<Long> forked = difference.forks();
    record.state = forked.isEmpty() ? State.TRANSFER : State.REPAIR;
    boolean isSending = !difference.sends().isEmpty() || !forked.isEmpty();
    Heads mine = record.promise(view);
    Deltas.messages(record.xid, mine, view.blockCount(), difference, isSending)
        .forEach(record::send);
    if (!difference.wants().isEmpty()) {
      record.in.expect();
    }
    if (isSending) {
      record.out.send(view, difference.sends());
    }
    if (!forked.isEmpty()) {
      // Packs may depend on blocks of the forked authors, so all blocks are sent in one stream.
      record.out.hold();
    }
    ending.advance();
  }

  void docDelta(Message.DocDelta delta) {
    if (delta.xid() != record.xid) {
      earlierDelta(delta);
      return;
    }
    boolean isAwaited = record.isOpener && !deltas.isComplete() && !ending.isDoneReceived();
    if (!isAwaited || !record.isOpen()) {
      return;
    }
    if (deltas.size() + delta.wants().size() + delta.forks().size() > TipCollection.TIPS_MAX) {
      record.fail(ErrorCode.LIMIT, true, "too many requested tips");
      return;
    }
    record.heads.heardPromised(delta.heads());
    record.theirBlocks = delta.blocks();
    if (deltas.add(delta)) {
      serve(record.here.view(), delta.packsComing());
    }
  }

  /**
   * Handles the answer to an earlier DOC_OPEN while a later one is in transit. The requests are
   * served immediately, or a peer that is slower than the local timeout would never get the blocks.
   * Everything else is left to the next answer. Packs with the earlier id are accepted as they
   * arrive.
   */
  private void earlierDelta(Message.DocDelta delta) {
    boolean isPlain = !delta.more() && delta.forks().isEmpty();
    boolean isAwaited = record.isOpener && record.state == State.OPENED && earlier < EARLIER_MAX;
    if (isAwaited && isPlain && !record.out.isOwing()) {
      earlier++;
      Deltas answer = new Deltas();
      answer.add(delta);
      DocumentView view = record.here.view();
      List<ChainSegment> segments = answer.serve(view);
      if (!segments.isEmpty()) {
        record.out.send(view, segments);
      }
    }
  }

  private void serve(DocumentView view, boolean arePacksComing) {
    record.state = State.TRANSFER;
    ending.packsAnnounced();
    if (arePacksComing) {
      record.in.expect();
    }
    List<ChainSegment> segments = deltas.serve(view);
    if (deltas.isWanting()) {
      record.out.send(view, segments);
    }
    if (!deltas.forks().isEmpty()) {
      record.state = State.REPAIR;
      record.out.hold();
      repair.show(
          deltas.forks().stream()
              .map(author8 -> new ForkedShow.Author(author8, ForkSketches.SYMBOLS_FIRST))
              .toList());
    }
    ending.advance();
  }
}
