package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.Numbers;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.sequence.Span;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * An editor's working copy of a container: the visible state of the container with the ops of the
 * current edit applied. Drafts are created lazily along the paths that the edit touches, so a small
 * edit of a large document is cheap.
 */
abstract sealed class Draft
    permits Draft.OfMap, Draft.OfList, Draft.OfText, Draft.OfLeaf, TreeDraft {
  final ContainerType type;
  final ContainerRef ref;

  Draft(ContainerType type, ContainerRef ref) {
    this.type = type;
    this.ref = ref;
  }

  /** Creates the draft of the root container from the current state of a document. */
  static Draft of(DocumentState state) {
    Events<?> events = state.causality().events();
    return of(
        ContainerRef.ROOT,
        state.snapshot().root(),
        op -> OpRef.of(events.id(Causality.event(op)).digest(), Causality.number(op)));
  }

  /**
   * Creates the draft of a snapshot node. {@code opRefs} converts an op of the document to the
   * reference that a payload uses.
   */
  static Draft of(ContainerRef ref, Node node, LongFunction<OpRef> opRefs) {
    if (node instanceof Node.OfMap map) {
      return new OfMap(ref, map, opRefs);
    }
    if (node instanceof Node.OfList list) {
      return new OfList(ref, list, opRefs);
    }
    if (node instanceof Node.OfText text) {
      return new OfText(ref, text);
    }
    if (node instanceof Node.OfRegister register && register.writtenBy() >= 0) {
      OfLeaf leaf = new OfLeaf(node.type(), ref, node.value(), opRefs.apply(register.writtenBy()));
      leaf.edited = register.text().orElse(null);
      leaf.hasConflict = register.values().size() > 1;
      return leaf;
    }
    if (node instanceof Node.OfTree tree) {
      return new TreeDraft(ref, tree, opRefs);
    }
    return new OfLeaf(node.type(), ref, node.value());
  }

  static Draft empty(ContainerType type, ContainerRef ref, LongFunction<OpRef> opRefs) {
    return of(ref, Node.empty(type), opRefs);
  }

  /** A location that contains containers, such as a map key or a list element. */
  abstract static class Location {
    final List<Draft> candidates = new ArrayList<>();
    boolean hasDecimalIncrements;
    private final Function<ContainerType, ContainerRef> refs;
    private final LongFunction<OpRef> opRefs;

    /**
     * Creates a location with its visible nodes. {@code refs} returns the reference to the
     * container of each type at the location.
     */
    Location(
        Function<ContainerType, ContainerRef> refs, List<Node> nodes, LongFunction<OpRef> opRefs) {
      this.refs = refs;
      this.opRefs = opRefs;
      for (Node node : nodes) {
        candidates.add(of(refs.apply(node.type()), node, opRefs));
        hasDecimalIncrements |= node.hasDecimalIncrements();
      }
    }

    final ContainerRef ref(ContainerType type) {
      return refs.apply(type);
    }

    boolean isEmpty() {
      return candidates.isEmpty();
    }

    @Nullable Draft winner() {
      return candidates.isEmpty() ? null : candidates.get(0);
    }

    @Nullable Draft candidate(ContainerType type) {
      return candidates.stream().filter(draft -> draft.type == type).findFirst().orElse(null);
    }

    /**
     * Makes a draft the first candidate, because the most recently written container is visible.
     */
    void setWinner(Draft draft) {
      candidates.removeIf(other -> other.type == draft.type);
      candidates.add(0, draft);
    }

    Draft make(ContainerType type) {
      Draft created = empty(type, ref(type), opRefs);
      setWinner(created);
      return created;
    }
  }

  /** A key of a map. */
  static final class Key extends Location {
    final OfMap map;
    final String key;

    Key(OfMap map, String key, List<Node> nodes, LongFunction<OpRef> opRefs) {
      super(type -> map.ref.child(key, type), nodes, opRefs);
      this.map = map;
      this.key = key;
    }
  }

  /** An element of a list. */
  static final class Element extends Location {
    final OfList list;
    final OpRef id;

    Element(OfList list, OpRef id, List<Node> nodes, LongFunction<OpRef> opRefs) {
      super(type -> list.ref.child(id, type.number()), nodes, opRefs);
      this.list = list;
      this.id = id;
    }
  }

  /** The draft of a map. */
  static final class OfMap extends Draft {
    private final LongFunction<OpRef> opRefs;
    private final Map<String, Key> touched = new HashMap<>();
    private SortedMap<String, Node.Slot> base;

    /**
     * The keys that contain only hidden values of objects that lost a conflict. A write to such a
     * key first removes these values.
     */
    private final Set<String> hidden;

    OfMap(ContainerRef ref, Node.OfMap node, LongFunction<OpRef> opRefs) {
      super(ContainerType.MAP, ref);
      this.base = node.slots();
      this.hidden = new HashSet<>(node.hidden());
      this.opRefs = opRefs;
    }

    Key key(String key) {
      return touched.computeIfAbsent(key, this::open);
    }

    private Key open(String key) {
      Node.Slot slot = base.get(key);
      return new Key(this, key, slot == null ? List.of() : slot.candidates(), opRefs);
    }

    /**
     * Returns true if the key contains hidden values, and unregisters the key. Called once, before
     * the key is written.
     */
    boolean takeHidden(String key) {
      return hidden.remove(key);
    }

    void clear() {
      hidden.clear();
      base = new TreeMap<>(Value.KEY_ORDER);
      touched.clear();
    }
  }

  /** The draft of a list. */
  static final class OfList extends Draft {
    private final LongFunction<OpRef> opRefs;
    private final Node.OfList base;

    /**
     * All elements that the positions in ops refer to. An existing element is represented by its
     * old index until the edit touches it. A hidden element is represented by the reason why it is
     * hidden.
     */
    private final List<Object> elements;

    private int hiddenCount;

    OfList(ContainerRef ref, Node.OfList base, LongFunction<OpRef> opRefs) {
      super(ContainerType.LIST, ref);
      this.base = base;
      this.opRefs = opRefs;
      hiddenCount = base.hidden().size();
      elements = new ArrayList<>(base.slots().size() + hiddenCount);
      for (int i = 0; i < base.slots().size(); i++) {
        addHidden();
        elements.add(i);
      }
      addHidden();
    }

    private void addHidden() {
      while (base.hidden().containsKey(elements.size())) {
        elements.add(base.hidden().get(elements.size()));
      }
    }

    int size() {
      return elements.size() - hiddenCount;
    }

    /**
     * Converts the index of a visible element to the position that ops use. Returns the end
     * position if no element has the index.
     */
    int position(int index) {
      if (hiddenCount == 0) {
        return index;
      }
      int at = 0;
      for (int before = index; at < elements.size(); at++) {
        if (!(elements.get(at) instanceof Node.Hidden) && before-- == 0) {
          break;
        }
      }
      return at;
    }

    /**
     * Removes the elements that lost a conflict, and returns their positions in descending order.
     */
    List<Integer> removeLosingElements() {
      List<Integer> positions = new ArrayList<>();
      for (int position = elements.size() - 1; hiddenCount > 0 && position >= 0; position--) {
        if (elements.get(position) == Node.Hidden.LOST) {
          positions.add(position);
        }
      }
      elements.removeIf(element -> element == Node.Hidden.LOST);
      hiddenCount -= positions.size();
      return positions;
    }

    Element element(int index) {
      int position = position(index);
      if (elements.get(position) instanceof Element element) {
        return element;
      }
      int old = (int) elements.get(position);
      Element element =
          new Element(this, opRefs.apply(base.id(old)), base.slots().get(old).candidates(), opRefs);
      elements.set(position, element);
      return element;
    }

    int indexOf(Element element) {
      return elements.indexOf(element);
    }

    void insert(int position, int firstOp, List<Value> values) {
      List<Element> created = new ArrayList<>(values.size());
      for (int i = 0; i < values.size(); i++) {
        Element element = new Element(this, OpRef.own(firstOp + i), List.of(), opRefs);
        element.setWinner(
            new OfLeaf(
                ContainerType.REGISTER,
                element.ref(ContainerType.REGISTER),
                values.get(i),
                element.id));
        created.add(element);
      }
      elements.addAll(position, created);
    }

    /** Moves an element and returns its new position. */
    int move(int position, int index) {
      Object moved = elements.remove(position);
      int to = position(index);
      elements.add(to, moved);
      return to;
    }

    void delete(int position, int count) {
      elements.subList(position, position + count).clear();
    }

    void clear() {
      elements.clear();
      hiddenCount = 0;
    }
  }

  /** The draft of a text, which tracks only the length and the marks. */
  static final class OfText extends Draft {
    int length;

    /** The marks of the text. The list is empty if the text has no marks. */
    private List<Span> spans;

    /** For each character, the marks that would cover a character inserted directly after it. */
    private List<Span> insertionSpans;

    OfText(ContainerRef ref, Node.OfText node) {
      super(ContainerType.TEXT, ref);
      this.length = node.text().codePointCount(0, node.text().length());
      this.spans = node.spans();
      this.insertionSpans = node.insertionSpans();
    }

    /**
     * Returns the marks of the character at an index, or an empty map if the index is out of range.
     */
    SortedMap<String, Value> marksAt(int index) {
      return Span.at(spans, index);
    }

    /** Returns the marks that would cover a character inserted at the index. */
    SortedMap<String, Value> marksBetween(int index) {
      return Span.at(insertionSpans, index - 1);
    }

    void insert(int index, int count) {
      List<Span> inserted = List.of(new Span(count, marksBetween(index)));
      spans = Span.replaced(spans, length, index, index, inserted);
      insertionSpans = Span.replaced(insertionSpans, length, index, index, inserted);
      length += count;
    }

    void delete(int index, int count) {
      spans = Span.replaced(spans, length, index, index + count, List.of());
      insertionSpans = Span.replaced(insertionSpans, length, index, index + count, List.of());
      length -= count;
    }

    void mark(int index, int count, String name, Value value, boolean expands) {
      spans = Span.marked(spans, length, index, index + count, name, value);
      int last = expands ? 0 : 1;
      insertionSpans =
          Span.marked(insertionSpans, length, index, index + count - last, name, value);
    }
  }

  /** The draft of a container that has no children. */
  static final class OfLeaf extends Draft {
    final Value value;

    /** The op that wrote the value, or null if there is no such op. */
    private final @Nullable OpRef writtenBy;

    private Node.@Nullable OfText edited;
    private @Nullable OfText text;
    private boolean hasConflict;

    OfLeaf(ContainerType type, ContainerRef ref, Value value) {
      super(type, ref);
      this.value = value;
      this.writtenBy = null;
    }

    OfLeaf(ContainerType type, ContainerRef ref, Value value, OpRef writtenBy) {
      super(type, ref);
      this.value = value;
      this.writtenBy = writtenBy;
    }

    /** Returns true for a register whose only value is null. */
    boolean isOnlyNull() {
      return type == ContainerType.REGISTER && value.equals(Value.NULL) && !hasConflict;
    }

    /** Returns true for an empty string that has never been edited as a text. */
    boolean isBlank() {
      return value.equals(Value.of("")) && edited == null && text == null;
    }

    /**
     * Returns a text draft for editing the string value, or an empty optional if the value is not
     * an editable string.
     */
    Optional<OfText> text() {
      if (text == null && value instanceof Value.Text string && writtenBy != null) {
        ContainerRef ofText = ref.child(writtenBy, ContainerType.TEXT.number());
        Node.OfText plain = new Node.OfText(string.value(), List.of(), List.of());
        text = new OfText(ofText, edited == null ? plain : edited);
      }
      return Optional.ofNullable(text);
    }

    /** Returns the numeric value, or 0 if the value is not a number. */
    BigDecimal number() {
      return Numbers.exact(value).orElse(BigDecimal.ZERO);
    }
  }
}
