package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.Ints;
import dev.pleach.crdt.internal.sequence.SequenceLog;
import dev.pleach.crdt.internal.sequence.SequenceWalker;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A list. Its elements have identity (they are written, moved and hold containers), so the walker
 * with its ids is kept for good. An element's register is its child of type register, which
 * inserting and setting write. Deleting an element is final: a concurrent write to it or move of it
 * does not bring it back (delete wins).
 *
 * <p>An id is a place. Moving an element gives it another one; it stands at that of the move with
 * the greatest order key. Places whose element stands elsewhere, and elements that lost against
 * others, are not shown, but indexes count them: so an index needs no more than the order.
 */
final class ListContainer extends SequenceContainer {
  private final SequenceWalker walker;

  /** By id of the walker; what was deleted is gone. */
  private final List<@Nullable Element> elements = new ArrayList<>();

  private int count;

  /** The last op that began to write the list whole; -1 if there is none. */
  private long whole = -1;

  /** The last ops below the elements. */
  private final Antichain<Boolean> visits;

  private boolean hasOnce;

  /** What was inserted before this id is in the past of all that came later: none is apart. */
  private int apartFrom = Integer.MAX_VALUE;

  ListContainer(Causality causality) {
    super(ContainerType.LIST, causality);
    walker = new SequenceWalker(log, causality, 0, 0);
    visits = new Antichain<>();
  }

  private ListContainer(ListContainer original, Causality causality) {
    super(original, causality);
    walker = new SequenceWalker(original.walker, log, causality);
    Map<Element, Element> copies = new IdentityHashMap<>(); // one that was moved is there twice
    for (Element element : original.elements) {
      elements.add(
          element == null ? null : copies.computeIfAbsent(element, one -> new Element(one, this)));
    }
    count = original.count;
    whole = original.whole;
    visits = original.visits.copy();
    hasOnce = original.hasOnce;
    apartFrom = original.apartFrom;
  }

  @Override
  public Container copy(Causality ofCopy) {
    return new ListContainer(this, ofCopy);
  }

  @Override
  boolean applyContent(long first, Op run) {
    switch (run.kind()) {
      case OpKind.INSERT, OpKind.INSERT_ONCE -> insert(first, run);
      case OpKind.SET_AT -> {
        Element element = elementAt(first, run.position());
        if (element != null) {
          element.write(first, Op.value(OpKind.SET, ContainerRef.ROOT, run.values().get(0)));
        }
      }
      case OpKind.MOVE -> move(first, run);
      default -> {
        return false;
      }
    }
    return true;
  }

  private @Nullable Element elementAt(long op, int position) {
    int id = walker.idAt(op, position);
    return id < 0 ? null : elements.get(id);
  }

  /** Makes what the op's block inserts from here on one value. */
  void beginWhole(long make) {
    whole = make;
  }

  private void insert(long first, Op run) {
    boolean counts = causality.counts(first);
    boolean isWhole = whole >= 0 && Causality.event(whole) == Causality.event(first);
    boolean isOnce = run.kind() == OpKind.INSERT_ONCE;
    hasOnce |= isOnce;
    int beside = log.firstBeside(first, log.size());
    if (beside < log.size()) {
      apartFrom = Math.min(apartFrom, walker.idOf(beside, 0));
    }
    long fingerprint = causality.fingerprint(first);
    for (int i = 0; i < run.length(); i++) {
      Element element = null;
      if (counts) {
        element = new Element(this, elements.size(), first + i, isWhole ? whole : -1, isOnce);
        element.fingerprint = fingerprint + i;
        element.write(first + i, Op.value(OpKind.SET, ContainerRef.ROOT, run.values().get(i)));
        count++;
      }
      elements.add(element);
    }
    enter(SequenceLog.Kind.INSERT, first, run.position(), run.length(), "");
  }

  private void move(long op, Op run) {
    int id = walker.idAt(op, run.position());
    boolean isIndex =
        run.values().get(0) instanceof Value.Int to
            && to.isInt64()
            && to.int64() >= 0
            && to.int64() <= Integer.MAX_VALUE;
    if (id >= 0 && isIndex) {
      Element element = elements.get(id);
      if (element != null && causality.counts(op)) {
        element.place = later(element.place, op);
      }
      elements.add(element);
      int to = (int) ((Value.Int) run.values().get(0)).int64();
      enter(SequenceLog.Kind.MOVE_FROM, op, run.position(), 1, "");
      enter(SequenceLog.Kind.MOVE_TO, op, to, 1, "");
    }
  }

