package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.IntList;
import dev.pleach.dag.block.Block;
import java.util.Arrays;
import java.util.BitSet;

/** Computes earlier versions of a local document from its blocks. Not thread-safe. */
final class HistoryReplay {
  private final BlockHistory history;
  private final int size;
  private final BitSet merged = new BitSet();

  /** The event in the history of each replayed event. */
  private final IntList originals = new IntList();

  private EventGraph<Payload> events = EventGraph.withEventLoader(this::loadPayload);
  private DocumentState state = DocumentCrdt.MAP.empty();

  HistoryReplay(BlockHistory history, int size) {
    this.history = history;
    this.size = size;
  }

  private Payload loadPayload(int event) {
    return Payload.of(history.get(originals.get(event)));
  }

  /** Returns the content without some events, and continues the previous call if possible. */
  DocumentSnapshot without(int[] omitted) {
    BitSet skipped = new BitSet();
    Arrays.stream(omitted).forEach(skipped::set);
    if (skipped.intersects(merged)) {
      merged.clear();
      originals.clear();
      events = EventGraph.withEventLoader(this::loadPayload);
      state = DocumentCrdt.MAP.empty();
    }
    skipped.or(merged);
    for (int event = skipped.nextClearBit(0);
        event < size;
        event = skipped.nextClearBit(event + 1)) {
      Block block = history.get(event);
      events.append(block, Payload.of(block));
      originals.add(event);
      merged.set(event);
      if (events.size() % HistoryLoader.BATCH_EVENTS == 0) {
        state.advance(events, state.eventCount());
        events.releaseOps();
      }
    }
    state.advance(events, state.eventCount());
    return state.snapshot();
  }
}
