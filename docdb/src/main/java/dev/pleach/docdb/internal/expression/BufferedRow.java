package dev.pleach.docdb.internal.expression;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.limit.BufferedValue;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.limit.SizeCounter;
import java.util.List;

/**
 * A row that a buffer may encode.
 *
 * @param keys the parts of the row that stay decoded, such as its sort keys
 */
public record BufferedRow(List<Value> keys, BufferedValue buffered, double score)
    implements BufferedValue.Holder {
  public BufferedRow(List<Value> keys, Row row) {
    this(keys, new BufferedValue(row.value()), row.score());
  }

  public Row row() {
    return new Row(buffered.get(), score);
  }

  @Override
  public long heapBytes(SizeCounter counter) {
    return HeapSize.OBJECT
        + buffered.heapBytes(counter)
        + (buffered.isEncoded()
            ? counter.count(keys)
            : 2L * HeapSize.OBJECT + (long) Integer.BYTES * keys.size());
  }
}
