package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Node;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Implements {@link Patch#applyTo}. */
record PatchApplier(Patch patch, TextUnit unit) {

  /** Returns a changed copy of the value that is at a depth of the patch's path. */
  Value apply(Value value, int depth) {
    List<String> steps = patch.path().steps();
    if (depth == steps.size()) {
      return change(value);
    }
    String step = steps.get(depth);
    if (value instanceof Value.MapValue map) {
      Map<String, Value> entries = new HashMap<>(map.entries());
      if (patch instanceof Patch.Remove && depth == steps.size() - 1) {
        entries.remove(step);
      } else {
        entries.put(step, apply(entries.getOrDefault(step, Value.NULL), depth + 1));
      }
      return Value.of(entries);
    }
    int index = Node.OfList.index(step).orElse(-1);
    List<Value> elements = elementsOf(value, index, 1);
    elements.set(index, apply(elements.get(index), depth + 1));
    return Value.of(elements);
  }

  private Value change(Value value) {
    if (patch instanceof Patch.SpliceList splice) {
      List<Value> elements = elementsOf(value, splice.index(), splice.deleted());
      elements.subList(splice.index(), splice.index() + splice.deleted()).clear();
      elements.addAll(splice.index(), splice.inserted());
      return Value.of(elements);
    }
    if (patch instanceof Patch.SpliceText splice) {
      if (!(value instanceof Value.Text text)) {
        throw mismatch();
      }
      return Value.of(
          text.value().substring(0, offset(text.value(), splice.index()))
              + splice.inserted()
              + text.value().substring(offset(text.value(), splice.end())));
    }
    return patch instanceof Patch.Put put ? put.value() : value;
  }

  private int offset(String text, int index) {
    if (index < 0
        || index
            > (unit == TextUnit.UTF16 ? text.length() : text.codePointCount(0, text.length()))) {
      throw mismatch();
    }
    return unit == TextUnit.UTF16 ? index : text.offsetByCodePoints(0, index);
  }

  private List<Value> elementsOf(Value value, int index, int count) {
    if (value instanceof Value.ListValue list
        && index >= 0
        && count <= list.values().size() - index) {
      return new ArrayList<>(list.values());
    }
    throw mismatch();
  }

  private IllegalArgumentException mismatch() {
    return new IllegalArgumentException(
        "the patch does not fit the value at '"
            + patch.path()
            + "': apply all patches in order, starting with the document's former value");
  }
}
