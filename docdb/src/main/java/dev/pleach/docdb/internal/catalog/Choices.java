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
 * What this device has chosen about the collections of a database, in memory and in {@link
 * Records}: which it keeps, which it has dropped, which it has asked for. Changed on the engine's
 * lane, which writes in the order of the changes; read by any thread.
 */
final class Choices {
  private static final Logger LOG = LoggerFactory.getLogger(Choices.class);

  private final Replica replica;
  private final DatabaseId database;
  private final Predicate<String> program;
  private final Set<String> dropped = ConcurrentHashMap.newKeySet();

  /** Those that a start finds without the patterns, each with whether it has arrived. */
  private final Map<String, Boolean> asked = new ConcurrentHashMap<>();

  private volatile CollectionPatterns patterns;

  /**
   * Reads what was chosen before.
   *
   * @param program which collections the program keeps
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
    } catch (RuntimeException e) { // names are anybody's to write, and must not stop a start
      LOG.error("the program does not say whether it keeps '{}', so it does not", name, e);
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
   * Sets the patterns.
   *
   * @param here those that stay, whether they match or not
   */
  CompletionStage<Void> keep(CollectionPatterns wanted, Collection<String> here) {
    patterns = wanted;
    return Sequentially.run(
            here.stream().filter(name -> !wanted.matches(name)).toList(),
            name -> asked.containsKey(name) || !here.contains(name) ? done() : ask(name, true))
        .thenCompose(noted -> replica.putState(Records.kept(database, patterns)));
  }

  /** Notes, before its scope is joined, that a collection is here from now on. */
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

  /** Notes, before its scope is left, that a collection is not to come back by itself. */
  CompletionStage<Void> drop(String name) {
    return isKept(name) && dropped.add(name)
        ? replica.putState(Records.dropped(database, name))
        : done();
  }

  /** Notes, after its scope is left, that a collection is not here any more. */
  CompletionStage<Void> went(String name) {
    return asked.remove(name) == null ? done() : replica.putState(Records.notAsked(database, name));
  }

  /** Deletes what is noted of single collections. */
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
