package dev.pleach.docdb.internal.backup;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.BackupResult;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.PendingRemoval;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.WholeFile;
import dev.pleach.docdb.internal.attachment.AttachmentFinder;
import dev.pleach.docdb.internal.catalog.DatabaseRegistry;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.store.HostingRecord;
import dev.pleach.docdb.internal.store.StoreSchema;
import dev.pleach.docdb.internal.store.UserRecord;
import dev.pleach.port.BackupCipher;
import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Replica;
import dev.pleach.replica.internal.ArchiveSeries;
import dev.pleach.replica.internal.Archives;
import dev.pleach.replica.internal.ExportReport;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Writes one backup of a running node. Not thread-safe, and must not be used on the engine thread.
 */
public final class BackupManager {
  private static final int BUFFER_BYTES = 1 << 16;

  /** The manifest has room for this many private databases, even with the longest names. */
  private static final int DATABASES_PER_ARCHIVE = 2_048;

  private final Replica replica;
  private final EngineInvoker executor;
  private final BackupOptions options;
  private final Optional<BackupCipher> cipher;
  private final Archives archives;
  private final List<String> warnings = new ArrayList<>();

  /** Completes when the archives are written, or have failed. */
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** The databases whose invites the archives contain. */
  private final List<DatabaseId> invited = new ArrayList<>();

  /**
   * The data that a backup needs of a database, so that the database need not stay loaded.
   *
   * @param isBlind true if this device cannot decrypt the documents
   */
  private record Summary(
      Database handle,
      Optional<InviteSecret> invite,
      List<ScopeId> scopes,
      List<ScopeId> incompleteScopes,
      boolean isBlind,
      List<String> warnings) {
    DatabaseId id() {
      return handle.id();
    }
  }

  public BackupManager(
      Replica replica, EngineInvoker executor, BackupOptions options, KeyStore keys) {
    executor.requireNotOnEngineThread();
    this.replica = replica;
    this.executor = executor;
    this.options = options;
    this.cipher = options.cipher().or(keys::backupCipher);
    this.archives = new Archives(replica);
  }

  /**
   * Lets the backup count as a holder of the keys of its private databases, and returns the result.
   * Call this method when the whole backup has reached its destination.
   */
  public BackupResult finish(BackupResult result) {
    executor.await(() -> replica.internal().syncStates().recordBackupEnd(List.copyOf(invited)));
    return result;
  }

  /** Writes one archive of one database. */
  public BackupResult backUp(Database database, OutputStream out) throws IOException {
    try {
      return writeOne(database, out);
    } finally {
      ended.complete(null);
    }
  }

  /** Downloads the attachments of histories that this device has left to a host or a storage. */
  private void recallAttachments(Predicate<ScopeId> scopes) {
    if (options.hasAttachments()) {
      executor.await(() -> replica.internal().syncStates().recallAttachments(scopes, ended));
    }
  }

  private BackupResult writeOne(Database database, OutputStream out) throws IOException {
    executor.writes().awaitEarlierWrites();
    Summary summary = summarize(database);
    Set<ScopeId> scopes = new HashSet<>(summary.scopes());
    var content =
        new Archives.Content(List.of(database.id()), Map.of(), scopes::contains, finder(), false);
    // The archive of a single public database is often meant for a device that does not host.
    Map<DatabaseId, byte[]> records =
        database.isPrivate() ? hostingRecords(List.of(summary)) : Map.of();
    var listing = listing(List.of(summary), records, userRecords(records.values()));
    ExportReport report;
    try (ArchiveSeries series =
        archives.snapshot(content, ArchiveSeries.Plan.SINGLE, options.progress())) {
      report = write(out, plain -> series.write(0, listing, plain, options.progress()));
      warnAboutTransactions(List.of(summary), series);
    }
    warnAboutArchives(List.of(summary), List.of(report));
    warnings.addAll(
        new BackupWarnings(replica, executor)
            .missingAttachments(database, report.withMissingChunks()));
    return sum(List.of(report));
  }

