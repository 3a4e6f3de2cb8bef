package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.internal.lane.Sequentially;
import dev.pleach.docdb.internal.store.CollectionPatterns;
import dev.pleach.docdb.internal.store.Records;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import dev.pleach.replica.Replica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores which collections of a database this device syncs automatically, has evicted, and has
 * requested. The selection is in memory and in {@link Records}. Changes happen on the engine
 * thread, which writes them in order. Any thread may read.
 */
final class Choices {
  private static final Logger LOG = LoggerFactory.getLogger(Choices.class);

  private final Replica replica;
  private final DatabaseId database;
  private final Predicate<String> program;
  private final Set<String> dropped = ConcurrentHashMap.newKeySet();

  /**
   * The collections that startup joins regardless of the patterns. The value is true if the initial
   * sync has finished.
   */
  private final Map<String, Boolean> asked = new ConcurrentHashMap<>();

  private volatile CollectionPatterns patterns;

  /**
   * Loads the stored selection.
   *
   * @param program returns true for the collections that the application wants to sync
   */
  Choices(Replica replica, StateStore states, DatabaseId database, Predicate<String> program) {
    this.replica = replica;
    this.database = database;
    this.program = program;
    patterns = Records.kept(Records.kept(database), states.get(Records.kept(database)));
    dropped.addAll(Records.dropped(states, database));
    asked.putAll(Records.asked(states, database));
  }

  CollectionPatterns patterns() {
    return patterns;
  }

  boolean isKept(String name) {
    try {
      return patterns.matches(name) && program.test(name);
    } catch (
        RuntimeException
            e) { // Any writer can list a name, and a name must not be able to prevent startup.
      LOG.error(
          "the application's collection filter failed for '{}', so that collection is not"
              + " synced automatically",
          name,
          e);
      return false;
    }
  }

  boolean isDropped(String name) {
    return dropped.contains(name);
  }

  boolean isArriving(String name) {
    return !asked.getOrDefault(name, true);
  }

  List<String> asked() {
    return List.copyOf(asked.keySet());
  }

  /**
   * Sets the sync patterns.
   *
   * @param here the local collections, which stay local even if they match no pattern
   */
  CompletionStage<Void> keep(CollectionPatterns wanted, Collection<String> here) {
    patterns = wanted;
    return Sequentially.run(
            here.stream().filter(name -> !wanted.matches(name)).toList(),
            name -> asked.containsKey(name) || !here.contains(name) ? done() : ask(name, true))
        .thenCompose(noted -> replica.putState(Records.kept(database, patterns)));
  }

  /**
   * Records that a collection is local from now on. Call this method before the scope is joined.
   */
  CompletionStage<Void> comes(String name, boolean isArriving) {
    boolean isFound = patterns.matches(name) || asked.containsKey(name);
    CompletionStage<Void> noted = isArriving || !isFound ? ask(name, !isArriving) : done();
    CompletionStage<Void> undropped = undrop(name);
    return noted.thenCompose(done -> undropped);
  }

  CompletionStage<Void> undrop(String name) {
    return dropped.remove(name) ? replica.putState(Records.notDropped(database, name)) : done();
  }

  CompletionStage<Void> arrived(String name) {
    return isArriving(name) ? ask(name, true) : done();
  }

  private CompletionStage<Void> ask(String name, boolean hasArrived) {
    asked.put(name, hasArrived);
    return replica.putState(Records.asked(database, name, hasArrived));
  }

  /**
   * Records that a collection must not be rejoined automatically. Call this method before the scope
   * is left.
   */
  CompletionStage<Void> drop(String name) {
    return isKept(name) && dropped.add(name)
        ? replica.putState(Records.dropped(database, name))
        : done();
  }

  /** Records that a collection is no longer local. Call this method after the scope is left. */
  CompletionStage<Void> went(String name) {
    return asked.remove(name) == null ? done() : replica.putState(Records.notAsked(database, name));
  }

  /** Deletes all records about individual collections. */
  CompletionStage<Void> forget() {
    List<StateRecord> gone = new ArrayList<>();
    dropped.forEach(name -> gone.add(Records.notDropped(database, name)));
    asked.keySet().forEach(name -> gone.add(Records.notAsked(database, name)));
    return Sequentially.run(gone, replica::putState);
  }

  private static CompletionStage<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
