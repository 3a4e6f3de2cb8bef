package dev.pleach.crdt.internal.container;

import com.google.common.collect.Maps;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.internal.sequence.Span;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a container shows, immutable. Nodes of parts that did not change are shared between
 * snapshots.
 */
public sealed interface Node {
  /** The type of the container. */
  ContainerType type();

  /** What is shown. */
  Value value();

  /** What is marked in the text that is shown; none where it is none, or has no marks. */
  default List<Span> spans() {
    return List.of();
  }

  /** All that is live, with types: equal exactly where two containers mean the same. */
  Value canonical();

  /** What is shown, and behind it what lost against it. */
  default List<Value> conflicts() {
    return List.of(value());
  }

  /** What was written concurrently and lost against what is shown, the strongest first. */
  default List<? extends Node> losers() {
    return List.of();
  }

  /** The canonical form: the number of the type, what is shown, and what is there besides. */
  private static Value tagged(ContainerType type, Value... parts) {
    List<Value> tagged = new ArrayList<>(1 + parts.length);
    tagged.add(Value.of((long) type.number()));
    tagged.addAll(List.of(parts));
    return Value.of(tagged);
  }

  /** The node of a container without content. */
  static Node empty(ContainerType type) {
    return switch (type) {
      case MAP -> new OfMap(new TreeMap<>(Value.KEY_ORDER));
      case LIST ->
          new OfList(
              List.of(), new long[0], new long[0], new boolean[0], new TreeMap<>(), List.of());
      case TEXT -> new OfText("", List.of(), List.of());
      case REGISTER -> new OfRegister(List.of(), -1, Map.of());
      case NUMBER -> new OfNumber(List.of(), 0);
      case COUNTER -> new OfCounter(BigDecimal.ZERO);
      case SET -> new OfSet(List.of());
      case TREE -> new OfTree(List.of());
    };
  }

  /**
   * What a key or element shows: the visible containers at that place, of different types, greatest
   * order key first.
   */
  record Slot(List<Node> candidates) {
    public Slot {
      candidates = List.copyOf(candidates);
    }

    public Node shown() {
      return candidates.get(0);
    }

    Value canonical() {
      return Value.of(candidates.stream().map(Node::canonical).toList());
    }

    public List<Value> conflicts() {
      List<Value> all = new ArrayList<>();
      candidates.forEach(node -> all.addAll(node.conflicts()));
      return all;
    }
  }

  /** A map. */
  final class OfMap implements Node {
    private final SortedMap<String, Slot> slots;
    private final List<OfMap> lost;
    private final Set<String> hidden;

    /** Made when it is first asked for; two threads that make it at once make equal ones. */
    private @Nullable Value value;

    OfMap(SortedMap<String, Slot> slots) {
      this(slots, List.of(), Set.of());
    }

    /**
     * Makes the node of a map that several have written whole.
     *
     * @param lost each object that is a conflict, greatest order key first
     * @param hidden keys that nothing but those holds; who writes one of them takes it out first
     */
    OfMap(SortedMap<String, Slot> slots, List<OfMap> lost, Set<String> hidden) {
      this.slots = slots;
      this.lost = List.copyOf(lost);
      this.hidden = Set.copyOf(hidden);
    }

    public Set<String> hidden() {
      return hidden;
    }

    public SortedMap<String, Slot> slots() {
      return slots;
    }

    @Override
    public ContainerType type() {
      return ContainerType.MAP;
    }

    @Override
    public Value value() {
      Value known = value;
      if (known == null) {
        String[] keys = new String[slots.size()];
        Value[] values = new Value[keys.length];
        int at = 0;
        for (Map.Entry<String, Slot> entry : slots.entrySet()) {
          keys[at] = entry.getKey();
          values[at++] = entry.getValue().shown().value();
        }
        known = Value.of(keys, values);
        value = known;
      }
      return known;
    }

    @Override
    public List<OfMap> losers() {
      return lost;
    }

    /** Each object once, as for arrays. */
    @Override
    public List<Value> conflicts() {
      return lost.isEmpty()
          ? List.of(value())
          : Stream.concat(Stream.of(value()), lost.stream().map(OfMap::value)).distinct().toList();
    }

