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
 * A field in which two states of a document differ.
 *
 * @param path dotted; it leads into objects that both have, and never into a list or tree
 * @param before empty if the field was not there
 * @param after empty if it is not there any more
 */
public record FieldChange(String path, Optional<Value> before, Optional<Value> after) {
  /**
   * One replacement in a list. As with {@link TextChange}, changes go from the end of the list to
   * its beginning, to be applied one by one.
   *
   * @param at the index of the first element that is replaced
   * @param deleted what stood there; may be empty
   * @param inserted what takes its place; may be empty
   */
  public record ListChange(int at, List<Value> deleted, List<Value> inserted) {
    /** Copies the lists. */
    public ListChange {
      deleted = List.copyOf(deleted);
      inserted = List.copyOf(inserted);
    }
  }

  /** Returns the fields in which two documents differ, by their names, level by level. */
  public static List<FieldChange> between(Document before, Document after) {
    List<FieldChange> changes = new ArrayList<>();
    compare("", before.fields(), after.fields(), changes);
    return List.copyOf(changes);
  }

  private static void compare(
      String prefix, Map<String, Value> before, Map<String, Value> after, List<FieldChange> found) {
    Set<String> names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    for (String name : names) {
      Optional<Value> old = Optional.ofNullable(before.get(name));
      Optional<Value> now = Optional.ofNullable(after.get(name));
      if (old.filter(PathValues::isObject).orElse(null) instanceof Value.MapValue left
          && now.filter(PathValues::isObject).orElse(null) instanceof Value.MapValue right) {
        compare(prefix + name + ".", left.entries(), right.entries(), found);
      } else if (!old.equals(now)) {
        found.add(new FieldChange(prefix + name, old, now));
      }
    }
  }

  /** Returns the pieces that differ, as {@link TextChange#between}; none unless both are texts. */
  public List<TextChange> textChanges() {
    return before.orElse(Value.NULL) instanceof Value.Text old
            && after.orElse(Value.NULL) instanceof Value.Text now
        ? TextChange.between(old.value(), now.value())
        : List.of();
  }

  /**
   * Returns the pieces that differ; none unless both are lists. An element that was changed or
   * moved is deleted and inserted.
   */
  public List<ListChange> listChanges() {
    return before.orElse(Value.NULL) instanceof Value.ListValue old
            && after.orElse(Value.NULL) instanceof Value.ListValue now
        ? pieces(old.values(), now.values())
        : List.of();
  }

  private static List<ListChange> pieces(List<Value> old, List<Value> now) {
    int[] partners = Alignment.partners(old, now);
    List<ListChange> changes = new ArrayList<>();
    int oldEnd = old.size();
    int nowEnd = now.size();
    for (int i = old.size() - 1; i >= -1; i--) {
      if (i < 0 || partners[i] >= 0) {
        int partner = i < 0 ? -1 : partners[i];
        if (i + 1 < oldEnd || partner + 1 < nowEnd) {
          changes.add(
              new ListChange(i + 1, old.subList(i + 1, oldEnd), now.subList(partner + 1, nowEnd)));
        }
        oldEnd = i;
        nowEnd = partner;
      }
    }
    return List.copyOf(changes);
  }
}
