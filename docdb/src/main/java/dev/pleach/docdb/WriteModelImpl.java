package dev.pleach.docdb;

import dev.pleach.docdb.internal.typed.QueryMapper;
import dev.pleach.docdb.internal.write.WriteOperation;
import java.util.function.Function;

/** Implements {@link WriteModel}. Immutable and thread-safe. */
final class WriteModelImpl implements WriteModel {
  private final Function<QueryMapper, WriteOperation> operation;

  WriteModelImpl(Function<QueryMapper, WriteOperation> operation) {
    this.operation = operation;
  }

  static WriteOperation operationOf(WriteModel write, QueryMapper mapper) {
    return switch (write) {
      case WriteModelImpl one -> one.operation.apply(mapper);
    };
  }
}