  /**
   * Writes a backup of the entire store, including the documents of databases that were left. Only
   * a few further databases are loaded at a time.
   *
   * @param handles returns a new handle of a database, without loading the database
   */
  public BackupResult backUpAll(
      DatabaseRegistry registry,
      Function<DatabaseId, Database> handles,
      List<PendingRemoval> removals,
      PleachOptions node,
      ArchiveTarget target)
      throws IOException {
    warnings.addAll(BackupWarnings.leavingDatabases(removals));
    try {
      return writeAll(registry, handles, node, target);
    } finally {
      ended.complete(null);
    }
  }

  private BackupResult writeAll(
      DatabaseRegistry registry,
      Function<DatabaseId, Database> handles,
      PleachOptions node,
      ArchiveTarget target)
      throws IOException {
    executor.writes().awaitEarlierWrites();
    DatabaseVisitor visitor = new DatabaseVisitor(registry, archives);
    List<Summary> all = summarizeAll(registry, handles, visitor);
    List<List<Summary>> groups = distribute(all);
    var content =
        new Archives.Content(
            List.of(),
            Map.of(),
            withoutLaterSignUps(all, registry, node),
            finder(),
            options.hasAttachments());
    List<ExportReport> reports = new ArrayList<>();
    List<Summary> written = new ArrayList<>();
    try (ArchiveSeries series =
        archives.snapshot(content, plan(groups, node.entropy()), options.progress())) {
      List<ArchiveSeries.Listing> listings = new ArrayList<>();
      List<byte[]> users = new ArrayList<>();
      node.store().states().forEach(StoreSchema.HOSTED_USERS, (_, user) -> users.add(user));
      for (List<Summary> group : groups) {
        Map<DatabaseId, byte[]> records = hostingRecords(group);
        // A database that has been deleted meanwhile may lack its documents and its record.
        List<Summary> kept = group.stream().filter(one -> registry.contains(one.id())).toList();
        // The users come first, so that a partial restore does not admit a blocked user.
        listings.add(listing(kept, records, listings.isEmpty() ? users : List.of()));
        written.addAll(kept);
      }
      warnAboutTransactions(written, series);
      SeriesProgress progress = new SeriesProgress(options.progress());
      long blocksLeft = series.blocks();
      for (ArchiveSeries.Listing listing : listings) {
        int index = reports.size();
        progress.nextArchive(index == groups.size() - 1 ? 0 : blocksLeft);
        reports.add(
            target.add(out -> write(out, plain -> series.write(index, listing, plain, progress))));
        blocksLeft -= reports.get(index).blocks();
      }
    }
    warnAboutArchives(written, reports);
    warnAboutAttachments(written, reports.get(reports.size() - 1).withMissingChunks(), visitor);
    return sum(reports);
  }

  /**
   * Selects all scopes except those of a user's database that has arrived after the summaries. The
   * archive would have the documents of that database without its user.
   */
  private Predicate<ScopeId> withoutLaterSignUps(
      List<Summary> summaries, DatabaseRegistry registry, PleachOptions node) {
    Set<DatabaseId> known = summaries.stream().map(Summary::id).collect(Collectors.toSet());
    return scope ->
        replica
            .internal()
            .syncStates()
            .membershipOf(scope)
            .flatMap(registry::databaseOf)
            .filter(id -> !known.contains(id))
            .flatMap(id -> node.store().states().get(HostingRecord.nameOf(id)))
            .flatMap(HostingRecord::decode)
            .filter(HostingRecord::isDeletable)
            .isEmpty();
  }

  private Optional<ChunkSet.Finder> finder() {
    return options.hasAttachments() ? Optional.of(new AttachmentFinder()) : Optional.empty();
  }

  private ExportReport write(OutputStream out, WholeFile.Content<ExportReport> archive)
      throws IOException {
    return BackupEncryption.write(
        cipher, out, target -> archive.writeTo(new BufferedOutputStream(target, BUFFER_BYTES)));
  }

  /** The second pass adds the databases that were joined during the first pass, which is long. */
  private List<Summary> summarizeAll(
      DatabaseRegistry registry, Function<DatabaseId, Database> handles, DatabaseVisitor visitor) {
    Map<DatabaseId, Summary> summaries = new TreeMap<>();
    for (int pass = 0; pass < 2; pass++) {
      List<DatabaseId> ids =
          registry.ids().stream().filter(id -> !summaries.containsKey(id)).toList();
      long done = summaries.size();
      long total = done + ids.size();
      for (DatabaseId id : ids) {
        visitor.visitIfJoined(handles.apply(id), one -> summaries.put(id, summarize(one)));
        options.progress().onDatabasesDone(++done, total);
      }
    }
    return List.copyOf(summaries.values());
  }

