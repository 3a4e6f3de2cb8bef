package dev.pleach.dag.history.internal.columns;

import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import java.util.Arrays;

/**
 * Splits payloads of type 0 into columns and reassembles them. This class uses only the byte layout
 * and does not interpret the ops. If a payload does not follow the layout, the reassembled payload
 * can differ from the original, so the writer must compare the two.
 */
final class PayloadColumns {
  /** The number of columns in a payload: the four that {@link OpRuns} handles, and the others. */
  private static final int COUNT = 9;

  private static final int REFERENCES = 4;
  private static final int VALUES = 5;
  private static final int TEXT = 6;
  private static final int CONTAINERS = 7;
  private static final int BLOCKS = 8;

  private final Columns columns;
  private final LinkCodec links;
  private final OpRuns runs = new OpRuns();
  private final Column payload = new Column();
  private final Column blocks = new Column();
  private final Column[] runColumns = {new Column(), new Column(), new Column(), new Column()};

  /** The parts of the payload that was last read, which start with the run columns. */
  private final Column[] readParts = Arrays.copyOf(runColumns, COUNT);

  /** The predicted position after the payload that was last read. */
  private long nextPosition;

  PayloadColumns(Columns columns, LinkCodec links) {
    this.columns = columns;
    this.links = links;
  }

  /**
   * Writes a payload.
   *
   * @param predictedPosition the predicted position of the first op
   * @throws MalformedException if the payload does not follow the layout; part of the payload may
   *     already have been written
   */
  void write(byte[] bytes, long predictedPosition) {
    if (bytes.length == 0) {
      columns.runs.putNumber(0);
      return;
    }
    Column in = new Column(bytes, 1, bytes.length);
    if (bytes[0] == 0) {
      writeColumns(in, predictedPosition);
    } else {
      OpRuns.writeShort(columns, bytes[0], in.count(Integer.MAX_VALUE), predictedPosition);
      columns.text.put(in);
    }
  }

  private void writeColumns(Column in, long predictedPosition) {
    int count = in.count(in.remaining());
    if (count == 0) {
      throw new MalformedException("columns without runs");
    }
    Column[] parts = new Column[COUNT];
    for (int i = 0; i < COUNT; i++) {
      parts[i] = in.slice(in.isFullyRead() ? 0 : in.count(in.remaining()));
    }
    runs.readPayload(count, parts);
    runs.write(columns, predictedPosition);
    writeParts(parts);
  }

  /**
   * Writes the payload that another instance has just read, with the result of {@link #write}.
   *
   * @return the predicted position of the first op of the next payload
   */
  long copy(PayloadColumns source, long predictedPosition) {
    if (source.runs.count() == 0) {
      columns.runs.putNumber(0);
      return predictedPosition;
    }
    source.runs.write(columns, predictedPosition);
    if (source.runs.shortForm() != 0) {
      columns.text.put(source.readParts[TEXT]);
    } else {
      writeParts(source.readParts);
    }
    return source.runs.hasPosition() ? source.nextPosition : predictedPosition;
  }

  private void writeParts(Column[] parts) {
    writeSized(parts[REFERENCES], columns.references);
    writeSized(parts[VALUES], columns.values);
    writeSized(parts[CONTAINERS], columns.tables);
    columns.text.put(parts[TEXT]);
    columns.sizes.putNumber(parts[BLOCKS].remaining() / LinkCodec.DIGEST_BYTES);
    while (!parts[BLOCKS].isFullyRead()) {
      links.write(LinkCodec.digest(parts[BLOCKS]));
    }
  }

  private void writeSized(Column part, Column column) {
    columns.sizes.putNumber(part.remaining());
    column.put(part);
  }

  /**
   * Reads the next payload, which {@link #payload} then returns.
   *
   * @param ops the number of ops in the block
   * @param predictedPosition the predicted position of the first op
   * @return the predicted position of the first op of the next payload
   */
  long read(int ops, long predictedPosition) {
    nextPosition = runs.read(columns, ops, predictedPosition);
    payload.clear();
    if (runs.count() == 0) {
      return nextPosition;
    }
    readParts[TEXT] = columns.text.characters(runs.characters());
    int form = runs.shortForm();
    payload.put(form);
    if (form != 0) {
      payload.putNumber(runs.firstPosition());
      payload.put(readParts[TEXT]);
    } else {
      readColumns();
    }
    return nextPosition;
  }

  byte[] payload() {
    return payload.toBytes();
  }

  private void readColumns() {
    payload.putNumber(runs.count());
    Column[] parts = readParts;
    for (Column part : runColumns) {
      part.clear();
    }
    runs.writePayload(runColumns);
    parts[REFERENCES] = columns.references.slice(columns.sizes.count(Integer.MAX_VALUE));
    parts[VALUES] = columns.values.slice(columns.sizes.count(Integer.MAX_VALUE));
    parts[CONTAINERS] = columns.tables.slice(columns.sizes.count(Integer.MAX_VALUE));
    parts[BLOCKS] = readBlocks(columns.sizes.count(Integer.MAX_VALUE));
    int used = COUNT;
    while (parts[used - 1].isFullyRead()) {
      used--;
    }
    for (int i = 0; i < used; i++) {
      payload.putSized(parts[i]);
    }
  }

  private Column readBlocks(int count) {
    blocks.clear();
    for (int i = 0; i < count; i++) {
      blocks.put(links.read().digest().bytes());
    }
    return blocks;
  }
}
