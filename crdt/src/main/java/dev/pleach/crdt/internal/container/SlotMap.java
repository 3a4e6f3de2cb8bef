package dev.pleach.crdt.internal.container;

import dev.pleach.dag.Value;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map from the keys of a map container to their snapshots. A copy with one
 * changed key shares all but a few hundred entries with the original, so the cost of an edit hardly
 * depends on the number of fields.
 *
 * <p>The entries are stored in key order, in pages of bounded length.
 */
final class SlotMap extends AbstractMap<String, Node.Slot> implements SortedMap<String, Node.Slot> {
  /** The maximum number of entries in a page. */
  private static final int PIECE_MAX = 512;

  private final String[][] keys;
  private final Node.Slot[][] slots;
  private final int size;

  private SlotMap(String[][] keys, Node.Slot[][] slots, int size) {
    this.keys = keys;
    this.slots = slots;
    this.size = size;
  }

  static SlotMap empty() {
    return new SlotMap(new String[0][], new Node.Slot[0][], 0);
  }

  /** Creates a map from keys that are already sorted and their values. */
  static SlotMap of(List<String> ascending, List<Node.Slot> shown) {
    int count = ascending.size();
    int pieces = (count + PIECE_MAX / 2 - 1) / (PIECE_MAX / 2);
    String[][] keys = new String[pieces][];
    Node.Slot[][] slots = new Node.Slot[pieces][];
    for (int piece = 0; piece < pieces; piece++) {
      int length = Math.min(PIECE_MAX / 2, count - piece * (PIECE_MAX / 2));
      keys[piece] = new String[length];
      slots[piece] = new Node.Slot[length];
      for (int i = 0; i < length; i++) {
        keys[piece][i] = ascending.get(piece * (PIECE_MAX / 2) + i);
        slots[piece][i] = shown.get(piece * (PIECE_MAX / 2) + i);
      }
    }
    return new SlotMap(keys, slots, count);
  }

  /** Returns the page that contains the key, or would contain it. */
  private int piece(String key) {
    int low = 0;
    int high = keys.length - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (Value.KEY_ORDER.compare(keys[middle][0], key) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  @Override
  public Node.@Nullable Slot get(@Nullable Object key) {
    if (size == 0 || !(key instanceof String name)) {
      return null;
    }
    int piece = piece(name);
    int at = Arrays.binarySearch(keys[piece], name, Value.KEY_ORDER);
    return at < 0 ? null : slots[piece][at];
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return get(key) != null;
  }

  /** Returns a copy in which the key has the given value. */
  SlotMap with(String key, Node.Slot slot) {
    if (size == 0) {
      return new SlotMap(new String[][] {{key}}, new Node.Slot[][] {{slot}}, 1);
    }
    int piece = piece(key);
    int at = Arrays.binarySearch(keys[piece], key, Value.KEY_ORDER);
    Node.Slot[][] changed = slots.clone();
    if (at >= 0) {
      changed[piece] = slots[piece].clone();
      changed[piece][at] = slot;
      return new SlotMap(keys, changed, size);
    }
    String[][] named = keys.clone();
    named[piece] = inserted(keys[piece], -at - 1, key);
    changed[piece] = inserted(slots[piece], -at - 1, slot);
    return named[piece].length <= PIECE_MAX
        ? new SlotMap(named, changed, size + 1)
        : new SlotMap(halved(named, piece), halved(changed, piece), size + 1);
  }

  private static <T> T[] inserted(T[] before, int at, T added) {
    T[] after = Arrays.copyOf(before, before.length + 1);
    System.arraycopy(before, at, after, at + 1, before.length - at);
    after[at] = added;
    return after;
  }

  private static <T> T[][] halved(T[][] pieces, int piece) {
    T[] whole = pieces[piece];
    T[][] more =
        inserted(pieces, piece + 1, Arrays.copyOfRange(whole, PIECE_MAX / 2, whole.length));
    more[piece] = Arrays.copyOf(whole, PIECE_MAX / 2);
    return more;
  }

  /** Returns a copy without the key. */
  SlotMap without(String key) {
    if (!containsKey(key)) {
      return this;
    }
    int piece = piece(key);
    int at = Arrays.binarySearch(keys[piece], key, Value.KEY_ORDER);
    boolean isLast = keys[piece].length == 1;
    return new SlotMap(
        isLast ? removed(keys, piece) : replaced(keys, piece, removed(keys[piece], at)),
        isLast ? removed(slots, piece) : replaced(slots, piece, removed(slots[piece], at)),
        size - 1);
  }

  private static <T> T[] removed(T[] before, int at) {
    T[] after = Arrays.copyOf(before, before.length - 1);
    System.arraycopy(before, at + 1, after, at, after.length - at);
    return after;
  }

  private static <T> T[] replaced(T[] before, int at, T by) {
    T[] after = before.clone();
    after[at] = by;
    return after;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public Set<Map.Entry<String, Node.Slot>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Map.Entry<String, Node.Slot>> iterator() {
        return new Entries();
      }

      @Override
      public int size() {
        return size;
      }
    };
  }

  private final class Entries implements Iterator<Map.Entry<String, Node.Slot>> {
    private int piece;
    private int at;

    @Override
    public boolean hasNext() {
      return piece < keys.length;
    }

    @Override
    public Map.Entry<String, Node.Slot> next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      Map.Entry<String, Node.Slot> entry = Map.entry(keys[piece][at], slots[piece][at]);
      at++;
      if (at == keys[piece].length) {
        piece++;
        at = 0;
      }
      return entry;
    }
  }

  @Override
  public Comparator<? super String> comparator() {
    return Value.KEY_ORDER;
  }

  @Override
  public SortedMap<String, Node.Slot> subMap(String from, String below) {
    return new TreeMap<>(this).subMap(from, below);
  }

  @Override
  public SortedMap<String, Node.Slot> headMap(String below) {
    return new TreeMap<>(this).headMap(below);
  }

  @Override
  public SortedMap<String, Node.Slot> tailMap(String from) {
    return new TreeMap<>(this).tailMap(from);
  }

  @Override
  public String firstKey() {
    return entrySet().iterator().next().getKey();
  }

  @Override
  public String lastKey() {
    if (size == 0) {
      throw new NoSuchElementException();
    }
    String[] last = keys[keys.length - 1];
    return last[last.length - 1];
  }
}
