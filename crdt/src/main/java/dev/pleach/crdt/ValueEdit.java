package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.Numbers;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/** Writes the ops that store a value, including its nested content, at a location in a document. */
final class ValueEdit {
  private final BlockDraft block;

  ValueEdit(BlockDraft block) {
    this.block = block;
  }

  /** Creates an insert op. */
  interface Insertion {
    Op of(ContainerRef list, int position, List<Value> values);
  }

  void write(Path path, Draft.Location location, Value value) {
    writeBound(path, location, value, OpKind.SET);
  }

  /**
   * Writes a value as a lower or upper bound. An object or array is always written as a plain
   * value.
   *
   * @param kind the kind of bound, or {@link OpKind#SET} for a plain write
   */
  void writeBound(Path path, Draft.Location location, Value value, int kind) {
    if (!location.hasDecimalIncrements && block.hasCancelledDecimalIncrements(path, location)) {
      // A redo may bring these increments back, but this value has replaced them.
      ContainerRef increments = location.ref(ContainerType.NUMBER).decimalIncrements();
      block.emit(path, Op.plain(OpKind.KEEP, increments));
      block.emit(path, Op.plain(OpKind.CLEAR, increments));
    }
    boolean replacesDecimal = location.candidates.stream().anyMatch(ValueEdit::isDecimal);
    boolean changesType =
        replacesDecimal
            ? !Decimals.isNumber(value)
                || !location.candidates.stream().allMatch(ValueEdit::isNumber)
            : Decimals.isDecimal(value);
    if (block.followsCurrentRules && changesType && location instanceof Draft.Key key) {
      removeKey(path, key); // as for an integer, which has a container of its own
    } else if (location.hasDecimalIncrements) {
      if (block.followsCurrentRules && !changesType) {
        keepIncrements(path, location, block.type(value));
      }
      clearDecimalSum(path, location);
    }
    ContainerType type = block.type(value);
    boolean nested = type == ContainerType.MAP || type == ContainerType.LIST;
    if (nested) {
      clearLocation(path, location);
      if (location instanceof Draft.Element) {
        block.clearRegister(path, location);
      }
      ContainerRef ref = block.ref(path, location, type);
      boolean isNew = type == ContainerType.MAP && block.isNew(ref);
      if (!isNew && !block.isCleared(ref)) {
        // The clear op signals to readers that the array or object is one atomic value.
        block.emit(path, Op.plain(OpKind.CLEAR, ref));
      }
      Draft created = block.make(path, location, type);
      fill(path, created, value);
    } else if (location instanceof Draft.Element element) {
      writeElement(path, element, block.normalize(path, value), kind);
    } else {
      boolean otherType = location.candidates.stream().anyMatch(draft -> draft.type != type);
      if (otherType) {
        clearLocation(path, location);
      }
      writeLeaf(path, location, type, block.normalize(path, value), kind);
    }
  }

  /**
   * Removes decimal increments and their base value. A bound would otherwise be compared with the
   * base value.
   */
  private void clearDecimalSum(Path path, Draft.Location location) {
    clearLocation(path, location);
    if (location instanceof Draft.Element) {
      block.clearRegister(path, location);
      ContainerRef number = location.ref(ContainerType.NUMBER);
      if (!block.isCleared(number)) {
        block.emit(path, Op.plain(OpKind.CLEAR, number));
      }
      block.emit(path, Op.plain(OpKind.CLEAR, number.decimalIncrements()));
      location.hasDecimalIncrements = false;
    }
  }

  private static boolean isDecimal(Draft draft) {
    return draft instanceof Draft.OfLeaf leaf && Decimals.isDecimal(leaf.value);
  }

  private static boolean isNumber(Draft draft) {
    return draft instanceof Draft.OfLeaf leaf && Decimals.isNumber(leaf.value);
  }

  /**
   * Only the former rules need the following remove. The increments must stay for a concurrent set,
   * as those of an integer do.
   */
  private void keepIncrements(Path path, Draft.Location location, ContainerType type) {
    ContainerRef base = block.ref(path, location, type);
    block.emit(path, Op.plain(OpKind.KEEP, base.decimalIncrements()));
    if (location instanceof Draft.Key) {
      block.emit(path, Op.plain(OpKind.KEEP, base));
    }
  }

  private void writeLeaf(
      Path path, Draft.Location location, ContainerType type, Value value, int kind) {
    ContainerRef ref = block.ref(path, location, type);
    declareBound(path, ref, kind);
    int number = block.emit(path, Op.value(OpKind.SET, ref, value));
    location.setWinner(new Draft.OfLeaf(type, ref, value, OpBuffer.refTo(number)));
  }

  private void declareBound(Path path, ContainerRef ref, int kind) {
    if (kind != OpKind.SET) {
      block.emit(path, Op.plain(kind, ref));
    }
  }

