package dev.pleach.docdb.internal.history;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.BackupResult;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.RestoreResult;
import dev.pleach.docdb.internal.attachment.AttachmentFinder;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.replica.Archives;
import dev.pleach.replica.ChunkSet;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** Writes and restores backups of a node that runs. For any thread but the engine's. */
public final class Backups {
  private static final int BUFFER_BYTES = 1 << 16;

  private final Replica replica;
  private final EngineLane lane;

  public Backups(Replica replica, EngineLane lane) {
    this.replica = replica;
    this.lane = lane;
    lane.requireOutside();
  }

  /** Writes all that the store has, also of databases that were left. */
  public BackupResult ofAll(List<Database> databases, OutputStream out, BackupOptions options)
      throws IOException {
    List<String> warnings = new ArrayList<>();
    Map<DatabaseId, InviteSecret> invites = invites(databases, warnings);
    List<DatabaseId> ids = databases.stream().map(Database::id).toList();
    var content =
        new Archives.Content(ids, invites, any -> true, chunks(options, Optional.empty()));
    return write(content, out, options, warnings);
  }

  public BackupResult of(Database database, OutputStream out, BackupOptions options)
      throws IOException {
    List<String> warnings = new ArrayList<>();
    Map<DatabaseId, InviteSecret> invites = invites(List.of(database), warnings);
    var content =
        new Archives.Content(
            List.of(database.id()),
            invites,
            database.scopes()::contains,
            chunks(options, Optional.of(new AttachmentFinder())));
    return write(content, out, options, warnings);
  }

  private static Optional<ChunkSet.Finder> chunks(
      BackupOptions options, Optional<ChunkSet.Finder> wanted) {
    return options.hasAttachments() ? wanted : Optional.of(bytes -> List.of());
  }

  /** Whoever restores the backup goes on as a device of this one's member. */
  private static Map<DatabaseId, InviteSecret> invites(
      List<Database> databases, List<String> warnings) {
    Map<DatabaseId, InviteSecret> invites = new HashMap<>();
    for (Database database : databases.stream().filter(Database::isClosed).toList()) {
      try {
        invites.put(database.id(), database.members().archiveSecret());
      } catch (NotAllowedException e) {
        warnings.add(
            "of the closed database "
                + database.address()
                + " the archive has the data, which only its members can read, and no invite for it: "
                + e.getMessage());
      }
    }
    return invites;
  }

  private BackupResult write(
      Archives.Content content, OutputStream out, BackupOptions options, List<String> warnings)
      throws IOException {
    StoreExport.Report report =
        new Archives(replica)
            .write(content, new BufferedOutputStream(out, BUFFER_BYTES), options.progress());
    return new BackupResult(report.documents(), report.blocks(), warnings);
  }

  /**
   * Takes an archive in.
   *
   * @param join joins a database, with the secret of an invite if there is one
   */
  public RestoreResult restore(
      InputStream in,
      TransferProgress progress,
      BiFunction<DatabaseId, Optional<InviteSecret>, Database> join)
      throws IOException {
    Decoded<StoreImport.Report> taken =
        new Archives(replica).take(new BufferedInputStream(in, BUFFER_BYTES), progress);
    if (taken.refusal().isPresent()) {
      throw ApiBridge.newInvalidArchiveException(
          "the archive is refused: "
              + taken.refusal().get()
              + "; take a whole copy of a backup, which goes on where this one has ended");
    }
    StoreImport.Report report = taken.orThrow();
    List<Database> databases = new ArrayList<>();
    for (DatabaseId id : report.databases()) {
      databases.add(join.apply(id, Optional.ofNullable(report.invites().get(id))));
    }
    lane.await(replica.erasures()::obeyed); // it may bring some of what is here
    return new RestoreResult(databases, report.documents(), report.blocks(), report.added());
  }
}
