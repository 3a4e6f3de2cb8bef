package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.DecimalIncrements;
import dev.pleach.crdt.internal.container.LiveContent;
import dev.pleach.crdt.internal.container.Numbers;
import dev.pleach.crdt.internal.container.Slot;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.InternalApi;
import dev.pleach.dag.Value;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Determines the items that a purge may blank in each payload of a document. An item is <i>dead</i>
 * if none of the retained states contains it, either as a visible value or as a conflict. The
 * top-level field {@code _id} is never dead, because the field identifies the document. Not
 * thread-safe.
 *
 * @hidden
 */
@InternalApi
public final class DeadContent {
  private static final Value ID_FIELD = Value.of("_id");

  private final ContainerType rootType;
  private final LiveContent live;

  /**
   * Creates an instance for the current events of a document. Everything is dead until {@link
   * #retain} is called.
   */
  public DeadContent(ContainerType rootType, Events<Payload> events) {
    this.rootType = rootType;
    this.live = new LiveContent(events);
  }

  /**
   * Retains the content of a state, whose events must have the same numbers as the document's
   * events.
   */
  public void retain(DocumentState state) {
    state.collectLive(live);
  }

  /**
   * Returns the dead items of an event's payload. Ops that this release does not know are never
   * dead.
   */
  public PurgeMask of(int event, Payload payload) {
    PurgeMask.Builder dead = new PurgeMask.Builder();
    Set<Value> neededNames = new HashSet<>(Set.of(ID_FIELD));
    boolean hasNonce = false;
    long first = Causality.op(event, 0);
    for (Op run : payload.ops()) {
      if (isInIdField(run.container())) {
        neededNames.addAll(Blanker.namesOf(List.of(run)));
      } else {
        addDeadValues(dead, first, run);
        addNeededNames(neededNames, run);
      }
      hasNonce |= rootType == ContainerType.MAP && Blanker.isNonce(run);
      first += run.opCount();
    }
    List<Value> names = Blanker.namesOf(payload.ops());
    for (int i = 0; i < names.size(); i++) {
      if (!neededNames.contains(names.get(i)) && !live.containsName(names.get(i))) {
        dead.addName(i);
      }
    }
    // Without the nonce, nobody can test a guess of the purged values against the block's digest.
    if (hasNonce && !dead.isEmpty()) {
      dead.addNonce();
    }
    return dead.build();
  }

  /** Returns the dead values of an event's payload that match a filter, without any name. */
  public PurgeMask valuesOf(int event, Payload payload, Predicate<Value> filter) {
    PurgeMask all = of(event, payload);
    PurgeMask.Builder selected = new PurgeMask.Builder();
    int first = 0;
    for (Op run : payload.ops()) {
      for (int i = 0; i < run.values().size(); i++) {
        if (all.containsOp(first + i) && filter.test(run.values().get(i))) {
          selected.addOp(first + i);
        } else if (all.containsMember(first + i) && filter.test(run.values().get(i))) {
          selected.addMember(first + i);
        }
      }
      first += run.opCount();
    }
    return selected.build();
  }

  private boolean isInIdField(ContainerRef ref) {
    ContainerRef field = ref;
    while (field.parent().flatMap(ContainerRef::parent).isPresent()) {
      field = field.parent().orElseThrow();
    }
    return rootType == ContainerType.MAP && field.key().equals(Optional.of(ID_FIELD));
  }

  private boolean hasType(ContainerRef ref, ContainerType type) {
    return ref.parent().isEmpty() ? rootType == type : ref.type() == type.number();
  }

  /**
   * Adds the names that the merge cannot match with tokens: all but the keys of maps and the
   * members of sets.
   */
  private void addNeededNames(Set<Value> needed, Op run) {
    boolean isKnown = true;
    for (ContainerRef at = run.container(); at.parent().isPresent(); at = at.parent().get()) {
      isKnown &= Slot.supports(at.type());
      if (at.key().isPresent() && !isMapKey(at.parent().get(), at.key().get())) {
        needed.add(at.key().get());
      }
    }
    if (!isKnown) {
      needed.addAll(Blanker.namesOf(List.of(run)));
    } else if (run.kind() == OpKind.REMOVE
        && !hasType(run.container(), ContainerType.SET)
        && !isMapKey(run.container(), run.values().get(0))) {
      needed.add(run.values().get(0));
    }
  }

