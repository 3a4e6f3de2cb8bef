package dev.pleach.simulator;

import dev.pleach.dag.Cid;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Decodes one payload from the columnar format for {@link ColumnReading}. */
final class PayloadReading {
  private static final int RUNS = 2;
  private static final int KINDS = 3;
  private static final int CONTAINERS = 4;
  private static final int POSITIONS = 5;
  private static final int LENGTHS = 6;
  private static final int SIZES = 7;
  private static final int REFERENCES = 8;
  private static final int VALUES = 9;
  private static final int TABLES = 10;
  private static final int TEXT = 11;

  private static final List<Long> SHORT_KINDS = List.of(0xc8L, 0xc0L, 0xc1L);

  private final ByteBuffer[] columns;
  private final Supplier<Cid> links;
  private final List<Long> kinds = new ArrayList<>();
  private final List<Long> containers = new ArrayList<>();
  private final List<Long> positions = new ArrayList<>();
  private final List<Long> lengths = new ArrayList<>();
  private long characters;
  private long next;

  /** The container of the first position, to which {@link #next} refers. */
  private long followed;

  PayloadReading(ByteBuffer[] columns, Supplier<Cid> links) {
    this.columns = columns;
    this.links = links;
  }

  /** Returns the predicted start position of the author's next payload. */
  long next() {
    return next;
  }

  byte[] payload(long ops, long from) {
    next = from;
    long runs = number(RUNS);
    long left = ops;
    for (long i = 1; i <= runs; i++) {
      left -= run(left, i == runs);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    if (runs > 0) {
      boolean isShort = runs == 1 && containers.get(0) == 0 && SHORT_KINDS.contains(kinds.get(0));
      if (isShort) {
        out.write(SHORT_KINDS.indexOf(kinds.get(0)) + 1);
        uvarint(out, positions.get(0) >>> 1);
        out.writeBytes(text());
      } else {
        out.write(0);
        uvarint(out, runs);
        columns(out);
      }
    }
    return out.toByteArray();
  }

  /** Reads one run and returns the number of ops in the run. */
  private long run(long left, boolean isLast) {
    long kind = columns[KINDS].get() & 0xff;
    boolean isOps = (kind & 0x44) == 0x40;
    kinds.add(kind);
    containers.add(number(CONTAINERS));
    long length = 1;
    if ((kind & 0x40) != 0) {
      length = isLast && isOps ? left : number(LENGTHS);
      lengths.add(length);
    }
    characters += (kind & 0x08) != 0 ? length : 0;
    if ((kind & 0x80) != 0) {
      position(kind, length, isOps);
    }
    return isOps ? length : 1;
  }

  private void position(long kind, long length, boolean isOps) {
    long coded = number(POSITIONS);
    long step = (coded >>> 1) ^ -(coded & 1);
    boolean isFirst = positions.isEmpty();
    long container = containers.get(containers.size() - 1);
    long position = next + step;
    positions.add(isFirst ? position << 1 : coded);
    if (isFirst || container == followed) {
      followed = container;
      boolean isDelete = isOps && (kind & 0x18) == 0;
      long back = (kind & 3) == 1 ? Math.max(0, position - length + 1) : position;
      next = isDelete ? back : position + length;
    }
  }

  private void columns(ByteArrayOutputStream out) {
    List<byte[]> parts = new ArrayList<>();
    parts.add(runLengths(kinds, true));
    parts.add(runLengths(containers, false));
    parts.add(runLengths(positions, false));
    parts.add(runLengths(lengths, false));
    parts.add(ColumnReading.take(columns[REFERENCES], number(SIZES)));
    parts.add(ColumnReading.take(columns[VALUES], number(SIZES)));
    byte[] table = ColumnReading.take(columns[TABLES], number(SIZES));
    parts.add(text());
    parts.add(table);
    ByteArrayOutputStream blocks = new ByteArrayOutputStream();
    for (long left = number(SIZES); left > 0; left--) {
      blocks.writeBytes(links.get().digest().bytes());
    }
    parts.add(blocks.toByteArray());
    while (parts.get(parts.size() - 1).length == 0) {
      parts.remove(parts.size() - 1);
    }
    for (byte[] part : parts) {
      uvarint(out, part.length);
      out.writeBytes(part);
    }
  }

  private byte[] text() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (long left = characters; left > 0; left--) {
      int first = columns[TEXT].get() & 0xff;
      out.write(first);
      int more = first < 0xc0 ? 0 : first < 0xe0 ? 1 : first < 0xf0 ? 2 : 3;
      out.writeBytes(ColumnReading.take(columns[TEXT], more));
    }
    return out.toByteArray();
  }

  /** Run-length encodes the values, as specified under "RLE" in docs/spec/data.md. */
  private static byte[] runLengths(List<Long> values, boolean areBytes) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    List<Long> literals = new ArrayList<>();
    for (int at = 0; at < values.size(); ) {
      int end = at;
      while (end < values.size() && values.get(end).equals(values.get(at))) {
        end++;
      }
      if (end - at > 2) {
        group(out, literals, 2L * literals.size(), areBytes);
        literals.clear();
        group(out, values.subList(at, at + 1), 2L * (end - at) + 1, areBytes);
      } else {
        literals.addAll(values.subList(at, end));
      }
      at = end;
    }
    group(out, literals, 2L * literals.size(), areBytes);
    return out.toByteArray();
  }

  private static void group(
      ByteArrayOutputStream out, List<Long> values, long head, boolean areBytes) {
    if (!values.isEmpty()) {
      uvarint(out, head);
      for (long value : values) {
        if (areBytes) {
          out.write((int) value);
        } else {
          uvarint(out, value);
        }
      }
    }
  }

  static void uvarint(ByteArrayOutputStream out, long value) {
    long rest = value;
    for (; rest > 0x7f; rest >>>= 7) {
      out.write((int) (rest | 0x80));
    }
    out.write((int) rest);
  }

  private long number(int column) {
    return WireMeter.uvarint(columns[column]);
  }
}
