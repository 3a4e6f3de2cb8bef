package dev.pleach.crdt.internal.payload;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.OpRef;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.history.internal.bytes.Column;
import dev.pleach.dag.history.internal.bytes.OpKindFlags;
import dev.pleach.dag.history.internal.bytes.RunLengthCodec;
import dev.pleach.dag.internal.Backports;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Encodes a list of ops in its canonical form, which {@link dev.pleach.crdt.Payload} describes.
 * Each instance is used only once.
 */
public final class PayloadEncoder {
  private final List<Op> ops;
  private final Map<TableKey, Integer> containers = new TreeMap<>();

  /**
   * An identity cache of table indexes. Decoded ops share their container references, so most
   * lookups hit this cache.
   */
  private final Map<ContainerRef, Integer> seen = new IdentityHashMap<>();

  private final Map<Digest, Integer> blocks = new LinkedHashMap<>();
  private final Map<Integer, Long> predictions = new HashMap<>();
  private final Column table = new Column();
  private final Column references = new Column();
  private final Column text = new Column();
  private final List<Value> values = new ArrayList<>();
  private final NumberBuffer kinds;
  private final NumberBuffer conts;
  private final NumberBuffer positions;
  private final NumberBuffer lengths;

  private PayloadEncoder(List<Op> ops) {
    this.ops = ops;
    kinds = new NumberBuffer(ops.size());
    conts = new NumberBuffer(ops.size());
    positions = new NumberBuffer(ops.size());
    lengths = new NumberBuffer(ops.size());
  }

  public static byte[] encode(List<Op> ops) {
    if (ops.isEmpty()) {
      return new byte[0];
    }
    Optional<byte[]> shortBytes = ops.size() == 1 ? shortForm(ops.get(0)) : Optional.empty();
    return shortBytes.orElseGet(() -> new PayloadEncoder(ops).columns());
  }

  private static Optional<byte[]> shortForm(Op op) {
    int form =
        switch (op.kind()) {
          case OpKind.INSERT_TEXT -> ShortFormRun.INSERT;
          case OpKind.DELETE -> ShortFormRun.DELETE;
          case OpKind.DELETE_BACKWARD -> ShortFormRun.DELETE_BACKWARD;
          default -> 0;
        };
    if (form == 0 || op.container().parent().isPresent()) {
      return Optional.empty();
    }
    byte[] text = op.text().getBytes(StandardCharsets.UTF_8);
    int at = 1 + Column.numberLength(op.position());
    byte[] bytes = new byte[at + text.length];
    bytes[0] = (byte) form;
    for (int i = 1; i < at; i++) {
      bytes[i] = (byte) (op.position() >>> 7 * (i - 1) & 0x7f | (i + 1 < at ? 0x80 : 0));
    }
    System.arraycopy(text, 0, bytes, at, text.length);
    return Optional.of(bytes);
  }

  private byte[] columns() {
    ops.forEach(this::add);
    Column digests = new Column();
    blocks.keySet().forEach(digest -> digests.put(digest.bytes()));
    List<byte[]> columns =
        List.of(
            kinds.toBytes(true),
            conts.toBytes(false),
            positions.toBytes(false),
            lengths.toBytes(false),
            references.toBytes(),
            CborItems.encode(values),
            text.toBytes(),
            table.toBytes(),
            digests.toBytes());
    int used = columns.size();
    while (columns.get(used - 1).length == 0) {
      used--;
    }
    Column sink = new Column();
    sink.put(ShortFormRun.COLUMNS);
    sink.putNumber(ops.size());
    for (byte[] column : columns.subList(0, used)) {
      sink.putNumber(column.length);
      sink.put(column);
    }
    return sink.toBytes();
  }

  private void add(Op op) {
    int kind = op.kind();
    int container = container(op.container());
    kinds.add(kind);
    conts.add(container);
    if (OpKindFlags.has(kind, OpKindFlags.POSITION)) {
      long predicted = predictions.getOrDefault(container, 0L);
      positions.add(Column.zigzag(op.position() - predicted));
      predictions.put(container, OpKindFlags.nextPosition(kind, op.position(), op.length()));
    }
    if (OpKindFlags.has(kind, OpKindFlags.LENGTH)) {
      lengths.add(op.length());
    }
    for (OpRef reference : op.references()) {
      references.putNumber(block(reference));
      references.putNumber(reference.number());
    }
    values.addAll(op.values());
    text.put(op.text().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Returns the index of the container in the table, or 0 for the root. Parents are added to the
   * table before their children.
   */
  private int container(ContainerRef ref) {
    if (ref.parent().isEmpty()) {
      return 0;
    }
    Integer index = seen.get(ref);
    if (index == null) {
      int parent = container(ref.parent().orElseThrow());
      Value key = ref.key().orElseGet(() -> elementKey(ref));
      TableKey row = new TableKey(parent, DagCbor.encode(key), ref.type());
      index = containers.computeIfAbsent(row, this::write);
      seen.put(ref, index);
    }
    return index;
  }

  private int write(TableKey row) {
    table.putNumber(row.parent());
    table.put(row.key());
    table.putNumber(row.type());
    return containers.size() + 1;
  }

  /**
   * A row of the container table. Rows are comparable and stored in a sorted map, because untrusted
   * peers choose the keys and could force hash collisions.
   */
  private record TableKey(int parent, byte[] key, int type) implements Comparable<TableKey> {
    @Override
    public int compareTo(TableKey other) {
      int byParent = Integer.compare(parent, other.parent);
      int byType = byParent != 0 ? byParent : Integer.compare(type, other.type);
      return byType != 0 ? byType : Backports.compareUnsigned(key, other.key);
    }
  }

  private Value elementKey(ContainerRef ref) {
    OpRef element = ref.element().orElseThrow();
    return Value.of(List.of(Value.of((long) block(element)), Value.of((long) element.number())));
  }

  private int block(OpRef reference) {
    if (reference.block().isEmpty()) {
      return 0;
    }
    return blocks.computeIfAbsent(reference.block().get(), _ -> blocks.size() + 1);
  }

  /** Buffers the numbers of one run-length column. */
  private static final class NumberBuffer {
    private final long[] values;
    private int count;

    NumberBuffer(int capacity) {
      values = new long[capacity];
    }

    void add(long value) {
      values[count++] = value;
    }

    byte[] toBytes(boolean areBytes) {
      Column column = new Column();
      RunLengthCodec.write(column, areBytes, values, count);
      return column.toBytes();
    }
  }
}
