package dev.pleach.docdb;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.aggregate.StageDefinition;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.mapping.OperandConverter;
import dev.pleach.docdb.internal.mapping.Template;
import dev.pleach.docdb.internal.update.MappedUpdate;
import dev.pleach.docdb.internal.update.PipelineUpdate;
import dev.pleach.docdb.internal.update.PositionalResolver;
import dev.pleach.docdb.internal.update.UpdateAction;
import dev.pleach.docdb.internal.update.UpdateParser;
import dev.pleach.docdb.internal.update.UpdateStep;
import dev.pleach.docdb.internal.update.UpdateTarget;
import dev.pleach.docdb.internal.value.FieldPath;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Implements {@link Update}. Immutable and thread-safe. */
final class UpdateImpl implements Update {
  private record ResolvedAction(FieldPath path, UpdateAction action) {}

  private final List<UpdateStep> steps;

  /** The stages of a pipeline update, which has no steps. */
  private final List<StageDefinition> stages;

  /**
   * Builds the real update if this update has Java operands. The other fields are then unused, so
   * read them through {@link #withOperands}.
   */
  private final @Nullable Template<UpdateImpl> template;

  /**
   * The updates that the template combines. Combining these parts again avoids a deep recursion if
   * a loop adds one update at a time.
   */
  private final List<Template<UpdateImpl>> parts;

  private final MappedUpdate mapped;

  UpdateImpl(List<UpdateStep> steps) {
    this(steps, List.of(), MappedUpdate.NONE);
  }

  UpdateImpl(List<UpdateStep> steps, List<StageDefinition> stages, MappedUpdate mapped) {
    this(steps, stages, mapped, null, List.of());
  }

  private UpdateImpl(
      List<UpdateStep> steps,
      List<StageDefinition> stages,
      MappedUpdate mapped,
      @Nullable Template<UpdateImpl> template,
      List<Template<UpdateImpl>> parts) {
    this.mapped = mapped;
    this.template = template;
    this.parts = parts;
    this.stages = stages;
    this.steps = List.copyOf(steps);
    if (steps.size() > PATHS_MAX) {
      throw new InvalidQueryException(
          "the update has "
              + steps.size()
              + " paths, but the limit is "
              + PATHS_MAX
              + "; replace the document instead");
    }
    requireDisjoint(steps.stream().map(UpdateStep::path).toList());
  }

  private static void requireDisjoint(List<FieldPath> paths) {
    FieldPath.requireDisjoint(paths, UpdateImpl::overlapException);
  }

  private static InvalidQueryException overlapException(FieldPath path, FieldPath other) {
    return new InvalidQueryException(
        "an update has the overlapping paths '"
            + path
            + "' and '"
            + other
            + "'; split it into two updates");
  }

  static UpdateImpl ofStages(List<StageDefinition> definitions) {
    var _ = PipelineUpdate.bind(definitions, QueryContext.UNBOUND); // Validates the stages.
    return new UpdateImpl(List.of(), definitions, MappedUpdate.NONE);
  }

  MappedUpdate mapped() {
    return mapped;
  }

  List<StageDefinition> stages() {
    return withOperands(OperandConverter.PLAIN).stages;
  }

  static UpdateImpl of(UpdateLike update) {
    return switch (update) {
      case UpdateImpl parsed -> parsed;
      case Document source -> of(UpdateParser.parse(source));
    };
  }

  static UpdateImpl of(Template<UpdateImpl> template) {
    return of(template, List.of(template));
  }

  private static UpdateImpl of(Template<UpdateImpl> template, List<Template<UpdateImpl>> parts) {
    return template.isConstant()
        ? template.get(OperandConverter.PLAIN)
        : new UpdateImpl(List.of(), List.of(), MappedUpdate.NONE, template, parts);
  }

  /** Returns this update with stored values in place of its Java operands. */
  UpdateImpl withOperands(OperandConverter operands) {
    return template == null ? this : template.get(operands);
  }

  private List<Template<UpdateImpl>> parts() {
    return template == null ? List.of(Template.constant(this)) : parts;
  }

  static Update combine(Iterable<Update> updates) {
    List<Template<UpdateImpl>> all = new ArrayList<>();
    for (Update update : updates) {
      all.addAll(of(update).parts());
    }
    if (all.isEmpty()) {
      throw new InvalidQueryException("Update.combine received an empty list; skip the update");
    }
    return of(Template.all(all).map(UpdateImpl::join), all);
  }

  private static UpdateImpl join(List<UpdateImpl> updates) {
    if (updates.stream().anyMatch(update -> !update.stages.isEmpty())) {
      throw new InvalidQueryException(
          "a pipeline cannot be combined with other updates; add stages to the pipeline instead");
    }
    List<UpdateStep> all = new ArrayList<>();
    updates.forEach(update -> all.addAll(update.steps));
    return new UpdateImpl(all);
  }

  /**
   * Creates the ops of this update for an existing document. The update must not use positional
   * paths or the current date.
   */
  void apply(DocumentEditor editor, DocumentSnapshot snapshot, Document original) {
    evaluate(snapshot, original, false, PositionalResolver.NONE, Instant.EPOCH)
        .apply(new UpdateTarget(editor, snapshot, original.toValue()));
  }

  /**
   * Evaluates the conditions of this update on a document, and returns the action that creates the
   * ops at the root.
   *
   * @param isInsert whether the document is being inserted, in which case its initial fields must
   *     be written before the action runs
   */
  UpdateAction evaluate(
      DocumentSnapshot snapshot,
      Document document,
      boolean isInsert,
      PositionalResolver positions,
      Instant time) {
    Value root = document.toValue();
    List<ResolvedAction> resolvedActions = new ArrayList<>();
    for (UpdateStep step : steps()) {
      if (isInsert || !step.isForInsertOnly()) {
        for (FieldPath path : positions.resolve(step.path(), snapshot, root)) {
          UpdateAction action =
              step.action()
                  .withTime(time)
                  .evaluate(() -> UpdateTarget.valueAt(path, snapshot, root));
          resolvedActions.add(new ResolvedAction(path, action));
        }
      }
    }
    if (hasPositions()) {
      requireDisjoint(resolvedActions.stream().map(ResolvedAction::path).toList());
    }
    return target -> resolvedActions.forEach(one -> one.action().apply(target.at(one.path())));
  }

  private boolean hasPositions() {
    return steps().stream().anyMatch(step -> step.path().hasPositions());
  }

  /** Returns the array filter names that occur as {@code $[name]} in the paths of this update. */
  Set<String> arrayFilterNames() {
    return steps().stream()
        .flatMap(step -> step.path().parts().stream())
        .flatMap(part -> PositionalResolver.name(part).stream())
        .collect(Collectors.toSet());
  }

  List<UpdateStep> steps() {
    return withOperands(OperandConverter.PLAIN).steps;
  }
}
