package dev.pleach.docdb;

import dev.pleach.docdb.internal.mapping.OperandConverter;
import dev.pleach.docdb.internal.update.PositionalResolver;
import java.util.Arrays;
import java.util.List;

/** Implements {@link UpdateOptions}. */
record UpdateOptionsImpl(boolean isUpsert, List<Filter> arrayFilters) implements UpdateOptions {
  @Override
  public UpdateOptions withArrayFilters(FilterLike... filters) {
    return new UpdateOptionsImpl(
        isUpsert, Arrays.stream(filters).<Filter>map(FilterImpl::of).toList());
  }

  /** Returns options with stored values in place of the Java operands of the filters. */
  @SuppressWarnings("ReferenceEquality") // PLAIN is a singleton.
  static UpdateOptions withOperands(
      UpdateOptions options, OperandConverter operands, Update update) {
    if (options.arrayFilters().isEmpty()) {
      return options;
    }
    Update stored = UpdateImpl.of(update).withOperands(operands);
    OperandConverter ofElements =
        operands == OperandConverter.PLAIN
            ? operands
            : (path, operand) ->
                operands.convert(PositionalResolver.pathInDocument(stored, path), operand);
    return new UpdateOptionsImpl(
        options.isUpsert(),
        options.arrayFilters().stream()
            .<Filter>map(one -> FilterImpl.of(one).withOperands(ofElements))
            .toList());
  }
}
