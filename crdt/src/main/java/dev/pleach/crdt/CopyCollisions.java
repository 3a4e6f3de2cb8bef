package dev.pleach.crdt;

import dev.pleach.dag.Digest;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Finds the results of concurrent {@linkplain CopyMarker copies} that no merge can correct. Each
 * copy has its own list elements and strings, so an edit of a skipped copy cannot reach the others.
 */
final class CopyCollisions {
  private static final List<Integer> TARGETS_ELEMENTS =
      List.of(OpKind.SET_AT, OpKind.MOVE, OpKind.DELETE, OpKind.DELETE_BACKWARD, OpKind.MARK);

  private final Events<?> events;
  private final Map<Integer, CopyMarker> inEffect;
  private final BitSet duplicates;

  CopyCollisions(Events<?> events, Map<Integer, CopyMarker> copies, BitSet duplicates) {
    this.events = events;
    this.inEffect = new HashMap<>(copies);
    this.inEffect.keySet().removeIf(duplicates::get);
    this.duplicates = duplicates;
  }

  /** Returns true if there is a collision that no later edit of a user follows. */
  boolean hasUnansweredCollision() {
    for (int copy : inEffect.keySet()) {
      for (int other = 0; other < events.size(); other++) {
        if (other != copy && collides(copy, other) && !isAnswered(copy, other)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean collides(int copy, int other) {
    List<Long> sources = Objects.requireNonNull(inEffect.get(copy)).sources();
    CopyMarker second = inEffect.get(other);
    if (second != null && !Collections.disjoint(sources, second.sources())) {
      return true;
    }
    return !events.isAncestor(copy, other)
        && !duplicates.get(other)
        && IntStream.range(0, other)
            .filter(duplicates::get)
            .anyMatch(skipped -> events.isAncestor(skipped, other) && editsInside(other, skipped));
  }

  private boolean editsInside(int event, int skipped) {
    Optional<Digest> block = Optional.of(events.id(skipped).digest());
    for (Op op : opsOf(event)) {
      for (ContainerRef at = op.container(); at.parent().isPresent(); at = at.parent().get()) {
        if (at.element().flatMap(OpRef::block).equals(block)) {
          return true;
        }
      }
      // The position of an op other than an insertion may denote an element of the copy.
      if (TARGETS_ELEMENTS.contains(op.kind())
          && opsOf(skipped).stream().anyMatch(one -> one.container().equals(op.container()))) {
        return true;
      }
    }
    return false;
  }

  private List<Op> opsOf(int event) {
    return events.counts(event) && events.op(event) instanceof Payload payload
        ? payload.ops()
        : List.of();
  }

  private boolean isAnswered(int copy, int other) {
    return IntStream.range(Math.max(copy, other) + 1, events.size())
        .filter(later -> events.counts(later) && !inEffect.containsKey(later))
        .anyMatch(later -> events.isAncestor(copy, later) && events.isAncestor(other, later));
  }
}
