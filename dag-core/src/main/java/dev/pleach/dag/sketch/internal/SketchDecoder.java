package dev.pleach.dag.sketch.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Decodes the difference of two sets from their symbols. To compare several sets at once, each
 * under its own key, their symbols are added ({@link Symbols#plus}). The key whose hash matches an
 * item then identifies the set that the item belongs to.
 *
 * <p>A symbol of the difference that contains exactly one item is <i>pure</i>: its count is 1 or
 * -1, and its checksum is the hash of its sum. The decoder removes that item from all its symbols,
 * which makes other symbols pure.
 *
 * <p>The remote side may be malicious, so the decoder checks that a remote-only item is not in the
 * local set, that a local-only item is in the local set, that no item occurs twice, that there are
 * no more items than symbols, and that a pure symbol is empty after its item is removed. Input that
 * violates a check is invalid and ends the decoding permanently. Time and memory are bounded by the
 * number of symbols that were added.
 *
 * <p>Not thread-safe.
 */
public final class SketchDecoder {
  /** The progress of the decoding. */
  public enum State {
    /** More symbols are needed. */
    OPEN,
    /** The difference is complete. */
    DONE,
    /** The symbols are invalid: they do not represent two sets under these keys. */
    GARBAGE
  }

  /**
   * A decoded item that has been removed from all symbols below {@code index}, which is the next
   * symbol that contains the item.
   */
  private record DecodedItem(SketchItem item, long hash, long sign, int index, long state) {
    DecodedItem next() {
      long stepped = IndexMapping.step(state);
      return new DecodedItem(item, hash, sign, IndexMapping.nextIndex(index, stepped), stepped);
    }
  }

  private final SketchKind kind;
  private final List<SketchSet> sets;
  private final DifferenceEstimator estimate = new DifferenceEstimator();
  private final Set<SketchItem> found = new HashSet<>();
  private final List<SketchDifference> differences = new ArrayList<>();
  private final SymbolArray cells;

  /** The decoded items, ordered by the index of their first symbol that has not been added yet. */
  private final PriorityQueue<DecodedItem> decodedItems =
      new PriorityQueue<>(Comparator.comparingInt(DecodedItem::index));

  private int[] queue = new int[64];
  private int queued;
  private State state = State.OPEN;

  /**
   * Creates a decoder without symbols.
   *
   * @param sets the local sets; at least one is required
   */
  public SketchDecoder(SketchKind kind, List<? extends SketchSet> sets) {
    this.kind = kind;
    this.sets = List.copyOf(sets);
    if (this.sets.isEmpty()) {
      throw new IllegalArgumentException("no set to compare");
    }
    cells = SymbolArray.empty(kind, 0, 0);
  }

  /**
   * Adds the symbols that follow the symbols added so far, and decodes as much as possible.
   *
   * @param remote the symbols of the remote side
   * @param local the local symbols with the same indexes
   * @return the resulting state; unchanged if the state was no longer {@link State#OPEN}
   * @throws IllegalArgumentException if the symbols do not have the next indexes
   */
  public State add(Symbols remote, Symbols local) {
    if (state != State.OPEN) {
      return state;
    }
    int from = cells.end();
    SymbolArray next = remote.minus(local).cells();
    cells.append(next);
    estimate.add(next);
    removeDecodedItems();
    for (int i = from; i < cells.end(); i++) {
      enqueue(i);
    }
    peel();
    return state;
  }

  private void peel() {
    while (queued > 0 && state == State.OPEN) {
      queued--;
      peel(queue[queued]);
    }
    if (state == State.OPEN && cells.count() > 0 && cells.isEmpty(0)) {
      state = areAllEmpty() ? State.DONE : State.GARBAGE;
    }
  }

  private boolean areAllEmpty() {
    for (int i = 0; i < cells.end(); i++) {
      if (!cells.isEmpty(i)) {
        return false;
      }
    }
    return true;
  }

  private void enqueue(int index) {
    long counter = cells.counter(index);
    if (counter != 1 && counter != -1) {
      return;
    }
    if (queued == queue.length) {
      queue = Arrays.copyOf(queue, 2 * queued);
    }
    queue[queued] = index;
    queued++;
  }

  private void peel(int index) {
    long counter = cells.counter(index);
    if (counter != 1 && counter != -1) {
      return;
    }
    SketchItem item = cells.sum(index);
    long check = cells.check(index);
    for (int set = 0; set < sets.size(); set++) {
      if (sets.get(set).key().hash(kind, item) == check) {
        acceptDifference(index, new SketchDifference(set, item, counter > 0), check);
        return;
      }
    }
  }

  private void acceptDifference(int index, SketchDifference difference, long hash) {
    SketchItem item = difference.item();
    boolean isLocal = sets.get(difference.set()).contains(item);
    if (isLocal == difference.isRemote()
        || differences.size() >= cells.count()
        || !found.add(item)) {
      state = State.GARBAGE;
      return;
    }
    differences.add(difference);
    removeFromSymbols(item, hash, difference.isRemote() ? -1 : 1);
    if (!cells.isEmpty(index)) {
      state = State.GARBAGE;
    }
  }

  private void removeFromSymbols(SketchItem item, long hash, long sign) {
    int end = cells.end();
    int index = 0;
    long z = IndexMapping.start(hash);
    while (index < end) {
      cells.applyTo(index, item, hash, sign);
      enqueue(index);
      z = IndexMapping.step(z);
      index = IndexMapping.nextIndex(index, z);
    }
    decodedItems.add(new DecodedItem(item, hash, sign, index, z));
  }

  /** Removes the items decoded so far from the newly added symbols only. */
  private void removeDecodedItems() {
    int end = cells.end();
    while (!decodedItems.isEmpty() && decodedItems.peek().index() < end) {
      DecodedItem decoded = decodedItems.remove();
      cells.applyTo(decoded.index(), decoded.item(), decoded.hash(), decoded.sign());
      decodedItems.add(decoded.next());
    }
  }

  /** Returns the progress of the decoding. */
  public State state() {
    return state;
  }

  /** Returns the number of symbols that were added. */
  public int held() {
    return cells.count();
  }

  /**
   * Returns the differences found so far, in unspecified order. The list is complete once the state
   * is {@link State#DONE}, and must not be relied on before that.
   */
  public List<SketchDifference> differences() {
    return List.copyOf(differences);
  }

  /**
   * Estimates the number of items in the difference from the counts of the symbols added so far.
   * The estimate is at least the number of items found, and equals that number once the state is
   * {@link State#DONE}. The estimate depends on unverified data from the remote side.
   */
  public double estimate() {
    return state == State.DONE ? differences.size() : Math.max(differences.size(), estimate.size());
  }
}
