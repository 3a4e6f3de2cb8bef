package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Emptied;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.Numbers;
import dev.pleach.crdt.internal.container.TreeItem;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/** The ops of the block that an editor builds, and the document as they leave it. */
final class BlockDraft {
  /** How often those who type say what time it is. */
  private static final int TYPING_SECONDS = 60;

  final Draft root;
  private final DocumentState state;
  private final OpBuffer ops = new OpBuffer();
  private final Emptied emptied = new Emptied();
  private final Predicate<Value> isScalar;
  private final long time;
  private final boolean exists;
  private boolean isTimeSaid;
  private boolean failed;

  /**
   * Starts a block.
   *
   * @param isScalar says of an object or array whether it is a scalar
   * @param time when it is written, in seconds since 1970-01-01T00:00Z; 0 if that is not said
   */
  BlockDraft(DocumentState state, Predicate<Value> isScalar, long time) {
    this.state = state;
    this.isScalar = isScalar;
    this.time = time;
    root = Draft.of(state);
    exists = state.snapshot().exists();
  }

  /** What a value that is set is stored as. */
  ContainerType type(Value value) {
    ContainerType type = ContainerType.of(value);
    boolean nests = type == ContainerType.MAP || type == ContainerType.LIST;
    return nests && isScalar.test(value) ? ContainerType.REGISTER : type;
  }

  boolean isEmpty() {
    return ops.isEmpty();
  }

  int opCount() {
    return ops.opCount();
  }

  /** The ops so far, as runs. */
  List<Op> ops() {
    if (failed) {
      throw new IllegalStateException("the edit has failed before");
    }
    return ops.joined();
  }

  /** True if an op of this block has emptied the container, or one that it is in. */
  boolean isEmptied(ContainerRef container) {
    return emptied.contains(container);
  }

  /**
   * True if the container is in a document that is not there yet, so that what others insert apart
   * from this joins it, or in an element that this block inserts, where nobody else writes.
   */
  boolean isNew(ContainerRef container) {
    return !exists || isOfNewElement(container);
  }

  private static boolean isOfNewElement(ContainerRef container) {
    return container.element().map(element -> element.block().isEmpty()).orElse(false)
        || container.parent().map(BlockDraft::isOfNewElement).orElse(false);
  }

  void requireOneRun(Path path, int elements) {
    if (elements > Block.OPS_MAX) {
      throw fail(path, elements + " elements, a block has at most " + Block.OPS_MAX + " ops");
    }
  }

  void requireRange(Path path, int index, int count, int size) {
    if (index < 0 || count < 0 || index > size || count > size - index) {
      throw fail(path, "index " + index + ", count " + count + " in a size of " + size);
    }
  }

  Value normal(Path path, Value value) {
    try {
      Op.checkValue(value);
    } catch (IllegalArgumentException e) {
      throw fail(path, String.valueOf(e.getMessage()));
    }
    return Numbers.normalDeep(value);
  }

  Draft make(Path path, Draft.Place place, ContainerType type) {
    Draft known = place.candidate(type);
    if (known != null) {
      place.show(known);
      return known;
    }
    emit(path, Op.plain(OpKind.MAKE, ref(path, place, type)));
    return place.make(type);
  }

  /**
   * Clears the register of a list element whose value moves to a container of another type. Readers
   * would otherwise report the replaced value as a conflict. Readers ignore a null in the register,
   * so a null needs no op.
   */
  void clearRegister(Path path, Draft.Place element) {
    if (element.candidate(ContainerType.REGISTER) instanceof Draft.OfLeaf register
        && !register.isOnlyNull()) {
      emit(path, Op.plain(OpKind.CLEAR, register.ref));
      element.candidates.remove(register);
    }
  }

  /** The container of this type that is shown at the path; made where nothing is. */
  Draft open(Path path, ContainerType type) {
    if (path.isRoot()) {
      requireType(path, root, type);
      return root;
    }
    Draft.Place place = place(path);
    Draft shown = place.shown();
    if (shown == null || isNullElement(place, shown)) {
      return make(path, place, type);
    }
    requireType(path, shown, type);
    return shown;
  }

  private static boolean isNullElement(Draft.Place place, Draft shown) {
    return place instanceof Draft.Element
        && shown instanceof Draft.OfLeaf leaf
        && leaf.value.equals(Value.NULL);
  }

  ContainerRef leaf(Path path, ContainerType type) {
    if (path.isRoot()) {
      requireType(path, root, type);
      return root.ref;
    }
    Draft.Place place = place(path);
    Draft shown = place.shown();
    if (shown != null && !isNullElement(place, shown)) {
      requireType(path, shown, type);
    }
    ContainerRef ref = ref(path, place, type);
    place.show(new Draft.OfLeaf(type, ref, Value.NULL));
    return ref;
  }

