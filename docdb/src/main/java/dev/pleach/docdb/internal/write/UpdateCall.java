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
import dev.pleach.docdb.internal.update.UpdateAction;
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
  private final boolean isInsert;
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
    this.isInsert = false;
  }

  private UpdateCall(UpdateCall base) {
    this.withUnknownFields = base.withUnknownFields;
    this.update = base.update;
    this.positions = base.positions;
    this.time = base.time;
    this.pipeline = base.pipeline;
    this.isInsert = true;
  }

  @Override
  public void apply(DocumentEditor editor, DocumentSnapshot state, Document document) {
    evaluate(state, document).apply(editor, state, document);
  }

  @Override
  public CollectionWriter.Change evaluate(DocumentSnapshot state, Document document) {
    UpdateAction action =
        pipeline.stages().isEmpty()
            ? ApiBridge.evaluate(update, state, document, isInsert, positions, time)
            : pipeline.evaluate(document, withUnknownFields);
    return (editor, snapshot, current) ->
        action.apply(new UpdateTarget(editor, snapshot, current.toValue()));
  }

  /** Returns this update for a document that is being inserted. */
  UpdateCall forInsert() {
    return new UpdateCall(this);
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
