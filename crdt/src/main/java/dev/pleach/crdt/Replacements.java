package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.ListEntry;
import dev.pleach.crdt.internal.graph.Causality;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The ops of {@link OtherEdits} that have set, cleared or removed one value or a value around it.
 * Immutable.
 */
final class Replacements {
  private final OtherEdits others;

  /** The location has one address for each copy of its list element. */
  private final List<EditIndex.Address> addresses;

  private final List<Long> ops;
  private final boolean isInCopiedElement;

  /** The addresses of the list if the location is an element. */
  private final List<EditIndex.Address> list;

  private Replacements(
      OtherEdits others,
      List<EditIndex.Address> addresses,
      List<Long> inherited,
      boolean isInCopiedElement,
      List<EditIndex.Address> list) {
    this.others = others;
    this.addresses = addresses;
    this.isInCopiedElement = isInCopiedElement;
    this.list = list;
    ops = new ArrayList<>(inherited);
    for (EditIndex.Address address : addresses) {
      for (long op : others.index.replacements(address, others.from)) {
        if (others.isUnseen(op) && others.causality.clearTakesEffect(op)) {
          ops.add(op);
        }
      }
    }
  }

  static Replacements ofRoot(OtherEdits others) {
    return new Replacements(
        others, List.of(new EditIndex.Address(0, List.of())), List.of(), false, List.of());
  }

  /** Descends to a map key or a tree node. */
  Replacements child(String key) {
    return new Replacements(
        others,
        addresses.stream().map(address -> address.child(key)).toList(),
        ops,
        isInCopiedElement,
        List.of());
  }

  /** Descends to a list element. */
  Replacements element(ListEntry element) {
    List<EditIndex.Address> all =
        Stream.concat(
                Stream.of(element.fingerprint()),
                others.copiesOf(element).stream().map(others.causality::fingerprint))
            .map(one -> new EditIndex.Address(one, List.of()))
            .toList();
    return new Replacements(others, all, List.of(), all.size() > 1, addresses);
  }

  Replacements withoutPreserved() {
    Replacements rest = new Replacements(others, addresses, ops, isInCopiedElement, list);
    rest.ops.removeIf(others::isPreserved);
    return rest;
  }

  private Stream<Long> preserved() {
    return ops.stream().filter(op -> others.pairOf(Causality.event(op)) == 0);
  }

  boolean anyPreserved() {
    return !ops.isEmpty() && preserved().findAny().isPresent();
  }

  /**
   * Returns true if a preserved edit has replaced the result of an op. The argument -1 stands for a
   * step without content ops.
   */
  boolean overwrite(long op) {
    return !ops.isEmpty()
        && preserved().anyMatch(later -> others.causality.isPast(op < 0 ? others.end : op, later));
  }

  /** Works like {@link #overwrite}, but ignores the ops of reverts. */
  boolean overwriteByEdit(long op) {
    return !ops.isEmpty()
        && preserved()
            .anyMatch(later -> !others.isRevert(later) && others.causality.isPast(op, later));
  }

  boolean isInCopiedElement() {
    return isInCopiedElement;
  }

  /** Returns true if a revert has written the value again. */
  boolean isCopied() {
    return isInCopiedElement || ops.stream().anyMatch(others::isRevert);
  }

  /**
   * Returns true if the value may stem from an edit that does not show as preserved: a revert has
   * left a replacement in place, or an op that names only a position has set some element of the
   * list.
   */
  boolean mayHideWrite() {
    Set<Integer> pairs = new HashSet<>();
    ops.forEach(op -> pairs.add(others.pairOf(Causality.event(op))));
    return pairs.stream().anyMatch(pair -> pair < 0 && !pairs.contains(-pair))
        || list.stream()
            .flatMap(address -> others.index.elementSets(address, others.from).stream())
            .anyMatch(others::isPreserved);
  }
}
