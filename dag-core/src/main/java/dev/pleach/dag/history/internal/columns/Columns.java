package dev.pleach.dag.history.internal.columns;

import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import java.util.function.Supplier;

/**
 * The set of columns that encodes a sequence of blocks. Each column is a first-in, first-out queue.
 * docs/spec/columns.md describes the layout.
 */
final class Columns {
  /** One flags byte per block, which indicates the fields that are present. */
  final Column flags;

  /** Author indexes, links, and numbers that cannot be derived. */
  final Column numbers;

  /** The number of op runs in each payload. */
  final Column runs;

  final Column kinds;
  final Column containers;
  final Column positions;
  final Column lengths;

  /**
   * The lengths of the items in the columns from {@link #references} to {@link #tables}, and in
   * {@link #payloads}.
   */
  final Column sizes;

  final Column references;
  final Column values;
  final Column tables;
  final Column text;

  /** Payloads that are stored verbatim instead of being split into columns. */
  final Column payloads;

  /** Author ids and digests. */
  final Column ids;

  private final Column[] all;

  /** True if all columns share one buffer, so that the fields of each block are stored together. */
  final boolean isRowLayout;

  Columns() {
    this(Column::new, false);
  }

  static Columns rowLayout(Column row) {
    return new Columns(() -> row, true);
  }

  private Columns(Supplier<Column> column, boolean isRowLayout) {
    this.isRowLayout = isRowLayout;
    flags = column.get();
    numbers = column.get();
    runs = column.get();
    kinds = column.get();
    containers = column.get();
    positions = column.get();
    lengths = column.get();
    sizes = column.get();
    references = column.get();
    values = column.get();
    tables = column.get();
    text = column.get();
    payloads = column.get();
    ids = column.get();
    all =
        isRowLayout
            ? new Column[] {flags}
            : new Column[] {
              flags,
              numbers,
              runs,
              kinds,
              containers,
              positions,
              lengths,
              sizes,
              references,
              values,
              tables,
              text,
              payloads,
              ids
            };
  }

  /** Marks the write position of all columns for {@link #resetToMark}. */
  void mark() {
    for (Column column : all) {
      column.mark();
    }
  }

  /** Discards the bytes written since the mark. */
  void resetToMark() {
    for (Column column : all) {
      column.resetToMark();
    }
  }

  /** Treats all written bytes as read. */
  void skipAll() {
    for (Column column : all) {
      column.skipAll();
    }
  }

  boolean isFullyRead() {
    for (Column column : all) {
      if (!column.isFullyRead()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns all written bytes, whether or not they were read. Each column is preceded by its
   * length.
   */
  byte[] toBytes() {
    Column out = new Column();
    for (Column column : all) {
      Column written = column.allWritten();
      out.putNumber(written.remaining());
      out.put(written);
    }
    return out.toBytes();
  }

  static Columns of(byte[] bytes) {
    Column in = new Column(bytes, 0, bytes.length);
    Columns columns = new Columns();
    for (Column column : columns.all) {
      column.take(in.slice(in.count(in.remaining())));
    }
    if (!in.isFullyRead()) {
      throw new MalformedException("trailing bytes after the last column");
    }
    return columns;
  }
}
