package dev.pleach.docdb.internal.typed;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.List;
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
    if (mapped.format().hasLift()
        || !MappedClass.apply(mapped.format().toStored(), shown).equals(after.toValue())) {
      requireExpected(mapped.toFields(before.get().toValue()), after.toValue(), shown);
    }
  }

  private void requireExpected(Value former, Value stored, Value shown) {
    Value expected = former;
    for (String path : changed) {
      List<String> parts = objectPath(path, stored);
      String field = mapped.fieldName(parts.get(0)).orElse(parts.get(0));
      Value value = valueAt(parts, stored);
      if (Missing.is(former) || isOnlyStored(path, Fields.get(shown, field))) {
        return; // The lift may give a field of the stored form any effect.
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
