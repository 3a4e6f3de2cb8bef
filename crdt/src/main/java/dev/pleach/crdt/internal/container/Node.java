package dev.pleach.crdt.internal.container;

import com.google.common.collect.Maps;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Decimals;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.internal.sequence.PersistentList;
import dev.pleach.crdt.internal.sequence.Rope;
import dev.pleach.crdt.internal.sequence.RopeEdit;
import dev.pleach.crdt.internal.sequence.Span;
import dev.pleach.crdt.internal.sequence.SpanList;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the visible state of a container. Snapshots of a document share the
 * nodes of unchanged parts.
 */
public sealed interface Node {
  /** Returns the type of the container. */
  ContainerType type();

  /** Returns the visible value. */
  Value value();

  /** Returns true if the visible value is an integer, a float or a decimal. */
  default boolean isNumber() {
    return this instanceof OfNumber
        || this instanceof OfCounter
        || (this instanceof OfRegister register
            && register.text().isEmpty()
            && Decimals.isNumber(value()));
  }

  /** Returns true if the visible value is a decimal. */
  default boolean isDecimal() {
    return isNumber() && Decimals.isDecimal(value());
  }

  /** Returns true if the visible value includes decimal increments. */
  default boolean hasDecimalIncrements() {
    return this instanceof OfNumber number && number.sum != null;
  }

  /** Returns the fingerprint of the op that set the visible number, or 0 if no such op is known. */
  default long write() {
    return 0;
  }

  /**
   * Returns the marks of the visible text, or an empty list if the value is not a text or has no
   * marks.
   */
  default List<Span> spans() {
    return List.of();
  }

  /** Returns the visible text or string as a text. */
  default Optional<OfText> asText() {
    if (this instanceof OfRegister register) {
      return register
          .text()
          .or(
              () ->
                  value() instanceof Value.Text string
                      ? Optional.of(OfText.of(string.value(), List.of()))
                      : Optional.empty());
    }
    return this instanceof OfText text ? Optional.of(text) : Optional.empty();
  }

  /**
   * Returns all live content, including types. Two containers have equal results if and only if
   * they are equivalent.
   */
  Value canonical();

  /** Returns the visible value, followed by the values that lost against it. */
  default List<Value> conflicts() {
    return List.of(value());
  }

  /**
   * Returns the concurrent writes that lost against the visible value, with the highest-ranked
   * write first.
   */
  default List<? extends Node> losers() {
    return List.of();
  }

  /**
   * Builds the canonical form, which consists of the type number, the visible content and any
   * additional content.
   */
  private static Value tagged(ContainerType type, Value... parts) {
    List<Value> tagged = new ArrayList<>(1 + parts.length);
    tagged.add(Value.of((long) type.number()));
    tagged.addAll(List.of(parts));
    return Value.of(tagged);
  }

  /** Returns the node that marks a purged number in an earlier version of a document. */
  static Node purgedValue() {
    return new OfRegister(List.of(DocumentState.PURGED_VALUE), -1, Map.of());
  }

  /** Returns the node of an empty container. */
  static Node empty(ContainerType type) {
    return switch (type) {
      case MAP -> new OfMap(new TreeMap<>(Value.KEY_ORDER));
      case LIST -> OfList.ofSlots(List.of(), List.of());
      case TEXT -> OfText.EMPTY;
      case REGISTER -> new OfRegister(List.of(), -1, Map.of());
      case NUMBER -> new OfNumber(List.of(), 0);
      case COUNTER -> new OfCounter(BigDecimal.ZERO);
      case SET -> new OfSet(PersistentList.empty());
      case TREE -> new OfTree(TreeItems.EMPTY);
    };
  }

  /**
   * The visible containers under one map key or list element. The containers have different types
   * and are sorted by descending order key.
   */
  abstract sealed class Slot {
    public static Slot of(List<Node> candidates) {
      return candidates.size() == 1
          ? new Single(candidates.get(0))
          : new Several(List.copyOf(candidates));
    }

    public abstract List<Node> candidates();

    public Node visible() {
      return candidates().get(0);
    }

    public Value canonical() {
      return Value.of(candidates().stream().map(Node::canonical).toList());
    }

