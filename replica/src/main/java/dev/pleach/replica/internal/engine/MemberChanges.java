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
import dev.pleach.replica.internal.access.LocalMemberLog;
import dev.pleach.replica.internal.access.MemberLogs;
import dev.pleach.replica.internal.commit.LocalCommitQueue;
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
 * Applies the consequences of changes to member logs. Updates which scopes are offered to peers,
 * lets a relay join the scopes that it must store, and merges documents again whose authorized
 * blocks have changed. Must be used only on the engine thread.
 */
public final class MemberChanges implements ReplicaEvents.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(MemberChanges.class);
  private static final Duration PAUSE_MIN = Duration.ofMillis(500);
  private static final long PAUSE_STEP_MILLIS = 16;

  /**
   * The interval at which idle member logs are unloaded if there are many logs. A log is unloaded
   * after one to two intervals without use.
   */
  private static final Duration UNLOAD_EVERY = Duration.ofMinutes(5);

  private final Scheduler scheduler;
  private final Scopes scopes;
  private final Recount recount;
  private final Consumer<ScopeMembership> join;
  private final Consumer<List<ScopeId>> offer;
  private final LocalCommitQueue commits;
  private final Entropy entropy;
  private final Set<DatabaseId> moved = new LinkedHashSet<>();

  /** The databases for which this device has scheduled a write of missing log entries. */
  private final Set<DatabaseId> lacking = new HashSet<>();

  /** The scopes that their member log did not list when the log was last processed. */
  private final Set<ScopeId> untold = new HashSet<>();

  private final Map<DatabaseId, UntoldScopes> unnamed = new HashMap<>();

  private boolean isResumed;
  private boolean isOver;
  private boolean isUnloading;
  private final Map<DatabaseId, List<Consumer<MemberState>>> watchers = new HashMap<>();

  /**
   * Creates the handler.
   *
   * @param join joins a scope
   * @param offer announces to peers again which of the given scopes are available to them
   */
  MemberChanges(
      Scheduler scheduler,
      Entropy entropy,
      Scopes scopes,
      Recount recount,
      LocalCommitQueue commits,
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

  /**
   * Processes the loaded logs again, because the previous process may have ended before it finished
   * processing a change.
   */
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
    if (!isUnloading && scopes.logs().all().size() > MemberLogs.MAX_EAGERLY_LOADED) {
      isUnloading = true;
      scheduler.runAfter(UNLOAD_EVERY, this::unload);
    }
  }

  private void unload() {
    if (isOver) {
      return;
    }
    scheduler.runAfter(UNLOAD_EVERY, this::unload);
    for (LocalMemberLog log : scopes.logs().all()) {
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
    if (from.isEmpty() && untold.remove(scope)) {
      // List the scope now, so that relays get this write even if a device disconnects next.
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
              LocalMemberLog log = scopes.logs().log(database);
              if (log.name().documentId().equals(document)) {
                added.forEach(signed -> log.add(signed.block()));
                moved(database);
              }
            });
  }

  /** Reloads a member log that was corrupt and has been repaired. */
  private void mended(ScopeId scope) {
    scopes
        .find(scope)
        .filter(ScopeMembership::isMemberLog)
        .flatMap(ScopeMembership::closedDatabase)
        .ifPresent(
            database -> {
              scopes.logs().log(database).invalidate();
              moved(database);
            });
  }

  /**
   * Processes the logs of limited readers again. A reader without access to the catalogue has no
   * other way to learn that a collection was erased.
   */
  void scopeErased() {
    scopes.logs().all().stream()
        .filter(LocalMemberLog::wasLimited)
        .forEach(log -> moved(log.database()));
  }

  /**
   * Schedules the processing of a changed member log. Changes that arrive together are processed
   * once.
   */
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
      LocalMemberLog log = scopes.logs().log(database);
      if (log.isJoinPending()) {
        write(log, known -> known.createJoinEntry().stream().toList());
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

  /**
   * Returns the joined scopes that the log does not list, and that relays therefore do not know.
   * Returns an empty list if this device may not write.
   */
  private List<ScopeMembership> untold(LocalMemberLog log) {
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

  /**
   * Returns true if the log lacks a scope or a new content key. After concurrent membership
   * changes, a reader may lack the key that other members write with.
   */
  private boolean lacksSome(LocalMemberLog log) {
    return log.state().needsKey() && log.isJoined() || !untold(log).isEmpty();
  }

  private void writeLacking(LocalMemberLog log) {
    if (lacksSome(log) && !isOver) {
      write(log, it -> untold(it).stream().map(one -> it.entries().scope(one.secret())).toList());
    }
  }

  /**
   * Writes the missing entries after a random delay, so that usually only one of the eligible
   * devices writes them.
   */
  private void writeLater(LocalMemberLog log) {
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
        .filter(LocalMemberLog::confirmJoin)
        .ifPresent(log -> tell(log.database(), log.state()));
  }

  private void write(LocalMemberLog log, Function<LocalMemberLog, List<byte[]>> entries) {
    commits
        .submit(List.of(MemberEntry.of(log, entries)))
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                LOG.info("an entry of a member log was not written: {}", failure.getMessage());
              }
            });
  }

  private void joinAll(LocalMemberLog log) {
    for (ScopeSecret secret : log.state().scopes()) {
      join.accept(ScopeMembership.closed(secret, log.database()));
    }
  }

  private void tell(DatabaseId database, MemberState state) {
    for (Consumer<MemberState> watcher : List.copyOf(watchers.getOrDefault(database, List.of()))) {
      try {
        watcher.accept(state);
      } catch (RuntimeException e) {
        LOG.error("a member listener failed", e);
      }
    }
  }

  /** Calls a watcher with the current members, and again after each change to the log. */
  public void watch(DatabaseId database, Consumer<MemberState> watcher) {
    watchers.computeIfAbsent(database, id -> new ArrayList<>()).add(watcher);
    watcher.accept(scopes.logs().log(database).state());
  }

  public void unwatch(DatabaseId database, Consumer<MemberState> watcher) {
    watchers.computeIfPresent(
        database, (id, all) -> all.remove(watcher) && all.isEmpty() ? null : all);
  }
}
