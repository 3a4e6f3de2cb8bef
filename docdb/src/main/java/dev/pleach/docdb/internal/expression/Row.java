package dev.pleach.docdb.internal.expression;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.limit.HeapSize;
import dev.pleach.docdb.internal.limit.SizeCounter;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.TypedValue;

/**
 * A document in a query, with its metadata.
 *
 * @param score the relevance of the document in a text search, or NaN without a text search
 */
public record Row(Value value, double score) implements SizeCounter.Measurable {
  public static Row of(Value value) {
    return new Row(value, Double.NaN);
  }

  /** Returns the value at a path that passes only through maps, or a missing value. */
  public Value get(FieldPath path) {
    Value found = value;
    for (String part : path.parts()) {
      found = Fields.get(found, part);
    }
    return found;
  }

  public Row with(Value changed) {
    return new Row(changed, score);
  }

  /** Returns a copy with a value at a path. See {@link Fields#with}. */
  public Row with(FieldPath path, Value field) {
    return with(Fields.with(value, path.parts(), field));
  }

  public Document toDocument() {
    return ApiBridge.mergedDocument((Value.MapValue) value);
  }

  Value requireScore() {
    if (Double.isNaN(score)) {
      throw new InvalidQueryException(
          "textScore needs a $text search outside $or and $nor, in the filter or in the first $match"
              + " stage; to use the score after a $group, copy the score into a field first");
    }
    return TypedValue.ofDouble(score);
  }

  @Override
  public long heapBytes(SizeCounter counter) {
    return HeapSize.OBJECT + counter.countUnshared(value);
  }
}
