package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.internal.aggregate.StageDefinition;
import dev.pleach.docdb.internal.filter.FilterParser;
import dev.pleach.docdb.internal.typed.MappedClass.Path;
import dev.pleach.docdb.internal.typed.ObjectViews.Depth;
import dev.pleach.docdb.internal.typed.OperandCheck.Use;
import dev.pleach.docdb.internal.update.MappedUpdate;
import dev.pleach.docdb.internal.update.UpdateParser;
import dev.pleach.docdb.internal.update.UpdateStep;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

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
  private final Set<String> changedFields = new HashSet<>();

  /** The paths that a lift converts, and to which the update assigns a value of the class. */
  private final List<String> convertedPaths = new ArrayList<>();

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
    changedFields.addAll(pipeline.assignedFields());
    return ApiBridge.mappedUpdate(
        steps,
        stages,
        new MappedUpdate(
            List.copyOf(views),
            pipeline.inputs().stream().map(PathView::path).toList(),
            check.isStrict() ? Optional.of(this::requireShown) : Optional.empty()));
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
    changedFields.add(stored.first());
    Value operand = step.operand();
    if (step.operator().equals("$rename")) {
      operand = Value.of(check.resolve(((Value.Text) operand).value()).name());
    }
    if (step.readsItsValue() && !step.operator().equals("$pop")) {
      check.requireUnconverted(path);
    } else if (step.operator().equals("$set")
        && check.isConverted(path)
        && check.accepts(path, operand, Use.ASSIGNMENT)) {
      convertedPaths.add(path.name());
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
    Depth depth = length < parts.size() ? Depth.COMPLETE : Depth.SHALLOW;
    length -= depth == Depth.SHALLOW && !readsValue ? 1 : 0;
    if (length > 0) {
      addView(mapped.resolve(String.join(".", parts.subList(0, length))), depth);
    }
  }

  private void addView(Path path, Depth depth) {
    mapped.views().of(path, depth).ifPresent(views::add);
  }

  private Value translateOperand(String operator, Path path, Value given) {
    Value operand =
        check.isStrict() && STORING.contains(operator)
            ? mapped.normalize(path.types(), given)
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

  /** An update may change a document that was already unreadable, because it may be a repair. */
  private void requireShown(Supplier<Document> before, Document after) {
    Document fields;
    try {
      fields = mapped.format().toFields().apply(after);
    } catch (InvalidDocumentException e) {
      if (isReadable(before.get())) {
        throw new InvalidDocumentException(
            "after the update, " + e.getMessage() + "; change the update" + OperandCheck.REMEDY);
      }
      return;
    }
    if (mapped.format().hasLift()) {
      Document written = mapped.format().toStored().apply(fields);
      for (String name : changedFields) {
        if (!mapped.rootTypes(name).isEmpty()
            && !Missing.isNullOrMissing(Fields.get(after.toValue(), name))
            && !written.fields().containsKey(name)) {
          throw computedByLift(name);
        }
      }
      for (String path : convertedPaths) {
        String name = MappedClass.split(path).get(0);
        Value shown =
            Fields.of(name, Fields.get(fields.toValue(), mapped.fieldName(name).orElse(name)));
        Value assigned = LiftSamples.valuesAt(path, after.toValue());
        if (!DocumentOrder.equal(assigned, LiftSamples.valuesAt(path, shown))
            || !DocumentOrder.equal(assigned, LiftSamples.valuesAt(path, written.toValue()))) {
          throw computedByLift(path);
        }
      }
    }
  }

  private static InvalidDocumentException computedByLift(String path) {
    return new InvalidDocumentException(
        "a lift computes '"
            + path
            + "', so the update cannot assign this value; pass the changed object to updateOne"
            + OperandCheck.REMEDY);
  }

  private boolean isReadable(Document document) {
    try {
      Document _ = mapped.format().toFields().apply(document);
      return true;
    } catch (InvalidDocumentException _) {
      return false;
    }
  }
}
