package dev.pleach.simulator.internal.wire;

import dev.pleach.dag.Cid;
import dev.pleach.simulator.ApiBridge;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Decodes one payload from the columnar format for {@link ColumnDecoder}. */
public final class PayloadDecoder {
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
  private long nextPosition;

  /** The container of the first position, to which {@link #nextPosition} refers. */
  private long trackedContainer;

  PayloadDecoder(ByteBuffer[] columns, Supplier<Cid> links) {
    this.columns = columns;
    this.links = links;
  }

  /** Returns the predicted start position of the author's next payload. */
  long nextPosition() {
    return nextPosition;
  }

  byte[] readPayload(long ops, long from) {
    nextPosition = from;
    long runs = readNumber(RUNS);
    long remaining = ops;
    for (long i = 1; i <= runs; i++) {
      remaining -= readRun(remaining, i == runs);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    if (runs > 0) {
      boolean isShort = runs == 1 && containers.get(0) == 0 && SHORT_KINDS.contains(kinds.get(0));
      if (isShort) {
        out.write(SHORT_KINDS.indexOf(kinds.get(0)) + 1);
        writeUvarint(out, positions.get(0) >>> 1);
        out.writeBytes(readText());
      } else {
        out.write(0);
        writeUvarint(out, runs);
        writeColumns(out);
      }
    }
    return out.toByteArray();
  }

  /** Reads one run and returns the number of ops in the run. */
  private long readRun(long remaining, boolean isLast) {
    long kind = columns[KINDS].get() & 0xff;
    boolean isOps = (kind & 0x44) == 0x40;
    kinds.add(kind);
    containers.add(readNumber(CONTAINERS));
    long length = 1;
    if ((kind & 0x40) != 0) {
      length = isLast && isOps ? remaining : readNumber(LENGTHS);
      lengths.add(length);
    }
    characters += (kind & 0x08) != 0 ? length : 0;
    if ((kind & 0x80) != 0) {
      readPosition(kind, length, isOps);
    }
    return isOps ? length : 1;
  }

  private void readPosition(long kind, long length, boolean isOps) {
    long coded = readNumber(POSITIONS);
    long step = (coded >>> 1) ^ -(coded & 1);
    boolean isFirst = positions.isEmpty();
    long container = containers.get(containers.size() - 1);
    long position = nextPosition + step;
    positions.add(isFirst ? position << 1 : coded);
    if (isFirst || container == trackedContainer) {
      trackedContainer = container;
      boolean isDelete = isOps && (kind & 0x18) == 0;
      long back = (kind & 3) == 1 ? Math.max(0, position - length + 1) : position;
      nextPosition = isDelete ? back : position + length;
    }
  }

  private void writeColumns(ByteArrayOutputStream out) {
    List<byte[]> parts = new ArrayList<>();
    parts.add(runLengthEncode(kinds, true));
    parts.add(runLengthEncode(containers, false));
    parts.add(runLengthEncode(positions, false));
    parts.add(runLengthEncode(lengths, false));
    parts.add(ColumnDecoder.readBytes(columns[REFERENCES], readNumber(SIZES)));
    parts.add(ColumnDecoder.readBytes(columns[VALUES], readNumber(SIZES)));
    byte[] table = ColumnDecoder.readBytes(columns[TABLES], readNumber(SIZES));
    parts.add(readText());
    parts.add(table);
    ByteArrayOutputStream blocks = new ByteArrayOutputStream();
    for (long remaining = readNumber(SIZES); remaining > 0; remaining--) {
      blocks.writeBytes(links.get().digest().bytes());
    }
    parts.add(blocks.toByteArray());
    while (parts.get(parts.size() - 1).length == 0) {
      parts.remove(parts.size() - 1);
    }
    for (byte[] part : parts) {
      writeUvarint(out, part.length);
      out.writeBytes(part);
    }
  }

  private byte[] readText() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (long remaining = characters; remaining > 0; remaining--) {
      int first = columns[TEXT].get() & 0xff;
      out.write(first);
      int more = first < 0xc0 ? 0 : first < 0xe0 ? 1 : first < 0xf0 ? 2 : 3;
      out.writeBytes(ColumnDecoder.readBytes(columns[TEXT], more));
    }
    return out.toByteArray();
  }

  /** Run-length encodes the values, as specified under "RLE" in docs/spec/data.md. */
  private static byte[] runLengthEncode(List<Long> values, boolean areBytes) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    List<Long> literals = new ArrayList<>();
    for (int at = 0; at < values.size(); ) {
      int end = at;
      while (end < values.size() && values.get(end).equals(values.get(at))) {
        end++;
      }
      if (end - at > 2) {
        writeGroup(out, literals, 2L * literals.size(), areBytes);
        literals.clear();
        writeGroup(out, values.subList(at, at + 1), 2L * (end - at) + 1, areBytes);
      } else {
        literals.addAll(values.subList(at, end));
      }
      at = end;
    }
    writeGroup(out, literals, 2L * literals.size(), areBytes);
    return out.toByteArray();
  }

  private static void writeGroup(
      ByteArrayOutputStream out, List<Long> values, long head, boolean areBytes) {
    if (!values.isEmpty()) {
      writeUvarint(out, head);
      for (long value : values) {
        if (areBytes) {
          out.write((int) value);
        } else {
          writeUvarint(out, value);
        }
      }
    }
  }

  public static void writeUvarint(ByteArrayOutputStream out, long value) {
    long rest = value;
    for (; rest > 0x7f; rest >>>= 7) {
      out.write((int) (rest | 0x80));
    }
    out.write((int) rest);
  }

  private long readNumber(int column) {
    return ApiBridge.uvarint(columns[column]);
  }
}
