package dev.pleach.docdb.internal.backup;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.internal.NewerVersionException;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.RestoreResult;
import dev.pleach.docdb.internal.catalog.DatabaseRegistry;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.store.HostingRecord;
import dev.pleach.docdb.internal.store.UserRecord;
import dev.pleach.port.BackupCipher;
import dev.pleach.port.KeyStore;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.Replica;
import dev.pleach.replica.TransferProgress;
import dev.pleach.replica.internal.ArchiveSeries;
import dev.pleach.replica.internal.Archives;
import dev.pleach.replica.internal.ChunkSets;
import dev.pleach.replica.internal.ImportReport;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Restores one backup, which consists of one or several archives, into a running node. Not
 * thread-safe, and must not be used on the engine thread.
 */
public final class BackupRestorer {
  private static final int BUFFER_BYTES = 1 << 16;

  private final Replica replica;
  private final ChunkSets chunkSets;
  private final EngineInvoker executor;
  private final DatabaseRegistry registry;
  private final BiFunction<DatabaseId, Optional<InviteSecret>, Database> join;
  private final TransferProgress progress;
  private final Consumer<String> onUserRestored;
  private final Archives archives;
  private final DatabaseVisitor visitor;
  private final List<Database> databases = new ArrayList<>();
  private final LaterChanges laterChanges;
  private final List<String> warnings = new ArrayList<>();

  /** The numbers of the archives that were read, if the backup has several archives. */
  private final Set<Integer> numbers = new HashSet<>();

  private Optional<ArchiveSeries.Position> first = Optional.empty();
  private long documents;
  private long blocks;
  private long added;
  private long omittedChunks;
  private long erased;

  /**
   * Creates a restorer.
   *
   * @param join joins a database, with the secret of an invite if there is one
   * @param onUserRestored receives the name of each user whose settings the backup contains
   */
  public BackupRestorer(
      Replica replica,
      ChunkSets chunkSets,
      EngineInvoker executor,
      DatabaseRegistry registry,
      BiFunction<DatabaseId, Optional<InviteSecret>, Database> join,
      Consumer<String> onUserRestored,
      TransferProgress progress) {
    executor.requireNotOnEngineThread();
    this.replica = replica;
    this.chunkSets = chunkSets;
    this.executor = executor;
    this.registry = registry;
    this.join = join;
    this.onUserRestored = onUserRestored;
    this.progress = progress;
    this.archives = new Archives(replica);
    this.laterChanges = new LaterChanges(replica, executor);
    this.visitor = new DatabaseVisitor(registry, archives);
  }

  /**
   * Restores the archives of a stream, which may be in any order, and checks that none is missing.
   */
  public RestoreResult restore(InputStream source, KeyStore keys) throws IOException {
    try {
      InputStream plain =
          BackupEncryption.decryptIfEncrypted(
              source,
              in -> keys.backupCipher().orElseThrow(BackupRestorer::missingPassword).decrypt(in));
      return restore(new BufferedInputStream(plain, BUFFER_BYTES));
    } catch (BackupCipher.CorruptBackupException e) {
      throw rejection(String.valueOf(e.getMessage()));
    }
  }

  private static RuntimeException missingPassword() {
    return ApiBridge.newInvalidArchiveException(
        "the backup is encrypted; pass the password of its folder to restore(file, password) in"
            + " Java, or to 'pleach import'");
  }

  private RestoreResult restore(InputStream in) throws IOException {
    SeriesProgress total = new SeriesProgress(progress);
    do {
      total.nextArchive(
          first
              .filter(one -> numbers.size() < one.count() - 1)
              .map(one -> one.blocks() - blocks)
              .orElse(0L));
      try {
        restoreArchive(in, total);
      } catch (NewerVersionException e) {
        throw ApiBridge.newInvalidArchiveException(String.valueOf(e.getMessage()));
      }
    } while (first.isPresent() && hasMore(in));
    first.ifPresent(this::requireAllArchives);
    if (!executor.await(chunkSets::indexRestored)) {
      warnings.add(
          "the restored attachments could not be indexed, so the sync state does not count them as"
              + " unsent yet; free disk space, and repeat the restore");
    }
    progress.onDatabasesDone(databases.size(), databases.size());
    if (omittedChunks > 0) {
      warnings.add(
          "the archive lacks "
              + omittedChunks
              + " chunks of hosted attachments; also restore a backup that has them");
    }
    if (erased > 0) {
      warnings.add(
          erased
              + " of the archive's documents were not restored, because they were erased after the backup");
    }
    warnings.addAll(laterChanges.warnings());
    return new RestoreResult(
        databases,
        documents,
        blocks,
        added,
        laterChanges.deleted(),
        laterChanges.newer(),
        warnings);
  }

  private static boolean hasMore(InputStream in) throws IOException {
    in.mark(1);
    boolean hasMore = in.read() >= 0;
    in.reset();
    return hasMore;
  }

  private void requireAllArchives(ArchiveSeries.Position series) {
    if (numbers.size() < series.count()) {
      int missing = 1;
      while (numbers.contains(missing)) {
        missing++;
      }
      throw ApiBridge.newInvalidArchiveException(
          "the backup is incomplete: only "
              + numbers.size()
              + " of its "
              + series.count()
              + " archives were read, and the first missing archive is number "
              + missing
              + ". The archives that were read are restored; restore the whole folder, or an"
              + " intact copy of the file");
    }
  }