    public List<Value> conflicts() {
      List<Value> all = new ArrayList<>();
      candidates().forEach(node -> all.addAll(node.conflicts()));
      return all;
    }

    @Override
    public final boolean equals(@Nullable Object other) {
      return other instanceof Slot that && candidates().equals(that.candidates());
    }

    @Override
    public final int hashCode() {
      return candidates().hashCode();
    }

    /** The usual slot, which needs no list. */
    static final class Single extends Slot {
      private final Node visible;

      Single(Node visible) {
        this.visible = visible;
      }

      @Override
      public Node visible() {
        return visible;
      }

      @Override
      public List<Node> candidates() {
        return List.of(visible);
      }
    }

    /** A slot without a container, or with several containers. */
    private static final class Several extends Slot {
      private final List<Node> candidates;

      Several(List<Node> candidates) {
        this.candidates = candidates;
      }

      @Override
      public List<Node> candidates() {
        return candidates;
      }
    }
  }

  /** The snapshot of a map. */
  final class OfMap implements Node {
    private final SortedMap<String, Slot> slots;
    private final List<OfMap> lost;
    private final Set<String> hidden;

    /** The lazily computed value. Threads that race to compute the value produce equal results. */
    private @Nullable Value value;

    OfMap(SortedMap<String, Slot> slots) {
      this(slots, List.of(), Set.of());
    }

    /**
     * Creates the node of a map that several authors have written atomically.
     *
     * @param lost the objects that lost the conflict, by descending order key
     * @param hidden the keys that only the losing objects contain; an editor removes such a key
     *     before writing it
     */
    OfMap(SortedMap<String, Slot> slots, List<OfMap> lost, Set<String> hidden) {
      this.slots = slots;
      this.lost = List.copyOf(lost);
      this.hidden = Set.copyOf(hidden);
    }

    /** Returns at least the keys whose slots differ in another snapshot, in key order. */
    public Set<String> keysChangedSince(OfMap earlier) {
      Set<String> keys = new TreeSet<>(Value.KEY_ORDER);
      if (slots instanceof SlotMap now && earlier.slots instanceof SlotMap old) {
        now.collectChangedKeys(old, keys);
      } else {
        keys.addAll(slots.keySet());
        keys.addAll(earlier.slots.keySet());
      }
      return keys;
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
      Value cached = value;
      if (cached == null) {
        String[] keys = new String[slots.size()];
        Value[] values = new Value[keys.length];
        int at = 0;
        for (Map.Entry<String, Slot> entry : slots.entrySet()) {
          keys[at] = entry.getKey();
          values[at++] = entry.getValue().visible().value();
        }
        cached = Value.of(keys, values);
        value = cached;
      }
      return cached;
    }

    @Override
    public List<OfMap> losers() {
      return lost;
    }

    /**
     * Returns the distinct conflicting objects. As with arrays, equal objects are not a conflict.
     */
    @Override
    public List<Value> conflicts() {
      return lost.isEmpty()
          ? List.of(value())
          : Stream.concat(Stream.of(value()), lost.stream().map(OfMap::value)).distinct().toList();
    }

    @Override
    public Value canonical() {
      return lost.isEmpty()
          ? tagged(type(), canonicalSlots())
          : tagged(
              type(),
              canonicalSlots(),
              Value.of(lost.stream().map(OfMap::canonicalSlots).toList()));
    }

    private Value canonicalSlots() {
      return Value.of(Maps.transformValues(slots, Slot::canonical));
    }
  }

  /** The reason why a list element is hidden. A hidden element still occupies an index in ops. */
  enum Hidden {
    /**
     * The element lost against another array or is a duplicate. The next edit of the list deletes
     * the element.
     */
    LOST,
    /**
     * The insertion is cancelled, or another copy of the element is visible. The element may become
     * visible again, and its entry has all fields.
     */
    CANCELLED,
    /** The element has moved to another position, or was deleted concurrently with a move. */
    MOVED_OR_DELETED
  }

  /** The snapshot of a list. */
  final class OfList implements Node {
    private static final int INDEX_DIGITS_MAX = 9;

    private final PersistentList<ListEntry> entries;
    private final List<List<Slot>> lost;

    /** The lazily computed value. Threads that race to compute the value produce equal results. */
    private @Nullable Value value;

