package dev.pleach.test.model;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Conflict;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Watch;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Registers a conflict handler for the field that most writes set, and checks its effect. */
final class ConflictHandlers {
  private static final String FIELD = "rank";

  private ConflictHandlers() {}

  /** Replaces the handlers of a device, because a handler ends when its collection is removed. */
  static void register(Peer peer) {
    peer.conflictHandlers.forEach(Watch::close);
    peer.conflictHandlers.clear();
    Database database = peer.database();
    for (String name : database.localCollections()) {
      peer.conflictHandlers.add(
          database.resolveConflicts(name, FIELD, List.of(0, 1, 2), ConflictHandlers::merge));
    }
  }

  /** Prefers a changed value to the base, and otherwise the greater value. */
  private static Value merge(Optional<Value> base, Value ours, Value theirs) {
    return Stream.of(ours, theirs)
        .filter(value -> !base.equals(Optional.of(value)))
        .max(Sort.ofValues())
        .orElse(ours);
  }

  /** Checks a device that has no schema, because a schema may refuse the result of a handler. */
  static void check(Run run, Peer peer) {
    register(peer);
    run.network.settle();
    for (String name : peer.database().localCollections()) {
      List<Conflict> conflicts =
          peer.database()
              .collection(name)
              .conflicts(Filter.all())
              .filter(conflict -> conflict.path().equals(FIELD))
              .toList();
      run.check(
          conflicts.isEmpty(),
          Invariant.CONFLICTS_RESOLVED,
          () -> peer + " still has " + conflicts);
    }
  }
}
