package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.Name;
import dev.pleach.crdt.OpWriter.Target;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.Numbers;
import dev.pleach.crdt.internal.container.TreeItem;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Performs the three-way merge of {@link Transcript#redo}, which applies the changes from {@code
 * base} to {@code local} to the {@code current} state. A container that is missing from the current
 * state is treated as empty, and the first op in the container creates it.
 */
sealed class Redo permits Undo {
  final NodeCopy copy;
  final OpWriter out;

  Redo(OpWriter out) {
    this(out, new NodeCopy(out, false));
  }

  Redo(OpWriter out, NodeCopy copy) {
    this.out = out;
    this.copy = copy;
  }

  /**
   * Returns true if later changes by other authors take precedence, so that their moves and
   * removals are preserved.
   */
  boolean yields() {
    return false;
  }

  /** Returns, for each element of the base list, its index in the current list, or -1. */
  int[] found(Node.OfList base, Node.OfList now) {
    return ListRedo.byContent(ListRedo.shown(base), ListRedo.shown(now));
  }

  /**
   * A map key, a list element or the root.
   *
   * @param targets returns the container of each type at the location
   * @param nodes the current content, with the visible node first
   * @param isElement true for a list element, which always contains at least a null that would win
   *     over a number that has only increments
   */
  record Place(Function<ContainerType, Target> targets, List<Node> nodes, boolean isElement) {
    Target target(ContainerType type) {
      return targets.apply(type);
    }

    Optional<Node> node(ContainerType type) {
      return nodes.stream().filter(node -> node.type() == type).findFirst();
    }
  }

  void document(DocumentSnapshot without, DocumentSnapshot with, DocumentSnapshot now) {
    Place root =
        new Place(type -> out.root(), now.exists() ? List.of(now.root()) : List.of(), false);
    Node base = without.exists() ? without.root() : null;
    if (with.exists()) {
      place(root, base, with.root());
    } else if (base != null && now.exists()) {
      if (isTaken(base, now.root())) {
        out.root().plain(OpKind.CLEAR);
      } else if (base.type() != ContainerType.MAP) { // any write overrides the delete of a map
        place(root, base, Node.empty(base.type()));
      }
    }
  }

  void place(Place place, @Nullable Node base, Node own) {
    ContainerType type = own.type();
    boolean isNew = base == null || base.type() != type;
    if (type == ContainerType.NUMBER || type == ContainerType.COUNTER) {
      sum(place, base, own);
    } else if (base != null && !isNew && isTypedInto(own)) {
      letters(place, base, own);
    } else if (base == null && type == ContainerType.TEXT && showsLetters(place)) {
      letters(place, Node.empty(type), own); // concurrently created texts are merged
    } else if (type == ContainerType.REGISTER) {
      if (base == null || isNew || !isSame(base, own)) {
        replace(place, own);
      }
    } else if (isNew && place.node(type).isEmpty()) {
      replace(place, own);
    } else {
      Node now = place.node(type).orElse(Node.empty(type));
      content(made(place, type), base == null || isNew ? Node.empty(type) : base, own, now);
    }
  }

  private static boolean showsLetters(Place place) {
    return !place.nodes().isEmpty() && place.nodes().get(0).value() instanceof Value.Text;
  }

  private static boolean isTypedInto(Node node) {
    return node instanceof Node.OfText
        || (node instanceof Node.OfRegister register && register.text().isPresent());
  }

  static boolean isSame(Node one, Node other) {
    return one.value().equals(other.value()) && one.spans().equals(other.spans());
  }

  void replace(Place place, Node own) {
    place.nodes().forEach(node -> place.target(node.type()).plain(OpKind.CLEAR));
    copy.put(place::target, own);
  }

  private static Target made(Place place, ContainerType type) {
    Target target = place.target(type);
    return place.node(type).isPresent() ? target : target.after(() -> target.plain(OpKind.MAKE));
  }

  void content(Target target, Node base, Node own, Node now) {
    if (own instanceof Node.OfMap map) {
      map(target, (Node.OfMap) base, map, (Node.OfMap) now);
    } else if (own instanceof Node.OfList list) {
      new ListRedo(this, target, (Node.OfList) base, list, (Node.OfList) now).write();
    } else if (own instanceof Node.OfTree tree) {
      new Nodes(target, (Node.OfTree) base, (Node.OfTree) now).write(tree);
    } else if (own instanceof Node.OfSet set) {
      set(target, ((Node.OfSet) base).members(), set.members(), ((Node.OfSet) now).members());
    } else {
      new TextRedo(base, own, now).write(target);
    }
  }