    /**
     * Creates the node of a list.
     *
     * @param lost the elements of each array that lost a conflict, by descending order key
     */
    OfList(PersistentList<ListEntry> entries, List<List<Slot>> lost) {
      this.entries = entries;
      this.lost = lost;
    }

    /** Creates a list whose inserting ops are unknown. */
    static OfList ofSlots(List<Slot> slots, List<List<Slot>> lost) {
      return new OfList(
          PersistentList.from(
              slots.stream()
                  .map(slot -> new ListEntry(slot, 0, 0, 0, false, false, null))
                  .toList()),
          lost);
    }

    /** Parses a path step as an index. Returns an empty optional if the step is not an index. */
    public static OptionalInt index(String step) {
      boolean isIndex =
          step.length() == 1
              || (!step.isEmpty() && step.length() <= INDEX_DIGITS_MAX && step.charAt(0) != '0');
      for (int i = 0; isIndex && i < step.length(); i++) {
        isIndex = step.charAt(i) >= '0' && step.charAt(i) <= '9';
      }
      return isIndex ? OptionalInt.of(Integer.parseInt(step)) : OptionalInt.empty();
    }

    /** Returns all positions that ops refer to, including those of hidden elements. */
    public PersistentList<ListEntry> entries() {
      return entries;
    }

    private ListEntry entry(int index) {
      return entries.get(entries.indexAt(ListEntry.VISIBLE, index));
    }

    /** Returns a view of the visible elements. */
    public List<Slot> slots() {
      return new AbstractList<>() {
        @Override
        public Slot get(int index) {
          return entry(index).slot();
        }

        @Override
        public int size() {
          return entries.weight(ListEntry.VISIBLE);
        }

        @Override
        public Iterator<Slot> iterator() {
          List<Slot> all = new ArrayList<>(size());
          entries.forEach(
              entry -> {
                if (entry.hidden() == null) {
                  all.add(entry.slot());
                }
              });
          return all.iterator();
        }
      };
    }

    /** Returns the op that inserted the element. */
    public long id(int index) {
      return entry(index).op();
    }

    /**
     * Returns a hash that identifies the inserting op in every state of the document, or 0 if the
     * op is unknown.
     */
    public long fingerprint(int index) {
      return entry(index).fingerprint();
    }

    /**
     * Returns true if the element is known to have been inserted individually, and not as part of
     * an atomic array.
     */
    public boolean isInsertedIndividually(int index) {
      return entry(index).isIndividual();
    }

    @Override
    public ContainerType type() {
      return ContainerType.LIST;
    }

    @Override
    public Value value() {
      Value cached = value;
      if (cached == null) {
        cached = visible(slots());
        value = cached;
      }
      return cached;
    }

    private static Value visible(List<Slot> slots) {
      return Value.of(slots.stream().map(slot -> slot.visible().value()).toList());
    }

    @Override
    public List<OfList> losers() {
      return lost.stream().map(one -> ofSlots(one, List.of())).toList();
    }

    /** Returns the distinct conflicting arrays. Authors who write equal arrays do not conflict. */
    @Override
    public List<Value> conflicts() {
      return Stream.concat(Stream.of(value()), lost.stream().map(OfList::visible))
          .distinct()
          .toList();
    }

    @Override
    public Value canonical() {
      Value content = canonical(slots());
      return lost.isEmpty()
          ? tagged(type(), content)
          : tagged(type(), content, Value.of(lost.stream().map(OfList::canonical).toList()));
    }

    private static Value canonical(List<Slot> slots) {
      return Value.of(slots.stream().map(Slot::canonical).toList());
    }
  }

  /**
   * The snapshot of a text. The string and the spans are computed on first use, and threads that
   * race produce equal results.
   */
  final class OfText implements Node {
    public static final OfText EMPTY = of("", List.of());

    private final Rope rope;
    private final SpanList marks;
    private final @Nullable RopeEdit edits;
    private Value.@Nullable Text value;
    private @Nullable List<Span> spans;

    OfText(Rope rope, SpanList marks, @Nullable RopeEdit edits) {
      this.rope = rope;
      this.marks = marks;
      this.edits = edits;
    }

