package dev.pleach.replica.internal.feature.purge;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.Events;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Presents the events of a document with the same numbers, but at another version: up to some
 * heads, or with the skipped events taking effect. A later event is presented as skipped and empty.
 * Not thread-safe.
 */
final class EventVersion implements Events<Payload> {
  /** The estimated memory of the payloads that are merged in one step, in bytes. */
  private static final int STEP_WEIGHT_MAX = 2 << 20;

  private static final int EVENT_WEIGHT = 1_024;

  private final Events<Payload> all;
  private final boolean ignoresSkips;

  /** The events that are not part of the version. */
  private final BitSet later;

  /** The payloads of the current step. Reading a released payload again is expensive. */
  private final List<Payload> step = new ArrayList<>();

  private int size;

  private EventVersion(Events<Payload> all, boolean ignoresSkips, BitSet later) {
    this.later = later;
    this.all = all;
    this.ignoresSkips = ignoresSkips;
  }

  /**
   * Returns the version that consists of some heads and their ancestors. Unknown heads are ignored.
   */
  static EventVersion at(Events<Payload> all, List<Cid> heads) {
    BitSet later = new BitSet();
    later.set(0, all.size());
    heads.forEach(head -> all.find(head).ifPresent(later::clear));
    for (int event = all.size() - 1; event >= 0; event--) {
      for (int i = 0; !later.get(event) && i < all.parentCount(event); i++) {
        later.clear(all.parent(event, i));
      }
    }
    return new EventVersion(all, false, later);
  }

  /** Returns the version in which the skipped events take effect. */
  static EventVersion withoutSkips(Events<Payload> all) {
    return new EventVersion(all, true, new BitSet());
  }

  /**
   * Returns this version plus the events that are concurrent with one of its heads, or empty if
   * there are no such events.
   */
  Optional<EventVersion> withConcurrentEvents(List<Cid> heads) {
    BitSet descendants = new BitSet();
    descendants.or(later);
    for (Cid head : heads) {
      OptionalInt found = all.find(head);
      later.stream()
          .filter(event -> found.isPresent() && !all.isAncestor(found.getAsInt(), event))
          .forEach(descendants::clear);
    }
    return descendants.cardinality() == later.cardinality()
        ? Optional.empty()
        : Optional.of(new EventVersion(all, false, descendants));
  }

  /** Merges the version. */
  DocumentState merge(ContainerType rootType) {
    DocumentCrdt crdt = new DocumentCrdt(rootType);
    DocumentState state = crdt.empty();
    while (size < all.size()) {
      int from = size;
      step.clear();
      for (long weight = 0; size < all.size() && weight < STEP_WEIGHT_MAX; size++) {
        step.add(read(size));
        weight += EVENT_WEIGHT + 4L * step.get(step.size() - 1).bytes().length;
      }
      state = crdt.advance(state, this, from);
    }
    return state;
  }

  private Payload read(int event) {
    return later.get(event) ? Payload.EMPTY : all.op(event);
  }

  /** Returns the events that the merged version excludes. */
  BitSet laterEvents() {
    return later;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public Payload op(int event) {
    int index = event - (size - step.size());
    if (index >= 0) {
      return step.get(index);
    }
    return read(event);
  }

  @Override
  public boolean counts(int event) {
    return !later.get(event) && (ignoresSkips || all.counts(event));
  }

  @Override
  public OptionalInt find(Cid id) {
    OptionalInt found = all.find(id);
    return found.isPresent() && found.getAsInt() < size ? found : OptionalInt.empty();
  }

  @Override
  public int opCount(int event) {
    return all.opCount(event);
  }

  @Override
  public Cid id(int event) {
    return all.id(event);
  }

  @Override
  public AuthorId author(int event) {
    return all.author(event);
  }

  @Override
  public long lamport(int event) {
    return all.lamport(event);
  }

  @Override
  public int parentCount(int event) {
    return all.parentCount(event);
  }

  @Override
  public int parent(int event, int index) {
    return all.parent(event, index);
  }

  @Override
  public boolean isAncestor(int ancestor, int event) {
    return all.isAncestor(ancestor, event);
  }

  @Override
  public int chain(int event) {
    return all.chain(event);
  }

  @Override
  public int chainPosition(int event) {
    return all.chainPosition(event);
  }

  @Override
  public int known(int event, int chain) {
    return all.known(event, chain);
  }

  @Override
  public int compare(int event, int op, int otherEvent, int otherOp) {
    return all.compare(event, op, otherEvent, otherOp);
  }
}
