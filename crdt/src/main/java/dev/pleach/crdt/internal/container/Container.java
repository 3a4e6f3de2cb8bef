package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.internal.codec.StateCodec;
import dev.pleach.crdt.internal.graph.Causality;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The merged, mutable state of one container, which is the result of the ops applied so far.
 *
 * <p>Ops arrive in causal order. An incoming op is therefore never dominated by an applied op, and
 * everything that a delete dominates has already been applied. A delete acts once and needs no
 * tombstone.
 */
public abstract class Container {
  private static final long UNKNOWN = -2;

  final Causality causality;
  private final ContainerType type;
  private final Antichain<Boolean> makes;
  private @Nullable Container parent;
  private @Nullable Node node;

  /**
   * The cached result of {@link #greatest}, which is reset when this container or a descendant
   * changes.
   */
  private long greatest = UNKNOWN;

  /**
   * The event that cleared this container, or -1 if this container or a descendant has changed
   * since.
   */
  private int clearedBy = -1;

  /** The event whose next clear has no effect, or -1. */
  private int keptBy = -1;

  Container(ContainerType type, Causality causality) {
    this.type = type;
    this.causality = causality;
    makes = new Antichain<>();
    causality.onContainerCreated();
  }

  /** Restores a container whose state was only its {@link #soleWrite}. */
  Container(Container parent, Node node) {
    type = node.type();
    causality = parent.causality;
    makes = new Antichain<>();
    this.parent = parent;
    this.node = node;
  }

  /** Copies all state except the parent. */
  Container(Container original, Causality causality) {
    type = original.type;
    this.causality = causality;
    makes = original.makes.copy();
    node = original.node;
    greatest = original.greatest;
    clearedBy = original.clearedBy;
  }

  public static Container create(
      ContainerType type, Causality causality, @Nullable Container parent) {
    Container container =
        switch (type) {
          case MAP -> new MapContainer(causality);
          case LIST -> new ListContainer(causality);
          case TEXT -> new TextContainer(causality);
          case REGISTER -> new RegisterContainer(causality);
          case NUMBER -> new NumberContainer(causality);
          case COUNTER -> new CounterContainer(causality);
          case SET -> new SetContainer(causality);
          case TREE -> new TreeContainer(causality);
        };
    container.parent = parent;
    return container;
  }

  /** Sets the parent of a container that the parent constructed directly. */
  final void setParent(Container newParent) {
    parent = newParent;
  }

  /** Returns a deep copy that uses the given causality and has the given parent. */
  public final Container copy(Causality newCausality, @Nullable Container newParent) {
    Container copy = copy(newCausality);
    copy.parent = newParent;
    return copy;
  }

  final ContainerType type() {
    return type;
  }

  /** Returns the type by which ops address this container. */
  int typeNumber() {
    return type.number();
  }

  /** Returns the op that set the visible value of a register or number, or -1 if there is none. */
  long visibleWrite() {
    return -1;
  }

  /**
   * Returns the op of the only write if that op and the node determine the whole state, and -1
   * otherwise.
   */
  long soleWrite() {
    return -1;
  }

  /** Returns true if a make or a keep is a part of the state. */
  final boolean hasMakeOrKeep() {
    return !makes.isEmpty() || keptBy >= 0;
  }

  final @Nullable Container parent() {
    return parent;
  }

  /** Applies a run whose first op is {@code first}. */
  public final void apply(long first, Op run) {
    switch (run.kind()) {
      case OpKind.CLEAR -> clear(first);
      case OpKind.CANCEL -> {
        if (causality.takesEffect(first) && causality.followsCurrentRules(first)) {
          makes.removePast(first, causality);
          invalidate();
        }
      }
      case OpKind.KEEP -> keep(first);
      case OpKind.MAKE -> {
        if (causality.takesEffect(first)) {
          makes.add(first, true, causality);
          invalidate();
        }
      }
      default -> {
        if (causality.takesEffect(first)) {
          applyOwn(first, run);
        } else {
          skip(first, run);
        }
        invalidate();
      }
    }
  }

  /** Applies an {@link OpKind#KEEP} op. */
  void keep(long op) {
    boolean hasEffect =
        (type == ContainerType.NUMBER || type == ContainerType.REGISTER)
            && causality.followsCurrentRules(op);
    keptBy = hasEffect ? Causality.event(op) : -1;
  }

