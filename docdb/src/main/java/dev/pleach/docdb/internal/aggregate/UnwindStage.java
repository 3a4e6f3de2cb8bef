package dev.pleach.docdb.internal.aggregate;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.expression.Operand;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Missing;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Executes the {@code $unwind} stage, which outputs one document for each element of a list. The
 * path passes only through maps, never through lists.
 *
 * @param preservesEmpty whether to retain a document whose value at the path is null, missing or an
 *     empty list
 * @param index the path at which the index of each element is stored; the stored index is null if
 *     the output does not come from a list element
 */
record UnwindStage(FieldPath path, boolean preservesEmpty, Optional<FieldPath> index)
    implements StageExecutor.PerRow {
  static UnwindStage parse(Operand source) {
    Operand path =
        source.value() instanceof Value.MapValue
            ? source.options("path preserveNullAndEmptyArrays? includeArrayIndex?").get("path")
            : source;
    if (!path.text().startsWith("$")) {
      throw path.invalid("a path that begins with $");
    }
    return new UnwindStage(
        FieldPath.parse(path.text().substring(1)),
        source.get("preserveNullAndEmptyArrays").flag(),
        source.optional("includeArrayIndex").map(Operand::path));
  }

  @Override
  public Run start(Consumer<Row> output, Sources sources) {
    return Run.streaming(row -> unwind(row, output));
  }

  private void unwind(Row row, Consumer<Row> output) {
    Value found = row.get(path);
    if (found instanceof Value.ListValue list) {
      for (int i = 0; i < list.values().size(); i++) {
        output.accept(withIndex(row.with(path, list.values().get(i)), Value.of((long) i)));
      }
      if (preservesEmpty && list.values().isEmpty()) {
        output.accept(withIndex(row.with(path, Missing.VALUE), Value.NULL));
      }
    } else if (preservesEmpty || !Missing.isNullOrMissing(found)) {
      output.accept(withIndex(row, Value.NULL));
    }
  }

  private Row withIndex(Row row, Value elementIndex) {
    return index.map(indexPath -> row.with(indexPath, elementIndex)).orElse(row);
  }
}