    public static OfText of(String text, List<Span> spans) {
      return new OfText(
          Rope.of(text), spans.isEmpty() ? SpanList.EMPTY : SpanList.ofCharacters(spans), null);
    }

    public Rope rope() {
      return rope;
    }

    public SpanList marks() {
      return marks;
    }

    /** Returns an equal text that has not cached its string and its spans. */
    public OfText withoutCaches() {
      return new OfText(rope, marks, edits);
    }

    /** Returns the recorded edits that have led to this text. */
    public Optional<RopeEdit> edits() {
      return Optional.ofNullable(edits);
    }

    public String text() {
      return value().value();
    }

    /** Returns the string of a rope as readers see it. */
    public static Value.Text valueOf(Rope rope) {
      return new Value.Text(PurgedText.visible(rope.toString()));
    }

    @Override
    public ContainerType type() {
      return ContainerType.TEXT;
    }

    @Override
    public Value.Text value() {
      Value.Text cached = value;
      if (cached == null) {
        cached = valueOf(rope);
        value = cached;
      }
      return cached;
    }

    @Override
    public List<Span> spans() {
      List<Span> cached = spans;
      if (cached == null) {
        List<Span> all = marks.characters(0, rope.length());
        cached =
            all.stream().allMatch(span -> span.marks().isEmpty()) ? List.of() : List.copyOf(all);
        spans = cached;
      }
      return cached;
    }

    @Override
    public Value canonical() {
      return spans().isEmpty()
          ? tagged(type(), value())
          : tagged(type(), value(), Span.canonical(spans()));
    }
  }

  /**
   * The snapshot of a register.
   *
   * @param values the values, by descending order key
   * @param writtenBy the op that set the first value, or -1 if there is none
   * @param edited the strings that have been edited as texts, by their index in {@code values}
   * @param write the fingerprint of {@code writtenBy} if the first value is a number, otherwise 0
   */
  record OfRegister(List<Value> values, long writtenBy, Map<Integer, OfText> edited, long write)
      implements Node {

    public OfRegister(List<Value> values, long writtenBy, Map<Integer, OfText> edited) {
      this(values, writtenBy, edited, 0);
    }

    /**
     * Compares the edited strings first, by identity, because reading their values takes linear
     * time.
     */
    @Override
    public boolean equals(@Nullable Object other) {
      return other == this
          || (other instanceof OfRegister that
              && edited.equals(that.edited)
              && writtenBy == that.writtenBy
              && write == that.write
              && values.equals(that.values));
    }

    @Override
    public int hashCode() {
      return Long.hashCode(writtenBy);
    }

    /**
     * Returns the visible string as a text, or an empty optional if the string has not been edited.
     */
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
          .map(one -> new OfRegister(List.of(one), -1, Map.of(), -1))
          .toList();
    }

