package dev.pleach.crdt;

import dev.pleach.dag.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the ops that add and remove members at one path. A database stores members in a list and
 * the editor stores members in a set, so the operations of each container also accept the other.
 */
final class SetEdit {
  private static final String REMEDY =
      ": add and remove whole members, or set the field to the changed list";

  private final BlockDraft block;
  private final Path path;

  SetEdit(BlockDraft block, Path path) {
    this.block = block;
    this.path = path;
  }

  /** Adds a member to the set or list, and creates a set if the path has no value. */
  void add(Value member) {
    if (block.find(path).orElse(null) instanceof Draft.OfList list) {
      if (!elements(list).contains(block.normalize(path, member))) {
        new ValueEdit(block)
            .insert(path, resolveList(), list.size(), List.of(member), Op::insertOnce);
      }
    } else {
      block.setMember(path, member, true);
    }
  }

  /** Removes a member from the set, or all equal elements from the list. */
  void remove(Value value) {
    if (block.find(path).orElse(null) instanceof Draft.OfList list) {
      Value member = block.normalize(path, value);
      List<Value> elements = elements(list);
      for (int i = elements.size() - 1; i >= 0; i--) {
        if (elements.get(i).equals(member)) {
          block.deleteLosingElements(path, resolveList());
          new ValueEdit(block).delete(path, list, i, 1);
        }
      }
    } else {
      block.setMember(path, value, false);
    }
  }

  /** Returns the set at the path, or null if the path has no set. */
  Draft.@Nullable OfSet findSet() {
    return block.find(path).orElse(null) instanceof Draft.OfSet set ? set : null;
  }

  /** Fails if the path has a set, because a set cannot store a position. */
  void requireNoSet() {
    if (findSet() != null) {
      throw block.fail(path, "a SET has no positions" + REMEDY);
    }
  }

  /** Adds values to a set, and fails if the set would have to store a value twice. */
  void push(Draft.OfSet set, List<Value> values) {
    for (Value value : values) {
      if (set.contains(block.normalize(path, value))) {
        throw block.fail(path, "a SET cannot contain a value twice" + REMEDY);
      }
      block.setMember(path, value, true);
    }
  }

  /** Removes the members at a range of indexes in the sorted view of a set. */
  void removeAt(Draft.OfSet set, int index, int count) {
    block.requireRange(path, index, count, set.size());
    for (int i = 0; i < count; i++) {
      block.setMember(path, set.member(index), false);
    }
    if (count > 0 && set.size() == 0) {
      // The caller expects an empty list, but a set without this op vanishes with its last member.
      block.emit(path, Op.plain(OpKind.MAKE, set.ref));
    }
  }

  /** Resolves the path for a write, which also resolves the conflicts of the enclosing lists. */
  private Draft.OfList resolveList() {
    return (Draft.OfList) block.getOrCreate(path, ContainerType.LIST);
  }

  private static List<Value> elements(Draft.OfList list) {
    return ((Value.ListValue) list.read()).values();
  }
}
