package dev.pleach.replica.internal.upgrade;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.member.internal.CollectionSecret;
import dev.pleach.dag.member.internal.Keyring;
import dev.pleach.dag.member.internal.MemberLog;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.KeyStore;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.commit.LocalAuthor;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.scope.ScopeCompleteness;
import dev.pleach.replica.internal.kernel.scope.ScopeCompleteness.State;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PartialScopeRecord;
import dev.pleach.replica.internal.kernel.store.StoreSchema.Records;
import dev.pleach.replica.internal.kernel.store.StoreSchema.Tables;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the records from which the engine would derive a false "complete" or "saved".
 *
 * <p>The engine takes a scope without a completeness record for a scope that this device has
 * created. Early builds have written no such records, so the scope may also be one whose first sync
 * was interrupted, or one that was restored from a backup. Those builds have not learned either
 * when a peer deleted its copy, so their agreements do not prove that a second copy exists.
 */
final class UnprovenSyncState {
  private static final Logger LOG = LoggerFactory.getLogger(UnprovenSyncState.class);

  /** The flag in the first byte of a row of {@code chunk-set}. */
  private static final int DELIVERED = 128;

  /** The offset of the optional second byte of flags, and the flag in that byte. */
  private static final int MORE_FLAGS = 33;

  private static final int DOWNLOAD = 1;

  private final UpgradeStore store;
  private final KeyStore keys;
  private final LocalStore local;
  private final Scopes scopes;
  private final Set<AuthorId> localAuthors;
  private final Set<ScopeId> storedScopes = new HashSet<>();
  private final Set<ScopeId> syncedScopes = new HashSet<>();
  private final Map<DatabaseId, Boolean> createdHere = new HashMap<>();
  private boolean knowsPeers;

  private UnprovenSyncState(UpgradeStore store, KeyStore keys) {
    this.store = store;
    this.keys = keys;
    this.local = new LocalStore(store, new ReplicaEvents());
    this.scopes = new Scopes();
    this.localAuthors = new LocalAuthor(keys, store).all();
    scopes.resume(store);
  }

  static void convert(UpgradeStore store, KeyStore keys) {
    if (hasOnlyCommitsOfLaterBuilds(store)) {
      return;
    }
    UnprovenSyncState state = new UnprovenSyncState(store, keys);
    new InviteReplicators(store, state.local, state.scopes, keys.peerKey().publicKey()).convert();
    state.writeCompleteness();
    state.resetAgreements();
    state.resetDeliveries();
  }

  /**
   * Every build that maintains the authors of scopes also writes completeness records, and any
   * other build moves the start of those authors with its first commit.
   */
  private static boolean hasOnlyCommitsOfLaterBuilds(UpgradeStore store) {
    CommitSequence sequence = CommitSequence.read(store.indexes());
    return sequence.current() > 0 && sequence.authorsStart() == 0;
  }

  /** Includes the scopes that were left, which keep their state for the next join. */
  private void writeCompleteness() {
    findStoredScopes();
    for (String prefix : List.of(Records.AGREEMENTS, Records.SYNC_STATES)) {
      store.forEachRecord(
          prefix,
          (name, _) -> syncedScopes.add(ScopeId.parse(name.substring(name.lastIndexOf('/') + 1))));
    }
    knowsPeers = !syncedScopes.isEmpty();
    for (String prefix : List.of(Records.REPLICATORS, Records.PEER_ADDRESSES)) {
      store.forEachRecord(prefix, (_, _) -> knowsPeers = true);
    }
    Set<ScopeId> all = new TreeSet<>(storedScopes);
    all.addAll(scopes.all().keySet());
    for (ScopeId scope : all) {
      if (store.states().get(Records.COMPLETENESS + scope.hex()).isEmpty()) {
        store.write(ScopeCompleteness.record(scope, provenState(scope)));
      }
    }
  }

  private void findStoredScopes() {
    try {
      local
          .rows()
          .forEachScopeDocument(
              (scope, _) -> {
                storedScopes.add(scope);
                store.reportProgress();
              });
    } catch (CorruptDataException e) {
      LOG.warn("the search for scopes has ended at a corrupt row: {}", e.getMessage());
    }
  }