  private void writeElement(Path path, Draft.Element element, Value value, int kind) {
    Draft visible = element.winner();
    boolean isNumber = visible != null && visible.type == ContainerType.NUMBER;
    if (isNumber && Numbers.exact(value).isPresent()) {
      clearContainers(path, element, type -> type != ContainerType.NUMBER);
      block.clearRegister(path, element);
      writeLeaf(path, element, ContainerType.NUMBER, value, kind);
      return;
    }
    clearLocation(path, element);
    int index = element.position;
    ContainerRef ref = element.ref(ContainerType.REGISTER);
    declareBound(path, ref, kind);
    // The rest of a long string can only be appended to a register that the op names.
    boolean mayContinue = block.maySplit && EditSplitter.isLongString(value);
    int number =
        block.emit(
            path,
            mayContinue
                ? Op.value(OpKind.SET, ref, value)
                : Op.setAt(element.list.ref, index, value));
    element.setWinner(new Draft.OfLeaf(ContainerType.REGISTER, ref, value, OpBuffer.refTo(number)));
  }

  /**
   * Removes the existing content of a location, so that none of it reappears under the new value.
   */
  private void clearLocation(Path path, Draft.Location location) {
    if (location instanceof Draft.Key key) {
      removeKey(path, key);
      return;
    }
    clearContainers(path, location, _ -> true);
  }

  /** Clears the containers of a list element that have the given types, except the register. */
  private void clearContainers(Path path, Draft.Location location, Predicate<ContainerType> types) {
    for (Draft draft : List.copyOf(location.candidates)) {
      if (draft.type != ContainerType.REGISTER && types.test(draft.type)) {
        block.emit(path, Op.plain(OpKind.CLEAR, draft.ref));
        location.candidates.remove(draft);
      }
    }
  }

  void removeKey(Path path, Draft.Key key) {
    if (!key.isEmpty()) {
      block.emit(path, Op.value(OpKind.REMOVE, key.map.ref, Value.of(key.key)));
      key.candidates.clear();
      key.hasDecimalIncrements = false;
    }
  }

  void fill(Path path, Draft draft, Value value) {
    if (draft instanceof Draft.OfMap map) {
      for (Map.Entry<String, Value> entry : ((Value.MapValue) value).entries().entrySet()) {
        write(path, block.key(path, map, entry.getKey()), entry.getValue());
      }
    } else if (draft instanceof Draft.OfList list) {
      insert(path, list, 0, ((Value.ListValue) value).values(), Op::insert);
    }
  }

  void insert(Path path, Draft.OfList list, int index, List<Value> values, Insertion insertion) {
    if (values.isEmpty()) {
      return;
    }
    if (block.maySplit && values.size() > Block.OPS_MAX) {
      for (int from = 0; from < values.size(); from += SnapshotWriter.ELEMENTS_MAX) {
        int to = Math.min(values.size(), from + SnapshotWriter.ELEMENTS_MAX);
        insert(path, list, index + from, values.subList(from, to), insertion);
      }
      return;
    }
    List<Value> plain = new ArrayList<>(values.size());
    for (Value value : values) {
      plain.add(isContainer(value) ? Value.NULL : block.normalize(path, value));
    }
    block.requireOneRun(path, plain.size());
    block.deleteLosingElements(path, list);
    int location = list.position(index);
    int first = block.emit(path, insertion.of(list.ref, location, plain));
    list.insert(location, first, plain);
    for (int i = 0; i < values.size(); i++) {
      if (isContainer(values.get(i))) {
        write(path, list.element(index + i), values.get(i));
      }
    }
  }

  /** Implements {@link DocumentEditor#padLists}. */
  boolean padLists(Path path, int nullsMax) {
    boolean isElement = false;
    for (int i = 0; i < path.steps().size(); i++) {
      OptionalInt index = Node.OfList.index(path.steps().get(i));
      isElement = false;
      if (index.isPresent()
          && visibleAt(new Path(path.steps().subList(0, i))).orElse(null)
              instanceof Draft.OfList list) {
        isElement = true;
        int gap = index.getAsInt() - list.size();
        if (gap > nullsMax) {
          throw block.fail(
              path,
              "index "
                  + index.getAsInt()
                  + " would pad the list with "
                  + gap
                  + " nulls, but the limit is "
                  + nullsMax
                  + "; append the value, or use an object instead of the list");
        }
        insert(
            path,
            list,
            list.size(),
            Collections.nCopies(Math.max(0, gap + 1), Value.NULL),
            Op::insert);
      }
    }
    return isElement;
  }

  private Optional<Draft> visibleAt(Path path) {
    return path.isRoot()
        ? Optional.of(block.root)
        : block.resolveExisting(path).flatMap(place -> Optional.ofNullable(place.winner()));
  }

  private boolean isContainer(Value value) {
    ContainerType type = block.type(value);
    return type == ContainerType.LIST || type == ContainerType.MAP;
  }

  void delete(Path path, Draft.OfList list, int index, int count) {
    int last = list.position(index + count - 1);
    if (count <= Block.OPS_MAX && last - list.position(index) == count - 1) {
      block.emit(path, Op.delete(OpKind.DELETE, list.ref, last - count + 1, count));
      list.delete(last - count + 1, count);
    } else {
      for (int i = index + count - 1; i >= index; i--) {
        delete(path, list, i, 1);
      }
    }
  }
}