  /**
   * Merges the edits of a text or string. A text may have become a string in the current state, and
   * vice versa.
   */
  private void letters(Place place, Node base, Node own) {
    Node now = place.nodes().isEmpty() ? null : place.nodes().get(0);
    if (isSame(base, own)) {
      return;
    }
    if (!(base.value() instanceof Value.Text)) {
      replace(place, own);
    } else if (now instanceof Node.OfRegister string && string.value() instanceof Value.Text) {
      Target register = place.target(ContainerType.REGISTER);
      if (string.writtenBy() < 0 || register.depth == ContainerRef.DEPTH_MAX) {
        replace(place, own);
      } else {
        Name written = Name.of(string.writtenBy());
        new TextRedo(base, own, string).write(register.child(() -> written, ContainerType.TEXT));
      }
    } else if (own instanceof Node.OfText || now instanceof Node.OfText) {
      Node text = place.node(ContainerType.TEXT).orElse(Node.empty(ContainerType.TEXT));
      new TextRedo(base, own, text).write(made(place, ContainerType.TEXT));
    } else {
      Name[] written = new Name[1];
      Target plain = place.target(ContainerType.REGISTER);
      Target register = plain.after(() -> written[0] = plain.value(OpKind.SET, Value.of("")));
      new TextRedo(base, own, Node.empty(ContainerType.TEXT))
          .write(register.child(() -> written[0], ContainerType.TEXT));
    }
  }

  private void sum(Place place, @Nullable Node base, Node own) {
    boolean isCounter = own instanceof Node.OfCounter;
    boolean wasSum = base != null && base.type() == own.type();
    BigDecimal before = base == null ? BigDecimal.ZERO : exact(base);
    if (wasSum && exact(own).compareTo(before) == 0) {
      return;
    }
    // A list element stores its number as a plain value until the first increment, which sets the
    // number.
    boolean wasPlain = !isCounter && place.isElement() && base != null && isPlainNumber(base);
    boolean isSet =
        own instanceof Node.OfNumber number
            && number.write() != (base instanceof Node.OfNumber old ? old.write() : 0);
    Optional<Node> now = place.node(own.type()).or(() -> place.node(ContainerType.NUMBER));
    if (!wasPlain && (isSet || (!wasSum && (base != null || now.isEmpty())))) {
      replace(place, own);
      return;
    }
    Target target = place.target(now.map(Node::type).orElse(own.type()));
    if (now.isEmpty() && place.isElement() && !isCounter) {
      Optional<Node> plain = place.node(ContainerType.REGISTER).filter(Redo::isPlainNumber);
      if (plain.isPresent()) { // Readers would report the replaced value as a conflict.
        place.target(ContainerType.REGISTER).plain(OpKind.CLEAR);
      }
      target.value(OpKind.SET, plain.map(Node::value).orElse(Value.of(0)));
    }
    // A copied state contains the rounded, visible value of a number.
    BigDecimal written = isCounter ? before : Numbers.exact(Numbers.shown(before)).orElseThrow();
    NodeCopy.add(target, exact(own).subtract(written), isCounter);
  }

  static boolean isPlainNumber(Node node) {
    return node instanceof Node.OfRegister && Numbers.exact(node.value()).isPresent();
  }

  static BigDecimal exact(Node node) {
    if (node instanceof Node.OfNumber number && !number.values().isEmpty()) {
      return number.values().get(0);
    }
    return node instanceof Node.OfCounter counter
        ? counter.total()
        : Numbers.exact(node.value()).orElse(BigDecimal.ZERO);
  }

  private static void set(Target target, List<Value> base, List<Value> own, List<Value> now) {
    Set<Value> before = new HashSet<>(base);
    Set<Value> after = new HashSet<>(own);
    List<Value> removed =
        now.stream().filter(m -> before.contains(m) && !after.contains(m)).toList();
    removed.forEach(member -> target.value(OpKind.REMOVE, member));
    own.stream().filter(m -> !before.contains(m)).forEach(m -> target.value(OpKind.ADD, m));
    if (own.isEmpty() && !removed.isEmpty()) {
      target.plain(OpKind.MAKE); // otherwise the set would vanish with its last member
    }
  }

  void map(Target map, Node.OfMap base, Node.OfMap own, Node.OfMap now) {
    own.slots()
        .forEach(
            (key, slot) -> {
              Node.Slot old = base.slots().get(key);
              place(key(map, now, key), old == null ? null : old.shown(), slot.shown());
            });
    base.slots()
        .forEach(
            (key, slot) -> {
              Node.Slot there = now.slots().get(key);
              if (there == null || own.slots().containsKey(key)) {
                return;
              }
              if (isTaken(slot.shown(), there.shown())) {
                map.value(OpKind.REMOVE, Value.of(key));
              } else {
                place(key(map, now, key), slot.shown(), Node.empty(slot.shown().type()));
              }
            });
  }

  /**
   * Returns true if an unset may remove the entire current value, and false if other authors have
   * written into the value.
   */
  private static boolean isTaken(Node base, Node now) {
    return switch (base.type()) {
      case REGISTER, NUMBER, COUNTER -> true;
      case TEXT -> !(now.value() instanceof Value.Text) || base.value().equals(now.value());
      default -> base.type() != now.type() || base.value().equals(now.value());
    };
  }

