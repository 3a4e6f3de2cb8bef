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
 * What somebody has changed in a copy of a document, to be brought into the document as it is by
 * then: the fields that differ, in objects too, and the elements of lists ({@link ListDifference}).
 * What others have changed since the copy was made stays.
 *
 * <p>A program's copy lacks the fields that it does not know, and has defaults that are not stored.
 * So elements and nodes are looked for in what is <em>known</em>: the document as that program
 * would copy it now.
 *
 * @param sets the names of those fields whose lists are sets
 * @param trees the names of those fields that become trees where nothing is
 */
public record Difference(Document seen, Document changed, Set<String> sets, List<String> trees) {
  /** Makes the ops on a document; for the engine's lane. */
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

  /** Brings a change of one value to its place. */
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
