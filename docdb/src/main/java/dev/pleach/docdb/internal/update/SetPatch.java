package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.SetLists;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Applies the change of a list that represents a set. A member that several writers add occurs only
 * once, and a removed member is removed at every index. A member that has an id, or fields that the
 * application does not know, is changed in place. The members of a set container are immutable, so
 * such a member is replaced with a changed copy.
 */
final class SetPatch {
  private final ValuePatch patch;
  private final SetLists sets;

  SetPatch(ValuePatch patch) {
    this.patch = patch;
    this.sets = patch.sets();
  }

  void apply(
      UpdateTarget target,
      Optional<Value> original,
      Optional<Value> changed,
      Optional<Value> mapped) {
    Map<Value, Value> before = members(original);
    Map<Value, Value> added = members(changed);
    if (!sets.contains(changed.orElseThrow())
        && (added.size() < ListPatch.items(changed).size() || isReordered(before, added))) {
      throw target.invalidSetUpdate("a set cannot store an order or contain a value twice");
    }
    Map<Value, Value> removed = new HashMap<>(before);
    removed.keySet().removeIf(added::containsKey);
    Set<Value> visible = members(mapped).keySet();
    // A member that others have removed stays removed, but the members of a default are written.
    boolean isStored = target.current().isPresent();
    added
        .keySet()
        .removeIf(member -> visible.contains(member) ? isStored : before.containsKey(member));

    List<Value> stored = ListPatch.items(target.current());
    List<Value> current = new MappedValues(sets).ofSet(stored, ListPatch.items(mapped));
    Map<Optional<Value>, Value> removedById = byId(removed.values());
    Map<Optional<Value>, Value> addedById = byId(added.values());
    Deque<Integer> removals = new ArrayDeque<>();
    List<Value> additions = new ArrayList<>();
    List<Value> unidentified = new ArrayList<>();
    for (int at = 0; at < current.size(); at++) {
      Value member = current.get(at);
      Value key = sets.sorted(member);
      Optional<Value> id = ElementIds.of(member);
      // Others may have changed a member with an id since the copy was read.
      Value seen = before.containsKey(key) ? removed.get(key) : removedById.get(id);
      if (seen == null) {
        continue;
      }
      boolean needsGuess = id.isEmpty() && MappedValues.hasUnknownFields(stored.get(at), member);
      Optional<Value> successor =
          needsGuess
              ? mostSimilar(seen, added.values())
              : Optional.ofNullable(addedById.remove(id));
      if (successor.isPresent()) {
        added.remove(sets.sorted(successor.get()));
        if (target.isSet()) {
          removals.push(at);
          additions.add(withChanges(stored.get(at), seen, successor.get()));
        } else {
          patch.apply(
              target.child(Integer.toString(at)),
              Optional.of(seen),
              successor,
              Optional.of(member));
        }
      } else if (removed.containsKey(key)) {
        removals.push(at);
        if (needsGuess) {
          unidentified.add(seen);
        }
      }
    }
    if (!unidentified.isEmpty() && added.values().stream().anyMatch(ElementPairs::lacksId)) {
      throw ElementPairs.unidentified(target.name(), unidentified.get(0));
    }
    removals.forEach(at -> target.remove(at, 1));
    additions.addAll(added.values());
    target.pushOnce(additions);
  }

  private static boolean isReordered(Map<Value, Value> before, Map<Value, Value> after) {
    return !before.keySet().stream()
        .filter(after::containsKey)
        .toList()
        .equals(after.keySet().stream().filter(before::containsKey).toList());
  }

  /** Returns a stored value with the changed fields, and retains all other stored fields. */
  private Value withChanges(Value stored, Value seen, Value changed) {
    if (!ValuePatch.areObjects(Optional.of(seen), Optional.of(changed), Optional.of(stored))
        || !ValuePatch.hasSameSubtype(seen, changed)) {
      return changed;
    }
    Map<String, Value> result = new HashMap<>(fields(stored));
    for (String name : ValuePatch.fieldNames((Value.MapValue) seen, (Value.MapValue) changed)) {
      Optional<Value> before = FieldPath.child(seen, name);
      Optional<Value> after = FieldPath.child(changed, name);
      if (after.isEmpty()) {
        result.remove(name);
      } else if (!sets.areEqual(before, after)) {
        result.put(
            name,
            withChanges(
                result.getOrDefault(name, Value.NULL), before.orElse(Value.NULL), after.get()));
      }
    }
    return Value.of(result);
  }

  /** Returns the members in their order, each under a key in which the nested sets are sorted. */
  private Map<Value, Value> members(Optional<Value> set) {
    Map<Value, Value> members = new LinkedHashMap<>();
    ListPatch.items(set).forEach(member -> members.put(sets.sorted(member), member));
    return members;
  }

  private static Map<Optional<Value>, Value> byId(Collection<Value> members) {
    Map<Optional<Value>, Value> byId = new HashMap<>();
    members.forEach(member -> byId.put(ElementIds.of(member), member));
    byId.remove(Optional.<Value>empty());
    return byId;
  }

  /** Returns the candidate with the most equal fields, if at least half of the fields are equal. */
  private static Optional<Value> mostSimilar(Value member, Collection<Value> candidates) {
    ToLongFunction<Value> equalFields = other -> ElementPairs.countEqualFields(other, member);
    return candidates.stream()
        .max(Comparator.comparingLong(equalFields))
        .filter(best -> 2 * equalFields.applyAsLong(best) >= fields(member).size());
  }

  private static Map<String, Value> fields(Value value) {
    return PathValues.isObject(value) ? ((Value.MapValue) value).entries() : Map.of();
  }
}
