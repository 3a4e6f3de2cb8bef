package dev.pleach.replica.internal.ledger;

import dev.pleach.dag.Digest;
import dev.pleach.port.Store;
import dev.pleach.replica.RoomUsage;
import dev.pleach.replica.internal.turns.BackgroundJob;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Creates the jobs that select and delete attachments. The garbage collector runs a step of such a
 * job only while the reference counts are up to date. Must be used only on the engine thread.
 */
final class Sweeps {
  /** The uptime for which an unreferenced set is retained. */
  private static final Duration GRACE = Duration.ofDays(1);

  /**
   * The divisor for the fraction of the limit that is freed at once, so that the store is not
   * compacted for each set.
   */
  private static final int SPARE_PART = 10;

  private static final int SETS_PER_STEP = 1_024;

  private record Used(long place, Digest id) {}

  private final Store store;
  private final Ledger ledger;
  private final Members members;
  private final Set<Hold> holds;
  private final OptionalLong limit;

  Sweeps(Store store, Ledger ledger, Members members, Set<Hold> holds, OptionalLong limit) {
    this.store = store;
    this.ledger = ledger;
    this.members = members;
    this.holds = holds;
    this.limit = limit;
  }

  private BackgroundJob visiting(BiConsumer<Digest, SetRow> visitor) {
    return BackgroundJob.scanning(
        from -> {
          List<Ledger.Row> rows = ledger.page(Ledger.SETS, Ledger.ANY, from, SETS_PER_STEP);
          rows.forEach(row -> visitor.accept(Digest.of(row.key()), SetRow.read(row.value())));
          return rows.size() < SETS_PER_STEP
              ? Optional.empty()
              : Optional.of(rows.get(rows.size() - 1).next());
        });
  }

  /**
   * Returns a job that deletes sets. The condition is checked again for each set just before its
   * deletion.
   */
  private BackgroundJob deleting(Deque<Digest> ids, Predicate<Digest> stillGoes) {
    return () -> {
      Optional.ofNullable(ids.peekFirst())
          .filter(id -> !(isBegun(id) || stillGoes.test(id)) || deleteSome(id))
          .ifPresent(id -> ids.removeFirst());
      return !ids.isEmpty();
    };
  }

  private boolean isBegun(Digest id) {
    return ledger.find(id).filter(set -> set.isAny(SetRow.GOING)).isPresent();
  }

  /** Deletes some chunks of a set, and returns true if none is left. */
  boolean deleteSome(Digest id) {
    try {
      return members.deleteSome(id);
    } finally {
      holds.stream().filter(hold -> hold.id.equals(id)).forEach(hold -> hold.isBroken = true);
    }
  }

  /**
   * Returns a job that deletes unreferenced sets.
   *
   * @param isAsked true to skip the grace period for sets whose documents have all been removed
   *     from the store
   */
  BackgroundJob unnamed(boolean isAsked) {
    Deque<Digest> ids = new ArrayDeque<>();
    return BackgroundJob.inOrder(
        List.of(
            visiting(
                (id, set) -> {
                  if (goes(set, isAsked)) {
                    ids.add(id);
                  }
                }),
            deleting(ids, id -> ledger.find(id).filter(set -> goes(set, isAsked)).isPresent())));
  }

  private boolean goes(SetRow set, boolean isAsked) {
    if (set.isAny(SetRow.GOING) || set.isAny(SetRow.ERASED) && set.bytes > 0) {
      return true;
    }
    boolean wasNamed = set.isAny(SetRow.NAMED);
    if (set.unnamedBytes() == 0 || set.isAny(SetRow.OWN) && !wasNamed) {
      return false;
    }
    boolean isTime =
        isAsked && wasNamed && set.documents == 0
            || ledger.nowMillis() - set.idleSinceMillis >= GRACE.toMillis();
    return isTime && !(set.isAny(SetRow.ADOPTED) && ledger.hasAny(Namers.UNREAD));
  }

  /**
   * Returns the used bytes. Data that is deleted but not yet compacted is excluded, because it
   * would otherwise cause everything else to be evicted.
   */
  private long taken() {
    return Math.max(store.liveBytes().orElse(0), ledger.totals().bytes());
  }

  boolean hasRoomFor(long bytes) {
    return limit.isEmpty() || taken() + bytes <= limit.getAsLong() - limit.getAsLong() / SPARE_PART;
  }

  /** Returns true if the limit is exceeded and some sets can be evicted. */
  boolean isCrowded() {
    return limit.isPresent() && ledger.totals().fetchedBytes() > 0 && taken() > limit.getAsLong();
  }

  /**
   * Returns a job that evicts sets that other devices also have, until enough disk space is free.
   */
  BackgroundJob makingRoom() {
    List<Used> found = new ArrayList<>();
    Deque<Digest> ids = new ArrayDeque<>();
    BackgroundJob deleting = deleting(ids, this::makesWay);
    return BackgroundJob.inOrder(
        List.of(
            visiting(
                (id, set) -> {
                  if (set.fetchedBytes() > 0) {
                    found.add(new Used(set.used, id));
                  }
                }),
            () -> {
              found.sort(Comparator.comparingLong(Used::place));
              found.forEach(one -> ids.add(one.id()));
              return false;
            },
            () -> deleting.step() && (isBegun(ids.element()) || !hasRoomFor(0))));
  }

  private boolean makesWay(Digest id) {
    return holds.stream().noneMatch(hold -> hold.id.equals(id) && !hold.isLeft())
        && ledger.find(id).filter(set -> set.fetchedBytes() > 0).isPresent();
  }

  RoomUsage usage() {
    Ledger.Totals totals = ledger.totals();
    boolean isOver = limit.isPresent() && taken() - totals.fetchedBytes() > limit.getAsLong();
    return new RoomUsage(store.bytes(), totals.bytes(), totals.unnamedBytes(), limit, isOver);
  }
}
