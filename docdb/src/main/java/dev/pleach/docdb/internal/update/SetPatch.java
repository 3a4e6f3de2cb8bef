package dev.pleach.docdb.internal.update;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.SetLists;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Applies the change of a list that represents a set. A member that several writers add occurs only
 * once, and a removed member is removed at every index.
 */
record SetPatch(SetLists sets) {
  void apply(
      UpdateTarget target,
      Optional<Value> original,
      Optional<Value> changed,
      Optional<Value> mapped) {
    Set<Value> before = members(ListPatch.items(original));
    Set<Value> after = members(ListPatch.items(changed));
    List<Value> current =
        new MappedValues(sets).ofSet(ListPatch.items(target.current()), ListPatch.items(mapped));
    for (int at = current.size() - 1; at >= 0; at--) {
      Value member = sets.sorted(current.get(at));
      if (before.contains(member) && !after.contains(member)) {
        target.remove(at, 1);
      }
    }
    // A member that others have removed stays removed, but the members of a default are written.
    Set<Value> skipped = members(current);
    Set<Value> visible = members(ListPatch.items(mapped));
    before.stream().filter(member -> !visible.contains(member)).forEach(skipped::add);
    target.pushOnce(
        ListPatch.items(changed).stream()
            .filter(member -> !skipped.contains(sets.sorted(member)))
            .toList());
  }

  private Set<Value> members(List<Value> elements) {
    return elements.stream().map(sets::sorted).collect(Collectors.toCollection(HashSet::new));
  }
}