    @Override
    public Value canonical() {
      return lost.isEmpty()
          ? tagged(type(), places())
          : tagged(type(), places(), Value.of(lost.stream().map(OfMap::places).toList()));
    }

    private Value places() {
      return Value.of(Maps.transformValues(slots, Slot::canonical));
    }
  }

  /** Why an element of a list is not shown; the indexes of ops count it all the same. */
  enum Hidden {
    /** It lost against another array or a twin: the next edit of the list deletes it. */
    LOST,
    /** It stands elsewhere, or was deleted while it was moved. */
    GONE
  }

  /** A list. */
  final class OfList implements Node {
    private static final Pattern INDEX = Pattern.compile("0|[1-9][0-9]{0,8}");

    private final List<Slot> slots;
    private final long[] ids;
    private final long[] fingerprints;
    private final boolean[] alone;
    private final SortedMap<Integer, Hidden> hidden;
    private final List<List<Slot>> lost;

    /** As in a map. */
    private @Nullable Value value;

    /**
     * Makes the node of a list.
     *
     * @param hidden elements that are not shown, by their index among all
     * @param lost the elements of each array that lost, greatest order key first
     */
    OfList(
        List<Slot> slots,
        long[] ids,
        long[] fingerprints,
        boolean[] alone,
        SortedMap<Integer, Hidden> hidden,
        List<List<Slot>> lost) {
      this.slots = List.copyOf(slots);
      this.ids = ids;
      this.fingerprints = fingerprints;
      this.alone = alone;
      this.hidden = hidden;
      this.lost = lost;
    }

    /** Reads a step of a path as an index; nothing if it is none. */
    public static OptionalInt index(String step) {
      return INDEX.matcher(step).matches()
          ? OptionalInt.of(Integer.parseInt(step))
          : OptionalInt.empty();
    }

    public SortedMap<Integer, Hidden> hidden() {
      return hidden;
    }

    public List<Slot> slots() {
      return slots;
    }

    /** The op that inserted the element. */
    public long id(int index) {
      return ids[index];
    }

    /** That op as all states of the document know it; 0 if it is not known. */
    public long fingerprint(int index) {
      return fingerprints[index];
    }

    /** True if it is known that the element was inserted by itself, not with a whole array. */
    public boolean standsAlone(int index) {
      return alone[index];
    }

    @Override
    public ContainerType type() {
      return ContainerType.LIST;
    }

    @Override
    public Value value() {
      Value known = value;
      if (known == null) {
        known = shown(slots);
        value = known;
      }
      return known;
    }

    private static Value shown(List<Slot> slots) {
      return Value.of(slots.stream().map(slot -> slot.shown().value()).toList());
    }

    @Override
    public List<OfList> losers() {
      return lost.stream()
          .map(
              one ->
                  new OfList(
                      one,
                      new long[one.size()],
                      new long[one.size()],
                      new boolean[one.size()],
                      new TreeMap<>(),
                      List.of()))
          .toList();
    }

    /** Each array once: who writes the same as somebody else does not contradict them. */
    @Override
    public List<Value> conflicts() {
      return Stream.concat(Stream.of(value()), lost.stream().map(OfList::shown))
          .distinct()
          .toList();
    }

    @Override
    public Value canonical() {
      Value content = canonical(slots);
      return lost.isEmpty()
          ? tagged(type(), content)
          : tagged(type(), content, Value.of(lost.stream().map(OfList::canonical).toList()));
    }

    private static Value canonical(List<Slot> slots) {
      return Value.of(slots.stream().map(Slot::canonical).toList());
    }
  }

  /**
   * A text.
   *
   * @param spans what is marked in it; none where nothing is
   * @param behind what would be marked of a letter that was typed right behind each letter
   */
  record OfText(String text, List<Span> spans, List<Span> behind) implements Node {
    @Override
    public ContainerType type() {
      return ContainerType.TEXT;
    }

    @Override
    public Value value() {
      return Value.of(text);
    }

    @Override
    public Value canonical() {
      return spans.isEmpty()
          ? tagged(type(), value())
          : tagged(type(), value(), Span.canonical(spans));
    }
  }

