package dev.pleach.crdt.internal.container;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.ValueOrder;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A register: the writes that no other write dominates. A string in it can be edited as a text;
 * each edit writes the register, and those of one string leave one value.
 */
public final class RegisterContainer extends Container {
  /** What a write leaves: a value that was set, or a string that was edited. */
  interface Written {
    Value value();
  }

  /** Compares by identity: equal values that were set apart are two writes. */
  private static final class Plain implements Written {
    private final Value value;

    Plain(Value value) {
      this.value = value;
    }

    @Override
    public Value value() {
      return value;
    }
  }

  private final Writes<Written> writes;

  /** By the op that wrote the string. Edits of old versions may still come in, so they stay. */
  private Map<Long, EditedString> strings = Map.of();

  RegisterContainer(Causality causality) {
    super(ContainerType.REGISTER, causality);
    writes = new Writes<>();
  }

  private RegisterContainer(RegisterContainer original, Causality causality) {
    super(original, causality);
    if (!original.strings.isEmpty()) {
      strings = new HashMap<>();
      original.strings.forEach((op, string) -> strings.put(op, string.copy(this)));
    }
    writes =
        original.writes.copy(
            written ->
                written instanceof EditedString string
                    ? strings.getOrDefault(string.writtenBy, string)
                    : written);
  }

  @Override
  public Container copy(Causality ofCopy) {
    return new RegisterContainer(this, ofCopy);
  }

  @Override
  void applyOwn(long first, Op run) {
    if (run.kind() == OpKind.SET) {
      write(first, new Plain(run.values().get(0)));
    } else if (run.kind() == OpKind.SET_TIMED) {
      timed(run.values().get(0)).ifPresent(value -> write(first, new Plain(value)));
    } else if (run.kind() == OpKind.AT_LEAST || run.kind() == OpKind.AT_MOST) {
      writes.bound(first, run.kind());
    }
  }

  void write(long op, Written written) {
    writes.add(op, written, causality);
  }

  /**
   * The value of [time, value]. The time is for a view of the application's; no state rests on it.
   */
  static Optional<Value> timed(Value value) {
    boolean isPair =
        value instanceof Value.ListValue list
            && list.values().size() == 2
            && list.values().get(0).kind() == Value.Kind.INT;
    return isPair ? Optional.of(((Value.ListValue) value).values().get(1)) : Optional.empty();
  }

  @Override
  void clearOwn(long op) {
    writes.removePast(op, causality);
  }

  @Override
  boolean hasContent() {
    return !writes.isEmpty();
  }

  @Override
  boolean isGone() {
    return super.isGone() && strings.isEmpty();
  }

  @Override
  long greatestOwn() {
    return writes.op(writes.greatest(causality));
  }

  @Override
  Node build() {
    if (writes.size() == 1 && writes.content(0) instanceof Plain only) { // nearly all
      return new Node.OfRegister(List.of(only.value()), writes.op(0), Map.of());
    }
    List<Integer> ranked =
        writes.outcomes(
            Comparator.comparing(i -> writes.content(i).value(), ValueOrder.INSTANCE), causality);
    if (ranked.isEmpty()) {
      return Node.empty(ContainerType.REGISTER);
    }
    List<Written> all = ranked.stream().map(writes::content).distinct().toList();
    Map<Integer, Node.OfText> edited = new HashMap<>(0);
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i) instanceof EditedString string) {
        edited.put(i, (Node.OfText) string.node());
      }
    }
    long writtenBy =
        all.get(0) instanceof EditedString string ? string.writtenBy : writes.op(ranked.get(0));
    return new Node.OfRegister(
        all.stream().map(Written::value).toList(), writtenBy, Map.copyOf(edited));
  }

  @Override
  Optional<Container> child(ContainerRef ref, long op) {
    return ref.type() == ContainerType.TEXT.number()
        ? ref.element().flatMap(written -> causality.referred(written, op)).flatMap(this::string)
        : Optional.empty();
  }

  /** The string that is shown, as a text. */
  public Optional<EditedString> text() {
    return node() instanceof Node.OfRegister shown && shown.value() instanceof Value.Text
        ? string(shown.writtenBy())
        : Optional.empty();
  }

  private Optional<EditedString> string(long writtenBy) {
    EditedString known = strings.get(writtenBy);
    return known != null
        ? Optional.of(known)
        : EditedString.writtenBy(writtenBy, causality).map(string -> begin(writtenBy, string));
  }

  private EditedString begin(long writtenBy, String string) {
    if (strings.isEmpty()) {
      strings = new HashMap<>();
    }
    EditedString begun = new EditedString(this, writtenBy, string);
    strings.put(writtenBy, begun);
    return begun;
  }
}
