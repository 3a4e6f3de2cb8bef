package dev.pleach.replica.internal.engine;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.member.CollectionSecret;
import dev.pleach.dag.member.MemberState;
import dev.pleach.dag.member.Role;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.access.LiveLog;
import dev.pleach.replica.internal.access.MemberLogs;
import dev.pleach.replica.internal.commit.LocalCommits;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.ChangeEvent;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What follows when a member log moves: peers are offered more or less, relays join what is kept
 * for them, and documents are merged anew where other blocks count. For the engine's lane alone.
 */
public final class MemberChanges implements ReplicaEvents.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(MemberChanges.class);
  private static final Duration PAUSE_MIN = Duration.ofMillis(500);
  private static final long PAUSE_STEP_MILLIS = 16;

  /** Of many logs those leave memory that were not used for one or two of these times. */
  private static final Duration UNLOAD_EVERY = Duration.ofMinutes(5);

  private final Scheduler scheduler;
  private final Scopes scopes;
  private final Recount recount;
  private final Consumer<ScopeMembership> join;
  private final Consumer<List<ScopeId>> offer;
  private final LocalCommits commits;
  private final Entropy entropy;
  private final Set<DatabaseId> moved = new LinkedHashSet<>();

  /** Databases whose log lacks something that this device will write in a moment. */
  private final Set<DatabaseId> lacking = new HashSet<>();

  /** Scopes that their log did not name when it was followed last. */
  private final Set<ScopeId> untold = new HashSet<>();

  private final Map<DatabaseId, UntoldScopes> unnamed = new HashMap<>();

  private boolean isResumed;
  private boolean isOver;
  private boolean isUnloading;
  private final Map<DatabaseId, List<Consumer<MemberState>>> watchers = new HashMap<>();

  /**
   * Wires the consequences.
   *
   * @param join takes part in a scope
   * @param offer has peers hear again which of some scopes are here for them
   */
  MemberChanges(
      Scheduler scheduler,
      Entropy entropy,
      Scopes scopes,
      Recount recount,
      LocalCommits commits,
      Consumer<ScopeMembership> join,
      Consumer<List<ScopeId>> offer) {
    this.commits = commits;
    this.scheduler = scheduler;
    this.entropy = entropy;
    this.scopes = scopes;
    this.recount = recount;
    this.join = join;
    this.offer = offer;
  }

  /** What a log said when the process ended may not have been followed to the end. */
  void resume() {
    scheduler.run(
        () -> {
          isResumed = true;
          scopes.logs().loaded().forEach(this::memberLogLoaded);
        });
  }

  @Override
  public void memberLogLoaded(DatabaseId database) {
    if (!isResumed) {
      return;
    }
    if (!scopes.of(database).isEmpty()) {
      moved(database);
    }
    if (!isUnloading && scopes.logs().all().size() > MemberLogs.FEW) {
      isUnloading = true;
      scheduler.runAfter(UNLOAD_EVERY, this::unload);
    }
  }

  private void unload() {
    if (isOver) {
      return;
    }
    scheduler.runAfter(UNLOAD_EVERY, this::unload);
    for (LiveLog log : scopes.logs().all()) {
      if (log.unloadIfUnused()) {
        scopes.unload(log.database());
        unnamed.remove(log.database());
      }
    }
  }

  @Override
  public void changed(ChangeEvent change) {
    switch (change.cause()) {
      case COMMITTED -> committed(change.scope(), change.document(), change.added(), change.from());
      case REPAIRED -> mended(change.scope());
      default -> {}
    }
  }

  private void committed(
      ScopeId scope, DocumentId document, List<SignedBlock> added, Optional<PeerId> from) {
    if (from.isEmpty() && untold.remove(scope)) { // relays are to have this, whoever goes next
      scopes
          .find(scope)
          .flatMap(ScopeMembership::closedDatabase)
          .ifPresent(database -> writeLacking(scopes.logs().log(database)));
    }
    scopes
        .find(scope)
        .filter(ScopeMembership::isMemberLog)
        .flatMap(ScopeMembership::closedDatabase)
        .ifPresent(
            database -> {
              LiveLog log = scopes.logs().log(database);
              if (log.name().documentId().equals(document)) {
                added.forEach(signed -> log.add(signed.block()));
                moved(database);
              }
            });
  }

  /** A log that could not be read is whole again. */
  private void mended(ScopeId scope) {
    scopes
        .find(scope)
        .filter(ScopeMembership::isMemberLog)
        .flatMap(ScopeMembership::closedDatabase)
        .ifPresent(
            database -> {
              scopes.logs().log(database).readAgain();
              moved(database);
            });
  }

  /** Who cannot read the catalogue learns by this alone that a collection is gone. */
  void scopeErased() {
    scopes.logs().all().stream().filter(LiveLog::wasLimited).forEach(log -> moved(log.database()));
  }

  /** Follows a log anew: something about it has changed. Once for all that comes at one time. */
  public void moved(DatabaseId database) {
    if (moved.isEmpty()) {
      scheduler.run(this::follow);
    }
    moved.add(database);
  }

  private void follow() {
    List<DatabaseId> all = List.copyOf(moved);
    moved.clear();
    for (DatabaseId database : all) {
      LiveLog log = scopes.logs().log(database);
      if (log.isToJoin()) {
        write(log, known -> known.joining().stream().toList());
      }
      untold(log).forEach(one -> untold.add(one.scopeId()));
      writeLater(log);
      if (log.role().equals(Optional.of(Role.RELAY))) {
        joinAll(log);
      } else if (log.isLimited()) {
        join.accept(ScopeMembership.closed(CollectionSecret.catalogue(database), database));
      }
      recount.begin(log);
      tell(database, log.state());
    }
    offer.accept(all.stream().flatMap(database -> scopes.of(database).stream()).toList());
  }

  /** Returns the scopes that the log does not name, and so no relay knows, if this device may. */
  private List<ScopeMembership> untold(LiveLog log) {
    if (log.role().filter(Role::mayWrite).isEmpty()) {
      return List.of();
    }
    return unnamed
        .computeIfAbsent(log.database(), database -> new UntoldScopes(scopes, database))
        .by(log.state());
  }

  @Override
  public void joined(ScopeId scope) {
    scopes
        .find(scope)
        .flatMap(ScopeMembership::closedDatabase)
        .map(unnamed::get)
        .ifPresent(known -> known.joined(scope));
  }

  /** A reader may lack the key of what others write, after decisions made apart. */
  private boolean lacksSome(LiveLog log) {
    return log.state().needsKey() && log.isJoined() || !untold(log).isEmpty();
  }

  private void writeLacking(LiveLog log) {
    if (lacksSome(log) && !isOver) {
      write(log, it -> untold(it).stream().map(one -> it.entries().scope(one.secret())).toList());
    }
  }

  /**
   * Of all who could write what the log lacks one does, mostly: each waits for a moment of its own.
   */
  private void writeLater(LiveLog log) {
    if (lacksSome(log) && lacking.add(log.database())) {
      byte[] chance = new byte[1];
      entropy.fill(chance);
      scheduler.runAfter(
          PAUSE_MIN.plusMillis((chance[0] & 0xffL) * PAUSE_STEP_MILLIS),
          () -> {
            lacking.remove(log.database());
            writeLacking(log);
          });
    }
  }

  void close() {
    isOver = true;
  }

  @Override
  public void agreed(ScopeId scope) {
    scopes
        .find(scope)
        .filter(ScopeMembership::isMemberLog)
        .flatMap(ScopeMembership::closedDatabase)
        .map(scopes.logs()::log)
        .filter(LiveLog::agreed)
        .ifPresent(log -> tell(log.database(), log.state()));
  }

  private void write(LiveLog log, Function<LiveLog, List<byte[]>> entries) {
    commits
        .submit(List.of(MemberEntry.of(log, entries)))
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                LOG.info("an entry of a member log was not written: {}", failure.getMessage());
              }
            });
  }

  private void joinAll(LiveLog log) {
    for (ScopeSecret secret : log.state().scopes()) {
      join.accept(ScopeMembership.closed(secret, log.database()));
    }
  }

  private void tell(DatabaseId database, MemberState state) {
    for (Consumer<MemberState> watcher : List.copyOf(watchers.getOrDefault(database, List.of()))) {
      try {
        watcher.accept(state);
      } catch (RuntimeException e) {
        LOG.error("a listener of members failed", e);
      }
    }
  }

  /** Tells from now on what a log says, each time it moves. */
  public void watch(DatabaseId database, Consumer<MemberState> watcher) {
    watchers.computeIfAbsent(database, id -> new ArrayList<>()).add(watcher);
    watcher.accept(scopes.logs().log(database).state());
  }

  public void unwatch(DatabaseId database, Consumer<MemberState> watcher) {
    watchers.computeIfPresent(
        database, (id, all) -> all.remove(watcher) && all.isEmpty() ? null : all);
  }
}
