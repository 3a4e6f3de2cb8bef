package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.Name;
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
 * Performs the three-way merge of {@link Redo} for a list, by editing, moving, inserting and
 * deleting elements.
 */
final class ListRedo {
  /**
   * The maximum number of pairs of changed elements to compare. Above this limit, only neighbouring
   * elements are compared.
   */
  private static final long PAIRS_MAX = 250_000;

  /** The entry in {@link #order} for a hidden element, which still occupies a position in ops. */
  private static final int HIDDEN = -1;

  private final Redo redo;
  private final Target list;
  private final Node.OfList base;
  private final Node.OfList own;
  private final Node.OfList now;
  private final int[] fromOwn;
  private final int[] toNow;

  /** For each position, the index of its element in the current list. */
  private final List<Integer> order = new ArrayList<>();

  ListRedo(Redo redo, Target target, Node.OfList base, Node.OfList own, Node.OfList now) {
    this.redo = redo;
    this.base = base;
    this.own = own;
    this.now = now;
    fromOwn = Alignment.inverse(byIdentity(base, own), own.slots().size());
    toNow = redo.found(base, now);
    List<Integer> lost = new ArrayList<>();
    for (int place = 0, index = 0; place < now.slots().size() + now.hidden().size(); place++) {
      Node.Hidden why = now.hidden().get(place);
      if (why == Node.Hidden.LOST) {
        lost.add(order.size());
      } else {
        order.add(why == null ? index++ : HIDDEN);
      }
    }
    // An author who edits a list accepts its visible content, so the elements that lost a conflict
    // are deleted.
    list = target.after(() -> lost.forEach(place -> delete(target, place)));
  }

  private static void delete(Target list, int place) {
    list.emit(ref -> Op.delete(OpKind.DELETE, ref, place, 1));
  }

  void write() {
    int[] unmoved = Alignment.ascending(fromOwn);
    Map<Integer, List<Integer>> behind = new HashMap<>();
    List<Integer> absent = new ArrayList<>();
    Set<Long> there = redo.yields() ? new HashSet<>(fingerprints(now)) : Set.of();
    int last = -1;
    for (int i = 0; i < fromOwn.length; i++) {
      int index = fromOwn[i] < 0 ? -1 : toNow[fromOwn[i]];
      if (index < 0) {
        if (!redo.yields() || (fromOwn[i] < 0 && !there.contains(own.fingerprint(i)))) {
          absent.add(i);
        }
        continue;
      }
      Name element = Name.of(now.id(index));
      List<Node> nodes = now.slots().get(index).candidates();
      edit(new Redo.Place(type -> list.child(() -> element, type), nodes, true), i);
      if (unmoved[i] < 0) {
        move(index, last);
      }
      if (!absent.isEmpty()) {
        behind.put(last, absent);
        absent = new ArrayList<>();
      }
      last = index;
    }
    if (redo.yields()) { // restored elements precede elements that other authors appended
      behind.put(last, absent);
      absent = List.of();
    }
    int[] toOwn = Alignment.inverse(fromOwn, toNow.length);
    int[] fromNow = Alignment.inverse(toNow, now.slots().size());
    int place = insert(0, behind.getOrDefault(-1, List.of()));
    for (int index : order) {
      int old = index == HIDDEN ? -1 : fromNow[index];
      if (old >= 0 && toOwn[old] < 0 && value(base, old).equals(value(now, index))) {
        delete(list, place);
      } else {
        place = insert(place + 1, old < 0 ? List.of() : behind.getOrDefault(index, List.of()));
      }
    }
    insert(place, absent); // appended elements follow those of other authors
  }

  private void edit(Redo.Place place, int ownIndex) {
    redo.place(place, shown(base, fromOwn[ownIndex]), shown(own, ownIndex));
  }

