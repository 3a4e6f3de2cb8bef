package dev.pleach.replica;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Device;
import dev.pleach.dag.member.Founding;
import dev.pleach.dag.member.Member;
import dev.pleach.dag.member.MemberEntries;
import dev.pleach.dag.member.MemberState;
import dev.pleach.dag.member.Role;
import dev.pleach.replica.internal.engine.Engine;
import dev.pleach.replica.internal.turns.EngineExecutor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The members of one closed database; {@link Replica#members} gives it out. For any number of
 * threads; results complete as those of {@link Replica}, and fail with a {@link
 * NotAllowedException} where the members have not given this device the right.
 */
public final class MembersHandle {
  private final EngineExecutor lane;
  private final Engine engine;
  private final DatabaseId database;

  MembersHandle(EngineExecutor lane, Engine engine, DatabaseId database) {
    this.lane = lane;
    this.engine = engine;
    this.database = database;
  }

  /** Returns the database. */
  public DatabaseId database() {
    return database;
  }

  /** Returns who is a member now, as far as this device knows. */
  public CompletionStage<MemberState> state() {
    return lane.call(() -> engine.memberLog(database).state());
  }

  /**
   * Returns the secret below which collections and documents are named ({@link
   * DatabaseId#scopeSecret}); empty until this device is a member that may read all.
   */
  public CompletionStage<Optional<DatabaseId>> names() {
    return lane.call(() -> engine.memberLog(database).names());
  }

  /** Returns by what this device finds collections; it changes with the log ({@link #watch}). */
  public CompletionStage<ReadAccess> readAccess() {
    return lane.call(
        () -> engine.memberLog(database).readAccess(engine.localStore().erased()::isWhole));
  }

  /**
   * Returns the secret of messages among those who may read all now, 32 bytes; empty if this device
   * is none of them. It changes when somebody is taken out.
   */
  public CompletionStage<Optional<byte[]>> messages() {
    return lane.call(() -> engine.memberLog(database).messages());
  }

  /** Returns why this device has not joined yet, if it has accepted an invite and is no member. */
  public CompletionStage<Optional<String>> trouble() {
    return lane.call(() -> engine.memberLog(database).trouble());
  }

  /** Returns what a member calls itself; empty if this device cannot read it. */
  public CompletionStage<Optional<String>> nameOf(Member member) {
    return lane.call(() -> engine.memberLog(database).entries().nameOf(member));
  }

  /** Returns what a device calls itself; empty if this device cannot read it. */
  public CompletionStage<Optional<String>> nameOf(Device device) {
    return lane.call(() -> engine.memberLog(database).entries().nameOf(device));
  }

  /**
   * Returns the documents with changes of this device that count for nobody else, by collection: it
   * may not write there any more, and whoever decided that had not seen them.
   */
  public CompletionStage<Map<ScopeId, List<DocumentId>>> ownUncounted() {
    return lane.call(() -> engine.ownUncounted(database)).thenCompose(found -> found);
  }

  /**
   * Shows the members now and each time something changes about them.
   *
   * @param watcher called on the engine's lane; must return soon
   */
  public CompletionStage<Subscription> watch(Consumer<MemberState> watcher) {
    return lane.call(
        () -> {
          engine.members().watch(database, watcher);
          return () ->
              lane.call(
                  () -> {
                    engine.members().unwatch(database, watcher);
                    return true;
                  });
        });
  }

  /**
   * Accepts an invite, durably: this device becomes a member as soon as it has met one.
   *
   * @param secret of the invite, 32 bytes
   * @param name what this device calls itself
   */
  public CompletionStage<Void> accept(byte[] secret, String name) {
    byte[] own = secret.clone();
    return lane.call(
            () -> {
              engine.accept(database, own, name);
              return true;
            })
        .thenAccept(done -> {});
  }

  /**
   * Writes entries into the member log, all or none.
   *
   * @param entries called once, on the engine's lane
   */
  public CompletionStage<Void> write(BiFunction<MemberEntries, MemberState, List<byte[]>> entries) {
    return engine
        .writeMembers(database, log -> entries.apply(log.entries(), log.state()))
        .thenAccept(done -> {});
  }

  /**
   * Gives a member a role, or takes it out. What this device has of the member counts for ever;
   * what else it signs does not, while it may not write.
   *
   * @param role what it may do from now on; empty to take it out
   * @param only the scopes that a writer may write, or a reader read, who needs a {@link
   *     MemberEntries#label} of each; none for all
   */
  public CompletionStage<Void> decide(Cid member, Optional<Role> role, Set<ScopeId> only) {
    return engine
        .writeMembers(
            database,
            log ->
                log.entries()
                    .decide(log.state(), member, role, only, engine.seenOfMember(log, member)))
        .thenAccept(done -> {});
  }

  /** Takes one device of a member out; as {@link #decide}. */
  public CompletionStage<Void> removeDevice(PublicKey device) {
    return engine
        .writeMembers(
            database,
            log ->
                log.entries().removeDevice(log.state(), device, engine.seenOfDevice(log, device)))
        .thenAccept(done -> {});
  }

  /** Makes the first entry of a database that this device founds. */
  static Founding founding(
      ReplicaPorts ports, AuthorId author, String name, boolean hasKeyPerCollection) {
    return MemberEntries.found(
        ports.keys().peerKey(), author, name, hasKeyPerCollection, ports.entropy()::fill);
  }

  /** Writes the first entry. */
  static CompletionStage<MembersHandle> begin(
      Function<DatabaseId, CompletionStage<MembersHandle>> logs, Founding first) {
    return logs.apply(DatabaseId.closed(first.database().bytes()))
        .thenCompose(
            log -> log.write((entries, none) -> List.of(first.entry())).thenApply(done -> log));
  }
}
