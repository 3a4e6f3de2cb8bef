package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.SetLists;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Collects the default objects that must be stored before a patch changes their fields. A default
 * no longer applies once its object exists, so the unchanged fields could otherwise lose their
 * values. See docs/design/0049-typed-updates.md. Must be used only on the engine thread.
 */
final class DefaultObjects {
  /** Each test reads the whole document, so further default objects are stored without a test. */
  private static final int TESTS_MAX = 16;

  private record Default(UpdateTarget target, Value value) {}

  private final Document document;
  private final SetLists sets;
  private final Predicate<Document> isEquivalent;
  private final List<Default> required = new ArrayList<>();
  private int testCount;

  DefaultObjects(Document changed, SetLists sets, Predicate<Document> isEquivalent) {
    this.document = changed;
    this.sets = sets;
    this.isEquivalent = isEquivalent;
  }

  /** Receives the objects in depth-first order, each object before its fields. */
  void onChange(UpdateTarget target, Value.MapValue original, Value.MapValue changed) {
    if ((required.isEmpty() || !target.isWithin(required.get(required.size() - 1).target()))
        && !areChangedFieldsEnough(original, changed)) {
      required.add(new Default(target, original));
    }
  }

  private boolean areChangedFieldsEnough(Value.MapValue original, Value.MapValue changed) {
    Map<String, Value> written = new HashMap<>(changed.entries());
    written
        .keySet()
        .removeIf(
            name -> sets.areEqual(FieldPath.child(original, name), FieldPath.child(changed, name)));
    if (written.isEmpty() || changed.entries().containsKey(FieldPath.SUBTYPE)) {
      return false;
    }
    return written.size() == changed.entries().size()
        || (testCount++ < TESTS_MAX
            && isEquivalent.test(
                ApiBridge.mergedDocument(
                    (Value.MapValue) replace(document.toValue(), changed, Value.of(written)))));
  }

  @SuppressWarnings("ReferenceEquality") // An equal object at another path must stay.
  private static Value replace(Value value, Value part, Value replacement) {
    if (value == part) {
      return replacement;
    }
    if (value instanceof Value.MapValue map) {
      Map<String, Value> fields = new HashMap<>();
      map.entries().forEach((name, field) -> fields.put(name, replace(field, part, replacement)));
      return Value.of(fields);
    }
    return value instanceof Value.ListValue list
        ? Value.of(list.values().stream().map(one -> replace(one, part, replacement)).toList())
        : value;
  }

  boolean mustBeStored() {
    return !required.isEmpty();
  }

  void store() {
    required.forEach(one -> store(one.target(), one.value()));
  }

  /** Writes field by field, because two objects that are set as a whole are never merged. */
  static void store(UpdateTarget target, Value value) {
    if (value instanceof Value.ListValue list) {
      ListPatch.create(target, list.values(), list.values());
    } else if (value instanceof Value.MapValue map
        && PathValues.isObject(map)
        && !map.entries().isEmpty()) {
      map.entries().forEach((name, field) -> store(target.child(name), field));
    } else {
      target.set(value);
    }
  }
}