  private void move(int index, int behind) {
    int from = order.indexOf(index);
    order.remove(from);
    int to = behind < 0 ? 0 : order.indexOf(behind) + 1;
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
      while (k < absent.size() && fromOwn[absent.get(k)] < 0) {
        run.add(shown(own, absent.get(k++)));
      }
      redo.copy.insert(list, place, run);
      place += run.size();
      if (k < absent.size()) {
        place += editAlone(place, absent.get(k++));
      }
    }
    return place;
  }

  /**
   * Applies a local edit of an element that another author removed to a newly inserted element.
   * Returns 1 if there was an edit, and 0 otherwise.
   */
  private int editAlone(int place, int ownIndex) {
    List<Name> made = new ArrayList<>();
    Target grown =
        list.after(() -> made.add(list.emit(ref -> Op.insert(ref, place, List.of(Value.NULL)))));
    edit(new Redo.Place(type -> grown.child(() -> made.get(0), type), List.of(), true), ownIndex);
    return made.size();
  }

  private static Node shown(Node.OfList list, int index) {
    return list.slots().get(index).shown();
  }

  private static Value value(Node.OfList list, int index) {
    return shown(list, index).value();
  }

  static List<Node> shown(Node.OfList list) {
    return list.slots().stream().map(Node.Slot::shown).toList();
  }

  private static List<Value> values(List<Node> nodes) {
    return nodes.stream().map(Node::value).toList();
  }

  /** Returns, for each element, its index in another state of the same list, or -1. */
  private static int[] byIdentity(Node.OfList from, Node.OfList to) {
    if (from.slots().isEmpty()
        || to.slots().isEmpty()
        || from.fingerprint(0) == 0
        || to.fingerprint(0) == 0) {
      return byContent(shown(from), shown(to));
    }
    int[] partners = same(from, to);
    // An array that was rewritten has new elements, but most of its values are usually unchanged.
    return Arrays.stream(partners).anyMatch(partner -> partner >= 0)
        ? partners
        : byValue(shown(from), shown(to));
  }

  /** Returns, for each element, the index of the element with the same identity, or -1. */
  static int[] same(Node.OfList from, Node.OfList to) {
    int[] partners = Alignment.none(from.slots().size());
    pairEqual(fingerprints(from), fingerprints(to), partners);
    return partners;
  }

  private static List<Long> fingerprints(Node.OfList list) {
    return IntStream.range(0, list.slots().size()).mapToObj(list::fingerprint).toList();
  }

  private static int[] byValue(List<Node> from, List<Node> to) {
    int[] partners = Alignment.partners(values(from), values(to));
    pairEqual(values(from), values(to), partners);
    return partners;
  }

  /** Matches the unmatched items with equal items, regardless of their positions. */
  private static <T> void pairEqual(List<T> from, List<T> to, int[] partners) {
    Map<T, Deque<Integer>> free = new HashMap<>();
    for (int j : single(Alignment.inverse(partners, to.size()))) {
      free.computeIfAbsent(to.get(j), any -> new ArrayDeque<>(1)).add(j);
    }
    for (int i : single(partners)) {
      Deque<Integer> equal = free.get(from.get(i));
      partners[i] = equal == null || equal.isEmpty() ? -1 : equal.remove();
    }
  }

  static int[] single(int[] partners) {
    return IntStream.range(0, partners.length).filter(i -> partners[i] < 0).toArray();
  }

  private record Pair(int from, int to, int likeness) {}

  /** Matches equal elements first, and then the most similar elements. */
  static int[] byLikeness(List<Node> from, List<Node> to) {
    int[] partners = byValue(from, to);
    int[] back = Alignment.inverse(partners, to.size());
    int[] left = single(partners);
    int[] right = single(back);
    List<Pair> pairs = new ArrayList<>();
    if ((long) left.length * right.length <= PAIRS_MAX) {
      List<Set<Object>> parts = Arrays.stream(right).mapToObj(j -> parts(to.get(j))).toList();
      for (int i : left) {
        Set<Object> mine = parts(from.get(i));
        for (int k = 0; k < right.length; k++) {
          pairs.add(new Pair(i, right[k], likeness(mine, parts.get(k))));
        }
      }
    }
    pairs.removeIf(pair -> pair.likeness() == 0);
    pairs.sort(Comparator.comparingInt(pair -> -pair.likeness()));
    for (Pair pair : pairs) {
      if (partners[pair.from()] < 0 && back[pair.to()] < 0) {
        partners[pair.from()] = pair.to();
        back[pair.to()] = pair.from();
      }
    }
    return partners;
  }

  /**
   * Matches elements by similarity first, and then matches elements at the same position that may
   * have been edited in place.
   */
  static int[] byContent(List<Node> from, List<Node> to) {
    int[] partners = byLikeness(from, to);
    int[] back = Alignment.inverse(partners, to.size());
    int next = 0;
    for (int i = 0; i < partners.length; i++) {
      if (partners[i] < 0
          && next < back.length
          && back[next] < 0
          && mayBeEdited(from.get(i), to.get(next))) {
        partners[i] = next;
        back[next] = i;
      }
      next = partners[i] < 0 ? next : partners[i] + 1;
    }
    return partners;
  }

  /** Returns the fields of an object or the items of an array. */
  private static Set<Object> parts(Node node) {
    if (node instanceof Node.OfMap && node.value() instanceof Value.MapValue map) {
      return new HashSet<>(map.entries().entrySet());
    }
    return node.value() instanceof Value.ListValue items ? new HashSet<>(items.values()) : Set.of();
  }

  /** Returns the number of common parts, or 0 if they are fewer than half of the original parts. */
  private static int likeness(Set<Object> before, Set<Object> after) {
    int common = (int) before.stream().filter(after::contains).count();
    return 2 * common >= before.size() ? common : 0;
  }

  private static boolean mayBeEdited(Node before, Node after) {
    if (after instanceof Node.OfRegister register) {
      return register.text().isPresent() && before.value() instanceof Value.Text;
    }
    Set<Object> parts = parts(before);
    return after.type() == before.type()
        ? parts.size() < 2 || likeness(parts, parts(after)) > 0
        : after instanceof Node.OfNumber && before instanceof Node.OfRegister;
  }
}
