package dev.pleach.dag.sketch.internal;

/**
 * Maintains a range of the coded symbols of a changing set. Items can be added and removed in any
 * order and with any number of calls, and the symbols always represent the resulting set. Adding an
 * item to the first 4,096 symbols updates 16 symbols on average; for M symbols, the average is 2
 * (ln M - 0.42).
 *
 * <p>A sketch does not know which items it contains, so removing an absent item corrupts the
 * sketch.
 *
 * <p>Not thread-safe.
 */
public final class Sketch {
  private final SketchKey key;
  private final SymbolArray cells;

  /** Creates a sketch with the first {@code count} symbols of the empty set. */
  public Sketch(SketchKind kind, SketchKey key, int count) {
    this(kind, key, 0, count);
  }

  /**
   * Creates a sketch with the symbols {@code from} to {@code from + count - 1} of the empty set.
   */
  public Sketch(SketchKind kind, SketchKey key, int from, int count) {
    this.key = key;
    cells = SymbolArray.empty(kind, from, count);
  }

  /**
   * Creates a sketch from the symbols of another sketch.
   *
   * @param key the key of the other sketch
   */
  public Sketch(SketchKey key, Symbols symbols) {
    this.key = key;
    cells = symbols.cells().copy(symbols.from(), symbols.count());
  }

  /** Adds an item, which must not be in the set. */
  public void add(SketchItem item) {
    cells.apply(item, key.hash(cells.kind(), item), 1);
  }

  /** Removes an item, which must be in the set. */
  public void remove(SketchItem item) {
    cells.apply(item, key.hash(cells.kind(), item), -1);
  }

  /** Returns the index of the first symbol. */
  public int from() {
    return cells.from();
  }

  /** Returns the number of symbols. */
  public int count() {
    return cells.count();
  }

  /** Returns a snapshot of all symbols. */
  public Symbols symbols() {
    return symbols(from(), count());
  }

  /**
   * Returns a snapshot of a range of the symbols.
   *
   * @throws IllegalArgumentException if the sketch does not cover the range
   */
  public Symbols symbols(int from, int count) {
    return new Symbols(cells.copy(from, count));
  }
}