  /** Removes everything that the op dominates from this container and its descendants. */
  final void clear(long op) {
    // The causal past of a block is fixed, so a second clear in the same block removes nothing
    // more. Without this check, a block with many deletes would traverse a large container many
    // times.
    int event = Causality.event(op);
    if (keptBy == event) {
      keptBy = -1;
      recordIneffectiveClear(op);
      invalidate();
    } else if (clearedBy != event) {
      if (causality.clearTakesEffect(op)) {
        makes.removePast(op, causality);
        clearOwn(op);
        invalidate();
      } else {
        recordIneffectiveClear(op);
      }
      clearedBy = event;
    }
  }

  /**
   * Records a clear that has no effect on the merged state. The authors of later ops may still have
   * seen the clear, so their indexes refer to an empty container.
   */
  void recordIneffectiveClear(long op) {}

  /** Returns true if the container has live content. */
  public final boolean isVisible() {
    return !makes.isEmpty() || hasContent();
  }

  /** Returns true if the container has no state that could affect a later op. */
  boolean isDiscardable() {
    return !isVisible() && incrementLogs().stream().noneMatch(IncrementLog::hasEntries);
  }

  /**
   * Returns true for a number that has only increments, because its base value was removed. Such a
   * number loses against any other value.
   */
  boolean hasOnlyIncrements() {
    return false;
  }

  /** Returns true if the visible value is a string with purged characters. */
  boolean hasPurgedCharacters() {
    return false;
  }

  /** Returns the live op with the greatest order key, or -1 if no op is live. */
  final long greatest() {
    // Each level calls this method twice, to rank and to compare. Without the cache, the cost would
    // double with each level.
    if (greatest == UNKNOWN) {
      greatest = maxOp(greatestMake(), hasContent() ? greatestOwn() : -1);
    }
    return greatest;
  }

  /** Returns true if a live make has a greater order key than an op. */
  final boolean isMadeAfter(long op) {
    return !makes.isEmpty() && causality.compare(makes.op(0), op) > 0;
  }

  /** Returns the live make with the greatest order key, or -1 if there is none. */
  public final long greatestMake() {
    return makes.isEmpty() ? -1 : makes.op(makes.greatest(causality));
  }

  final long maxOp(long op, long other) {
    if (op < 0 || other < 0) {
      return Math.max(op, other);
    }
    return causality.compare(op, other) < 0 ? other : op;
  }

  public final Node node() {
    Node current = node;
    if (current == null) {
      current = build();
      node = current;
    }
    return current;
  }

  /** Returns true if {@link #node} needs no work. */
  public final boolean hasNode() {
    return node != null;
  }

  /** Invalidates the cached results of this container and all its ancestors. */
  final void invalidate() {
    for (Container at = this; at != null; at = at.parent) {
      at.node = null;
      at.greatest = UNKNOWN;
      at.clearedBy = -1;
    }
  }

  public abstract Container copy(Causality newCausality);

  /** Applies an op other than make and clear. Unknown kinds are ignored. */
  abstract void applyOwn(long first, Op run);

  /**
   * Records a skipped op, because the indexes of later ops that depend on it include its changes.
   */
  void skip(long first, Op run) {}

  abstract void clearOwn(long op);

  abstract boolean hasContent();

  abstract long greatestOwn();

  abstract Node build();

  /** Adds the live content of this container and its descendants. */
  public abstract void collectLive(LiveContent live);

  /** Returns the visible child container at a path step, or an empty optional if there is none. */
  public Optional<Container> visibleChild(String step) {
    return visibleSlot(step).flatMap(slot -> slot.first(causality));
  }

  /**
   * Returns the slot of a map key or list element, or an empty optional if the slot is missing or
   * hidden.
   */
  public Optional<Slot> visibleSlot(String step) {
    return Optional.empty();
  }

  /**
   * Returns the child that the reference identifies, and creates the child on first use. Returns an
   * empty optional if such a child cannot exist.
   */
  Optional<Container> child(ContainerRef ref, long op) {
    return Optional.empty();
  }

  /** Returns the logs of a container that has increments. */
  Collection<IncrementLog> incrementLogs() {
    return List.of();
  }

  /** Applies an add that cancels an earlier add. */
  final void cancel(long op, long cancelled) {
    if (causality.takesEffect(op)) {
      incrementLogs().forEach(log -> log.cancel(op, cancelled));
      invalidate();
    }
  }

  /**
   * Returns the slot of a map key or tree node, even an invisible one, without changing any state.
   */
  public Optional<Slot> existingSlot(String key) {
    return Optional.empty();
  }

  /** Returns the live sets of a register or number. */
  LongStream writeOps() {
    return LongStream.empty();
  }

  /** Writes or reads all state that is not a cache. */
  public final void transfer(StateCodec codec) {
    Antichain.transferOps(codec, makes);
    transferOwn(codec);
  }

  abstract void transferOwn(StateCodec codec);
}
