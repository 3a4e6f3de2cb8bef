package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.aggregate.Pipeline;
import dev.pleach.docdb.internal.aggregate.StageDefinition;
import dev.pleach.docdb.internal.aggregate.StageExecutor;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.SetLists;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/**
 * Computes the new state of a document with a pipeline, and writes only the differences, so that
 * concurrent edits of other fields and elements are preserved.
 */
public record PipelineUpdate(List<StageExecutor.Transform> stages) {
  public static PipelineUpdate bind(List<StageDefinition> definitions, QueryContext context) {
    List<StageExecutor.Transform> stages = new ArrayList<>();
    for (StageExecutor stage : Pipeline.bind(definitions, context).stages()) {
      if (!(stage instanceof StageExecutor.Transform transform)) {
        throw new InvalidQueryException(
            "stage "
                + (stages.size() + 1)
                + " is not allowed in an update; use $set, $addFields, $unset, $project, $replaceRoot or $replaceWith");
      }
      stages.add(transform);
    }
    return new PipelineUpdate(stages);
  }

  /**
   * Runs the pipeline on one document, and returns the action that writes the differences to the
   * root.
   *
   * @param withUnknownFields receives a document and its replacement, and restores the fields that
   *     belong to a later version of the schema
   */
  public UpdateAction evaluate(Document current, BinaryOperator<Document> withUnknownFields) {
    Row row = Row.of(current.toValue());
    for (StageExecutor.Transform stage : stages) {
      row = stage.function().apply(row);
    }
    boolean isReplacement = stages.stream().anyMatch(StageExecutor.Transform::omitsOtherFields);
    Document result =
        isReplacement ? withUnknownFields.apply(current, row.toDocument()) : row.toDocument();
    if (result.id().isPresent() && !result.id().equals(current.id())) {
      throw new InvalidQueryException(
          "an update cannot change _id; insert a document with the new _id and delete this document");
    }
    Set<String> names = new TreeSet<>(current.fields().keySet());
    names.addAll(result.fields().keySet());
    names.remove(Document.ID);
    Map<String, Optional<Value>> changed = new TreeMap<>();
    for (String name : names) {
      Optional<Value> before = FieldPath.child(current.toValue(), name);
      Optional<Value> after = FieldPath.child(result.toValue(), name);
      if (!before.equals(after)) {
        after.ifPresent(value -> DocumentLimits.requireDocument(Document.of(name, value)));
        changed.put(name, after);
      }
    }
    return root ->
        changed.forEach(
            (name, after) -> {
              UpdateTarget field = root.child(name);
              Optional<Value> before = FieldPath.child(current.toValue(), name);
              new ValuePatch(new SetLists()).apply(field, before, after, before);
            });
  }
}