  private State provenState(ScopeId scope) {
    if (PartialScopeRecord.exists(store, scope)) {
      return State.INCOMPLETE;
    }
    boolean wasEvicted = local.tombstones().removals(scope).discards() > 0;
    boolean hasFinishedSync = syncedScopes.contains(scope) && !wasEvicted;
    return hasFinishedSync || !mayHaveOtherCreator(scope) ? State.COMPLETE : State.UNVERIFIED;
  }

  /**
   * Returns false if nothing suggests that another device has created a scope. A local database may
   * never sync, and would then stay unverified for ever.
   */
  private boolean mayHaveOtherCreator(ScopeId scope) {
    Optional<DatabaseId> database = scopes.find(scope).flatMap(ScopeMembership::closedDatabase);
    if (database.isPresent()) {
      return !createdHere.computeIfAbsent(database.get(), this::hasCreatedAllScopes);
    }
    return storedScopes.contains(scope) ? hasOtherAuthors(scope) : knowsPeers;
  }

  /**
   * Returns true if this device has written the first entry of a private database's member log, and
   * all entries of the catalogue. No other device has then created a known scope of the database.
   */
  private boolean hasCreatedAllScopes(DatabaseId database) {
    return StoredMemberLogs.read(local, scopes.logScopeOf(database))
        .filter(log -> localAuthors.contains(founderOf(log)))
        .flatMap(this::catalogueOf)
        .filter(catalogue -> !hasOtherAuthors(catalogue))
        .isPresent();
  }

  private AuthorId founderOf(MemberLog log) {
    DocumentId document = ScopeMembership.memberLog(log.database()).memberLogName().documentId();
    return local.blocks().history(document).get(0).author();
  }

  /** Returns empty if this device lacks the key from which the scope is derived. */
  private Optional<ScopeId> catalogueOf(MemberLog log) {
    Keyring keyring = new Keyring(keys.peerKey());
    keyring.read(log);
    Optional<ScopeSecret> secret =
        log.now().hasKeyPerCollection()
            ? Optional.of(CollectionSecret.catalogue(log.database()))
            : keyring.names().map(names -> names.scopeSecret(""));
    return secret.map(one -> ScopeMembership.closed(one, log.database()).scopeId());
  }

  private boolean hasOtherAuthors(ScopeId scope) {
    boolean[] isFound = {false};
    try {
      local
          .rows()
          .forEachOfScope(
              scope,
              new byte[0],
              (document, _) -> {
                store.reportProgress();
                isFound[0] =
                    local.rows().tips(document).stream()
                        .anyMatch(tip -> !localAuthors.contains(tip.author()));
                return !isFound[0];
              });
      return isFound[0];
    } catch (CorruptDataException _) {
      return true;
    }
  }

  /**
   * Sets the agreements without a time to the commit 0. Such a record still shows that the scope is
   * shared, but covers no change.
   */
  private void resetAgreements() {
    store.forEachRecord(
        Records.AGREEMENTS,
        (name, value) -> {
          if (value.length == Long.BYTES) {
            store.write(StateRecord.put(name, new byte[3 * Long.BYTES]));
          }
        });
  }

  /**
   * Clears the flag that says that an attachment needs no confirmation. Early builds have also set
   * the flag after a delivery to a peer, without recording the peer. A remote storage that has the
   * attachment sets the flag again at the next sync.
   */
  private void resetDeliveries() {
    store.forEachRow(
        Tables.ATTACHMENTS,
        new byte[0],
        (key, value) -> {
          boolean isDownload = value.length > MORE_FLAGS && (value[MORE_FLAGS] & DOWNLOAD) != 0;
          if ((value[0] & DELIVERED) != 0 && !isDownload) {
            value[0] &= (byte) ~DELIVERED;
            store.write(IndexRow.put(Tables.ATTACHMENTS, key, value));
          }
        });
  }
}
