package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.ListEntry;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.SetMember;
import dev.pleach.crdt.internal.container.TreeItem;
import dev.pleach.crdt.internal.container.TreeItems;
import dev.pleach.crdt.internal.sequence.PersistentList;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Computes the patches between two snapshots. Parts that the snapshots share are not visited. */
@SuppressWarnings("ReferenceEquality")
final class SnapshotPatches {
  private final TextUnit unit;
  private final List<Patch> patches = new ArrayList<>();

  private SnapshotPatches(TextUnit unit) {
    this.unit = unit;
  }

  static List<Patch> between(DocumentSnapshot before, DocumentSnapshot after, TextUnit unit) {
    SnapshotPatches all = new SnapshotPatches(unit);
    all.compare(Path.ROOT, before.root(), after.root());
    return List.copyOf(all.patches);
  }

  private void compare(Path path, Node before, Node after) {
    if (before == after) {
      return;
    }
    int start = patches.size();
    try {
      compareContent(path, before, after);
    } catch (IllegalArgumentException _) {
      // Peers can write content that no path can address, because the content is too deep or a key
      // is too long.
      patches.subList(start, patches.size()).clear();
      patches.add(new Patch.Put(path, after.value()));
    }
  }

  private void compareContent(Path path, Node before, Node after) {
    if (before instanceof Node.OfMap old && after instanceof Node.OfMap map) {
      compareFields(path, old, map, Set.of());
    } else if (before instanceof Node.OfList old && after instanceof Node.OfList list) {
      compareLists(path, old.entries(), list.entries());
    } else if (before instanceof Node.OfSet old && after instanceof Node.OfSet set) {
      for (PersistentList.Difference range : set.entries().differences(old.entries())) {
        addSplices(
            path,
            range.from(),
            old.entries().subList(range.earlierFrom(), range.earlierTo()),
            set.entries().subList(range.from(), range.to()),
            SetMember::value,
            SetMember::value);
      }
    } else if (before instanceof Node.OfTree old && after instanceof Node.OfTree tree) {
      new TreeComparison(old.items(), tree.items()).compareChildren(path, null, 1);
    } else if ((isEditedText(before) || isEditedText(after))
        && before.asText().isPresent()
        && after.asText().isPresent()) {
      patches.addAll(
          new TextPatches(path, unit).between(before.asText().get(), after.asText().get()));
    } else if (!before.value().equals(after.value()) || before.type() != after.type()) {
      put(path, after);
    }
  }

  private static boolean isEditedText(Node node) {
    return node instanceof Node.OfText
        || (node instanceof Node.OfRegister string && string.text().isPresent());
  }

  private void put(Path path, Node node) {
    patches.add(new Patch.Put(path, node.value()));
    addMarks(path, node);
  }

  /** Adds the marks of all texts in new content. */
  private void addMarks(Path path, Node node) {
    SnapshotPatches content = new SnapshotPatches(unit);
    if (isEditedText(node)) {
      content.compare(path, Node.OfText.EMPTY, node);
    } else if (node instanceof Node.OfMap
        || node instanceof Node.OfList
        || node instanceof Node.OfTree) {
      content.compare(path, Node.empty(node.type()), node);
    }
    content.patches.stream().filter(Patch.MarkText.class::isInstance).forEach(patches::add);
  }

  private void compareFields(Path path, Node.OfMap before, Node.OfMap after, Set<String> ignored) {
    for (String key : after.keysChangedSince(before)) {
      Node.Slot old = before.slots().get(key);
      Node.Slot slot = after.slots().get(key);
      if (ignored.contains(key)) {
        continue;
      }
      if (slot == null) {
        patches.add(new Patch.Remove(path.key(key)));
      } else if (old == null) {
        put(path.key(key), slot.visible());
      } else {
        compare(path.key(key), old.visible(), slot.visible());
      }
    }
  }

  private void compareLists(
      Path path, PersistentList<ListEntry> before, PersistentList<ListEntry> after) {
    for (PersistentList.Difference range : after.differences(before)) {
      compareElements(
          path,
          after.weightBefore(ListEntry.VISIBLE, range.from()),
          visibleOf(before.subList(range.earlierFrom(), range.earlierTo())),
          visibleOf(after.subList(range.from(), range.to())));
    }
  }