  @Override
  void enter(SequenceLog.Kind kind, long first, int position, int length, String text) {
    int entry = log.add(kind, first, position, length);
    walker.applyUntil(entry + 1, SequenceWalker.Effect.NONE);
    if (kind.deletes() && log.counts(entry)) {
      int[] targets = walker.targetsOf(entry);
      for (int i = 0; i < targets.length; i += 2) {
        delete(targets[i], targets[i + 1]);
      }
    }
  }

  private void delete(int firstId, int length) {
    for (int id = firstId; id < firstId + length; id++) {
      Element element = elements.get(id);
      if (element != null && !element.isDeleted) {
        element.delete();
        count--;
      }
      elements.set(id, null);
    }
  }

  @Override
  boolean hasContent() {
    return count > 0;
  }

  @Override
  long greatestBelow() {
    long greatest = -1;
    for (Element element : elements) {
      if (element != null) {
        for (Container container : element.slot.ranked(causality)) {
          greatest = later(greatest, container.greatest());
        }
      }
    }
    return greatest;
  }

  /**
   * Of the arrays that were written whole, apart from each other, the one with the greatest order
   * key shows its elements; what was inserted by itself shows unless it is there once already.
   */
  @Override
  Node build() {
    Ints ids = walker.visibleIds();
    Set<Long> lostWholes = lostWholes(ids);
    boolean mayHaveLost = !lostWholes.isEmpty();
    Twins twins = twins(lostWholes);
    List<Node.Slot> slots = new ArrayList<>(ids.size());
    long[] ops = new long[ids.size()];
    long[] fingerprints = new long[ids.size()];
    boolean[] alone = new boolean[ids.size()];
    SortedMap<Integer, Node.Hidden> hidden = new TreeMap<>();
    SortedMap<Long, List<Node.Slot>> lost =
        new TreeMap<>((left, right) -> causality.compare(right, left));
    for (int i = 0; i < ids.size(); i++) {
      Element element = standingAt(ids.get(i));
      if (element == null) {
        hidden.put(i, Node.Hidden.GONE);
      } else if (mayHaveLost && lostWholes.contains(element.whole)) {
        hidden.put(i, Node.Hidden.LOST);
        lost.computeIfAbsent(element.whole, whole -> new ArrayList<>()).add(element.node());
      } else if (mayBeTwin(element)
          && element.isOnce
          && twins.hasTwin(element.value(), element.op)) {
        hidden.put(i, Node.Hidden.LOST);
      } else {
        ops[slots.size()] = element.op;
        fingerprints[slots.size()] = element.fingerprint;
        alone[slots.size()] = element.whole < 0;
        slots.add(element.node());
      }
    }
    return new Node.OfList(slots, ops, fingerprints, alone, hidden, List.copyOf(lost.values()));
  }

  private @Nullable Element standingAt(int id) {
    Element element = elements.get(id);
    boolean stands =
        element != null
            && !element.isDeleted
            && (element.place == element.op || element.place == walker.opOf(id));
    return stands ? element : null;
  }

  /** The arrays that are conflicts. */
  private Set<Long> lostWholes(Ints ids) {
    if (whole < 0) {
      return Set.of();
    }
    Set<Long> wholes = new HashSet<>();
    long last = -1;
    for (int i = 0; i < ids.size(); i++) {
      Element element = standingAt(ids.get(i));
      if (element != null && element.whole >= 0 && element.whole != last) {
        last = element.whole;
        wholes.add(last);
      }
    }
    if (wholes.size() > 1) {
      long shown = wholes.stream().reduce(-1L, this::later);
      wholes.removeIf(one -> one == shown || areJoined(one, shown));
      return wholes;
    }
    return Set.of();
  }

  /**
   * True if somebody went on with two arrays that were written apart. Editors delete what they do
   * not show first, so that one showed both, and what was made of them stays. Where a delete of the
   * document was overruled, one of them may not have been there for that editor.
   */
  private boolean areJoined(long one, long other) {
    boolean isApart = !causality.isPast(one, other) && !causality.isPast(other, one);
    return isApart
        && !causality.deletes().wereContested()
        && (touches.anyAfter(one, other, causality) || visits.anyAfter(one, other, causality));
  }

