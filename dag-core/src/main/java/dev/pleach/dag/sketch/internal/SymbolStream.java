package dev.pleach.dag.sketch.internal;

import java.util.List;

/**
 * Generates the symbols of a fixed set in consecutive batches, for as long as the caller requests
 * more. The stream stores the next symbol index of each item (12 bytes per item), so a batch costs
 * one check per item plus the symbol updates.
 *
 * <p>Not thread-safe.
 */
public final class SymbolStream {
  private final SketchKind kind;
  private final SketchKey key;
  private final List<SketchItem> items;
  private final long[] states;
  private final int[] indexes;
  private int end;

  /**
   * Creates a stream for a set.
   *
   * @param items the distinct items; the list must not be modified afterwards
   */
  public SymbolStream(SketchKind kind, SketchKey key, List<SketchItem> items) {
    this.kind = kind;
    this.key = key;
    this.items = items;
    states = new long[items.size()];
    indexes = new int[items.size()];
    for (int i = 0; i < states.length; i++) {
      states[i] = IndexMapping.start(key.hash(kind, items.get(i)));
    }
  }

  /** Returns the number of symbols that were generated so far. */
  public int end() {
    return end;
  }

  /** Generates the next {@code count} symbols. */
  public Symbols next(int count) {
    SymbolArray cells = SymbolArray.empty(kind, end, count);
    end = cells.end();
    for (int i = 0; i < states.length; i++) {
      if (indexes[i] < end) {
        apply(cells, i);
      }
    }
    return new Symbols(cells);
  }

  private void apply(SymbolArray cells, int i) {
    SketchItem item = items.get(i);
    long hash = key.hash(kind, item);
    long state = states[i];
    int index = indexes[i];
    while (index < end) {
      cells.applyTo(index, item, hash, 1);
      state = IndexMapping.step(state);
      index = IndexMapping.nextIndex(index, state);
    }
    states[i] = state;
    indexes[i] = index;
  }
}
