package dev.pleach.replica.internal.purge;

import dev.pleach.crdt.ContainerType;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.Batch;
import dev.pleach.port.Entropy;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;
import dev.pleach.port.WallClock;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.Retention;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.ChangeLog;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.ReplicaEvents;
import dev.pleach.replica.internal.store.StoreSchema;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges the expired values of the scopes that have a {@link Retention}, in rounds. Rounds are
 * rare, because remote storages rewrite a scope after each round that purges something. A round
 * begins at a random delay, so that devices seldom purge the same values concurrently. Must be used
 * only on the engine thread.
 *
 * <p>State record {@code retention/} plus the scope id in hexadecimal, with sizes in bytes: the
 * period in seconds (8), whether small values are included (1), the end of the last round in
 * milliseconds since 1970 (8), and the position in the change log before which all documents are
 * completely purged.
 */
final class RetentionScheduler implements ReplicaEvents.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(RetentionScheduler.class);
  private static final String RECORD = StoreSchema.Records.RETENTION;
  private static final int ROUNDS_PER_PERIOD = 10;
  private static final Duration INTERVAL_MIN = Duration.ofMinutes(1);
  private static final Duration INTERVAL_MAX = Duration.ofDays(1);
  private static final Duration RANDOM_DELAY_MAX = Duration.ofSeconds(30);
  private static final int PAGE_SIZE = 64;

  private final Scheduler scheduler;
  private final WallClock clock;
  private final Entropy entropy;
  private final LocalStore local;
  private final Scopes scopes;
  private final BiFunction<List<DocumentName>, PurgeGoal, CompletionStage<PurgeWriter.Outcome>>
      purge;
  private final Map<ScopeId, Setting> settings = new HashMap<>();
  private final Map<ScopeId, Scheduler.Cancellation> timers = new HashMap<>();

  private record Setting(Retention retention, long lastRoundMillis, Position purgedUpTo) {
    StateRecord toRecord(ScopeId scope) {
      ByteBuffer out = ByteBuffer.allocate(2 * Long.BYTES + 1 + purgedUpTo.bytes().length);
      out.putLong(retention.period().getSeconds())
          .put((byte) (retention.includesSmallValues() ? 1 : 0));
      return StateRecord.put(
          RECORD + scope.hex(), out.putLong(lastRoundMillis).put(purgedUpTo.bytes()).array());
    }

    static Setting decode(byte[] value) {
      ByteBuffer in = ByteBuffer.wrap(value);
      Retention retention = new Retention(Duration.ofSeconds(in.getLong()), in.get() == 1);
      return new Setting(
          retention,
          in.getLong(),
          Position.of(Arrays.copyOfRange(value, in.position(), value.length)));
    }

    long intervalMillis() {
      return Math.max(
          INTERVAL_MIN.toMillis(),
          Math.min(INTERVAL_MAX.toMillis(), retention.period().toMillis() / ROUNDS_PER_PERIOD));
    }
  }

  RetentionScheduler(
      Scheduler scheduler,
      WallClock clock,
      Entropy entropy,
      LocalStore local,
      Scopes scopes,
      BiFunction<List<DocumentName>, PurgeGoal, CompletionStage<PurgeWriter.Outcome>> purge) {
    this.scheduler = scheduler;
    this.clock = clock;
    this.entropy = entropy;
    this.local = local;
    this.scopes = scopes;
    this.purge = purge;
  }

  void resume() {
    local
        .store()
        .states()
        .forEach(
            RECORD,
            (name, value) ->
                settings.put(
                    ScopeId.parse(name.substring(RECORD.length())), Setting.decode(value)));
    new TreeSet<>(settings.keySet()).forEach(this::schedule);
  }

  Optional<Retention> get(ScopeId scope) {
    return Optional.ofNullable(settings.get(scope)).map(Setting::retention);
  }

  /** Stores the retention of a scope. Returns false if the scope already has this retention. */
  boolean set(ScopeId scope, Optional<Retention> retention) {
    retention.ifPresent(any -> scopes.require(scope));
    if (get(scope).equals(retention)) {
      return false;
    }
    Optional<Setting> setting = retention.map(one -> new Setting(one, 0, Position.START));
    local
        .store()
        .commit(
            Batch.ofStates(
                List.of(
                    setting
                        .map(one -> one.toRecord(scope))
                        .orElse(StateRecord.delete(RECORD + scope.hex())))));
    setting.ifPresentOrElse(one -> settings.put(scope, one), () -> settings.remove(scope));
    schedule(scope);
    return true;
  }

  @Override
  public void scopeJoined(ScopeId scope) {
    schedule(scope);
  }

  void close() {
    settings.clear();
    timers.values().forEach(Scheduler.Cancellation::cancel);
  }

  private void schedule(ScopeId scope) {
    Optional.ofNullable(timers.remove(scope)).ifPresent(Scheduler.Cancellation::cancel);
    Setting setting = settings.get(scope);
    if (setting != null && scopes.find(scope).isPresent()) {
      // The absolute value keeps a clock that was set back from stopping the rounds.
      long remaining =
          setting.intervalMillis() - Math.abs(clock.millis() - setting.lastRoundMillis());
      Duration delay =
          RandomDelays.upTo(RANDOM_DELAY_MAX, entropy).plusMillis(Math.max(0, remaining));
      timers.put(
          scope,
          scheduler.runAfter(
              delay, () -> new Round(scope, setting).purgePage(setting.purgedUpTo())));
    }
  }

  /**
   * One pass over the documents that have changed within the period, or have not been purged yet.
   */
  private final class Round {
    private final ScopeId scope;
    private final Setting setting;
    private final PurgeGoal goal;
    private Position purgedUpTo;
    private boolean hasRecentCommits;

    Round(ScopeId scope, Setting setting) {
      this.scope = scope;
      this.setting = setting;
      this.purgedUpTo = setting.purgedUpTo();
      Retention retention = setting.retention();
      this.goal =
          new PurgeGoal.Expired(
              clock.millis() / 1_000 - retention.period().getSeconds(),
              retention.includesSmallValues());
    }

    void purgePage(Position after) {
      var unused =
          CompletableFuture.completedFuture(after)
              .thenCompose(this::purgeAfter)
              .whenComplete(
                  (next, failure) -> {
                    if (failure != null) {
                      LOG.debug(
                          "the retention of scope {} is not applied in this round", scope, failure);
                    }
                    if (!setting.equals(settings.get(scope))) {
                      return; // The retention has changed, or the replica is closed.
                    }
                    if (failure == null && next.isPresent()) {
                      scheduler.run(() -> purgePage(next.get()));
                    } else {
                      finish();
                    }
                  });
    }

    /** Purges one page, and completes with the position of the next page. */
    private CompletionStage<Optional<Position>> purgeAfter(Position after) {
      Changes page = new ChangeLog(local.store().indexes()).changes(scope, after, PAGE_SIZE);
      if (page.documents().isEmpty() || !setting.equals(settings.get(scope))) {
        return CompletableFuture.completedFuture(Optional.empty());
      }
      List<DocumentName> names =
          page.documents().stream()
              .flatMap(id -> local.rows().entry(id).stream())
              .filter(
                  entry ->
                      entry.blockCount() > 1
                          && ContainerType.of(entry.name().rootType()).isPresent())
              .map(DocumentRows.Entry::name)
              .toList();
      return purge
          .apply(names, goal)
          .thenApply(
              outcome -> {
                hasRecentCommits |= outcome.hasRecentCommits();
                purgedUpTo = hasRecentCommits ? purgedUpTo : page.next();
                return Optional.of(page.next());
              });
    }

    private void finish() {
      Setting next = new Setting(setting.retention(), clock.millis(), purgedUpTo);
      settings.put(scope, next);
      schedule(scope);
      try {
        local.store().commit(Batch.ofStates(List.of(next.toRecord(scope))));
      } catch (StoreException e) {
        LOG.debug("the progress of the retention of scope {} is not stored", scope, e);
      }
    }
  }
}
