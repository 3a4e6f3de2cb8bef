package dev.pleach.docdb.internal.history;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.BackupResult;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.PendingRemoval;
import dev.pleach.docdb.RestoreResult;
import dev.pleach.docdb.internal.attachment.AttachmentFinder;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.store.HostingRecord;
import dev.pleach.replica.Archives;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Replica;
import dev.pleach.replica.StoreExport;
import dev.pleach.replica.StoreImport;
import dev.pleach.replica.TransferProgress;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Writes and restores backups of a running node. Thread-safe, but must not be called on the engine
 * thread.
 */
public final class BackupManager {
  private static final int BUFFER_BYTES = 1 << 16;

  private final Replica replica;
  private final EngineInvoker executor;

  public BackupManager(Replica replica, EngineInvoker executor) {
    this.replica = replica;
    this.executor = executor;
    executor.requireNotOnEngineThread();
  }

  /** Writes a backup of the entire store, including databases that were left. */
  public BackupResult backUpAll(
      List<Database> databases,
      List<PendingRemoval> removals,
      OutputStream out,
      BackupOptions options)
      throws IOException {
    executor.writes().awaitEarlierWrites();

    List<String> warnings = new ArrayList<>(BackupWarnings.leavingDatabases(removals));
    BackupResult result = write(databases, any -> true, true, out, options);
    warnings.addAll(result.warnings());
    return new BackupResult(result.documents(), result.blocks(), warnings);
  }

  public BackupResult backUp(Database database, OutputStream out, BackupOptions options)
      throws IOException {
    executor.writes().awaitEarlierWrites();
    Set<ScopeId> scopes = new HashSet<>(database.scopes());
    scopes.addAll(ApiBridge.otherStoredScopes(database));
    return write(List.of(database), scopes::contains, false, out, options);
  }

  /**
   * Returns an invite for each private database. The device that restores the backup joins as
   * another device of this device's member.
   */
  private static Map<DatabaseId, InviteSecret> invites(
      List<Database> databases, List<String> warnings) {
    Map<DatabaseId, InviteSecret> invites = new HashMap<>();
    for (Database database : databases.stream().filter(Database::isPrivate).toList()) {
      try {
        invites.put(database.id(), database.members().archiveSecret());
      } catch (NotAllowedException e) {
        warnings.add(
            "the archive has no invite for the private database "
                + database.address()
                + "; it contains the data, which only members can read: "
                + e.getMessage());
      }
    }
    return invites;
  }

  private BackupResult write(
      List<Database> databases,
      Predicate<ScopeId> scopes,
      boolean isWholeNode,
      OutputStream out,
      BackupOptions options)
      throws IOException {
    List<String> warnings = new ArrayList<>();
    Map<DatabaseId, InviteSecret> invites = invites(databases, warnings);
    // A collection that finishes arriving during the backup may still be incomplete in the archive.
    Set<ScopeId> incomplete = new HashSet<>();
    databases.forEach(database -> incomplete.addAll(findIncomplete(database, warnings)));
    var content =
        new Archives.Content(
            databases.stream().map(Database::id).toList(),
            invites,
            scopes,
            options.hasAttachments() ? Optional.of(new AttachmentFinder()) : Optional.empty(),
            isWholeNode && options.hasAttachments());
    Map<DatabaseId, String> names = new HashMap<>();
    databases.forEach(
        database -> database.name().ifPresent(name -> names.put(database.id(), name)));
    StoreExport.Report report =
        new Archives(replica)
            .write(
                content,
                names,
                incomplete,
                hostingRecords(databases, isWholeNode),
                new BufferedOutputStream(out, BUFFER_BYTES),
                options.progress());
    if (report.lacksNotes()) {
      warnings.add(
          "the archive lacks the names of the databases and the list of incomplete collections, because they exceed 1 MiB; back up each database separately");
    }
    if (report.corruptChunks() > 0) {
      warnings.add(
          "the archive lacks "
              + report.corruptChunks()
              + " corrupt chunks of hosted attachments; keep the earlier backups, and restore one to repair the chunks");
    }
    if (report.documents() <= databases.stream().filter(Database::isPrivate).count()) {
      warnings.add(
          "the archive contains no collection; check that this is the intended database and data directory");
    }
    BackupWarnings checks = new BackupWarnings(replica, executor);
    databases.forEach(
        database ->
            warnings.addAll(checks.missingAttachments(database, report.withMissingChunks())));
    return new BackupResult(report.documents(), report.blocks(), warnings);
  }

  private List<ScopeId> findIncomplete(Database database, List<String> warnings) {
    Map<Boolean, Set<ScopeId>> others =
        ApiBridge.otherStoredScopes(database).stream()
            .collect(
                Collectors.partitioningBy(replica.syncStates()::isComplete, Collectors.toSet()));
    Set<ScopeId> complete = others.getOrDefault(true, Set.of());
    List<String> missing =
        ApiBridge.incompleteCollections(database).stream()
            .filter(
                name -> complete.isEmpty() || !complete.contains(database.scope(name).scopeId()))
            .toList();
    BackupWarnings.missingCollections(missing).ifPresent(warnings::add);
    List<ScopeId> unnamed =
        unnamedScopes(database).stream()
            .filter(scope -> !replica.syncStates().isComplete(scope))
            .toList();
    if (unnamed.stream().anyMatch(ApiBridge.metadataScopes(database)::contains)) {
      warnings.add(
          "this device has not received the whole list of collections yet; sync, and repeat the backup");
    } else if (!unnamed.isEmpty()) {
      warnings.add(
          "the archive may lack documents of "
              + unnamed.size()
              + " collection(s) of the private database "
              + database.address()
              + ", which no device has uploaded completely");
    }
    List<ScopeId> incomplete = new ArrayList<>(unnamed);
    incomplete.addAll(others.getOrDefault(false, Set.of()));
    missing.forEach(name -> incomplete.add(database.scope(name).scopeId()));
    return incomplete;
  }