    @Override
    public Value canonical() {
      if (edited.values().stream().allMatch(text -> text.spans().isEmpty())) {
        return tagged(type(), Value.of(values));
      }
      List<Value> marked = new ArrayList<>();
      for (int i = 0; i < values.size(); i++) {
        marked.add(Span.canonical(edited.getOrDefault(i, OfText.EMPTY).spans()));
      }
      return tagged(type(), Value.of(values), Value.of(marked));
    }
  }

  /**
   * The result of adding decimal increments to the values of a container.
   *
   * @param baseType the type of the container
   * @param base the visible value without the increments, or the null value if there is none
   * @param results the rounded visible value, followed by the conflicts
   */
  record DecimalSum(ContainerType baseType, Value base, List<Value> results) {}

  /** The snapshot of a number. */
  final class OfNumber implements Node {
    /** The only number, if a value represents that number exactly. Otherwise null. */
    private final @Nullable Value only;

    /** Empty if {@link #only} is set. */
    private final List<BigDecimal> numbers;

    private final long write;
    private final @Nullable DecimalSum sum;

    public OfNumber(List<BigDecimal> values, long write) {
      this(values, write, null);
    }

    /**
     * Creates the node of a number.
     *
     * @param write the fingerprint of the op that set the first value, or 0 if there is no such op
     *     or the op is unknown
     * @param sum null unless the number includes decimal increments, in which case {@code values}
     *     has only the exact sum of the base value and the decimal increments
     */
    OfNumber(List<BigDecimal> values, long write, @Nullable DecimalSum sum) {
      only = sum == null && values.size() == 1 ? Numbers.toExactValue(values.get(0)) : null;
      numbers = only == null ? values : List.of();
      this.write = write;
      this.sum = sum;
    }

    /**
     * Returns the visible value, followed by the values that would result if another concurrent
     * write had won.
     */
    public List<BigDecimal> values() {
      return only == null ? numbers : List.of(Numbers.exact(only).orElseThrow());
    }

    @Override
    public long write() {
      return write;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof OfNumber that
          && write == that.write
          && Objects.equals(only, that.only)
          && numbers.equals(that.numbers)
          && Objects.equals(sum, that.sum);
    }

    @Override
    public int hashCode() {
      return Long.hashCode(write);
    }

    @Override
    public ContainerType type() {
      return sum == null ? ContainerType.NUMBER : sum.baseType();
    }

    @Override
    public Value value() {
      if (sum != null) {
        return sum.results().get(0);
      }
      if (only != null) {
        return only;
      }
      return numbers.isEmpty() ? Value.of(0) : Numbers.toValue(numbers.get(0));
    }

    @Override
    public List<Value> conflicts() {
      return sum != null ? sum.results() : values().stream().map(Numbers::toValue).toList();
    }

    @Override
    public List<? extends Node> losers() {
      if (sum != null) {
        return new OfRegister(sum.results(), -1, Map.of()).losers();
      }
      return numbers.stream().skip(1).map(one -> new OfNumber(List.of(one), -1)).toList();
    }

    @Override
    public Value canonical() {
      if (sum != null) {
        Value exact = Value.of(numbers.get(0).toString());
        List<Value> content =
            List.of(Value.of((long) type().number()), sum.base(), exact, Value.of(sum.results()));
        return Value.of(List.of(Value.of((long) DecimalIncrements.TYPE), Value.of(content)));
      }
      return tagged(type(), Value.of(values().stream().map(Numbers::canonical).toList()));
    }
  }

  /** The snapshot of a tree. */
  final class OfTree implements Node {
    private final TreeItems items;

    /** The lazily computed value. Threads that race to compute the value produce equal results. */
    private @Nullable Value value;

    OfTree(TreeItems items) {
      this.items = items;
    }

    public TreeItems items() {
      return items;
    }

    @Override
    public ContainerType type() {
      return ContainerType.TREE;
    }

    @Override
    public Value value() {
      Value cached = value;
      if (cached == null) {
        cached = items.value(TreeItem::value);
        value = cached;
      }
      return cached;
    }

    @Override
    public Value canonical() {
      List<Value> all = new ArrayList<>();
      items.forEach(
          item ->
              all.add(
                  Value.of(
                      List.of(Value.of(item.id), item.parentValue(), item.fields.canonical()))));
      return tagged(type(), Value.of(all));
    }
  }

  /** The snapshot of a counter. */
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

  /** The snapshot of a set, whose members are sorted by their canonical bytes. */
  record OfSet(PersistentList<SetMember> entries) implements Node {

    static OfSet of(List<Value> members) {
      return new OfSet(PersistentList.from(members.stream().map(SetMember::new).sorted().toList()));
    }

    public List<Value> members() {
      return entries.stream().map(SetMember::value).toList();
    }

    public boolean contains(Value value) {
      SetMember member = new SetMember(value);
      return entries.search(other -> other.compareTo(member)) >= 0;
    }

    /** Returns a copy with or without a value. */
    public OfSet with(Value value, boolean isMember) {
      return with(new SetMember(value), isMember);
    }

    OfSet with(SetMember member, boolean isMember) {
      return new OfSet(
          entries.withSorted(other -> other.compareTo(member), isMember ? member : null));
    }

    /** Compares by identity, because comparing the members takes linear time. */
    @Override
    public boolean equals(@Nullable Object other) {
      return other == this;
    }

    @Override
    public int hashCode() {
      return entries.size();
    }

    @Override
    public ContainerType type() {
      return ContainerType.SET;
    }

    @Override
    public Value value() {
      return Value.of(members());
    }

    @Override
    public Value canonical() {
      return tagged(type(), value());
    }
  }
}