  /**
   * A register.
   *
   * @param values by order key, greatest first
   * @param writtenBy the op that set the first; -1 if there is none
   * @param edited those that are strings that were edited since, by their index
   */
  record OfRegister(List<Value> values, long writtenBy, Map<Integer, OfText> edited)
      implements Node {
    private static final OfText UNMARKED = new OfText("", List.of(), List.of());

    /** The string that is shown, if it was edited. */
    public Optional<OfText> text() {
      return Optional.ofNullable(edited.get(0));
    }

    @Override
    public List<Span> spans() {
      return text().map(OfText::spans).orElse(List.of());
    }

    @Override
    public ContainerType type() {
      return ContainerType.REGISTER;
    }

    @Override
    public Value value() {
      return values.isEmpty() ? Value.NULL : values.get(0);
    }

    @Override
    public List<Value> conflicts() {
      return values;
    }

    @Override
    public List<OfRegister> losers() {
      return values.stream()
          .skip(1)
          .map(one -> new OfRegister(List.of(one), -1, Map.of()))
          .toList();
    }

    @Override
    public Value canonical() {
      if (edited.values().stream().allMatch(text -> text.spans().isEmpty())) {
        return tagged(type(), Value.of(values));
      }
      List<Value> marked = new ArrayList<>();
      for (int i = 0; i < values.size(); i++) {
        marked.add(Span.canonical(edited.getOrDefault(i, UNMARKED).spans()));
      }
      return tagged(type(), Value.of(values), Value.of(marked));
    }
  }

  /**
   * A number.
   *
   * @param values what it is, and what it would be had another concurrent write won
   * @param write the fingerprint of the op that set the first; 0 if none did or it is not known
   */
  record OfNumber(List<BigDecimal> values, long write) implements Node {
    @Override
    public ContainerType type() {
      return ContainerType.NUMBER;
    }

    @Override
    public Value value() {
      return values.isEmpty() ? Value.of(0) : Numbers.shown(values.get(0));
    }

    @Override
    public List<Value> conflicts() {
      return values.stream().map(Numbers::shown).toList();
    }

    @Override
    public List<OfNumber> losers() {
      return values.stream().skip(1).map(one -> new OfNumber(List.of(one), -1)).toList();
    }

    @Override
    public Value canonical() {
      return tagged(type(), Value.of(values.stream().map(Numbers::canonical).toList()));
    }
  }

  /** A tree; what is in no other node. */
  record OfTree(List<TreeItem> top) implements Node {
    /** Finds what a node shows by its id. */
    public Optional<TreeItem> find(String id) {
      List<TreeItem> found = new ArrayList<>(1);
      TreeItem.forEach(
          top,
          (item, parent) -> {
            if (item.id.equals(id)) {
              found.add(item);
            }
          });
      return found.stream().findFirst();
    }

    @Override
    public ContainerType type() {
      return ContainerType.TREE;
    }

    @Override
    public Value value() {
      return Value.of(top.stream().map(item -> item.value(1)).toList());
    }

    @Override
    public Value canonical() {
      List<Value> all = new ArrayList<>();
      TreeItem.forEach(
          top,
          (item, parent) ->
              all.add(
                  Value.of(
                      List.of(
                          Value.of(item.id),
                          parent == null ? Value.NULL : Value.of(parent.id),
                          item.fields.canonical()))));
      return tagged(type(), Value.of(all));
    }
  }

  /** A counter. */
  record OfCounter(BigDecimal total) implements Node {
    @Override
    public ContainerType type() {
      return ContainerType.COUNTER;
    }

    @Override
    public Value value() {
      return Value.of(Numbers.saturated(total.toBigInteger()));
    }

    @Override
    public Value canonical() {
      return tagged(type(), Numbers.canonical(total));
    }
  }

  /** A set; its members in the order of their canonical bytes. */
  record OfSet(List<Value> members) implements Node {
    @Override
    public ContainerType type() {
      return ContainerType.SET;
    }

    @Override
    public Value value() {
      return Value.of(members);
    }

    @Override
    public Value canonical() {
      return tagged(type(), value());
    }
  }
}
