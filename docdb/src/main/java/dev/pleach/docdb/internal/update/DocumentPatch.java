package dev.pleach.docdb.internal.update;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Applies the changes that a caller made in a copy of a document to the current state of the
 * document.
 *
 * <p>The patch consists of the fields that differ, including fields of nested objects, and of
 * changed list elements ({@link ListPatch}). Changes that others have made since the copy was read
 * are preserved.
 *
 * <p>An application's copy lacks the fields that the application does not know, and contains
 * default values that are not stored. List elements and tree nodes are therefore looked up in the
 * <em>mapped</em> document: the current document as that application would read it now.
 *
 * @param sets the names of the fields whose lists are sets
 * @param trees the names of the fields that are created as trees if they are missing
 */
public record DocumentPatch(
    Document original, Document changed, Set<String> sets, List<String> trees) {
  /**
   * Applies this patch to a document by creating the ops. Must be used only on the engine thread.
   */
  public void apply(
      DocumentEditor editor, DocumentSnapshot snapshot, Document stored, Document mapped) {
    UpdateTarget root = new UpdateTarget(editor, snapshot, stored.toValue());
    for (String name : fieldNames(original.toValue(), changed.toValue())) {
      Optional<Value> before = field(original.toValue(), name);
      Optional<Value> after = field(changed.toValue(), name);
      if (before.equals(after)) {
        continue;
      }
      UpdateTarget target = root.child(name);
      if (trees.contains(name) && target.current().isEmpty()) {
        boolean isDefault = before.equals(field(mapped.toValue(), name));
        TreePatch.apply(target, isDefault ? Optional.empty() : before, after, Optional.empty());
      } else if (sets.contains(name) && !target.isTree()) {
        ListPatch.applyToSet(target, before, after, field(mapped.toValue(), name));
      } else {
        apply(target, before, after, field(mapped.toValue(), name));
      }
    }
    if (!hasSameSubtype(original.toValue(), changed.toValue())) {
      rewriteUnchanged(root, original.toValue(), changed.toValue());
    }
  }

  private static boolean hasSameSubtype(Value before, Value after) {
    return FieldPath.child(before, FieldPath.SUBTYPE)
        .equals(FieldPath.child(after, FieldPath.SUBTYPE));
  }

  /**
   * Writes the unchanged fields of a document whose subtype changes. Otherwise a concurrent change
   * of the subtype could remove those fields, even if this change wins the conflict. A nested
   * object is replaced as a whole instead.
   */
  private static void rewriteUnchanged(
      UpdateTarget target, Value.MapValue before, Value.MapValue after) {
    for (Map.Entry<String, Value> entry : after.entries().entrySet()) {
      UpdateTarget child = target.child(entry.getKey());
      Optional<Value> original = field(before, entry.getKey());
      Optional<Value> changed = Optional.of(entry.getValue());
      if (areObjects(original, changed, child.current())) {
        rewriteUnchanged(
            child, (Value.MapValue) original.orElseThrow(), (Value.MapValue) entry.getValue());
      } else if (original.equals(changed) && !entry.getKey().equals(FieldPath.ID)) {
        child.rewrite(entry.getValue());
      }
    }
  }

  private static Set<String> fieldNames(Value.MapValue original, Value.MapValue changed) {
    Set<String> names = new TreeSet<>(original.entries().keySet());
    names.addAll(changed.entries().keySet());
    return names;
  }

  private static Optional<Value> field(Value.MapValue map, String name) {
    return Optional.ofNullable(map.entries().get(name));
  }

  /** Applies the change of one value to its target. */
  static void apply(
      UpdateTarget target,
      Optional<Value> original,
      Optional<Value> changed,
      Optional<Value> mapped) {
    if (original.equals(changed)) {
      return;
    }
    if (target.isTree() && changed.stream().allMatch(Value.ListValue.class::isInstance)) {
      TreePatch.apply(target, original, changed, mapped);
    } else if (changed.isEmpty()) {
      target.unset();
    } else if (areObjects(original, changed, target.current())
        && hasSameSubtype(original.orElseThrow(), changed.get())) {
      Value.MapValue before = (Value.MapValue) original.orElseThrow();
      Value.MapValue after = (Value.MapValue) changed.get();
      for (String name : fieldNames(before, after)) {
        Optional<Value> inner = mapped.flatMap(all -> FieldPath.child(all, name));
        apply(target.child(name), field(before, name), field(after, name), inner);
      }
    } else if (ListPatch.isListChange(target, original, changed)) {
      ListPatch.apply(target, original, changed, mapped);
    } else {
      target.set(changed.get());
    }
  }

  private static boolean areObjects(
      Optional<Value> original, Optional<Value> changed, Optional<Value> current) {
    return original.filter(PathValues::isObject).isPresent()
        && changed.filter(PathValues::isObject).isPresent()
        && current.filter(PathValues::isObject).isPresent();
  }
}
