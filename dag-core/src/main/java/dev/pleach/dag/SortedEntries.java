package dev.pleach.dag;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The unmodifiable entries of a {@link Value.MapValue}, stored as two arrays sorted by {@link
 * Value#KEY_ORDER}. Most maps are small, built once and read once, and for such maps a tree would
 * be the dominant cost.
 */
final class SortedEntries extends AbstractMap<String, Value> implements SortedMap<String, Value> {
  /**
   * Maps with up to this many keys are searched linearly, because comparing keys by their order is
   * slower than testing for equality.
   */
  private static final int LINEAR_SEARCH_MAX = 16;

  private final String[] keys;
  private final Value[] values;

  private final @Nullable List<String> writtenOrder;

  private SortedEntries(String[] keys, Value[] values) {
    this(keys, values, null);
  }

  private SortedEntries(String[] keys, Value[] values, @Nullable List<String> writtenOrder) {
    this.writtenOrder = writtenOrder;
    this.keys = keys;
    this.values = values;
  }

  /** Copies a map. Takes linear time if the map is already sorted. */
  static SortedEntries of(Map<String, ? extends Value> entries) {
    if (entries instanceof SortedEntries same) {
      return same;
    }
    Object[] all = entries.entrySet().toArray();
    String[] keys = new String[all.length];
    Value[] values = new Value[all.length];
    for (int i = 0; i < all.length; i++) {
      Map.Entry<?, ?> entry = (Map.Entry<?, ?>) all[i];
      keys[i] = (String) entry.getKey();
      values[i] = (Value) Objects.requireNonNull(entry.getValue(), keys[i]);
    }
    return of(keys, values);
  }

  /** Copies a map, and records its iteration order. */
  static SortedEntries withWrittenOrder(Map<String, ? extends Value> entries) {
    SortedEntries sorted = of(entries);
    return new SortedEntries(sorted.keys, sorted.values, List.copyOf(entries.keySet()));
  }

  Optional<List<String>> writtenOrder() {
    return Optional.ofNullable(writtenOrder);
  }

  static SortedEntries copyOf(String[] keys, Value[] values) {
    if (keys.length != values.length) {
      throw new IllegalArgumentException(keys.length + " keys and " + values.length + " values");
    }
    String[] keysCopy = new String[keys.length];
    Value[] valuesCopy = new Value[keys.length];
    for (int i = 0; i < keys.length; i++) {
      keysCopy[i] = keys[i];
      valuesCopy[i] = Objects.requireNonNull(values[i], keys[i]);
    }
    return of(keysCopy, valuesCopy);
  }

  /**
   * Creates the entries and takes ownership of the arrays. If a key occurs twice, the later entry
   * wins.
   */
  private static SortedEntries of(String[] keys, Value[] values) {
    if (isAscending(keys)) {
      return new SortedEntries(keys, values);
    }
    TreeMap<String, Value> sorted = new TreeMap<>(Value.KEY_ORDER);
    for (int i = 0; i < keys.length; i++) {
      sorted.put(keys[i], values[i]);
    }
    return new SortedEntries(
        sorted.keySet().toArray(new String[0]), sorted.values().toArray(new Value[0]));
  }

  /**
   * Returns true if the keys are strictly ascending. Computing the UTF-8 length of each key also
   * rejects keys that cannot be encoded in UTF-8.
   */
  private static boolean isAscending(String[] keys) {
    int previousLength = -1;
    for (int i = 0; i < keys.length; i++) {
      int length = Utf8Strings.utf8Length("key", keys[i]);
      if (length < previousLength
          || (length == previousLength
              && Utf8Strings.compareCodePoints(keys[i - 1], keys[i]) >= 0)) {
        return false;
      }
      previousLength = length;
    }
    return true;
  }

  @Override
  public @Nullable Value get(@Nullable Object key) {
    if (!(key instanceof String name)) {
      return null;
    }
    if (keys.length > LINEAR_SEARCH_MAX) {
      int index = Arrays.binarySearch(keys, name, Value.KEY_ORDER);
      return index < 0 ? null : values[index];
    }
    for (int i = 0; i < keys.length; i++) {
      if (keys[i].equals(name)) {
        return values[i];
      }
    }
    return null;
  }

  @Override
  public boolean containsKey(@Nullable Object key) {
    return get(key) != null;
  }

  @Override
  public int size() {
    return keys.length;
  }

  @Override
  public void forEach(BiConsumer<? super String, ? super Value> action) {
    for (int i = 0; i < keys.length; i++) {
      action.accept(keys[i], values[i]);
    }
  }

  @Override
  public Set<Map.Entry<String, Value>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Map.Entry<String, Value>> iterator() {
        return new EntryIterator();
      }

      @Override
      public int size() {
        return keys.length;
      }
    };
  }

  private final class EntryIterator implements Iterator<Map.Entry<String, Value>> {
    private int index;

    @Override
    public boolean hasNext() {
      return index < keys.length;
    }

    @Override
    public Map.Entry<String, Value> next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      index++;
      return new SimpleImmutableEntry<>(keys[index - 1], values[index - 1]);
    }
  }

  @Override
  public Comparator<? super String> comparator() {
    return Value.KEY_ORDER;
  }

  @Override
  public SortedMap<String, Value> subMap(String from, String to) {
    return toTreeMap().subMap(from, to);
  }

  @Override
  public SortedMap<String, Value> headMap(String to) {
    return toTreeMap().headMap(to);
  }

  @Override
  public SortedMap<String, Value> tailMap(String from) {
    return toTreeMap().tailMap(from);
  }

  private SortedMap<String, Value> toTreeMap() {
    return Collections.unmodifiableSortedMap(new TreeMap<>(this));
  }

  @Override
  public String firstKey() {
    return key(0);
  }

  @Override
  public String lastKey() {
    return key(keys.length - 1);
  }

  private String key(int index) {
    if (keys.length == 0) {
      throw new NoSuchElementException();
    }
    return keys[index];
  }
}