  void requireType(Path path, Draft draft, ContainerType type) {
    if (draft.type != type) {
      String remedy = type == ContainerType.TREE ? "; take it out first, a tree begins anew" : "";
      throw fail(path, "a " + draft.type + " is there, not a " + type + remedy);
    }
  }

  /** Walks to the place; missing maps are made on the way. */
  Draft.Place place(Path path) {
    Draft at = root;
    for (String step : path.parent().steps()) {
      Draft.Place place = step(path, at, step).orElseThrow(() -> fail(path, noStep(step)));
      Draft shown = place.shown();
      at =
          shown == null || isNullElement(place, shown)
              ? make(path, place, ContainerType.MAP)
              : shown;
    }
    return step(path, at, path.last()).orElseThrow(() -> fail(path, noStep(path.last())));
  }

  private static String noStep(String step) {
    return "'"
        + step
        + "' is no index of that list, no node of that tree, or leads into what holds nothing";
  }

  /** Walks to the place if all the way is there. */
  Optional<Draft.Place> existing(Path path) {
    Optional<Draft> at = Optional.of(root);
    for (String step : path.parent().steps()) {
      at = at.flatMap(d -> step(path, d, step)).flatMap(p -> Optional.ofNullable(p.shown()));
    }
    return at.flatMap(draft -> step(path, draft, path.last()));
  }

  private Optional<Draft.Place> step(Path path, Draft at, String step) {
    if (at instanceof Draft.OfMap map) {
      return Optional.of(key(path, map, step));
    }
    if (at instanceof TreeDraft tree) {
      return tree.fields(step);
    }
    if (at instanceof Draft.OfList list) {
      decide(path, list);
      OptionalInt index = Node.OfList.index(step);
      if (index.isPresent() && index.getAsInt() < list.size()) {
        return Optional.of(list.element(index.getAsInt()));
      }
    }
    return Optional.empty();
  }

  /** The container of a type at a place that is to be written. */
  ContainerRef ref(Path path, Draft.Place place, ContainerType type) {
    if (place instanceof Draft.Key key && key.map.takeHidden(key.key)) {
      emit(path, Op.value(OpKind.REMOVE, key.map.ref, Value.of(key.key)));
    }
    try {
      return place.ref(type);
    } catch (IllegalArgumentException e) {
      throw fail(path, String.valueOf(e.getMessage()));
    }
  }

  private void requireField(Draft.OfMap map, String key) {
    int parent = map.ref.parent().map(ContainerRef::type).orElse(-1);
    ContainerType type = parent == 0 ? root.type : ContainerType.of(parent).orElse(root.type);
    boolean isOfNode = parent >= 0 && type == ContainerType.TREE;
    if (isOfNode && (key.equals(TreeItem.ID) || key.equals(TreeItem.CHILDREN))) {
      throw new IllegalArgumentException("'" + key + "' is no field of a node; nodes are moved");
    }
  }

  Draft.Place key(Path path, Draft.OfMap map, String key) {
    try {
      Path.checkKey(key);
      requireField(map, key);
      return map.key(key);
    } catch (IllegalArgumentException e) {
      throw fail(path, String.valueOf(e.getMessage()));
    }
  }

  int emit(Path path, Op op) {
    if (ops.isEmpty()) {
      Causality causality = state.causality();
      causality.skips().toSay(causality.events()).ifPresent(ops::add);
    }
    sayTime(op);
    emptied.add(op);
    int number = ops.add(op);
    if (number < 0) {
      throw fail(path, "the edit has more ops than a block may have");
    }
    return number;
  }

  /**
   * States the time where it is later than what goes without saying. Letters come fast, and their
   * order does not rest on it: for them now and then will do.
   */
  private void sayTime(Op op) {
    long later = time - state.causality().times().newest();
    if (!isTimeSaid && later >= (isTyping(op) ? TYPING_SECONDS : 1)) {
      isTimeSaid = true;
      ops.add(Op.value(OpKind.TIME, ContainerRef.ROOT, Value.of(time)));
    }
  }

  private static boolean isTyping(Op op) {
    return op.kind() == OpKind.INSERT_TEXT
        || op.kind() == OpKind.DELETE
        || op.kind() == OpKind.DELETE_BACKWARD;
  }

  EditException fail(Path path, String reason) {
    failed = true;
    return new EditException(path, reason);
  }

  /** Deletes what has lost: who goes on with a list takes it as it shows. */
  void decide(Path path, Draft.OfList list) {
    for (int place : list.dropLost()) {
      emit(path, Op.delete(OpKind.DELETE, list.ref, place, 1));
    }
  }
}
