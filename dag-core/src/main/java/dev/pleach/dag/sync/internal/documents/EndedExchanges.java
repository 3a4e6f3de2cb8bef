package dev.pleach.dag.sync.internal.documents;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.internal.BoundedFifoMap;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.exchange.AnnouncedHeads;
import dev.pleach.dag.sync.internal.exchange.DocumentExchange;
import java.util.Map;
import java.util.Optional;

/** Retains recently ended exchanges under all their ids, because a DONE may still arrive. */
final class EndedExchanges {
  private static final int ENDED_MAX = 256;

  private record Ended(DocumentId document, AnnouncedHeads applyLateDone) {}

  private final Map<Long, Ended> byXid = new BoundedFifoMap<>(ENDED_MAX);

  void add(long xid, DocumentExchange exchange) {
    byXid.put(xid, new Ended(exchange.document(), exchange.endedHeads()));
  }

  boolean contains(long xid) {
    return byXid.containsKey(xid);
  }

  Optional<DocumentId> document(long xid) {
    return Optional.ofNullable(byXid.get(xid)).map(Ended::document);
  }

  /** Applies a late DONE and returns the heads that both sides have announced. */
  AnnouncedHeads applyLateDone(Message.Done done) {
    Ended ended = byXid.get(done.xid());
    if (ended == null) {
      throw new IllegalArgumentException("no exchange " + done.xid() + " has ended recently");
    }
    ended.applyLateDone().recordDone(done);
    ended.applyLateDone().discardLists();
    return ended.applyLateDone();
  }
}