  /** What may be a twin: nothing as long as nobody has inserted apart from others. */
  private Twins twins(Set<Long> lostWholes) {
    Twins twins = new Twins(causality, this::mayHaveMissed);
    for (int id = 0; hasOnce && id < elements.size(); id++) {
      Element element = elements.get(id);
      boolean isThere = element != null && !element.isDeleted && mayBeTwin(element);
      if (isThere && element.op == walker.opOf(id) && !lostWholes.contains(element.whole)) {
        twins.add(element.value(), element.op, element.isOnce);
      }
    }
    return twins;
  }

  private boolean mayBeTwin(Element element) {
    return element.id >= apartFrom
        || causality.deletes().wereContested()
        || log.skipped().size() > 0;
  }

  /** True if elements that are there may have been deleted for the author of the op. */
  private boolean mayHaveMissed(long op) {
    return causality.deletes().wereContested()
        || log.skipped()
            .anyMatch(
                entry ->
                    log.kind(entry).deletes()
                        && walker.targetsOf(entry).length > 0
                        && log.isPast(entry, op));
  }

  @Override
  public Optional<Container> shown(String step) {
    OptionalInt index = Node.OfList.index(step);
    Node.OfList shown = (Node.OfList) node();
    return index.isPresent() && index.getAsInt() < shown.slots().size()
        ? element(shown.id(index.getAsInt())).flatMap(element -> element.slot.first(causality))
        : Optional.empty();
  }

  @Override
  Optional<Container> child(ContainerRef ref, long op) {
    if (causality.counts(op)) {
      visits.add(op, true, causality);
    }
    changed(); // a visit tells which arrays are joined, whether or not it finds what it looks for
    return ref.element()
        .flatMap(element -> causality.referred(element, op))
        .flatMap(this::element)
        .flatMap(
            element -> ContainerType.of(ref.type()).map(type -> element.slot.child(type, this)));
  }

  private Optional<Element> element(long insertion) {
    int entry = log.atOrBefore(insertion);
    if (entry < 0 || log.kind(entry) != SequenceLog.Kind.INSERT) {
      return Optional.empty();
    }
    long k = insertion - log.op(entry);
    return k < log.length(entry)
        ? Optional.ofNullable(elements.get(walker.idOf(entry, (int) k)))
            .filter(element -> !element.isDeleted)
        : Optional.empty();
  }

  /** One element: its register and the containers in it. */
  private static final class Element {
    private static final Node.Slot EMPTY =
        new Node.Slot(List.of(Node.empty(ContainerType.REGISTER)));

    private final ListContainer list;
    private Slot slot;
    private final int id;

    /** The op that inserted it, which is its name. */
    private final long op;

    private long fingerprint;

    /** The op that began the array it was written with; -1 if it was inserted by itself. */
    private final long whole;

    private final boolean isOnce;

    /** The op that put it where it stands. */
    private long place;

    private boolean isDeleted;

    Element(ListContainer list, int id, long op, long whole, boolean isOnce) {
      this.list = list;
      this.id = id;
      this.op = op;
      this.whole = whole;
      this.isOnce = isOnce;
      this.place = op;
      slot = new Slot();
    }

    Element(Element original, ListContainer list) {
      this.list = list;
      id = original.id;
      op = original.op;
      fingerprint = original.fingerprint;
      whole = original.whole;
      isOnce = original.isOnce;
      place = original.place;
      isDeleted = original.isDeleted;
      slot = original.slot.copy(list.causality, list);
    }

    void write(long by, Op set) {
      if (!isDeleted) {
        slot.child(ContainerType.REGISTER, list).apply(by, set);
      }
    }

    /** Frees what is in it; former places still know it. */
    void delete() {
      isDeleted = true;
      slot = new Slot();
    }

    /**
     * Somebody may have cleared the register itself: then the element is there and holds nothing.
     */
    Node.Slot node() {
      return slot.node(list.causality).orElse(EMPTY);
    }

    Value value() {
      return node().shown().value();
    }
  }
}
