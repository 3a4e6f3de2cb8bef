package dev.pleach.docdb;

import dev.pleach.docdb.internal.mapping.OperandConverter;
import dev.pleach.docdb.internal.write.WriteOperation;
import java.util.function.Function;

/** Implements {@link WriteModel}. Immutable and thread-safe. */
final class WriteModelImpl implements WriteModel {
  private final Function<OperandConverter, WriteOperation> operation;

  WriteModelImpl(Function<OperandConverter, WriteOperation> operation) {
    this.operation = operation;
  }

  static WriteOperation operationOf(WriteModel write, OperandConverter operands) {
    return switch (write) {
      case WriteModelImpl one -> one.operation.apply(operands);
    };
  }
}