  private Summary summarize(Database database) {
    List<String> own = new ArrayList<>();
    Optional<InviteSecret> invite = database.isPrivate() ? invite(database, own) : Optional.empty();
    invite.ifPresent(_ -> invited.add(database.id()));
    // A collection that finishes arriving during the backup may still be incomplete in the archive.
    List<ScopeId> incomplete = findIncomplete(database, own);
    Set<ScopeId> scopes = new HashSet<>(database.scopes());
    scopes.addAll(ApiBridge.otherStoredScopes(database));
    recallAttachments(scopes::contains);
    boolean isBlind =
        database.isPrivate() && ApiBridge.metadataScopes(database).size() == 1 && isRelay(database);
    return new Summary(
        database, invite, List.copyOf(scopes), List.copyOf(incomplete), isBlind, List.copyOf(own));
  }

  /**
   * Returns an invite for a private database. The device that restores the backup joins as another
   * device of this device's member.
   */
  private static Optional<InviteSecret> invite(Database database, List<String> warnings) {
    try {
      return Optional.of(database.members().archiveSecret());
    } catch (NotAllowedException e) {
      warnings.add(
          "the archive has no invite for the private database "
              + database.address()
              + "; it contains the data, which only members can read: "
              + e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Returns the databases of each archive. The last of several archives has no databases, and gets
   * the node's own attachments and the documents of all other scopes.
   */
  private List<List<Summary>> distribute(List<Summary> all) {
    if (options.databasesPerArchive().isEmpty()
        && listing(all, Map.of(), List.of()).fitsOneArchive()) {
      return List.of(all);
    }
    List<List<Summary>> groups = new ArrayList<>();
    int size =
        Math.min(DATABASES_PER_ARCHIVE, options.databasesPerArchive().orElse(Integer.MAX_VALUE));
    for (int i = 0; i < all.size(); i += size) {
      groups.add(all.subList(i, Math.min(all.size(), i + size)));
    }
    groups.add(List.of());
    return Collections.unmodifiableList(groups);
  }

  private static ArchiveSeries.Plan plan(List<List<Summary>> groups, Entropy entropy) {
    int last = groups.size() - 1;
    Map<ScopeId, Integer> indexes = new HashMap<>();
    Set<ScopeId> blind = new HashSet<>();
    for (int index = 0; index <= last; index++) {
      for (Summary database : groups.get(index)) {
        for (ScopeId scope : database.scopes()) {
          indexes.put(scope, index);
        }
        blind.addAll(database.isBlind() ? database.scopes() : List.of());
      }
    }
    byte[] backup = new byte[Long.BYTES];
    if (last > 0) {
      entropy.fill(backup);
    }
    return new ArchiveSeries.Plan(
        groups.size(),
        ByteBuffer.wrap(backup).getLong(),
        groups.stream().mapToLong(List::size).sum(),
        scope -> indexes.getOrDefault(scope, last),
        scope -> !blind.contains(scope));
  }

  private static ArchiveSeries.Listing listing(
      List<Summary> databases, Map<DatabaseId, byte[]> hosting, List<byte[]> users) {
    Map<DatabaseId, InviteSecret> invites = new HashMap<>();
    Map<DatabaseId, String> names = new HashMap<>();
    Set<ScopeId> incomplete = new HashSet<>();
    for (Summary database : databases) {
      database.invite().ifPresent(secret -> invites.put(database.id(), secret));
      database.handle().name().ifPresent(name -> names.put(database.id(), name));
      incomplete.addAll(database.incompleteScopes());
    }
    List<DatabaseId> ids = databases.stream().map(Summary::id).toList();
    List<byte[]> records = new ArrayList<>(users);
    ids.stream().map(hosting::get).filter(Objects::nonNull).forEach(records::add);
    return new ArchiveSeries.Listing(ids, invites, names, incomplete, records);
  }

  private Map<DatabaseId, byte[]> hostingRecords(List<Summary> databases) {
    Map<DatabaseId, byte[]> records = new HashMap<>();
    for (Summary database : databases) {
      executor
          .await(() -> replica.state(HostingRecord.nameOf(database.id())))
          .ifPresent(record -> records.put(database.id(), record));
    }
    return records;
  }

  /** Returns the stored settings of the users whom some hosting records name. */
  private List<byte[]> userRecords(Iterable<byte[]> hostingRecords) {
    List<byte[]> users = new ArrayList<>();
    for (byte[] record : hostingRecords) {
      HostingRecord.decode(record)
          .flatMap(one -> executor.await(() -> replica.state(UserRecord.nameOf(one.user()))))
          .ifPresent(users::add);
    }
    return users;
  }

  private BackupResult sum(List<ExportReport> reports) {
    return new BackupResult(
        reports.stream().mapToLong(ExportReport::documents).sum(),
        reports.stream().mapToLong(ExportReport::blocks).sum(),
        warnings);
  }

  private void warnAboutArchives(List<Summary> databases, List<ExportReport> reports) {
    databases.forEach(database -> warnings.addAll(database.warnings()));
    if (reports.stream().anyMatch(ExportReport::lacksNotes)) {
      warnings.add(
          "the archive lacks the names of the databases and the list of incomplete collections, because they exceed 1 MiB; repeat the backup with fewer databases per archive (--databases-per-archive, or BackupOptions.withDatabasesPerArchive)");
    }
    long corruptChunks = reports.stream().mapToLong(ExportReport::corruptChunks).sum();
    if (corruptChunks > 0) {
      warnings.add(
          "the archive lacks "
              + corruptChunks
              + " corrupt chunks of attachments that are hosted or belong to evicted documents; keep the earlier backups, and restore one to repair the chunks");
    }
    if (sum(reports).documents()
        <= databases.stream().filter(one -> one.id().isPrivate()).count()) {
      warnings.add(
          "the archive contains no collection; check that this is the intended database and data directory");
    }
  }

  /** The part stays in the archive, because this device may have the last copy of the part. */
  private void warnAboutTransactions(List<Summary> databases, ArchiveSeries series) {
    BackupWarnings.partialTransactions(
            databases.stream()
                .filter(one -> one.scopes().stream().anyMatch(series::hasPartialTransaction))
                .map(Summary::handle)
                .toList())
        .ifPresent(warnings::add);
  }

  /** Loads only the databases in which the history of a document lacks an attachment. */
  private void warnAboutAttachments(
      List<Summary> databases, List<DocumentName> candidates, DatabaseVisitor visitor) {
    Map<ScopeId, List<DocumentName>> byScope =
        candidates.stream().collect(Collectors.groupingBy(DocumentName::scope));
    BackupWarnings checks = new BackupWarnings(replica, executor);
    for (Summary database : databases) {
      List<DocumentName> own =
          database.scopes().stream()
              .flatMap(scope -> byScope.getOrDefault(scope, List.of()).stream())
              .toList();
      if (!own.isEmpty()) {
        visitor.visitIfJoined(
            database.handle(), one -> warnings.addAll(checks.missingAttachments(one, own)));
      }
    }
  }

  private List<ScopeId> findIncomplete(Database database, List<String> warnings) {
    Map<Boolean, Set<ScopeId>> others =
        ApiBridge.otherStoredScopes(database).stream()
            .collect(
                Collectors.partitioningBy(
                    replica.internal().syncStates()::isComplete, Collectors.toSet()));
    Set<ScopeId> complete = others.getOrDefault(true, Set.of());
    List<String> missing =
        ApiBridge.incompleteCollections(database).stream()
            .filter(
                name -> complete.isEmpty() || !complete.contains(database.scope(name).scopeId()))
            .toList();
    BackupWarnings.missingCollections(missing).ifPresent(warnings::add);
    List<ScopeId> unnamed =
        unnamedScopes(replica, database).stream()
            .filter(scope -> !replica.internal().syncStates().isComplete(scope))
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
  static List<ScopeId> unnamedScopes(Replica replica, Database database) {
    return isRelay(database)
        ? database.scopes().stream().filter(replica::hasJoined).toList()
        : List.copyOf(ApiBridge.metadataScopes(database));
  }

  private static boolean isRelay(Database database) {
    return database.isPrivate()
        && database.members().self().flatMap(Member::role).equals(Optional.of(Role.RELAY));
  }
}
