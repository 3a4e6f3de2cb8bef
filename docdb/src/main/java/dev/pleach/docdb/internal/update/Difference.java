package dev.pleach.docdb.internal.update;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Applies the changes that a caller made in a copy of a document to the current state of the
 * document.
 *
 * <p>The patch consists of the fields that differ, including fields of nested objects, and of
 * changed list elements ({@link ListDifference}). Changes that others have made since the copy was
 * read are preserved.
 *
 * <p>An application's copy lacks the fields that the application does not know, and contains
 * default values that are not stored. List elements and tree nodes are therefore looked up in the
 * <em>mapped</em> document: the current document as that application would read it now.
 *
 * @param sets the names of the fields whose lists are sets
 * @param trees the names of the fields that are created as trees if they are missing
 */
public record Difference(Document seen, Document changed, Set<String> sets, List<String> trees) {
  /**
   * Applies this patch to a document by creating the ops. Must be used only on the engine thread.
   */
  public void write(DocumentEditor editor, DocumentSnapshot now, Document stored, Document known) {
    UpdateTarget root = new UpdateTarget(editor, now, stored.toValue());
    for (String name : names(seen.toValue(), changed.toValue())) {
      Optional<Value> before = field(seen.toValue(), name);
      Optional<Value> after = field(changed.toValue(), name);
      if (before.equals(after)) {
        continue;
      }
      UpdateTarget place = root.child(name);
      if (trees.contains(name) && place.current().isEmpty()) {
        boolean isDefault = before.equals(field(known.toValue(), name));
        TreeDifference.write(place, isDefault ? Optional.empty() : before, after, Optional.empty());
      } else if (sets.contains(name) && !place.isTree()) {
        ListDifference.writeSet(place, before, after, field(known.toValue(), name));
      } else {
        write(place, before, after, field(known.toValue(), name));
      }
    }
  }

  private static Set<String> names(Value.MapValue seen, Value.MapValue changed) {
    Set<String> names = new TreeSet<>(seen.entries().keySet());
    names.addAll(changed.entries().keySet());
    return names;
  }

  private static Optional<Value> field(Value.MapValue map, String name) {
    return Optional.ofNullable(map.entries().get(name));
  }

  /** Applies the change of one value to its target. */
  static void write(
      UpdateTarget place, Optional<Value> seen, Optional<Value> changed, Optional<Value> known) {
    if (seen.equals(changed)) {
      return;
    }
    if (place.isTree() && changed.stream().allMatch(Value.ListValue.class::isInstance)) {
      TreeDifference.write(place, seen, changed, known);
    } else if (changed.isEmpty()) {
      place.unset();
    } else if (areObjects(seen, changed, place.current())) {
      Value.MapValue before = (Value.MapValue) seen.orElseThrow();
      Value.MapValue after = (Value.MapValue) changed.get();
      for (String name : names(before, after)) {
        Optional<Value> inner = known.flatMap(all -> FieldPath.step(all, name));
        write(place.child(name), field(before, name), field(after, name), inner);
      }
    } else if (ListDifference.isOfLists(place, seen, changed)) {
      ListDifference.write(place, seen, changed, known);
    } else {
      place.set(changed.get());
    }
  }

  private static boolean areObjects(
      Optional<Value> seen, Optional<Value> changed, Optional<Value> current) {
    return seen.filter(PathValues::isObject).isPresent()
        && changed.filter(PathValues::isObject).isPresent()
        && current.filter(PathValues::isObject).isPresent();
  }
}
