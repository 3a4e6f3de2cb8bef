package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.OpId;
import dev.pleach.crdt.OpWriter.Target;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.dag.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Performs the three-way merge of {@link ThreeWayMerge} for a list, by editing, moving, inserting
 * and deleting elements.
 */
final class ListMerge {
  /**
   * The maximum number of pairs of changed elements to compare. Above this limit, only neighbouring
   * elements are compared.
   */
  private static final long PAIRS_MAX = 250_000;

  /** The entry in {@link #order} for a hidden element, which still occupies a position in ops. */
  private static final int HIDDEN = -1;

  private final ThreeWayMerge merge;
  private final Target list;
  private final Node.OfList base;
  private final Node.OfList local;
  private final Node.OfList current;
  private final int[] localToBase;
  private final int[] baseToCurrent;

  /** For each position, the index of its element in the current list. */
  private final List<Integer> order = new ArrayList<>();

  ListMerge(
      ThreeWayMerge merge,
      Target target,
      Node.OfList base,
      Node.OfList local,
      Node.OfList current) {
    this.merge = merge;
    this.base = base;
    this.local = local;
    this.current = current;
    localToBase = Alignment.inverse(matchByIdentity(base, local), local.slots().size());
    baseToCurrent = matchByContent(visible(base), visible(current));
    List<Integer> lost = new ArrayList<>();
    for (int place = 0, index = 0; place < current.entries().size(); place++) {
      Node.Hidden reason = current.entries().get(place).hidden();
      if (reason == Node.Hidden.LOST) {
        lost.add(order.size());
      } else {
        order.add(reason == null ? index++ : HIDDEN);
      }
    }
    // An author who edits a list accepts its visible content, so the elements that lost a conflict
    // are deleted.
    list = target.withPreparation(() -> lost.forEach(place -> delete(target, place)));
  }

  private static void delete(Target list, int place) {
    list.emit(ref -> Op.delete(OpKind.DELETE, ref, place, 1));
  }

  void write() {
    int[] unmoved = Alignment.longestIncreasing(localToBase);
    Map<Integer, List<Integer>> after = new HashMap<>();
    List<Integer> absent = new ArrayList<>();

    int last = -1;
    for (int i = 0; i < localToBase.length; i++) {
      int index = localToBase[i] < 0 ? -1 : baseToCurrent[localToBase[i]];
      if (index < 0) {
        absent.add(i);
        continue;
      }
      OpId element = OpId.of(current.id(index));
      List<Node> nodes = current.slots().get(index).candidates();
      edit(new ThreeWayMerge.Location(type -> list.child(() -> element, type), nodes, true), i);
      if (unmoved[i] < 0) {
        move(index, last);
      }
      if (!absent.isEmpty()) {
        after.put(last, absent);
        absent = new ArrayList<>();
      }
      last = index;
    }

    int[] baseToLocal = Alignment.inverse(localToBase, baseToCurrent.length);
    int[] currentToBase = Alignment.inverse(baseToCurrent, current.slots().size());
    int place = insert(0, after.getOrDefault(-1, List.of()));
    for (int index : order) {
      int old = index == HIDDEN ? -1 : currentToBase[index];
      if (old >= 0 && baseToLocal[old] < 0 && value(base, old).equals(value(current, index))) {
        delete(list, place);
      } else {
        place = insert(place + 1, old < 0 ? List.of() : after.getOrDefault(index, List.of()));
      }
    }
    insert(place, absent); // appended elements follow those of other authors
  }

  private void edit(ThreeWayMerge.Location place, int localIndex) {
    merge.mergeLocation(place, visible(base, localToBase[localIndex]), visible(local, localIndex));
  }

  private void move(int index, int after) {
    int from = order.indexOf(index);
    order.remove(from);
    int to = after < 0 ? 0 : order.indexOf(after) + 1;
    order.add(to, index);
    if (from != to) {
      list.emit(ref -> Op.move(ref, from, to));
    }
  }

  /**
   * Inserts the local elements that are missing from the current list, and returns the position
   * after them.
   */
  private int insert(int start, List<Integer> absent) {
    int place = start;
    for (int k = 0; k < absent.size(); ) {
      List<Node> run = new ArrayList<>();
      while (k < absent.size() && localToBase[absent.get(k)] < 0) {
        run.add(visible(local, absent.get(k++)));
      }
      merge.snapshotWriter.insert(list, place, run, false);
      place += run.size();
      if (k < absent.size()) {
        place += editRemovedElement(place, absent.get(k++));
      }
    }
    return place;
  }

  /**
   * Applies a local edit of an element that another author removed to a newly inserted element.
   * Returns 1 if there was an edit, and 0 otherwise.
   */
  private int editRemovedElement(int place, int localIndex) {
    List<OpId> inserted = new ArrayList<>();
    Target grown =
        list.withPreparation(
            () -> inserted.add(list.emit(ref -> Op.insert(ref, place, List.of(Value.NULL)))));
    edit(
        new ThreeWayMerge.Location(
            type -> grown.child(() -> inserted.get(0), type), List.of(), true),
        localIndex);
    return inserted.size();
  }

  private static Node visible(Node.OfList list, int index) {
    return list.slots().get(index).visible();
  }

  private static Value value(Node.OfList list, int index) {
    return visible(list, index).value();
  }

