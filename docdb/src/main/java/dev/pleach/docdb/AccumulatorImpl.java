package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.mapping.Template;
import dev.pleach.docdb.internal.mapping.ValueConverter;
import dev.pleach.docdb.internal.value.Fields;
import java.util.ArrayList;
import java.util.List;

/** Implements {@link Accumulator}. Immutable and thread-safe. */
final class AccumulatorImpl implements Accumulator {
  private final String field;

  private final Template<Value> source;

  AccumulatorImpl(String field, Template<Value> source) {
    this.field = ExpressionParser.requireFieldName(field);
    this.source = source;
  }

  @Override
  public Accumulator cumulative() {
    return overDocuments(Integer.MIN_VALUE, 0);
  }

  @Override
  public Accumulator overDocuments(int from, int to) {
    Value offsets = ValueConverter.of(List.of(from, to));
    return new AccumulatorImpl(
        field, source.map(value -> Fields.with(value, List.of("window", "documents"), offsets)));
  }

  /** Returns the template of the map from the output fields to their accumulators. */
  static Template<Value> template(Accumulator... accumulators) {
    List<String> names = new ArrayList<>();
    List<Template<Value>> sources = new ArrayList<>();
    for (Accumulator accumulator : accumulators) {
      AccumulatorImpl one =
          switch (accumulator) {
            case AccumulatorImpl impl -> impl;
          };
      if (one.field.equals(Document.ID) || names.contains(one.field)) {
        throw new InvalidQueryException(
            "the group already has a field '" + one.field + "'; use another name");
      }
      names.add(one.field);
      sources.add(one.source);
    }
    return Template.all(sources).map(all -> Fields.of(names, all.toArray(new Value[0])));
  }
}
