package dev.pleach.docdb.internal.write;

import dev.pleach.crdt.DefaultsBlock;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.docdb.internal.update.MappedUpdate;
import dev.pleach.docdb.internal.update.PipelineUpdate;
import dev.pleach.docdb.internal.update.PositionalResolver;
import dev.pleach.docdb.internal.update.UpdateAction;
import dev.pleach.docdb.internal.update.UpdateStep;
import dev.pleach.docdb.internal.update.UpdateTarget;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.PathView;
import dev.pleach.port.WallClock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;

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
  @SuppressWarnings("ReferenceEquality") // A view returns an unchanged document itself.
  public CollectionWriter.Change evaluate(DocumentSnapshot state, Document document) {
    MappedUpdate mapped = ApiBridge.mappedPart(update);
    Value stored = document.toValue();
    Value read = PathView.readAll(mapped.views(), stored);
    Document input = read == stored ? document : ApiBridge.mergedDocument((Value.MapValue) read);
    UpdateAction action =
        pipeline.stages().isEmpty()
            ? ApiBridge.evaluate(update, state, input, isInsert, positions, time)
            : pipeline.evaluate(input, withUnknownFields);
    Map<FieldPath, Value> defaults =
        read == stored
            ? Map.of()
            : mapped.defaults(
                stored,
                read,
                ApiBridge.steps(update).stream()
                    .filter(step -> isInsert || !step.isForInsertOnly())
                    .toList(),
                path -> positions.resolve(path, state, read));
    if (!defaults.isEmpty()) {
      return (editor, snapshot, current) ->
          action.apply(storeDefaults(defaults, editor, snapshot, current));
    }
    return (editor, snapshot, current) ->
        action.apply(new UpdateTarget(editor, snapshot, current.toValue()));
  }

  /** Stores the defaults that the update depends on, and returns the document with them. */
  private UpdateTarget storeDefaults(
      Map<FieldPath, Value> defaults,
      DocumentEditor editor,
      DocumentSnapshot state,
      Document current) {
    Value id = current.id().orElseThrow();
    if (!state.exists() && !isInsert) {
      throw new IllegalStateException(
          "the update depends on whether the document "
              + JsonText.abbreviated(id)
              + " has the fields "
              + defaults.keySet()
              + ", but the document was evicted from this device; connect to a peer with the whole"
              + " collection and repeat the call");
    }
    UpdateTarget root = new UpdateTarget(editor, state, current.toValue());
    if (isInsert) {
      MappedUpdate.store(defaults, root);
      Value inserted = current.toValue();
      for (Map.Entry<FieldPath, Value> one : defaults.entrySet()) {
        inserted = Fields.with(inserted, one.getKey().parts(), one.getValue());
      }
      return new UpdateTarget(editor, state, inserted);
    }
    DocumentSnapshot completed =
        DefaultsBlock.write(editor, () -> MappedUpdate.store(defaults, root));
    return new UpdateTarget(
        editor, completed, DocumentIdMapper.materialize(id, completed).toValue());
  }

  @Override
  public Optional<BiConsumer<Supplier<Document>, Document>> resultCheck() {
    return ApiBridge.mappedPart(update).check();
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
