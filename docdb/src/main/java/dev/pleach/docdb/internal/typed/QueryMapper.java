package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.internal.aggregate.StageDefinition;
import dev.pleach.docdb.internal.mapping.OperandConverter;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathView;
import java.util.List;
import java.util.Optional;

/**
 * Translates the arguments of a collection's calls to their stored form. The default methods apply
 * no mapping, so that an untyped call reaches no code that needs reflection. A filter, a sort or an
 * update must be translated only once. Thread-safe.
 */
public interface QueryMapper {
  QueryMapper PLAIN = () -> OperandConverter.PLAIN;

  OperandConverter operands();

  default Filter toStored(Filter filter) {
    return ApiBridge.withOperands(filter, operands());
  }

  default Sort toStored(Sort sort) {
    return sort;
  }

  default Update toStored(Update update) {
    return ApiBridge.withOperands(update, operands());
  }

  /** Translates the array filters of an update that is already translated. */
  default UpdateOptions toStored(UpdateOptions options, Update stored) {
    return ApiBridge.withOperands(options, operands(), stored);
  }

  default Index toStored(Index index) {
    return index;
  }

  /** Translates stages whose operands are already converted. */
  default List<StageDefinition> toStored(List<StageDefinition> stages) {
    return stages;
  }

  default FieldPath toStoredPath(String path) {
    return FieldPath.parse(path);
  }

  /** Translates an expression of a projection, and adds the views that the expression needs. */
  default Value toStoredExpression(Value expression, List<PathView> views) {
    return expression;
  }

  /** Returns the view of a stored path, or empty if the class reads exactly the stored values. */
  default Optional<PathView> viewOf(FieldPath stored) {
    return Optional.empty();
  }
}
