package dev.pleach.crdt.internal.codec;

import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.history.internal.bytes.Column;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Either writes or reads the fields of a merge state. A class lists its fields once, in a method
 * {@code transfer}, as {@code size = codec.transfer(size)}. A writing codec returns its argument. A
 * reading codec ignores the argument, and fills a new, empty object.
 *
 * <p>The input is trusted, so the caller must verify a checksum. Not thread-safe.
 */
public final class StateCodec {
  private final Column bytes;
  private final boolean isReading;
  public final int pageLength;
  private final Pages pages;
  private final SortedSet<Integer> liveEvents = new TreeSet<>();

  /** Stores the immutable pages of long lists. */
  public interface Pages {
    long write(byte[] page);

    byte[] read(long id);

    /** Returns the id under which an unchanged page of an earlier checkpoint remains readable. */
    default long keep(Pages earlier, long id) {
      return id;
    }

    /**
     * Returns true if a list may release the items that it has written, and read them from here.
     */
    default boolean replacesLists() {
      return false;
    }
  }

  private StateCodec(Column bytes, boolean isReading, int pageLength, Pages pages) {
    this.bytes = bytes;
    this.isReading = isReading;
    this.pageLength = pageLength;
    this.pages = pages;
  }

  /** Creates a writing codec whose pages have a number of items. */
  public static StateCodec writer(int pageLength, Pages pages) {
    return new StateCodec(new Column(), false, pageLength, pages);
  }

  public static StateCodec reader(byte[] encoded, int pageLength, Pages pages) {
    return new StateCodec(new Column(encoded, 0, encoded.length), true, pageLength, pages);
  }

  Pages pages() {
    return pages;
  }

  public boolean isReading() {
    return isReading;
  }

  /** Returns true if a list must continue with the result of {@link PagedPrefix#transfer}. */
  public boolean replacesLists() {
    return isReading || pages.replacesLists();
  }

  public byte[] toBytes() {
    return bytes.toBytes();
  }

  /** Records that edits will need the CID of an event. */
  public void markLive(int event) {
    if (!isReading) {
      liveEvents.add(event);
    }
  }

  public SortedSet<Integer> liveEvents() {
    return liveEvents;
  }

  public long transfer(long value) {
    if (isReading) {
      return readLong();
    }
    long rest = Column.zigzag(value);
    for (; rest >>> 7 != 0; rest >>>= 7) {
      bytes.put((int) rest | 0x80);
    }
    bytes.put((int) rest);
    return value;
  }

  public int transfer(int value) {
    return (int) transfer((long) value);
  }

  public boolean transfer(boolean value) {
    return transfer(value ? 1 : 0) == 1;
  }

  public byte[] transfer(byte[] value) {
    int length = transfer(value.length);
    if (isReading) {
      return bytes.take(length);
    }
    bytes.put(value);
    return value;
  }

  /** Preserves the unpaired surrogates that stand for purged characters. */
  public String transfer(String value) {
    byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
    if (transfer(new String(utf8, StandardCharsets.UTF_8).equals(value))) {
      return new String(transfer(utf8), StandardCharsets.UTF_8);
    }
    StringBuilder text = new StringBuilder();
    for (int unit : transfer(value.chars().toArray(), 1)) {
      text.append((char) unit);
    }
    return text.toString();
  }

  public BigDecimal transfer(BigDecimal value) {
    return new BigDecimal(
        new BigInteger(transfer(value.unscaledValue().toByteArray())), transfer(value.scale()));
  }

  public Value transfer(Value value) {
    if (transfer(value instanceof Value.Text)) {
      return Value.of(transfer(value instanceof Value.Text text ? text.value() : ""));
    }
    byte[] encoded = transfer(value.equals(Value.NULL) ? new byte[0] : DagCbor.encode(value));
    return !isReading
        ? value
        : encoded.length == 0 ? Value.NULL : DagCbor.decode(encoded, encoded.length).orThrow();
  }

  /** Transfers each number as its difference to the number that is {@code stride} items earlier. */
  public int[] transfer(int[] values, int stride) {
    int length = transfer(values.length);
    int[] all = isReading ? new int[length] : values;
    for (int i = 0; i < length; i++) {
      int earlier = i < stride ? 0 : all[i - stride];
      all[i] = earlier + (int) (isReading ? readLong() : transfer(all[i] - earlier));
    }
    return all;
  }

  public long[] transfer(long[] values) {
    int length = transfer(values.length);
    long[] all = isReading ? new long[length] : values;
    long step = 0;
    for (int i = 0; i < length; i++) {
      long earlier = i == 0 ? 0 : all[i - 1];
      step += transfer(all[i] - earlier - step);
      all[i] = earlier + step;
    }
    return all;
  }

  /** Transfers the ranges of set bits, and returns the argument. */
  public BitSet transfer(BitSet bits) {
    int end = 0;
    for (int from = transfer(bits.nextSetBit(0));
        from >= 0;
        from = transfer(bits.nextSetBit(end))) {
      end = from + transfer(bits.nextClearBit(from) - from);
      bits.set(from, end);
    }
    return bits;
  }

  private long readLong() {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      int next = bytes.next();
      value |= (next & 0x7fL) << shift;
      if (next < 0x80) {
        return Column.unzigzag(value);
      }
    }
  }

  /**
   * Transfers items. When reading, the function receives a blank item, and returns the item to add.
   */
  public <T> void each(Collection<T> items, Supplier<? extends T> blank, UnaryOperator<T> item) {
    int size = transfer(items.size());
    Iterator<T> written = items.iterator();
    for (int i = 0; i < size; i++) {
      T transferred = item.apply(isReading ? blank.get() : written.next());
      if (isReading) {
        items.add(transferred);
      }
    }
  }

  /** Transfers a map. When reading, {@code blank} creates the value that {@code value} receives. */
  public <K, V> void entries(
      Map<K, V> map,
      K blankKey,
      UnaryOperator<K> key,
      Function<K, V> blank,
      UnaryOperator<V> value) {
    each(
        new ArrayList<>(map.keySet()),
        () -> blankKey,
        known -> {
          K transferred = key.apply(known);
          V content =
              value.apply(
                  isReading ? blank.apply(transferred) : Objects.requireNonNull(map.get(known)));
          if (isReading) {
            map.put(transferred, content);
          }
          return transferred;
        });
  }

  public <T> @Nullable T optional(@Nullable T value, Supplier<T> blank, UnaryOperator<T> content) {
    return transfer(value != null) ? content.apply(value == null ? blank.get() : value) : null;
  }

  /** Transfers the first numbers of an array, and its capacity. */
  public int[] transferUsed(int[] values, int used) {
    return Arrays.copyOf(
        transfer(Arrays.copyOf(values, isReading ? 0 : used), 1), transfer(values.length));
  }
}