  private static List<ListEntry> visibleOf(List<ListEntry> entries) {
    return entries.stream().filter(entry -> entry.hidden() == null).toList();
  }

  private void compareElements(Path path, int start, List<ListEntry> old, List<ListEntry> now) {
    int[] matches =
        addSplices(
            path, start, old, now, ListEntry::fingerprint, entry -> entry.slot().visible().value());
    for (int i = 0; i < matches.length; i++) {
      Node element = now.get(i).slot().visible();
      if (matches[i] < 0) {
        addMarks(path.index(start + i), element);
      } else if (old.get(matches[i]) != now.get(i)) {
        compare(path.index(start + i), old.get(matches[i]).slot().visible(), element);
      }
    }
  }

  /**
   * Adds the splices for a part of a list. Returns the former index of each item in that part, or
   * -1 for an inserted item.
   */
  private <T> int[] addSplices(
      Path path,
      int start,
      List<T> before,
      List<T> after,
      Function<T, Object> idOf,
      Function<T, Value> valueOf) {
    Map<Object, Integer> indexes = new HashMap<>();
    for (int i = 0; i < before.size(); i++) {
      indexes.put(idOf.apply(before.get(i)), i);
    }
    int[] matches =
        Alignment.longestIncreasing(
            after.stream().mapToInt(item -> indexes.getOrDefault(idOf.apply(item), -1)).toArray());
    int oldFrom = 0;
    int from = 0;
    for (int i = 0; i <= matches.length; i++) {
      int match = i < matches.length ? matches[i] : before.size();
      if (match >= 0) {
        if (oldFrom < match || from < i) {
          patches.add(
              new Patch.SpliceList(
                  path,
                  start + from,
                  match - oldFrom,
                  after.subList(from, i).stream().map(valueOf).toList()));
        }
        oldFrom = match + 1;
        from = i + 1;
      }
    }
    return matches;
  }

  /** Compares the changed nodes of a tree and their ancestors. */
  private final class TreeComparison {
    private final TreeItems before;
    private final TreeItems after;
    private final Set<String> changed;

    TreeComparison(TreeItems before, TreeItems after) {
      this.before = before;
      this.after = after;
      changed = before.changedSubtrees(after);
      changed.addAll(after.changedSubtrees(before));
    }

    void compareChildren(Path path, @Nullable String parent, int level) {
      List<TreeItem> old = childrenOf(before, parent, level);
      List<TreeItem> now = childrenOf(after, parent, level);
      int[] matches = addSplices(path, 0, old, now, item -> item.id, item -> viewOf(item, level));
      for (int i = 0; i < matches.length; i++) {
        TreeItem item = now.get(i);
        if (matches[i] < 0) {
          addMarksOfSubtree(path.index(i), item);
        } else if (changed.contains(item.id)) {
          compareFields(
              path.index(i),
              old.get(matches[i]).fields,
              item.fields,
              Set.of(TreeItem.ID, TreeItem.CHILDREN));
          compareChildren(path.index(i).key(TreeItem.CHILDREN), item.id, level + 1);
        }
      }
    }

    private List<TreeItem> childrenOf(TreeItems items, @Nullable String parent, int level) {
      List<TreeItem> children = new ArrayList<>(items.childrenOf(parent));
      if (level > TreeItem.LEVELS_MAX && !children.isEmpty()) {
        throw new IllegalArgumentException("the JSON view flattens the children of " + parent);
      }
      return children;
    }

    private Value viewOf(TreeItem item, int level) {
      return item.value(
          item.fields.value(),
          childrenOf(after, item.id, level + 1).stream()
              .map(child -> viewOf(child, level + 1))
              .toList());
    }

    private void addMarksOfSubtree(Path path, TreeItem item) {
      addMarks(path, item.fields);
      List<TreeItem> children = after.childrenOf(item.id);
      for (int i = 0; i < children.size(); i++) {
        addMarksOfSubtree(path.key(TreeItem.CHILDREN).index(i), children.get(i));
      }
    }
  }
}