  /** Returns the scopes of the metadata, and on a relay all joined scopes. */
  private List<ScopeId> unnamedScopes(Database database) {
    boolean isRelay =
        database.isPrivate()
            && database.members().self().flatMap(Member::role).equals(Optional.of(Role.RELAY));
    return isRelay
        ? database.scopes().stream().filter(replica::hasJoined).toList()
        : List.copyOf(ApiBridge.metadataScopes(database));
  }

  /** The archive of a single public database is often meant for a device that does not host. */
  private List<byte[]> hostingRecords(List<Database> databases, boolean isWholeNode) {
    return databases.stream()
        .filter(one -> isWholeNode || one.isPrivate())
        .flatMap(
            one -> executor.await(() -> replica.state(HostingRecord.nameOf(one.id()))).stream())
        .toList();
  }

  /**
   * A database that is already hosted keeps its user, and a user may not delete data that was here
   * before.
   */
  private void restoreHosting(HostingRecord record, boolean wasJoined) {
    if (executor.await(() -> replica.state(HostingRecord.nameOf(record.database()))).isEmpty()) {
      executor.await(
          () ->
              replica.putState(
                  new HostingRecord(
                          record.database(),
                          record.user(),
                          record.bytes(),
                          record.isDeletable() && !wasJoined)
                      .toState()));
    }
  }

  /**
   * Imports an archive.
   *
   * @param join joins a database, with the secret of an invite if there is one
   */
  public RestoreResult restore(
      InputStream in,
      TransferProgress progress,
      Predicate<DatabaseId> isJoined,
      BiFunction<DatabaseId, Optional<InviteSecret>, Database> join)
      throws IOException {
    Map<DatabaseId, HostingRecord> hosted = new HashMap<>();
    Decoded<StoreImport.Report> imported =
        new Archives(replica)
            .take(
                new BufferedInputStream(in, BUFFER_BYTES),
                progress,
                bytes ->
                    HostingRecord.decode(bytes).ifPresent(one -> hosted.put(one.database(), one)));
    if (imported.refusal().isPresent()) {
      throw ApiBridge.newInvalidArchiveException(
          "the archive was rejected: "
              + imported.refusal().get()
              + "; restore an intact copy of the backup, which continues where this attempt has"
              + " stopped");
    }
    StoreImport.Report report = imported.orThrow();
    Set<DatabaseId> known =
        report.databases().stream().filter(isJoined).collect(Collectors.toSet());
    List<Database> databases = new ArrayList<>();
    for (DatabaseId id : report.databases()) {
      Optional.ofNullable(hosted.get(id)).ifPresent(one -> restoreHosting(one, known.contains(id)));
      databases.add(join.apply(id, Optional.ofNullable(report.invites().get(id))));
    }
    executor.await(replica.erasures()::obeyed); // The archive may contain erasures of local data.
    List<String> warnings = new ArrayList<>();
    for (Database database : databases) {
      BackupWarnings.missingMembership(database).ifPresent(warnings::add);
      List<String> incomplete =
          report.incompleteScopePrefixes().isEmpty()
              ? List.of()
              : ApiBridge.listedCollections(database).stream()
                  .filter(name -> report.isIncomplete(database.scope(name).scopeId()))
                  .toList();
      if (!known.contains(database.id())) {
        restoreCompleteness(database, report);
        incomplete.forEach(name -> executor.await(() -> ApiBridge.markArriving(database, name)));
      }
      BackupWarnings.incompleteInArchive(incomplete).ifPresent(warnings::add);
      Optional.ofNullable(report.names().get(database.id()))
          .filter(name -> database.name().isEmpty())
          .flatMap(name -> restoreName(database, name))
          .ifPresent(warnings::add);
    }
    if (report.omittedChunks() > 0) {
      warnings.add(
          "the archive lacks "
              + report.omittedChunks()
              + " chunks of hosted attachments; also restore a backup that has them");
    }
    if (report.erased() > 0) {
      warnings.add(
          report.erased()
              + " of the archive's documents were not restored, because they were erased after the backup");
    }
    return new RestoreResult(
        databases, report.documents(), report.blocks(), report.added(), warnings);
  }

  /** Returns a warning if the name cannot be used on this device. */
  private static Optional<String> restoreName(Database database, String name) {
    try {
      database.setName(name);
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of(
          "the database "
              + database.address()
              + " is restored without its name: "
              + e.getMessage());
    }
  }

  /** An archive is a complete source of the collections that were complete on its device. */
  private void restoreCompleteness(Database database, StoreImport.Report report) {
    List<ScopeId> scopes = new ArrayList<>(unnamedScopes(database));
    scopes.addAll(ApiBridge.otherStoredScopes(database));
    ApiBridge.listedCollections(database)
        .forEach(name -> scopes.add(database.scope(name).scopeId()));
    scopes.forEach(
        scope ->
            executor.await(
                () -> replica.syncStates().setComplete(scope, !report.isIncomplete(scope))));
  }
}