  private boolean isMapKey(ContainerRef container, Value key) {
    return hasType(container, ContainerType.MAP) && key instanceof Value.Text;
  }

  private void addDeadValues(PurgeMask.Builder dead, long first, Op run) {
    if (run.kind() == OpKind.ADD && hasType(run.container(), ContainerType.SET)) {
      if (!live.containsOp(first) && !live.containsName(run.values().get(0))) {
        dead.addMember(Causality.number(first));
      }
      return;
    }
    for (int i = 0; i < run.opCount(); i++) {
      long op = first + i;
      Optional<Value> value = live.containsOp(op) ? Optional.empty() : contentOf(run, i);
      Optional<BitSet> remaining = value.flatMap(_ -> live.charactersOf(op));
      if (remaining.isPresent() && value.orElseThrow() instanceof Value.Text string) {
        addDeletedCharacters(dead, Causality.number(op), string.value(), remaining.get());
      } else if (value.isPresent() && remaining.isEmpty()) {
        dead.addOp(Causality.number(op));
      }
    }
  }

  private static void addDeletedCharacters(
      PurgeMask.Builder dead, int op, String string, BitSet remaining) {
    int length = string.codePointCount(0, string.length());
    int from = remaining.nextClearBit(0);
    while (from < length) {
      int next = remaining.nextSetBit(from);
      int to = next < 0 ? length : next;
      dead.addCharacters(op, from, to);
      from = next < 0 ? length : remaining.nextClearBit(to);
    }
  }

  /**
   * Returns the content of an op, or empty if the op has nothing to blank. A value that its
   * container does not accept has no effect, and must not become a placeholder that has one.
   */
  private Optional<Value> contentOf(Op run, int index) {
    ContainerRef container = run.container();
    if (run.kind() == OpKind.INSERT_TEXT) {
      return Optional.of(Value.NULL).filter(_ -> hasType(container, ContainerType.TEXT));
    }
    if (run.values().isEmpty()) {
      return Optional.empty();
    }
    Value value = run.values().get(index);
    boolean isNumber = hasType(container, ContainerType.NUMBER) && Numbers.exact(value).isPresent();
    Optional<Value> content =
        switch (run.kind()) {
          case OpKind.SET -> onlyIf(isNumber || hasType(container, ContainerType.REGISTER), value);
          case OpKind.ADD ->
              onlyIf(
                  isNumber
                      || (container.type() == DecimalIncrements.TYPE && Decimals.isDecimal(value))
                      || (hasType(container, ContainerType.COUNTER) && value instanceof Value.Int),
                  value);
          case OpKind.INSERT, OpKind.INSERT_ONCE, OpKind.SET_AT ->
              onlyIf(hasType(container, ContainerType.LIST), value);
          case OpKind.SET_TIMED ->
              secondOf(value, Value.Kind.INT)
                  .filter(_ -> hasType(container, ContainerType.REGISTER));
          // A mark such as "bold" reveals nothing, and still applies to concurrently typed text.
          case OpKind.MARK ->
              secondOf(value, Value.Kind.TEXT)
                  .filter(
                      mark ->
                          hasType(container, ContainerType.TEXT) && !mark.equals(Value.of(true)));
          default -> Optional.empty();
        };
    return content.filter(found -> !found.equals(Value.NULL) && !found.equals(Value.of("")));
  }

  private static Optional<Value> onlyIf(boolean condition, Value value) {
    return condition ? Optional.of(value) : Optional.empty();
  }

  private static Optional<Value> secondOf(Value value, Value.Kind firstKind) {
    return value instanceof Value.ListValue pair
            && pair.values().size() == 2
            && pair.values().get(0).kind() == firstKind
        ? Optional.of(pair.values().get(1))
        : Optional.empty();
  }
}