  static Place key(Target map, Node.OfMap now, String key) {
    Node.Slot slot = now.slots().get(key);
    Target open =
        now.hidden().contains(key) ? map.after(() -> map.value(OpKind.REMOVE, Value.of(key))) : map;
    return new Place(
        type -> open.child(key, type), slot == null ? List.of() : slot.candidates(), false);
  }

  /** Merges the nodes of one tree, and visits each parent before its children. */
  private final class Nodes {
    private final Target tree;
    private final Map<String, Stand> base;
    private final Map<String, Stand> now;

    /** The sibling keys in use under each parent. */
    private final Map<Value, TreeMap<byte[], String>> taken = new HashMap<>();

    /**
     * For each parent, the sibling key of the most recently visited child that is under that
     * parent.
     */
    private final Map<Value, byte[]> lastKeys = new HashMap<>();

    /**
     * For each node, the target for its fields, which creates the node if the node is missing from
     * the current state.
     */
    private final Map<Value, Target> fields = new HashMap<>();

    private record Stand(TreeItem item, Value parent, int index) {}

    Nodes(Target tree, Node.OfTree base, Node.OfTree now) {
      this.tree = tree;
      this.base = stands(base);
      this.now = stands(now);
      this.now.forEach((id, stand) -> keys(stand.parent()).put(stand.item().key, id));
    }

    private static Map<String, Stand> stands(Node.OfTree tree) {
      Map<String, Stand> all = new LinkedHashMap<>();
      TreeItem.forEach(
          tree.top(), (item, in) -> all.put(item.id, new Stand(item, NodeCopy.id(in), all.size())));
      return all;
    }

    private TreeMap<byte[], String> keys(Value parent) {
      return taken.computeIfAbsent(parent, any -> new TreeMap<>(Arrays::compareUnsigned));
    }

    void write(Node.OfTree ownTree) {
      Map<String, Stand> own = stands(ownTree);
      Set<String> unmoved = unmoved(own);
      own.forEach((id, stand) -> write(id, stand, unmoved.contains(id)));
      base.forEach(
          (id, old) -> {
            Stand there = now.get(id);
            if (there != null
                && !own.containsKey(id)
                && (!yields() || isWhereItWas(old, there))
                && isSame(old.item().fields, there.item().fields)) {
              tree.value(OpKind.REMOVE, Value.of(id));
            }
          });
    }

    private void write(String id, Stand own, boolean isUnmoved) {
      Stand old = base.get(id);
      Stand there = now.get(id);
      Target target = tree.child(id, ContainerType.MAP);
      boolean hasPlace = own.parent().equals(Value.NULL) || fields.containsKey(own.parent());
      if (yields() && there == null && (old != null || !hasPlace)) {
        return;
      }
      if (there == null) {
        target =
            target.after(
                () -> {
                  put(id, own.parent());
                  NodeCopy.clearFields(tree, id);
                });
        if (old == null) {
          target.prepare();
        }
      } else if (!isUnmoved && (!yields() || (hasPlace && isWhereItWas(old, there)))) {
        put(id, own.parent());
      } else if (there.parent().equals(own.parent())) {
        lastKeys.put(own.parent(), there.item().key);
      }
      fields.put(Value.of(id), target);
      Node none = Node.empty(ContainerType.MAP);
      content(
          target,
          old == null ? none : old.item().fields,
          own.item().fields,
          there == null ? none : there.item().fields);
    }

    private static boolean isWhereItWas(@Nullable Stand old, Stand there) {
      return old != null && old.parent().equals(there.parent());
    }

    private void put(String id, Value parent) {
      fields.getOrDefault(parent, tree).prepare();
      TreeMap<byte[], String> keys = keys(parent);
      byte[] before = lastKeys.get(parent);
      byte[] key =
          SiblingKey.between(before, keys.higherKey(before == null ? new byte[0] : before), id);
      keys.put(key, id);
      lastKeys.put(parent, key);
      NodeCopy.place(tree, id, parent, key);
    }

    /**
     * Returns, for all parents, the largest set of children that have the same parent and the same
     * relative order as in the base.
     */
    private Set<String> unmoved(Map<String, Stand> own) {
      Map<Value, List<Stand>> stayed = new HashMap<>();
      own.forEach(
          (id, stand) -> {
            Stand old = base.get(id);
            if (old != null && old.parent().equals(stand.parent())) {
              stayed.computeIfAbsent(stand.parent(), any -> new ArrayList<>()).add(old);
            }
          });
      Set<String> unmoved = new HashSet<>();
      for (List<Stand> siblings : stayed.values()) {
        int[] kept = Alignment.ascending(siblings.stream().mapToInt(Stand::index).toArray());
        for (int i = 0; i < kept.length; i++) {
          if (kept[i] >= 0) {
            unmoved.add(siblings.get(i).item().id);
          }
        }
      }
      return unmoved;
    }
  }
}
