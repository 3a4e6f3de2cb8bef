package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Numbers;
import dev.pleach.dag.Value;
import java.math.BigDecimal;

/** Writes the ops that increment one number, based on its current value. */
final class NumberEdit {
  private final BlockDraft block;
  private final Path path;

  NumberEdit(BlockDraft block, Path path) {
    this.block = block;
    this.path = path;
  }

  /** Adds to the number at the path if there is a number, and otherwise to a counter. */
  void addToCounter(Value delta) {
    Draft visible = block.find(path).orElse(null);
    if (visible != null
        && visible.type != ContainerType.COUNTER
        && Decimals.isNumber(visible.read())) {
      increment(delta);
    } else {
      block.addToCounter(path, delta);
    }
  }

  void increment(Value delta) {
    if (!Decimals.isNumber(block.normalize(path, delta))) {
      throw block.fail(path, "the increment is not a number");
    }
    if (path.isRoot()) {
      if (Decimals.isDecimal(delta)) {
        throw block.fail(path, "a decimal cannot be added to the root; use a field of a map");
      }
      block.requireType(path, block.root, ContainerType.NUMBER);
      block.emit(path, Op.value(OpKind.ADD, block.root.ref, Numbers.normalize(delta)));
      ((Draft.OfLeaf) block.root).add(delta);
      return;
    }
    Draft.Location place = block.resolve(path);

    Draft visible = place.winner();
    if (Decimals.isDecimal(delta)
        || (visible instanceof Draft.OfLeaf leaf && Decimals.isDecimal(leaf.value))) {
      addDecimal(place, Decimals.toOperand(Numbers.normalize(delta)).orElseThrow());
      return;
    }
    if (visible != null
        && visible.type == ContainerType.COUNTER
        && delta instanceof Value.Int integer) {
      block.addToCounter(path, integer);
      return;
    }
    if (visible != null && visible.type != ContainerType.NUMBER) {
      convertToNumber(place, visible);
    }
    ContainerRef ref = block.ref(path, place, ContainerType.NUMBER);
    block.emit(path, Op.value(OpKind.ADD, ref, Numbers.normalize(delta)));
    BigDecimal exact = Numbers.exact(delta).orElseThrow();
    BigDecimal before = visible instanceof Draft.OfLeaf leaf ? leaf.number() : BigDecimal.ZERO;
    place.setWinner(
        new Draft.OfLeaf(ContainerType.NUMBER, ref, Numbers.toValue(before.add(exact))));
  }

  private void addDecimal(Draft.Location place, BigDecimal delta) {
    Draft visible = place.winner();
    BigDecimal sum = delta;
    if (visible instanceof Draft.OfLeaf leaf && Decimals.isNumber(leaf.value)) {
      sum = Decimals.toOperand(leaf.value).orElseThrow().add(delta);
    } else if (visible != null) {
      throw block.fail(path, "a " + visible.type + " cannot be incremented");
    }
    ContainerType type = visible == null ? ContainerType.NUMBER : visible.type;
    ContainerRef base = block.ref(path, place, type);
    block.emit(path, Op.value(OpKind.ADD, base.decimalIncrements(), Decimals.toValue(delta)));
    place.setWinner(new Draft.OfLeaf(type, base, Decimals.toValue(sum)));
    place.hasDecimalIncrements = true;
  }

  /**
   * Converts a register to a number container. A list element stores its number as a plain value
   * until the first increment.
   */
  private void convertToNumber(Draft.Location place, Draft visible) {
    if (visible.type == ContainerType.COUNTER) {
      throw block.fail(
          path,
          "a COUNTER cannot be incremented by a float: add an integer, or set the field to the sum");
    }
    if (!(visible instanceof Draft.OfLeaf leaf)
        || visible.type != ContainerType.REGISTER
        || Numbers.exact(leaf.value).isEmpty()) {
      throw block.fail(path, "a " + visible.type + " cannot be incremented");
    }
    ContainerRef number = block.ref(path, place, ContainerType.NUMBER);
    if (place instanceof Draft.Element) {
      block.clearRegister(path, place);
    }
    block.emit(path, Op.value(OpKind.SET, number, leaf.value));
  }
}
