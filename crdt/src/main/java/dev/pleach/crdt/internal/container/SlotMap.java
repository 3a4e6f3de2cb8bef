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
  private static final int PAGE_MAX = 512;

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
  static SlotMap of(List<String> ascending, List<Node.Slot> snapshots) {
    int count = ascending.size();
    int pages = (count + PAGE_MAX / 2 - 1) / (PAGE_MAX / 2);
    String[][] keys = new String[pages][];
    Node.Slot[][] slots = new Node.Slot[pages][];
    for (int page = 0; page < pages; page++) {
      int length = Math.min(PAGE_MAX / 2, count - page * (PAGE_MAX / 2));
      keys[page] = new String[length];
      slots[page] = new Node.Slot[length];
      for (int i = 0; i < length; i++) {
        keys[page][i] = ascending.get(page * (PAGE_MAX / 2) + i);
        slots[page][i] = snapshots.get(page * (PAGE_MAX / 2) + i);
      }
    }
    return new SlotMap(keys, slots, count);
  }

  /** Returns the page that contains the key, or would contain it. */
  private int pageOf(String key) {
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
    int page = pageOf(name);
    int at = Arrays.binarySearch(keys[page], name, Value.KEY_ORDER);
    return at < 0 ? null : slots[page][at];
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
    int page = pageOf(key);
    int at = Arrays.binarySearch(keys[page], key, Value.KEY_ORDER);
    Node.Slot[][] changed = slots.clone();
    if (at >= 0) {
      changed[page] = slots[page].clone();
      changed[page][at] = slot;
      return new SlotMap(keys, changed, size);
    }
    String[][] newKeys = keys.clone();
    newKeys[page] = inserted(keys[page], -at - 1, key);
    changed[page] = inserted(slots[page], -at - 1, slot);
    return newKeys[page].length <= PAGE_MAX
        ? new SlotMap(newKeys, changed, size + 1)
        : new SlotMap(splitPage(newKeys, page), splitPage(changed, page), size + 1);
  }

  /**
   * Adds the keys whose values are not the same objects in another map. Shared pages are skipped.
   */
  @SuppressWarnings("ReferenceEquality")
  void collectChangedKeys(SlotMap other, Set<String> changed) {
    Entries left = new Entries();
    Entries right = other.new Entries();
    while (left.hasNext() && right.hasNext()) {
      if (left.at == 0 && right.at == 0 && slots[left.page] == other.slots[right.page]) {
        left.page++;
        right.page++;
        continue;
      }
      String key = keys[left.page][left.at];
      String otherKey = other.keys[right.page][right.at];
      if (!key.equals(otherKey)) {
        changed.add((Value.KEY_ORDER.compare(key, otherKey) < 0 ? left : right).next().getKey());
      } else if (left.next().getValue() != right.next().getValue()) {
        changed.add(key);
      }
    }
    (left.hasNext() ? left : right).forEachRemaining(entry -> changed.add(entry.getKey()));
  }

  private static <T> T[] inserted(T[] before, int at, T added) {
    T[] after = Arrays.copyOf(before, before.length + 1);
    System.arraycopy(before, at, after, at + 1, before.length - at);
    after[at] = added;
    return after;
  }

  private static <T> T[][] splitPage(T[][] pages, int page) {
    T[] fullPage = pages[page];
    T[][] more =
        inserted(pages, page + 1, Arrays.copyOfRange(fullPage, PAGE_MAX / 2, fullPage.length));
    more[page] = Arrays.copyOf(fullPage, PAGE_MAX / 2);
    return more;
  }

  /** Returns a copy without the key. */
  SlotMap without(String key) {
    if (!containsKey(key)) {
      return this;
    }
    int page = pageOf(key);
    int at = Arrays.binarySearch(keys[page], key, Value.KEY_ORDER);
    boolean isLast = keys[page].length == 1;
    return new SlotMap(
        isLast ? removed(keys, page) : replaced(keys, page, removed(keys[page], at)),
        isLast ? removed(slots, page) : replaced(slots, page, removed(slots[page], at)),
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
    private int page;
    private int at;

    @Override
    public boolean hasNext() {
      return page < keys.length;
    }

    @Override
    public Map.Entry<String, Node.Slot> next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      Map.Entry<String, Node.Slot> entry = Map.entry(keys[page][at], slots[page][at]);
      at++;
      if (at == keys[page].length) {
        page++;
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
