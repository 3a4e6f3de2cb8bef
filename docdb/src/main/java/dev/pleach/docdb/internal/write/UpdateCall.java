package dev.pleach.docdb.internal.write;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.update.PipelineUpdate;
import dev.pleach.docdb.internal.update.PositionalResolver;
import dev.pleach.docdb.internal.update.UpdateStep;
import dev.pleach.docdb.internal.update.UpdateTarget;
import dev.pleach.port.WallClock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;

/** An update together with the context of one call: the filter, the array filters, and the time. */
public final class UpdateCall implements CollectionWriter.Change {
  private final Update update;
  private final PositionalResolver positions;
  private final Instant time;
  private final PipelineUpdate pipeline;
  private final BinaryOperator<Document> withUnknownFields;

  public UpdateCall(
      Update update,
      Filter filter,
      UpdateOptions options,
      WallClock clock,
      BinaryOperator<Document> withUnknownFields) {
    this.withUnknownFields = withUnknownFields;
    this.update = update;
    this.positions =
        PositionalResolver.of(filter, options.arrayFilters(), ApiBridge.arrayFilterNames(update));
    this.time = Instant.ofEpochMilli(clock.millis());
    this.pipeline =
        PipelineUpdate.bind(ApiBridge.stages(update), QueryContext.at(time.toEpochMilli()));
  }

  @Override
  public void apply(DocumentEditor editor, DocumentSnapshot state, Document document) {
    createOps(new UpdateTarget(editor, state, document.toValue()), document, false);
  }

  /** Applies the update like {@link #apply}, but to a document that is being inserted. */
  void applyToNew(DocumentEditor editor, DocumentSnapshot state, Document document) {
    createOps(new UpdateTarget(editor, state, document.toValue()), document, true);
  }

  private void createOps(UpdateTarget root, Document document, boolean isInsert) {
    if (pipeline.stages().isEmpty()) {
      ApiBridge.apply(update, root, isInsert, positions, time);
    } else {
      pipeline.apply(root, document, withUnknownFields);
    }
  }

  @Override
  public Optional<List<List<String>>> assignedPaths() {
    List<UpdateStep> steps = ApiBridge.steps(update);
    return !pipeline.stages().isEmpty() || steps.stream().anyMatch(UpdateStep::readsDocument)
        ? Optional.empty()
        : Optional.of(
            steps.stream()
                .filter(step -> step.kind() == UpdateStep.Kind.ASSIGNMENT)
                .map(step -> step.path().parts())
                .toList());
  }
}
