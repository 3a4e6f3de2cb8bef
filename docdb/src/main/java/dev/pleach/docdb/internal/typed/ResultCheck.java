package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.typed.ObjectViews.Depth;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Refuses an update of a stored document unless the object afterwards equals the former object with
 * the new values. A lift, or a constructor that computes a default, could show something else.
 *
 * @param changed the stored paths that the update writes
 */
record ResultCheck(MappedClass mapped, Set<String> changed)
    implements BiConsumer<Supplier<Document>, Document> {
  @Override
  public void accept(Supplier<Document> before, Document after) {
    Value shown;
    try {
      shown = mapped.format().toFields().apply(after).toValue();
    } catch (InvalidDocumentException e) {
      // An update may change a document that was already unreadable, because it may be a repair.
      if (!Missing.is(mapped.toFields(before.get().toValue()))) {
        throw new InvalidDocumentException(
            "after the update, " + e.getMessage() + "; change the update" + OperandCheck.REMEDY);
      }
      return;
    }
    for (String path : changed) {
      if (hasFallback(path, after) && !hasFallback(path, before.get())) {
        throw OperandCheck.storesFallback(path);
      }
    }
    if (mapped.format().hasLift()
        || !MappedClass.apply(mapped.format().toStored(), shown).equals(after.toValue())) {
      requireExpected(before.get().toValue(), after.toValue(), shown);
    }
  }

  /** The operands of a pipeline are expressions, so only the result shows a fallback constant. */
  private boolean hasFallback(String path, Document document) {
    Value value = valueAt(MappedClass.split(path), document.toValue());
    return !Missing.is(value)
        && mapped.resolve(path).types().stream().anyMatch(type -> mapped.hasFallback(type, value));
  }

  private void requireExpected(Value before, Value stored, Value shown) {
    Value former = mapped.toFields(before);
    Value expected = former;
    Map<List<String>, Value> lists = new HashMap<>();
    for (String path : changed) {
      List<String> parts = objectPath(path, stored);
      String field = mapped.fieldName(parts.get(0)).orElse(parts.get(0));
      Value value = valueAt(parts, stored);
      if (Missing.is(former) || isOnlyStored(path, Fields.get(shown, field))) {
        return; // The lift may give a field of the stored form any effect.
      }
      List<String> all = MappedClass.split(path);
      if (value instanceof Value.ListValue && !mapped.format().trees().contains(parts.get(0))) {
        // Unlike the object, the view keeps the stored positions of the elements of a set.
        Value list = lists.get(parts);
        if (list == null) {
          list = valueAt(parts, mapped.views().read(before, before, parts, Depth.COMPLETE));
        }
        value = withChange(list, value, all.subList(parts.size(), all.size()));
        lists.put(List.copyOf(parts), value);
      }
      parts.set(0, field);
      if (!Missing.is(value) || !Missing.is(valueAt(parts, expected))) {
        expected = Fields.with(expected, parts, value);
      }
    }
    Value written = MappedClass.apply(mapped.format().toStored(), expected);
    if (mapped.format().hasLift()) {
      // Other versions of the application read the field that the downcast writes.
      for (String path : changed) {
        String name = MappedClass.split(path).get(0);
        Value value = Fields.get(stored, name);
        require(
            Missing.is(value) || mapped.readsAlike(name, value, Fields.get(written, name)), path);
      }
    }
    Value saved = mapped.toFields(written);
    Set<String> fields = new TreeSet<>(((Value.MapValue) shown).entries().keySet());
    fields.addAll(((Value.MapValue) expected).entries().keySet());
    for (String field : fields) {
      Value value = Fields.get(shown, field);
      require(
          DocumentOrder.equal(value, Fields.get(saved, field))
              || mapped.readsAlike(mapped.storedName(field), value, Fields.get(expected, field)),
          field);
    }
  }

  /** Returns a former value with the stored values at a path, which may lead through lists. */
  private static Value withChange(Value former, Value stored, List<String> path) {
    if (path.isEmpty()) {
      return stored;
    }
    String part = path.get(0);
    List<String> rest = path.subList(1, path.size());
    if (former instanceof Value.ListValue list
        && stored instanceof Value.ListValue changed
        && list.values().size() == changed.values().size()) {
      List<Value> items = new ArrayList<>(list.values());
      for (int i = 0; i < items.size(); i++) {
        if (FieldPath.index(part).orElse(i) == i) {
          List<String> inner = DeclaredPaths.isPosition(part) ? rest : path;
          items.set(i, withChange(items.get(i), changed.values().get(i), inner));
        }
      }
      return Value.of(items);
    }
    return PathValues.isObject(former) && PathValues.isObject(stored)
        ? Fields.with(
            former,
            List.of(part),
            withChange(Fields.get(former, part), Fields.get(stored, part), rest))
        : stored;
  }

  private boolean isOnlyStored(String path, Value shown) {
    return mapped.type().raw() == Document.class
        ? Missing.is(shown)
        : mapped.resolve(path).types().isEmpty();
  }

  /** Returns the parts of a path up to the first list. */
  private static List<String> objectPath(String path, Value document) {
    List<String> parts = new ArrayList<>();
    for (String part : MappedClass.split(path)) {
      if (!PathValues.isObject(valueAt(parts, document))) {
        break;
      }
      parts.add(part);
    }
    return parts;
  }

  private static Value valueAt(List<String> parts, Value document) {
    Value value = document;
    for (String part : parts) {
      value = Fields.get(value, part);
    }
    return value;
  }

  private void require(boolean isExpected, String path) {
    if (!isExpected) {
      throw new InvalidDocumentException(
          (mapped.format().hasLift() ? "a lift" : "the constructor")
              + " computes '"
              + path
              + "', so the object would not show the result of the update; pass the changed object to updateOne"
              + OperandCheck.REMEDY);
    }
  }
}
