package expenses;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Conflict;
import dev.pleach.docdb.Revision;
import java.util.*;

/**
 * Finds the members who have written the values of a conflict. The history of a field can omit a
 * losing value, so this class compares each commit of the document with the commit's parents.
 */
final class ConflictAuthors {
  private ConflictAuthors() {}

  /** Returns a member's name for each value. Of several authors of one value, the last counts. */
  static Map<Value, String> find(Collection collection, Conflict conflict) {
    List<Revision> newestFirst = new ArrayList<>(collection.history(conflict.id()));
    Collections.reverse(newestFirst);
    Set<Cid> overwritten = new HashSet<>();
    Map<Value, String> current = new HashMap<>();
    Map<Value, String> former = new HashMap<>();
    for (Revision revision : newestFirst) {
      Optional<Value> value = valueAt(collection, conflict, List.of(revision.commit()));
      boolean isWrite = !value.equals(valueAt(collection, conflict, revision.parents()));
      boolean isOverwritten = overwritten.contains(revision.commit());
      if (isWrite && value.isPresent()) {
        (isOverwritten ? former : current).putIfAbsent(value.get(), revision.member());
      }
      if (isWrite || isOverwritten) {
        overwritten.addAll(revision.parents());
      }
    }
    // A choice that keeps the visible value changes nothing, so that value keeps its first author.
    former.forEach(current::putIfAbsent);
    return current;
  }

  private static Optional<Value> valueAt(
      Collection collection, Conflict conflict, List<Cid> heads) {
    return collection.at(conflict.id(), heads).flatMap(version -> version.get(conflict.path()));
  }
}
