package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.typed.MappedClass.Path;
import dev.pleach.docdb.internal.typed.ObjectViews.Depth;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.PathView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Creates the views of a mapping with a lift. A lift is arbitrary code, so these views apply the
 * upcasts to each document, and no index can exclude a document.
 */
record Lifts(OperandCheck check) {
  /** Returns a view with the values that the object has at a stored path. */
  PathView shown(Path path, Depth depth) {
    MappedClass mapped = check.mapped();
    FieldPath target = path.stored().orElseThrow();
    String field = mapped.fieldName(target.first()).orElse(target.first());
    return view(
        path,
        (stored, current) -> {
          Value upcast = requireUpcast(stored);
          Value value = Fields.get(upcast, field);
          // Documents declare no fields, so a field that the upcast removes stays visible.
          if (Missing.is(value) && path.types().isEmpty()) {
            return current;
          }
          Value one = Fields.with(upcast, List.of(target.first()), value);
          // The whole field is read, because it replaces what other views have read in the field.
          List<String> whole = List.of(target.first());
          Value read =
              mapped
                  .views()
                  .read(stored, one, whole, depth == Depth.COMPLETE ? depth : Depth.SHOWN);
          read =
              depth == Depth.EXACT
                  ? mapped.views().read(stored, read, target.parts(), depth)
                  : read;
          return Fields.with(current, whole, Fields.get(read, target.first()));
        });
  }

  private Value requireUpcast(Value stored) {
    try {
      return check
          .mapped()
          .format()
          .upcast()
          .apply(ApiBridge.mergedDocument((Value.MapValue) stored))
          .toValue();
    } catch (InvalidDocumentException e) {
      throw new InvalidQueryException(
          "the upcast fails for the document "
              + JsonText.abbreviated(Fields.get(stored, Document.ID))
              + ": "
              + e.getMessage()
              + "; repair the document, or omit it with skipUnreadable()"
              + OperandCheck.REMEDY);
    }
  }

  /**
   * Returns a view for an update or a stage, which work on the stored values. The view refuses a
   * document whose object has other values at the path.
   */
  PathView unconverted(Path path, Depth depth) {
    FieldPath target = path.stored().orElseThrow();
    ObjectViews views = check.mapped().views();
    PathView strict = shown(path, Depth.COMPLETE);
    // Only a stage reads at this depth. An update may change a document that an upcast rejects.
    PathView shown = depth == Depth.SHOWN ? strict : strict.orStored();
    return view(
        path,
        (stored, current) -> {
          Value read = views.read(stored, stored, target.parts(), Depth.COMPLETE);
          if (!DocumentOrder.equal(
              valuesAt(target.parts(), read), valuesAt(target.parts(), shown.read(stored)))) {
            throw new InvalidQueryException(
                "a lift converts '"
                    + target
                    + "' in document "
                    + JsonText.abbreviated(Fields.get(stored, Document.ID))
                    + ", so this call would use another value than the object has; read or save the objects"
                    + OperandCheck.REMEDY);
          }
          return views.read(stored, current, target.parts(), depth);
        });
  }

  /** Returns a view that refuses an undeclared path, unless the stored form has the path. */
  PathView storedOnly(Path path) {
    FieldPath target = path.stored().orElseThrow();
    return PathView.checking(
        target,
        stored -> {
          if (!mayHave(stored, target.parts())) {
            throw check.unknown(path);
          }
        });
  }

  private boolean mayHave(Value stored, List<String> path) {
    MappedClass mapped = check.mapped();
    if (has(stored, path)) {
      return true;
    }
    Value upcast = mapped.upcast(stored);
    if (Missing.is(upcast) || has(MappedClass.apply(mapped.format().toStored(), upcast), path)) {
      return true;
    }
    if (path.size() > 1
        && !has(stored, path.subList(0, 1))
        && !mapped.rootTypes(path.get(0)).isEmpty()) {
      return true;
    }
    // A downcast may write a field only for some objects, but the upcast always looks for it.
    return mapped.rootTypes(path.get(0)).isEmpty()
        && Stream.of(Value.of("?"), Value.of(1), Value.of(true))
            .anyMatch(
                one -> !upcastWith(stored, path.get(0), one).equals(upcastWith(stored, "?", one)));
  }

  /** Returns the added field after the upcast, and the other fields. */
  private List<Value> upcastWith(Value stored, String field, Value value) {
    Value result = check.mapped().upcast(Fields.with(stored, List.of(field), value));
    return List.of(Fields.get(result, field), Fields.with(result, List.of(field), Missing.VALUE));
  }

  private static boolean has(Value document, List<String> path) {
    return !Missing.is(Fields.get(document, path.get(0)))
        && (path.size() == 1 || !valuesAt(path, document).values().isEmpty());
  }

  /** Returns the values at a path in all elements of the lists along the path, without nulls. */
  private static Value.ListValue valuesAt(List<String> path, Value document) {
    List<String> parts = new ArrayList<>(path);
    parts.subList(1, parts.size()).removeIf(FieldPath::isPosition);
    List<Value> values = new ArrayList<>(PathValues.of(new FieldPath(parts), document).elements());
    values.removeIf(Missing::isNullOrMissing);
    return (Value.ListValue) Value.of(values);
  }

  private PathView view(Path path, BinaryOperator<Value> reader) {
    return new PathView(
        path.stored().orElseThrow(),
        reader,
        PathView.Defaults.COMPUTED,
        PathView.Replaced.OBJECTS,
        List.of(),
        check.mapped().constantsOf(path.types()),
        Object.class);
  }
}
