package dev.pleach.crdt.internal.payload;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpRef;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import dev.pleach.dag.history.internal.bytes.OpKindFlags;
import dev.pleach.dag.history.internal.bytes.RunLengthCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decodes untrusted payload bytes into ops. Every loop is bounded by the number of bytes or the
 * number of ops, so memory use is bounded too: at most 65,535 ops, and one object per byte of
 * values.
 */
public final class PayloadDecoder {
  private static final int COLUMN_COUNT = 9;
  private static final int DIGEST_BYTES = 32;

  private final int opCount;
  private final Map<Integer, Long> predictions = new HashMap<>();
  private List<Digest> blocks = List.of();
  private List<ContainerRef> containers = List.of();
  private int opsLeft;
  private int nextPosition;
  private int nextLength;
  private int nextValue;
  private int nextText;

  private PayloadDecoder(int opCount) {
    this.opCount = opCount;
    this.opsLeft = opCount;
  }

  public static List<Op> decode(byte[] bytes, int opCount) {
    if (bytes.length == 0) {
      return List.of();
    }
    if (ShortFormRun.isShort(bytes)) {
      ShortFormRun run = new ShortFormRun();
      run.read(bytes, opCount);
      return List.of(run.toOp());
    }
    return new PayloadDecoder(opCount).columns(new Column(bytes, 1, bytes.length));
  }

  private List<Op> columns(Column source) {
    int runs = source.count(opCount);
    Column[] columns = new Column[COLUMN_COUNT];
    for (int i = 0; i < COLUMN_COUNT; i++) {
      int length = source.isFullyRead() ? 0 : source.count(source.remaining());
      columns[i] = source.slice(length);
    }
    requireRead(source);
    blocks = readBlocks(columns[8]);
    containers = readContainers(columns[7]);
    return readOps(runs, columns);
  }

  private List<Op> readOps(int runs, Column[] columns) {
    long[] kinds = numbers(true, columns[0], runs);
    long[] conts = numbers(false, columns[1], runs);
    long[] positions = numbers(false, columns[2], count(kinds, OpKindFlags.POSITION));
    long[] lengths = numbers(false, columns[3], count(kinds, OpKindFlags.LENGTH));
    List<Value> values = CborItems.decode(columns[5].toBytes(), values(kinds, lengths));
    String text = columns[6].text();
    List<Op> ops = new ArrayList<>(runs);
    for (int i = 0; i < runs; i++) {
      int kind = (int) kinds[i];
      int cont = bounded("container", conts[i], containers.size());
      int length = OpKindFlags.has(kind, OpKindFlags.LENGTH) ? length(lengths[nextLength++]) : 1;
      int position =
          OpKindFlags.has(kind, OpKindFlags.POSITION)
              ? position(kind, cont, positions[nextPosition++], length)
              : 0;
      ops.add(
          new Op(
              kind,
              cont == 0 ? ContainerRef.ROOT : containers.get(cont - 1),
              position,
              length,
              references(kind, columns[4]),
              values(kind, length, values),
              text(kind, length, text)));
      takeOps(OpKindFlags.opCount(kind, length));
    }
    requireRead(columns[4]);
    if (opsLeft != 0 || nextText != text.length()) {
      throw new MalformedException("ops or text left over");
    }
    return ops;
  }

  private static long[] numbers(boolean areBytes, Column column, int count) {
    long[] numbers = new long[count];
    RunLengthCodec.read(column, areBytes, numbers, count);
    requireRead(column);
    return numbers;
  }

  private static void requireRead(Column column) {
    if (!column.isFullyRead()) {
      throw new MalformedException("a column has trailing bytes");
    }
  }

  private void takeOps(int count) {
    opsLeft -= count;
    if (opsLeft < 0) {
      throw new MalformedException("more ops than the block declares");
    }
  }

  private static int count(long[] kinds, int flag) {
    int count = 0;
    for (long kind : kinds) {
      count += OpKindFlags.has((int) kind, flag) ? 1 : 0;
    }
    return count;
  }

  private static int values(long[] kinds, long[] lengths) {
    long count = 0;
    int next = 0;
    for (long kind : kinds) {
      long length = OpKindFlags.has((int) kind, OpKindFlags.LENGTH) ? lengths[next++] : 1;
      count += OpKindFlags.values((int) kind, length(length));
    }
    return bounded("number of values", count, Block.PAYLOAD_BYTES_MAX);
  }

