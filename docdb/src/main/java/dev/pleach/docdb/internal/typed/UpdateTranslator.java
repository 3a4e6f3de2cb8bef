package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.internal.aggregate.StageDefinition;
import dev.pleach.docdb.internal.filter.FilterParser;
import dev.pleach.docdb.internal.typed.MappedClass.Path;
import dev.pleach.docdb.internal.typed.ObjectViews.Depth;
import dev.pleach.docdb.internal.typed.OperandCheck.Use;
import dev.pleach.docdb.internal.update.MappedUpdate;
import dev.pleach.docdb.internal.update.UpdateParser;
import dev.pleach.docdb.internal.update.UpdateStep;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Translates one update of the objects of a class to an update of the stored documents. With a
 * strict check, the update also refuses a result that the class would not show. Not thread-safe.
 */
final class UpdateTranslator {
  /** The operands of these operators become values of the field, or are added to them. */
  private static final Set<String> STORING = Set.of("$set", "$min", "$max", "$inc", "$push");

  private final MappedClass mapped;
  private final OperandCheck check;
  private final List<PathView> views = new ArrayList<>();
  private final Set<String> changed = new HashSet<>();

  UpdateTranslator(OperandCheck check) {
    this.mapped = check.mapped();
    this.check = check;
  }

  /** Translates an update whose operands are converted. */
  Update translate(Update update) {
    List<UpdateStep> steps = ApiBridge.steps(update).stream().map(this::translate).toList();
    PipelineTranslator pipeline = new PipelineTranslator(check, true);
    List<StageDefinition> stages = pipeline.translate(ApiBridge.stages(update));
    views.addAll(pipeline.inputs());
    changed.addAll(pipeline.changedPaths());
    return ApiBridge.mappedUpdate(
        steps,
        stages,
        new MappedUpdate(
            List.copyOf(views),
            pipeline.inputs().stream().map(PathView::path).toList(),
            check.isStrict()
                ? Optional.of(new ResultCheck(mapped, Set.copyOf(changed)))
                : Optional.empty()));
  }

  private UpdateStep translate(UpdateStep step) {
    Path path = check.resolve(step.path().toString());
    if (step.operator().equals("$push")
        && step.kind() == UpdateStep.Kind.ADDITION
        && check.isStrict()
        && mapped.isSet(path.types())) {
      return translate(UpdateParser.toAddToSet(step));
    }
    FieldPath stored = UpdateParser.parseUpdatablePath(path.name());
    Value operand = step.operand();
    if (!step.isForInsertOnly()) {
      changed.add(path.name());
    }
    if (step.operator().equals("$rename")) {
      String target = check.resolve(((Value.Text) operand).value()).name();
      changed.add(target);
      operand = Value.of(target);
    }
    if (check.isLifted(path) && path.types().isEmpty() && !mapped.classes().isEmpty()) {
      addView(path, Depth.SHALLOW);
    }
    if (check.isKnown(path)) {
      operand = translateOperand(step.operator(), path, operand);
      addView(stored.parts(), step.readsItsValue());
    }
    return UpdateParser.withTarget(step, stored, operand);
  }

  /** A positional operator selects elements by any of their fields. */
  private void addView(List<String> parts, boolean readsValue) {
    int length = 0;
    while (length < parts.size() && !FieldPath.isPosition(parts.get(length))) {
      length++;
    }
    if (readsValue || length < parts.size()) {
      addView(mapped.resolve(String.join(".", parts.subList(0, length))), Depth.COMPLETE);
    } else if (length > 1) {
      Path parent = mapped.resolve(String.join(".", parts.subList(0, length - 1)));
      mapped.views().of(parent, Depth.SHALLOW).ifPresent(views::add);
    }
  }

  private void addView(Path path, Depth depth) {
    check.inputView(path, depth).ifPresent(views::add);
  }

  private Value translateOperand(String operator, Path path, Value given) {
    Value operand =
        check.isStrict() && STORING.contains(operator)
            ? mapped.normalizeOperand(path.types(), given)
            : given;
    switch (operator) {
      case "$set", "$setOnInsert" -> check.accepts(path, operand, Use.ASSIGNMENT);
      case "$min", "$max" -> {
        check.requireNoEnum(path.types(), operator, "use $set with a filter on the field");
        check.accepts(path, operand, Use.ASSIGNMENT);
      }
      case "$inc", "$mul" -> {
        check.requireNoEnum(path.types(), operator, "use $set");
        check.accepts(path, operand, Use.BOUND);
      }
      case "$editText" -> check.accepts(path, Value.of(""), Use.TEXT);
      case "$currentDate" -> {
        if (path.types().stream().anyMatch(mapped::isLocalTime)) {
          check.refuse(path, "the current instant, whose date depends on a time zone");
        }
      }
      case "$push", "$addToSet", "$pullAll" -> checkElements(operator, path, operand);
      case "$pull" -> {
        return check.isList(path)
            ? FilterTranslator.translateElement(operand, path, check, views)
            : operand;
      }
      default -> {}
    }
    return operand;
  }

  private void checkElements(String operator, Path list, Value operand) {
    if (!check.isList(list)) {
      return;
    }
    Path element = mapped.resolve(list.name() + ".0").withName(list.name() + ".$[]");
    Value each = operator.equals("$pullAll") ? operand : Fields.get(operand, "$each");
    for (Value one : Missing.is(each) ? List.of(operand) : FilterParser.list(operator, each)) {
      check.accepts(element, one, operator.equals("$pullAll") ? Use.EQUALITY : Use.ASSIGNMENT);
    }
    if (!operator.equals("$push") && OperandCheck.hasObject(Missing.is(each) ? operand : each)) {
      addView(list, Depth.EXACT);
    }
    Value sort = Missing.is(each) ? each : Fields.get(operand, "$sort");
    if (!Missing.is(sort)) {
      Set<String> keys = sort instanceof Value.MapValue map ? map.entries().keySet() : Set.of("0");
      for (String key : keys) {
        Path sorted = mapped.resolve(list.name() + "." + key);
        check.isKnown(sorted);
        check.requireNoEnum(sorted.types(), "$push", "sort the list of the object instead");
      }
    }
  }
}
