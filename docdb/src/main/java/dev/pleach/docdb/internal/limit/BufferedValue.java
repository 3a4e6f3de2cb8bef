package dev.pleach.docdb.internal.limit;

import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * A value in a buffer, which can be replaced with its encoding to save memory. Thread-safe.
 *
 * <p>The encoding is DAG-CBOR, which sorts the fields of a map. A map with a written order is
 * therefore encoded as a list of {@code true}, names and values, and a list starts with {@code
 * false}.
 */
public final class BufferedValue implements SizeCounter.Measurable {
  /** A larger value consists mostly of shared parts, which the encoding would repeat. */
  private static final long ENCODED_BYTES_MAX = 4 << 20;

  private static final Value MAP_TAG = Value.of(true);
  private static final Value LIST_TAG = Value.of(false);

  /** Contains a {@link Value} or its bytes. */
  private volatile Object content;

  private final boolean dropsOrder;

  /** An element of a buffer. */
  public interface Holder extends SizeCounter.Measurable {
    BufferedValue buffered();
  }

  public BufferedValue(Value value) {
    this(value, false);
  }

  private BufferedValue(Value value, boolean dropsOrder) {
    content = value;
    this.dropsOrder = dropsOrder;
  }

  /** Shares the memory of a caller's value, and returns copies without its written order. */
  public static BufferedValue inStoredOrder(Value value) {
    return new BufferedValue(value, true);
  }

  private static Value withoutOrder(Value value) {
    return value instanceof Value.ListValue list
        ? Value.of(list.values().stream().map(BufferedValue::withoutOrder).toList())
        : convertFields(value, BufferedValue::withoutOrder);
  }

  /** Returns the value. Each call decodes an encoded value again. */
  public Value get() {
    Object current = content;
    Value value =
        current instanceof byte[] bytes
            ? withoutTags(
                DagCbor.decodeValueLenient(bytes, 0, DagCbor.NESTING_MAX).value().orElseThrow())
            : (Value) current;
    return dropsOrder ? withoutOrder(value) : value;
  }

  public boolean isEncoded() {
    return content instanceof byte[];
  }

  /** Replaces the value with its encoding, unless the value is too large or too deeply nested. */
  public void encode() {
    if (content instanceof Value value && encodedBytes(ENCODED_BYTES_MAX) < ENCODED_BYTES_MAX) {
      content = DagCbor.encode(withTags(value));
    }
  }

  /** Estimates the length of the encoding, up to a limit that also bounds the time. */
  public long encodedBytes(long limit) {
    Object current = content;
    return Math.min(
        limit,
        current instanceof byte[] bytes ? bytes.length : estimate((Value) current, limit, 0));
  }

  private static long estimate(Value value, long limit, int depth) {
    long size = depth >= DagCbor.NESTING_MAX ? limit : 4;
    if (value instanceof Value.ListValue list) {
      for (int i = 0; size < limit && i < list.values().size(); i++) {
        size += estimate(list.values().get(i), limit - size, depth + 1);
      }
    } else if (value instanceof Value.MapValue map) {
      var fields = map.entries().entrySet().iterator();
      while (size < limit && fields.hasNext()) {
        Map.Entry<String, Value> field = fields.next();
        size += field.getKey().length() + estimate(field.getValue(), limit - size, depth + 1);
      }
    } else if (value instanceof Value.Text text) {
      size += text.value().length();
    } else if (value instanceof Value.ByteString bytes) {
      size += bytes.length();
    }
    return size;
  }

  private static Value withTags(Value value) {
    if (value instanceof Value.ListValue list) {
      List<Value> items = new ArrayList<>(List.of(LIST_TAG));
      list.values().forEach(item -> items.add(withTags(item)));
      return Value.of(items);
    }
    if (value instanceof Value.MapValue map && map.writtenOrder().isPresent()) {
      List<Value> items = new ArrayList<>(List.of(MAP_TAG));
      for (String name : map.writtenOrder().orElseThrow()) {
        items.add(Value.of(name));
        items.add(withTags(Objects.requireNonNull(map.entries().get(name))));
      }
      return Value.of(items);
    }
    return convertFields(value, BufferedValue::withTags);
  }

  private static Value withoutTags(Value value) {
    if (!(value instanceof Value.ListValue list)) {
      return convertFields(value, BufferedValue::withoutTags);
    }
    List<Value> items = new ArrayList<>(list.values().subList(1, list.values().size()));
    items.replaceAll(BufferedValue::withoutTags);
    if (list.values().get(0).equals(LIST_TAG)) {
      return Value.of(items);
    }
    Map<String, Value> fields = new LinkedHashMap<>();
    for (int i = 0; i < items.size(); i += 2) {
      fields.put(((Value.Text) items.get(i)).value(), items.get(i + 1));
    }
    return Value.MapValue.withWrittenOrder(fields);
  }

  private static Value convertFields(Value value, UnaryOperator<Value> converter) {
    if (!(value instanceof Value.MapValue map)) {
      return value;
    }
    String[] names = new String[map.entries().size()];
    Value[] values = new Value[names.length];
    int index = 0;
    for (Map.Entry<String, Value> field : map.entries().entrySet()) {
      names[index] = field.getKey();
      values[index++] = converter.apply(field.getValue());
    }
    return Value.of(names, values);
  }

  @Override
  public long heapBytes(SizeCounter counter) {
    Object current = content;
    return HeapSize.OBJECT
        + (current instanceof byte[] bytes
            ? (long) HeapSize.OBJECT + bytes.length
            : counter.countUnshared((Value) current));
  }
}