  private static int length(long length) {
    if (length == 0) {
      throw new MalformedException("a length of 0");
    }
    return bounded("length", length, Integer.MAX_VALUE);
  }

  private int position(int kind, int container, long coded, int length) {
    long predicted = predictions.getOrDefault(container, 0L);
    long position = predicted + Column.unzigzag(coded);
    int checked = bounded("position", position, Integer.MAX_VALUE);
    predictions.put(container, OpKindFlags.nextPosition(kind, checked, length));
    return checked;
  }

  private List<OpRef> references(int kind, Column column) {
    int count = OpKindFlags.references(kind);
    if (count == 0) {
      return List.of();
    }
    List<OpRef> references = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      long block = column.number(Long.MAX_VALUE);
      references.add(reference(block, column.number(Long.MAX_VALUE)));
    }
    return Collections.unmodifiableList(references);
  }

  private OpRef reference(long block, long number) {
    int index = bounded("block", block, blocks.size());
    int checked = bounded("op number", number, Block.OPS_MAX - 1);
    return index == 0 ? OpRef.own(checked) : OpRef.of(blocks.get(index - 1), checked);
  }

  private List<Value> values(int kind, int length, List<Value> values) {
    int from = nextValue;
    nextValue += OpKindFlags.values(kind, length);
    return values.subList(from, nextValue);
  }

  private String text(int kind, int length, String text) {
    if (!OpKindFlags.has(kind, OpKindFlags.TEXT)) {
      return "";
    }
    int from = nextText;
    if (length > text.length() - from) {
      throw new MalformedException("the text is shorter than the declared lengths");
    }
    nextText = skipCodePoints(text, from, length);
    return text.substring(from, nextText);
  }

  /**
   * Advances by {@code length} code points. Counting the remaining code points for each run instead
   * would take quadratic time for a long payload.
   */
  private static int skipCodePoints(String text, int from, int length) {
    try {
      return text.offsetByCodePoints(from, length);
    } catch (IndexOutOfBoundsException _) {
      throw new MalformedException("the text is shorter than the declared lengths");
    }
  }

  private static List<Digest> readBlocks(Column column) {
    List<Digest> blocks = new ArrayList<>();
    while (!column.isFullyRead()) {
      blocks.add(Digest.of(column.take(DIGEST_BYTES)));
    }
    return blocks;
  }

  private List<ContainerRef> readContainers(Column column) {
    List<ContainerRef> read = new ArrayList<>();
    while (!column.isFullyRead()) {
      int parent = column.count(read.size());
      Value key = key(CborItems.take(column));
      int type = column.count(Integer.MAX_VALUE);
      ContainerRef parentRef = parent == 0 ? ContainerRef.ROOT : read.get(parent - 1);
      read.add(
          element(key)
              .map(e -> parentRef.child(e, type))
              .orElseGet(() -> parentRef.child(key, type)));
    }
    return read;
  }

  /**
   * Decodes a key leniently. The canonical form is enforced by re-encoding the entire payload, not
   * item by item.
   */
  private static Value key(byte[] item) {
    Value key =
        DagCbor.decodeValueLenient(item, 0, DagCbor.NESTING_MAX)
            .value()
            .orElseThrow(() -> new MalformedException("a key is not DAG-CBOR"));
    if (key instanceof Value.Int number && !number.isInt64()) {
      throw new MalformedException("a key of more than 64 bits");
    }
    return key;
  }

  private Optional<OpRef> element(Value key) {
    if (!(key instanceof Value.ListValue list)) {
      return Optional.empty();
    }
    if (list.values().size() != 2
        || !(list.values().get(0) instanceof Value.Int block)
        || !(list.values().get(1) instanceof Value.Int number)
        || !block.isInt64()
        || !number.isInt64()) {
      throw new MalformedException("an element must be a pair of numbers");
    }
    return Optional.of(reference(block.int64(), number.int64()));
  }

  private static int bounded(String fieldName, long value, int max) {
    if (value < 0 || value > max) {
      throw new MalformedException(fieldName + " is " + value + ", must be 0.." + max);
    }
    return (int) value;
  }
}
