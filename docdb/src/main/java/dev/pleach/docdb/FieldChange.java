package dev.pleach.docdb;

import dev.pleach.crdt.Alignment;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A field whose value differs between two versions of a document.
 *
 * @param path the dotted path of the field; the path descends into objects that exist in both
 *     versions, but never into a list or a tree
 * @param before the old value, or empty if the field did not exist
 * @param after the new value, or empty if the field no longer exists
 */
public record FieldChange(String path, Optional<Value> before, Optional<Value> after) {
  /**
   * A replacement of consecutive elements in a list. Like {@linkplain TextChange text changes},
   * list changes are ordered from the end of the list to its start, so that they can be applied one
   * by one.
   *
   * @param at the index of the first replaced element
   * @param deleted the removed elements; may be empty
   * @param inserted the elements that replace the removed elements; may be empty
   */
  public record ListChange(int at, List<Value> deleted, List<Value> inserted) {
    /** Creates a change with immutable copies of the lists. */
    public ListChange {
      deleted = List.copyOf(deleted);
      inserted = List.copyOf(inserted);
    }
  }

  /** Returns the fields that differ between two documents, sorted by name at each nesting level. */
  public static List<FieldChange> between(Document before, Document after) {
    List<FieldChange> changes = new ArrayList<>();
    compare("", before.fields(), after.fields(), changes);
    return List.copyOf(changes);
  }

  private static void compare(
      String prefix,
      Map<String, Value> before,
      Map<String, Value> after,
      List<FieldChange> changes) {
    Set<String> names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    for (String name : names) {
      Optional<Value> oldValue = Optional.ofNullable(before.get(name));
      Optional<Value> newValue = Optional.ofNullable(after.get(name));
      if (oldValue.filter(PathValues::isObject).orElse(null) instanceof Value.MapValue left
          && newValue.filter(PathValues::isObject).orElse(null) instanceof Value.MapValue right) {
        compare(prefix + name + ".", left.entries(), right.entries(), changes);
      } else if (!oldValue.equals(newValue)) {
        changes.add(new FieldChange(prefix + name, oldValue, newValue));
      }
    }
  }

  /**
   * Returns the changes between the old and the new string, as computed by {@link
   * TextChange#between}. Returns an empty list unless both values are strings.
   */
  public List<TextChange> textChanges() {
    return before.orElse(Value.NULL) instanceof Value.Text oldValue
            && after.orElse(Value.NULL) instanceof Value.Text newValue
        ? TextChange.between(oldValue.value(), newValue.value())
        : List.of();
  }

  /**
   * Returns the changes between the old and the new list. An element that was changed or moved is
   * reported as deleted and inserted. Returns an empty list unless both values are lists.
   */
  public List<ListChange> listChanges() {
    return before.orElse(Value.NULL) instanceof Value.ListValue oldValue
            && after.orElse(Value.NULL) instanceof Value.ListValue newValue
        ? diffLists(oldValue.values(), newValue.values())
        : List.of();
  }

  private static List<ListChange> diffLists(List<Value> oldValue, List<Value> newValue) {
    int[] matches = Alignment.partners(oldValue, newValue);
    List<ListChange> changes = new ArrayList<>();
    int oldEnd = oldValue.size();
    int newEnd = newValue.size();
    for (int i = oldValue.size() - 1; i >= -1; i--) {
      if (i < 0 || matches[i] >= 0) {
        int match = i < 0 ? -1 : matches[i];
        if (i + 1 < oldEnd || match + 1 < newEnd) {
          changes.add(
              new ListChange(
                  i + 1, oldValue.subList(i + 1, oldEnd), newValue.subList(match + 1, newEnd)));
        }
        oldEnd = i;
        newEnd = match;
      }
    }
    return List.copyOf(changes);
  }
}
