package dev.pleach.crdt;

import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;

/**
 * The CIDs of the events in a checkpoint. The checkpoint has the CIDs that edits usually need, and
 * the stored blocks have the others.
 */
final class CheckpointCids {
  private static final Cid BLANK = Cid.ofBlock(Digest.of(new byte[32]));

  private final IntFunction<Cid> cidOf;
  private final ToIntFunction<Cid> eventOf;
  private final int size;
  private final Map<Integer, Cid> byEvent = new HashMap<>();
  private final Map<Cid, Integer> byCid = new HashMap<>();

  private CheckpointCids(IntFunction<Cid> cidOf, ToIntFunction<Cid> eventOf, int size) {
    this.cidOf = cidOf;
    this.eventOf = eventOf;
    this.size = size;
  }

  static CheckpointCids transfer(
      StateCodec codec, IntFunction<Cid> cidOf, ToIntFunction<Cid> eventOf, Events<?> events) {
    CheckpointCids cids = new CheckpointCids(cidOf, eventOf, events.size());
    for (int event :
        codec.transfer(codec.liveEvents().stream().mapToInt(one -> one).toArray(), 1)) {
      Cid cid =
          Cid.ofBlock(
              Digest.of(
                  codec.transfer((codec.isReading() ? BLANK : events.id(event)).digest().bytes())));
      cids.byEvent.put(event, cid);
      cids.byCid.put(cid, event);
    }
    return cids;
  }

  Cid get(int event) {
    Cid known = byEvent.get(event);
    return known == null ? cidOf.apply(event) : known;
  }

  /** Returns the event of a CID, or -1. */
  int find(Cid cid) {
    Integer known = byCid.get(cid);
    int event = known == null ? eventOf.applyAsInt(cid) : known;
    return event < size ? event : -1;
  }
}
