package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.Name;
import dev.pleach.crdt.OpWriter.Target;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Performs the three-way merge of {@link Reversible#undo}, which applies the changes from the state
 * {@code after} a step back to the state {@code before} it to the {@code current} state. All later
 * changes by other authors take precedence.
 */
@SuppressWarnings("ReferenceEquality") // snapshots share unchanged nodes
final class Undo extends Redo {
  private final Since since;

  Undo(OpWriter out, Since since) {
    // A text is restored as a string. Restored characters would otherwise be merged with those that
    // another undo restores, or with the originals if a concurrent edit overrides the delete.
    super(out, new NodeCopy(out, true, (op, number) -> since.copy(op, number.write())));
    this.since = since;
  }

  @Override
  boolean yields() {
    return true;
  }

  @Override
  void document(DocumentSnapshot after, DocumentSnapshot before, DocumentSnapshot now) {
    if (after.exists() != now.exists()) {
      return;
    }
    if (!after.exists()) {
      if (before.exists()) {
        copy.ofDeleted().fill(out.root(), before.root());
      }
    } else if (before.exists()) {
      place(new Place(type -> out.root(), List.of(now.root()), false), after.root(), before.root());
    } else if (isSame(after.root(), now.root()) && now.conflicts().isEmpty()) {
      out.root().plain(OpKind.CLEAR);
    }
  }

  @Override
  void map(Target map, Node.OfMap after, Node.OfMap before, Node.OfMap now) {
    before
        .slots()
        .forEach(
            (key, slot) -> {
              Node.Slot left = after.slots().get(key);
              place(key(map, now, key), left == null ? null : left.shown(), slot.shown());
            });
    Target emptied = before.slots().isEmpty() ? map.after(() -> map.plain(OpKind.MAKE)) : map;
    after
        .slots()
        .forEach(
            (key, slot) -> {
              if (!before.slots().containsKey(key) && now.slots().containsKey(key)) {
                Runnable remove = () -> emptied.value(OpKind.REMOVE, Value.of(key));
                takeOut(key(map, now, key), slot.shown(), remove);
              }
            });
  }

  /**
   * Removes a key that the step created. If the key has changed since, removes only what the step
   * added to it.
   */
  private void takeOut(Place place, Node after, Runnable remove) {
    Node now = place.nodes().get(0);
    if (isUntouched(after, now)) {
      rival(place).ifPresentOrElse(other -> replace(place, other), remove);
    } else if (after instanceof Node.OfNumber number ? number.write() == 0 : hasParts(after)) {
      within(place, after, Node.empty(after.type()), now);
    }
  }

  @Override
  void place(Place place, @Nullable Node after, Node before) {
    if (after == before) {
      return;
    }
    Node now = place.nodes().isEmpty() ? null : place.nodes().get(0);
    if (now == null) {
      if (after == null) {
        replace(place, before);
      }
    } else if (after == null) {
      // If the value equals the old one, another author who had also removed it has already
      // restored it.
      if (hasParts(before) && before.type() == now.type() && !isSame(before, now)) {
        within(place, Node.empty(before.type()), before, now);
      }
    } else if (isEdited(place, before, after) && !hasWon(before, after, now)) {
      within(place, after, before, now);
    } else if (before.type() != after.type() || !isSame(before, after)) {
      putBack(place, after, before, now);
    }
  }

  private static boolean hasParts(Node node) {
    return node.type() != ContainerType.REGISTER && node.type() != ContainerType.NUMBER;
  }

  /** Returns true if the step edited the existing value instead of replacing it. */
  private static boolean isEdited(Place place, Node before, Node after) {
    if (after instanceof Node.OfNumber number) {
      // A list element stores its number as a plain value until the first increment.
      return before instanceof Node.OfNumber old
          ? old.write() == number.write()
          : place.isElement() && isPlainNumber(before);
    }
    if (before instanceof Node.OfRegister old && after instanceof Node.OfRegister string) {
      return string.text().isPresent() && old.writtenBy() == string.writtenBy();
    }
    // Typing into an empty string converts the string to a text.
    return before.type() == after.type()
        || (after instanceof Node.OfText && before.value().equals(Value.of("")));
  }

  /**
   * Returns true if the step wrote an array that won against a concurrent array, which an in-place
   * edit would discard.
   */
  private static boolean hasWon(Node before, Node after, Node now) {
    return before instanceof Node.OfList old
        && after instanceof Node.OfList list
        && !now.losers().isEmpty()
        && Arrays.stream(ListRedo.same(list, old)).allMatch(index -> index < 0);
  }

  private void putBack(Place place, Node after, Node before, Node now) {
    if (isUntouched(after, now)) {
      replace(place, rival(place).orElse(before));
    } else if (before instanceof Node.OfNumber old && isSameSum(after, now)) {
      BigDecimal withTheirs = exact(old).add(exact(now)).subtract(exact(after));
      replace(place, new Node.OfNumber(List.of(withTheirs), old.write()));
    }
  }

  private boolean isUntouched(Node after, Node now) {
    if (now instanceof Node.OfRegister value && value.writtenBy() >= 0) {
      return isSame(after, now) && !since.isOfOthers(value.writtenBy());
    }
    return isSame(after, now);
  }

  /**
   * Returns true if the number has not been set since the step. Other authors may have incremented
   * it.
   */
  private boolean isSameSum(Node after, Node now) {
    return after instanceof Node.OfNumber left
        && now instanceof Node.OfNumber number
        && since.original(left.write()) == since.original(number.write());
  }

  /**
   * Returns the value that would be visible without the winning write. The register of a list
   * element is ignored.
   */
  private static Optional<Node> rival(Place place) {
    return Stream.<Node>concat(
            place.nodes().get(0).losers().stream(),
            place.isElement() ? Stream.empty() : place.nodes().stream().skip(1))
        .findFirst();
  }

  private void within(Place place, Node after, Node before, Node now) {
    if (after.value() instanceof Value.Text) {
      letters(place, after, before, now);
    } else if (after instanceof Node.OfNumber || after instanceof Node.OfCounter) {
      subtract(place, after, before, now);
    } else if (after.type() == now.type()) {
      content(place.target(now.type()), after, before, now);
    } else if (isSame(after, now) && !isSame(after, before)) {
      replace(place, before);
    }
  }

  private void subtract(Place place, Node after, Node before, Node now) {
    boolean isCounter = after instanceof Node.OfCounter && now instanceof Node.OfCounter;
    if (exact(before).compareTo(exact(after)) == 0) {
      return;
    }
    if (isCounter || isSameSum(after, now)) {
      // A restored number has the rounded value that was visible.
      BigDecimal from = exact(isSame(after, now) ? now : after);
      NodeCopy.add(place.target(now.type()), exact(before).subtract(from), isCounter);
    } else if (isUntouched(after, now)) {
      replace(place, before);
    }
  }

  private void letters(Place place, Node after, Node before, Node now) {
    if (isSame(after, before) || !(now.value() instanceof Value.Text)) {
      return;
    }
    Target text = place.target(now.type());
    if (now instanceof Node.OfRegister string) {
      if (since.isOfOthers(string.writtenBy())) {
        return;
      }
      text = text.child(() -> Name.of(string.writtenBy()), ContainerType.TEXT);
    }
    new TextUndo(since, after, before, now).write(text);
  }

  /** Matches list elements by identity, and restored elements by content. */
  @Override
  int[] found(Node.OfList after, Node.OfList now) {
    int[] partners = ListRedo.same(after, now);
    int[] missing = ListRedo.single(partners);
    int[] putBack =
        Arrays.stream(ListRedo.single(Alignment.inverse(partners, now.slots().size())))
            .filter(index -> !since.isOfOthers(now.id(index)))
            .toArray();
    int[] alike = ListRedo.byLikeness(nodes(after, missing), nodes(now, putBack));
    for (int i = 0; i < missing.length; i++) {
      partners[missing[i]] = alike[i] < 0 ? -1 : putBack[alike[i]];
    }
    return partners;
  }

  private static List<Node> nodes(Node.OfList list, int[] indexes) {
    return Arrays.stream(indexes).mapToObj(index -> list.slots().get(index).shown()).toList();
  }
}
