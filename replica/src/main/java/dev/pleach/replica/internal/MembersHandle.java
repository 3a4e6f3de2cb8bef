package dev.pleach.replica.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Device;
import dev.pleach.dag.member.internal.Extension;
import dev.pleach.dag.member.internal.FinalityLimit;
import dev.pleach.dag.member.internal.Founding;
import dev.pleach.dag.member.internal.Member;
import dev.pleach.dag.member.internal.MemberEntries;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.dag.member.internal.ReceivedJoin;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Subscription;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.internal.feature.member.DecisionWriter;
import dev.pleach.replica.internal.feature.member.MemberLogWriter;
import dev.pleach.replica.internal.feature.member.MembershipChangeHandler;
import dev.pleach.replica.internal.feature.member.ResignationWriter;
import dev.pleach.replica.internal.feature.member.RevocationWriter;
import dev.pleach.replica.internal.feature.member.RevokedWriteScan;
import dev.pleach.replica.internal.kernel.access.MemberLogs;
import dev.pleach.replica.internal.kernel.access.Resignation;
import dev.pleach.replica.internal.kernel.commit.LocalCommitQueue;
import dev.pleach.replica.internal.kernel.commit.LocalEdit;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads and manages the members of one private database. Obtain an instance from {@link
 * ReplicaInternals#members}.
 *
 * <p>Thread-safe. Results complete on the engine thread. They fail with a {@link
 * NotAllowedException} if this device lacks the required permission.
 */
public final class MembersHandle {
  private final EngineExecutor executor;
  private final MemberLogs logs;
  private final MemberLogWriter memberWriter;
  private final MembershipChangeHandler changeHandler;
  private final RevocationWriter revocations;
  private final DecisionWriter decisions;
  private final ResignationWriter resignations;
  private final LocalCommitQueue commits;
  private final Tombstones tombstones;
  private final Function<DatabaseId, RevokedWriteScan> newScan;
  private final DatabaseId database;

  MembersHandle(
      EngineExecutor executor,
      MemberLogs logs,
      MemberLogWriter memberWriter,
      MembershipChangeHandler changeHandler,
      RevocationWriter revocations,
      DecisionWriter decisions,
      ResignationWriter resignations,
      LocalCommitQueue commits,
      Tombstones tombstones,
      Function<DatabaseId, RevokedWriteScan> newScan,
      DatabaseId database) {
    this.executor = executor;
    this.logs = logs;
    this.memberWriter = memberWriter;
    this.changeHandler = changeHandler;
    this.revocations = revocations;
    this.decisions = decisions;
    this.resignations = resignations;
    this.commits = commits;
    this.tombstones = tombstones;
    this.newScan = newScan;
    this.database = database;
  }

  /** Returns the id of the database. */
  public DatabaseId database() {
    return database;
  }

  /** Returns the current members, as far as this device knows them. */
  public CompletionStage<MemberState> state() {
    return executor.call(() -> logs.log(database).state());
  }

  /**
   * Returns the secret from which the names of collections and documents are derived ({@link
   * DatabaseId#scopeSecret}). The result is empty until this device is a member that may read all
   * collections.
   */
  public CompletionStage<Optional<DatabaseId>> names() {
    return executor.call(() -> logs.log(database).namingSecret());
  }

  /**
   * Returns the secrets with which this device locates collections. The secrets change with the
   * member log ({@link #watch}).
   */
  public CompletionStage<ReadAccess> readAccess() {
    return executor.call(() -> logs.log(database).readAccess(tombstones::isScopeErased));
  }

  /**
   * Returns the 32-byte secret for messages among the members who may currently read all
   * collections, or empty if this device is not such a member. The secret changes when a member is
   * removed.
   */
  public CompletionStage<Optional<byte[]>> messages() {
    return executor.call(() -> logs.log(database).messageSecret());
  }

  /**
   * Returns the reason why joining has not succeeded, if this device has accepted an invite but is
   * not a member.
   */
  public CompletionStage<Optional<String>> trouble() {
    return executor.call(() -> logs.log(database).join().failure());
  }

  /**
   * Returns the reason why this device needs a new invite to become an accepted member. Must be
   * called on the engine thread.
   */
  public Optional<SyncReason> joinRefusalOnEngineThread() {
    return logs.log(database).join().refusal();
  }

  /** Returns the name that a member has chosen, or empty if this device cannot decrypt the name. */
  public CompletionStage<Optional<String>> nameOf(Member member) {
    return executor.call(() -> logs.log(database).entries().nameOf(member));
  }

  /** Returns the name that a device has chosen, or empty if this device cannot decrypt the name. */
  public CompletionStage<Optional<String>> nameOf(Device device) {
    return executor.call(() -> logs.log(database).entries().nameOf(device));
  }

  /**
   * Returns the documents with revoked local writes, grouped by collection. A write is revoked if
   * this device has lost write access to the collection, and the admin who removed the access had
   * not seen the write. A revoked write has no effect on other devices.
   */
  public CompletionStage<Map<ScopeId, List<DocumentId>>> ownUncounted() {
    return scan(RevokedWriteScan::ofThisDevice, RevokedWriteScan.Finding::document);
  }

  /**
   * Returns the stored documents with revoked writes of a member, or with content that exists only
   * in a revoked purge of the member.
   */
  public CompletionStage<Map<ScopeId, List<DocumentId>>> revokedWrites(Cid member) {
    return scan(scan -> scan.ofMember(member), RevokedWriteScan.Finding::document);
  }

  /** Gives the {@link #revokedWrites} of a member effect on all devices. Requires an admin. */
  public CompletionStage<Void> acceptWrites(Cid member) {
    return scan(scan -> scan.ofMember(member), finding -> finding)
        .thenCompose(
            found ->
                memberWriter.writeExtensions(
                    database,
                    Extension.Type.AMENDMENT,
                    log -> revocations.accept(log, member, found)))
        .thenAccept(_ -> {});
  }

  private <T> CompletionStage<Map<ScopeId, List<T>>> scan(
      Function<RevokedWriteScan, CompletionStage<Map<ScopeId, List<RevokedWriteScan.Finding>>>>
          start,
      Function<RevokedWriteScan.Finding, T> part) {
    return executor
        .call(() -> start.apply(newScan.apply(database)))
        .thenCompose(found -> found)
        .thenApply(
            found -> {
              Map<ScopeId, List<T>> result = new TreeMap<>();
              found.forEach(
                  (scope, findings) ->
                      result.put(scope, findings.stream().map(part).distinct().toList()));
              return result;
            });
  }

  /** Appends one extension for each payload, atomically. Requires an admin. */
  public CompletionStage<Void> writeExtensions(
      Extension.Type type, BiFunction<MemberEntries, MemberState, List<byte[]>> payloads) {
    return memberWriter
        .writeExtensions(database, type, log -> payloads.apply(log.entries(), log.state()))
        .thenAccept(_ -> {});
  }

  /**
   * Calls a watcher with the current members, and again after each change to the members.
   *
   * @param watcher called on the engine thread; must return quickly
   */
  public CompletionStage<Subscription> watch(Consumer<MemberState> watcher) {
    return executor.call(
        () -> {
          changeHandler.watch(database, watcher);
          return () ->
              Stages.ignore(
                  executor.call(
                      () -> {
                        changeHandler.unwatch(database, watcher);
                        return true;
                      }));
        });
  }

  /**
   * Accepts an invite durably. This device becomes a member as soon as it has synced with a member.
   *
   * @param secret the secret of the invite, 32 bytes
   * @param name the name that this device chooses for itself
   */
  public CompletionStage<Void> accept(byte[] secret, String name) {
    byte[] copy = secret.clone();
    return executor
        .call(
            () -> {
              memberWriter.acceptInvite(database, copy, name);
              return true;
            })
        // The result follows the join entry, which the handler of the log submits in the next task.
        .thenCompose(_ -> executor.call(() -> true))
        .thenCompose(_ -> commits.submit(List.<LocalEdit<Boolean>>of()).handle((_, _) -> true))
        .thenAccept(_ -> {});
  }

  /**
   * Gives the database the recovery key with a secret. The secret is not stored.
   *
   * @param isDryRun true to check only whether this device may add the key
   * @return true if the one-time key signs the addition, and is deleted with it
   */
  public CompletionStage<Boolean> addRecoveryKey(InviteSecret secret, boolean isDryRun) {
    return executor.call(() -> memberWriter.addRecoveryKey(logs.log(database), secret, isDryRun));
  }

  /** Returns true if this device can sign the addition of a recovery key with the one-time key. */
  public CompletionStage<Boolean> holdsOneTimeKey() {
    return executor.call(() -> memberWriter.findOneTimeSeed(logs.log(database)).isPresent());
  }

  /**
   * Makes this device the owner device with the highest rank, as soon as the device has the member
   * log. The secret is not stored, so a restart before that time requires another call. The secret
   * then stays in memory for up to a day, in case the log was outdated.
   */
  public CompletionStage<Void> recover(InviteSecret secret, String name) {
    return executor
        .call(
            () -> {
              memberWriter.recover(database, secret, name);
              return true;
            })
        .thenAccept(_ -> {});
  }

  /**
   * Signs this device out, and deletes its unused invites. The entry waits until the unsent work of
   * this device is delivered, or until its removed member is reinstated.
   */
  public CompletionStage<Void> signOut() {
    return resignations.signOut(database);
  }

  /**
   * Lets the member of this device leave, or take a role that may not write. The entry waits as for
   * {@link #signOut}.
   */
  public CompletionStage<Void> resign(Optional<Role> role, Set<ScopeId> allowedScopes) {
    return resignations.demote(database, new Resignation.Demotion(role, allowedScopes));
  }

  /** Returns true if this device has signed out, although the member log still lists the device. */
  public CompletionStage<Boolean> isSignOutPending() {
    return executor.call(() -> resignation().filter(Resignation::signsOut).isPresent());
  }

  /**
   * Returns a member of this device's account with the rights that remain after a {@link #resign}
   * whose entry waits.
   */
  public CompletionStage<Member> withPendingDemotion(Member own) {
    return executor.call(
        () ->
            resignation()
                .flatMap(Resignation::demotion)
                .map(
                    kept ->
                        new Member(
                            own.id(),
                            own.name(),
                            kept.role(),
                            kept.scopes(),
                            own.devices(),
                            own.expiresMillis(),
                            own.invitedBy(),
                            own.invites()))
                .orElse(own));
  }

  private Optional<Resignation> resignation() {
    return logs.log(database).join().resignation();
  }

  /**
   * Appends entries to the member log atomically.
   *
   * @param entries creates the entries; called once, on the engine thread
   */
  public CompletionStage<Void> write(BiFunction<MemberEntries, MemberState, List<byte[]>> entries) {
    return memberWriter
        .writeMembers(database, log -> entries.apply(log.entries(), log.state()))
        .thenAccept(_ -> {});
  }

  /**
   * Sets the role of a member, or removes the member. The member's blocks that this device has
   * already stored stay in effect permanently. The member's other blocks have no effect while the
   * member lacks write access. A change of this device's own member revokes no block.
   *
   * @param role the new role, or empty to remove the member
   * @param allowedScopes the scopes that a writer may write or a reader may read; empty for all
   *     scopes. A reader needs a {@link MemberEntries#label} for each listed scope
   */
  public CompletionStage<Void> decide(Cid member, Optional<Role> role, Set<ScopeId> allowedScopes) {
    return decide(member, role, allowedScopes, Set.of());
  }

  /**
   * Does what {@link #decide(Cid, Optional, Set)} does, but leaves further scopes to another admin
   * device, besides the scopes that this replica has not received completely.
   */
  public CompletionStage<Void> decide(
      Cid member, Optional<Role> role, Set<ScopeId> allowedScopes, Set<ScopeId> incompleteScopes) {
    return memberWriter
        .writeMembers(
            database,
            log -> revocations.assignAccount(log, member, role, allowedScopes, incompleteScopes))
        .thenAccept(_ -> {});
  }

  /** Returns the heads of the member log, which record what the caller of a decision has known. */
  public CompletionStage<List<Cid>> heads() {
    return executor.call(() -> logs.log(database).heads());
  }

  /**
   * Stops admitting some joins until the subscription is closed, so that the sync before a decision
   * gives no access that the decision is about to end.
   *
   * @param isHeld called on the engine thread
   */
  public CompletionStage<Subscription> holdJoins(Predicate<ReceivedJoin> isHeld) {
    return executor.call(
        () -> {
          Runnable release = logs.log(database).holdJoins(isHeld);
          return () -> executor.run(release);
        });
  }

  /**
   * Does what {@link #decide(Cid, Optional, Set, Set)} does, and returns why a removal or demotion
   * is not final. The entries that have arrived since some {@link #heads} cannot make an admin's
   * decision fail.
   */
  public CompletionStage<Optional<FinalityLimit>> decide(
      Cid member,
      Optional<Role> role,
      Set<ScopeId> allowedScopes,
      Set<ScopeId> incompleteScopes,
      List<Cid> knownHeads) {
    return decisions.assign(member, role, allowedScopes, incompleteScopes, knownHeads);
  }

  /**
   * Removes a device, even a removed one, and returns why the removal is not final. An admin's
   * removal is concurrent with the entries that have arrived since some {@link #heads}.
   *
   * @param wasSynced true if a peer or a remote storage has just delivered the database
   */
  public CompletionStage<Optional<FinalityLimit>> removeDevice(
      PublicKey device, Set<ScopeId> incompleteScopes, List<Cid> knownHeads, boolean wasSynced) {
    return decisions.removeDevice(
        device, new RevocationWriter.Coverage(incompleteScopes, wasSynced), knownHeads);
  }

  /**
   * Removes one device of a member. The device's blocks are treated as described at {@link
   * #decide}.
   */
  public CompletionStage<Void> removeDevice(PublicKey device) {
    return removeDevice(device, Set.of());
  }

  /**
   * Removes a device, but sets no limit in the scopes that this replica has not received
   * completely.
   */
  public CompletionStage<Void> removeDevice(PublicKey device, Set<ScopeId> incompleteScopes) {
    return memberWriter
        .writeMembers(
            database,
            log ->
                revocations.removeDevice(
                    log, device, new RevocationWriter.Coverage(incompleteScopes, false)))
        .thenAccept(_ -> {});
  }

  /** Writes the genesis entry to the member log, and stores the seed of its one-time key. */
  CompletionStage<MembersHandle> writeGenesis(Founding genesis) {
    return executor.call(
        () -> {
          memberWriter.writeGenesis(database, genesis);
          return this;
        });
  }
}