  static List<Node> visible(Node.OfList list) {
    return list.slots().stream().map(Node.Slot::visible).toList();
  }

  private static List<Value> values(List<Node> nodes) {
    return nodes.stream().map(Node::value).toList();
  }

  /** Returns, for each element, its index in another state of the same list, or -1. */
  private static int[] matchByIdentity(Node.OfList from, Node.OfList to) {
    if (from.slots().isEmpty()
        || to.slots().isEmpty()
        || from.fingerprint(0) == 0
        || to.fingerprint(0) == 0) {
      return matchByContent(visible(from), visible(to));
    }
    int[] matches = matchByFingerprint(from, to);
    // An array that was rewritten has new elements, but most of its values are usually unchanged.
    return Arrays.stream(matches).anyMatch(match -> match >= 0)
        ? matches
        : matchByValue(visible(from), visible(to));
  }

  /** Returns, for each element, the index of the element with the same identity, or -1. */
  static int[] matchByFingerprint(Node.OfList from, Node.OfList to) {
    int[] matches = Alignment.noMatches(from.slots().size());
    matchEqual(fingerprints(from), fingerprints(to), matches);
    return matches;
  }

  private static List<Long> fingerprints(Node.OfList list) {
    return IntStream.range(0, list.slots().size()).mapToObj(list::fingerprint).toList();
  }

  private static int[] matchByValue(List<Node> from, List<Node> to) {
    int[] matches = Alignment.partners(values(from), values(to));
    matchEqual(values(from), values(to), matches);
    return matches;
  }

  /** Matches the unmatched items with equal items, regardless of their positions. */
  private static <T> void matchEqual(List<T> from, List<T> to, int[] matches) {
    Map<T, Deque<Integer>> free = new HashMap<>();
    for (int j : unmatchedIndexes(Alignment.inverse(matches, to.size()))) {
      free.computeIfAbsent(to.get(j), _ -> new ArrayDeque<>(1)).add(j);
    }
    for (int i : unmatchedIndexes(matches)) {
      Deque<Integer> equal = free.get(from.get(i));
      matches[i] = equal == null || equal.isEmpty() ? -1 : equal.remove();
    }
  }

  static int[] unmatchedIndexes(int[] matches) {
    return IntStream.range(0, matches.length).filter(i -> matches[i] < 0).toArray();
  }

  private record Pair(int from, int to, int similarity) {}

  /** Matches equal elements first, and then the most similar elements. */
  static int[] matchBySimilarity(List<Node> from, List<Node> to) {
    int[] matches = matchByValue(from, to);
    int[] back = Alignment.inverse(matches, to.size());
    int[] left = unmatchedIndexes(matches);
    int[] right = unmatchedIndexes(back);
    List<Pair> pairs = new ArrayList<>();
    if ((long) left.length * right.length <= PAIRS_MAX) {
      List<Set<Object>> parts = Arrays.stream(right).mapToObj(j -> parts(to.get(j))).toList();
      for (int i : left) {
        Set<Object> fromParts = parts(from.get(i));
        for (int k = 0; k < right.length; k++) {
          pairs.add(new Pair(i, right[k], similarity(fromParts, parts.get(k))));
        }
      }
    }
    pairs.removeIf(pair -> pair.similarity() == 0);
    pairs.sort(Comparator.comparingInt(pair -> -pair.similarity()));
    for (Pair pair : pairs) {
      if (matches[pair.from()] < 0 && back[pair.to()] < 0) {
        matches[pair.from()] = pair.to();
        back[pair.to()] = pair.from();
      }
    }
    return matches;
  }

  /**
   * Matches elements by similarity first, and then matches elements at the same position that may
   * have been edited in place.
   */
  static int[] matchByContent(List<Node> from, List<Node> to) {
    int[] matches = matchBySimilarity(from, to);
    int[] back = Alignment.inverse(matches, to.size());
    int next = 0;
    for (int i = 0; i < matches.length; i++) {
      if (matches[i] < 0
          && next < back.length
          && back[next] < 0
          && mayBeEdited(from.get(i), to.get(next))) {
        matches[i] = next;
        back[next] = i;
      }
      next = matches[i] < 0 ? next : matches[i] + 1;
    }
    return matches;
  }

  /** Returns the fields of an object or the items of an array. */
  private static Set<Object> parts(Node node) {
    if (node instanceof Node.OfMap && node.value() instanceof Value.MapValue map) {
      return new HashSet<>(map.entries().entrySet());
    }
    return node.value() instanceof Value.ListValue items ? new HashSet<>(items.values()) : Set.of();
  }

  /** Returns the number of common parts, or 0 if they are fewer than half of the original parts. */
  private static int similarity(Set<Object> before, Set<Object> after) {
    int common = (int) before.stream().filter(after::contains).count();
    return 2 * common >= before.size() ? common : 0;
  }

  private static boolean mayBeEdited(Node before, Node after) {
    if (after instanceof Node.OfRegister register) {
      return register.text().isPresent() && before.value() instanceof Value.Text;
    }
    if (after.hasDecimalIncrements()) {
      return before.isNumber();
    }
    Set<Object> parts = parts(before);
    return after.type() == before.type()
        ? parts.size() < 2 || similarity(parts, parts(after)) > 0
        : after instanceof Node.OfNumber && before instanceof Node.OfRegister;
  }
}