  private void restoreArchive(InputStream in, TransferProgress total) throws IOException {
    Map<DatabaseId, HostingRecord> hosted = new HashMap<>();
    List<UserRecord> users = new ArrayList<>();
    List<ArchiveSeries.Position> positions = new ArrayList<>();
    Decoded<ImportReport> imported =
        archives.take(
            in,
            (at, of) -> {
              visitor.unloadIfMany(); // A commit loads a database that is already joined.
              total.at(at, of);
            },
            bytes -> {
              HostingRecord.decode(bytes).ifPresent(one -> hosted.put(one.database(), one));
              UserRecord.decode(bytes).ifPresent(users::add);
            },
            Optional.of(positions::add));
    if (imported.refusal().isPresent()) {
      throw rejection(imported.refusal().get());
    }
    addPosition(positions.stream().findFirst());
    for (UserRecord user : users) {
      putIfAbsent(user.toState());
      onUserRestored.accept(user.user());
    }
    ImportReport report = imported.orThrow();
    List<DatabaseId> ids = report.databases();
    long expected = first.map(ArchiveSeries.Position::databases).orElse((long) ids.size());
    for (int i = 0; i < ids.size(); i += DatabaseVisitor.BATCH) {
      joinAll(ids.subList(i, Math.min(ids.size(), i + DatabaseVisitor.BATCH)), report, hosted);
      progress.onDatabasesDone(databases.size(), Math.max(expected, databases.size()));
    }
    executor.await(replica.erasures()::obeyed); // An archive may also list no database.
    documents += report.documents();
    blocks += report.blocks();
    added += report.added();
    omittedChunks += report.omittedChunks();
    erased += report.erased();
  }

  private void addPosition(Optional<ArchiveSeries.Position> position) {
    first = first.or(() -> position);
    if (!first
            .map(ArchiveSeries.Position::backup)
            .equals(position.map(ArchiveSeries.Position::backup))
        || !first
            .map(ArchiveSeries.Position::count)
            .equals(position.map(ArchiveSeries.Position::count))) {
      throw rejection("it belongs to another backup than the preceding archives");
    }
    position.ifPresent(one -> numbers.add(one.number()));
  }

  private static RuntimeException rejection(String reason) {
    return ApiBridge.newInvalidArchiveException(
        "the archive was rejected: "
            + reason
            + "; restore an intact copy of the backup, which continues where this attempt has"
            + " stopped");
  }

  private void joinAll(
      List<DatabaseId> ids, ImportReport report, Map<DatabaseId, HostingRecord> hosted) {
    Set<DatabaseId> known = ids.stream().filter(registry::contains).collect(Collectors.toSet());
    List<Database> joined = new ArrayList<>();
    for (DatabaseId id : ids) {
      Optional.ofNullable(hosted.get(id)).ifPresent(one -> restoreHosting(one, known.contains(id)));
      joined.add(join.apply(id, Optional.ofNullable(report.invites().get(id))));
    }
    executor.await(replica.erasures()::obeyed); // The archive may contain erasures of local data.
    for (Database database : joined) {
      restoreSettings(database, report, known.contains(database.id()));
      laterChanges.count(database, report.changedLater());
    }
    databases.addAll(joined);
    if (first.isPresent() || report.databases().size() > DatabaseRegistry.ALWAYS_LOADED_MAX) {
      joined.forEach(Database::release);
      visitor.unloadIfMany();
    }
  }

  private void restoreSettings(Database database, ImportReport report, boolean wasJoined) {
    BackupWarnings.missingMembership(database).ifPresent(warnings::add);
    List<String> incomplete =
        report.incompleteScopePrefixes().isEmpty()
            ? List.of()
            : ApiBridge.listedCollections(database).stream()
                .filter(name -> report.isIncomplete(database.scope(name).scopeId()))
                .toList();
    if (!wasJoined) {
      restoreCompleteness(database, report);
      incomplete.forEach(name -> executor.await(() -> ApiBridge.markArriving(database, name)));
    }
    BackupWarnings.incompleteInArchive(incomplete).ifPresent(warnings::add);
    Optional.ofNullable(report.names().get(database.id()))
        .filter(_ -> database.name().isEmpty())
        .flatMap(name -> restoreName(database, name))
        .ifPresent(warnings::add);
  }

  /**
   * A database that is already hosted keeps its user, and a user may not delete data that was here
   * before.
   */
  private void restoreHosting(HostingRecord record, boolean wasJoined) {
    boolean isDeletable = record.isDeletable() && !wasJoined;
    putIfAbsent(
        new HostingRecord(
                record.database(),
                record.user(),
                record.bytes(),
                isDeletable,
                record.belongsToOperator())
            .toState());
  }

  /** A restore never reverts a record that this node has. */
  private void putIfAbsent(StateRecord record) {
    if (executor.await(() -> replica.state(record.name())).isEmpty()) {
      executor.await(() -> replica.putState(record));
    }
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
  private void restoreCompleteness(Database database, ImportReport report) {
    List<ScopeId> scopes = new ArrayList<>(BackupManager.unnamedScopes(replica, database));
    scopes.addAll(ApiBridge.otherStoredScopes(database));
    ApiBridge.listedCollections(database)
        .forEach(name -> scopes.add(database.scope(name).scopeId()));
    scopes.forEach(
        scope ->
            executor.await(
                () ->
                    replica
                        .internal()
                        .syncStates()
                        .setComplete(scope, !report.isIncomplete(scope))));
  }
}
