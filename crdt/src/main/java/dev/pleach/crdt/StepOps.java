package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The ops that consecutive blocks have written at and below one map key, list element or tree node.
 */
final class StepOps {
  /** The shared empty instance, which is never modified. */
  static final StepOps NONE = new StepOps();

  /** A run with its first op, and the type number of its container. */
  record Run(long first, Op op, int type) {}

  /** The runs on the containers of this location, including the texts of its strings. */
  final List<Run> runs = new ArrayList<>(1);

  final Map<String, StepOps> keys = new LinkedHashMap<>();
  final Map<String, StepOps> treeNodes = new LinkedHashMap<>();

  /** The list elements with ops on their containers, by fingerprint. */
  final Map<Long, StepOps> elements = new LinkedHashMap<>();

  /** The last op that has set, cleared or removed the whole value, or -1. */
  long replacedAt = -1;

  /** The last op at or below this location, or -1. */
  long last = -1;

  /** The container type and the kind of each run, one byte each. */
  private final Set<Integer> kinds = new HashSet<>();

  private final BitSet types = new BitSet();

  /** Adds a block to the ops of the root. */
  void add(DocumentState state, int event, List<Op> ops) {
    long op = Causality.op(event, 0);
    for (int i = 0; i < ops.size(); op += ops.get(i++).opCount()) {
      Op run = ops.get(i);
      StepOps at = isMetadata(state, run) ? null : find(state, run.container(), op);
      if (at != null && !startsConversion(ops, i) && !startsConversion(ops, i - 1)) {
        at.add(new Run(op, run, typeOf(state, run.container())));
      }
    }
  }

  private void add(Run run) {
    runs.add(run);
    types.set(run.type);
    kinds.add((run.type << Byte.SIZE) | run.op.kind());
    int kind = run.op.kind();
    boolean restoresTotal = kind == OpKind.KEEP && run.type == ContainerType.COUNTER.number();
    if (restoresTotal || kind == OpKind.CLEAR || kind == OpKind.SET || kind == OpKind.SET_TIMED) {
      replacedAt = run.first;
    } else if (kind == OpKind.REMOVE && run.op.values().get(0) instanceof Value.Text key) {
      if (run.type == ContainerType.MAP.number()) {
        child(keys, key.value(), run.first).replacedAt = run.first;
      } else if (run.type == ContainerType.TREE.number()) {
        child(treeNodes, key.value(), run.first);
      }
    } else if (kind == OpKind.PLACE
        && run.op.values().get(0) instanceof Value.ListValue place
        && !place.values().isEmpty()
        && place.values().get(0) instanceof Value.Text id) {
      child(treeNodes, id.value(), run.first);
    }
  }

  private static boolean isMetadata(DocumentState state, Op run) {
    return run.container().parent().isEmpty()
        && switch (run.kind()) {
          case OpKind.TIME, OpKind.SKIP, OpKind.RULES, OpKind.PASSIVE -> true;
          case OpKind.REMOVE ->
              state.rootType() != ContainerType.SET
                  && run.values().get(0) instanceof Value.ByteString;
          default -> false;
        };
  }

  /**
   * The first increment of a list element moves its value from the register to a number, and
   * replaces nothing.
   */
  private static boolean startsConversion(List<Op> ops, int index) {
    if (index < 0 || index + 2 >= ops.size() || ops.get(index).kind() != OpKind.CLEAR) {
      return false;
    }
    ContainerRef register = ops.get(index).container();
    ContainerRef number = ops.get(index + 1).container();
    return register.type() == ContainerType.REGISTER.number()
        && register.element().isPresent()
        && register.element().equals(number.element())
        && ops.get(index + 1).kind() == OpKind.SET
        && ops.get(index + 2).kind() == OpKind.ADD
        && ops.get(index + 2).container().equals(number);
  }

  private static int typeOf(DocumentState state, ContainerRef ref) {
    return ref.parent().isEmpty() ? state.rootType().number() : ref.type();
  }

  /** Returns null if the reference is invalid or has a purged key. */
  private @Nullable StepOps find(DocumentState state, ContainerRef ref, long op) {
    if (ref.parent().isEmpty()) {
      last = op;
      return this;
    }
    StepOps parent = find(state, ref.parent().get(), op);
    int type = typeOf(state, ref.parent().get());
    if (parent == null || type == ContainerType.REGISTER.number()) {
      return parent;
    }
    if (ref.key().orElse(Value.NULL) instanceof Value.Text key) {
      return child(
          type == ContainerType.TREE.number() ? parent.treeNodes : parent.keys, key.value(), op);
    }
    return ref.element()
        .flatMap(element -> state.causality().resolve(element, op))
        .map(element -> child(parent.elements, state.causality().fingerprint(element), op))
        .orElse(null);
  }

  private static <K> StepOps child(Map<K, StepOps> children, K key, long op) {
    StepOps child = children.computeIfAbsent(key, _ -> new StepOps());
    child.last = op;
    return child;
  }

  List<Run> runsOn(ContainerType type) {
    return !types.get(type.number())
        ? List.of()
        : runs.stream().filter(run -> run.type == type.number()).toList();
  }

  boolean has(ContainerType type, int kind) {
    return kinds.contains((type.number() << Byte.SIZE) | kind);
  }

  /** Returns true if an op addresses the container of a type, or one of its descendants. */
  boolean touches(ContainerType type) {
    return switch (type) {
          case MAP -> !keys.isEmpty();
          case LIST -> !elements.isEmpty();
          case TREE -> !treeNodes.isEmpty();
          default -> false;
        }
        || types.get(type.number());
  }

  /** Returns true if the last op on a container is a cancel, which then concerns no increment. */
  boolean cancelsMake(ContainerType type) {
    List<Run> own = runsOn(type);
    return !own.isEmpty() && own.get(own.size() - 1).op.kind() == OpKind.CANCEL;
  }
}
