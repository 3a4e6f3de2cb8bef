package dev.pleach.replica.internal;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.TransferProgress;
import dev.pleach.replica.internal.feature.archive.ArchiveFormat;
import dev.pleach.replica.internal.feature.archive.ArchiveSnapshot;
import dev.pleach.replica.internal.feature.archive.ArchiveWriter;
import dev.pleach.replica.internal.feature.archive.ChunkExporter;
import dev.pleach.replica.internal.feature.archive.RetainedChunks;
import dev.pleach.replica.internal.feature.attachment.chunk.ChunkTable;
import dev.pleach.replica.internal.feature.attachment.hosting.HostedChunks;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * Writes one snapshot of a running replica as one or several archives. The last archive gets the
 * replica's own chunks. Not thread-safe, and must not be used on the engine thread.
 */
public final class ArchiveSeries implements AutoCloseable {
  /**
   * Describes the archives of a backup.
   *
   * @param backup a random id, which only several archives contain
   * @param databases the approximate number of databases in all archives
   * @param archiveOf returns the index of the archive of a scope, always the same for one scope
   * @param isSearched selects the scopes that may reference chunks of this replica
   */
  public record Plan(
      int archives,
      long backup,
      long databases,
      ToIntFunction<ScopeId> archiveOf,
      Predicate<ScopeId> isSearched) {
    /** The plan of one archive. */
    public static final Plan SINGLE = new Plan(1, 0, 0, _ -> 0, _ -> true);
  }

  /**
   * Lists the databases of one archive.
   *
   * @param records the records of the application, each of at most 60 KB
   */
  public record Listing(
      List<DatabaseId> databases,
      Map<DatabaseId, InviteSecret> invites,
      Map<DatabaseId, String> names,
      Set<ScopeId> incompleteScopes,
      List<byte[]> records) {
    /** Returns true if one archive has room for the databases and their invites. */
    public boolean fitsOneArchive() {
      return ArchiveFormat.fits(databases, invites);
    }
  }

  private final ArchiveSnapshot snapshot;
  private final Archives.Content content;
  private final Plan plan;
  private final ChunkTable chunks;
  private final RetainedChunks retained;
  private final HostedChunks hosted;

  /** The member logs with hosted attachments, by the index of their archive. */
  private final Map<Integer, List<ScopeId>> hostedLogs;

  ArchiveSeries(
      ArchiveSnapshot snapshot,
      Archives.Content content,
      Plan plan,
      ChunkTable chunks,
      RetainedChunks retained,
      HostedChunks hosted,
      List<ScopeId> hostedLogs) {
    this.snapshot = snapshot;
    this.content = content;
    this.plan = plan;
    this.chunks = chunks;
    this.retained = retained;
    this.hosted = hosted;
    this.hostedLogs =
        hostedLogs.stream().collect(Collectors.groupingBy(plan.archiveOf()::applyAsInt));
  }

  /** Returns the approximate number of blocks in all archives. */
  public long blocks() {
    return snapshot.blocks();
  }

  /** Returns true if the snapshot of a scope has only a part of a transaction. */
  public boolean hasPartialTransaction(ScopeId scope) {
    return snapshot.hasPartialTransaction(scope);
  }

  /**
   * Writes one archive and flushes the stream.
   *
   * @throws IOException if the stream or a temporary file fails
   */
  public ExportReport write(int index, Listing listing, OutputStream out, TransferProgress progress)
      throws IOException {
    boolean isLast = index == plan.archives() - 1;
    boolean writesAllChunks = isLast && content.includesAllChunks();
    List<ChunkSet> sets = isLast ? snapshot.sets() : List.of();
    ChunkExporter exporter = new ChunkExporter(chunks, sets);
    var position =
        new Position(index + 1, plan.archives(), plan.backup(), blocks(), plan.databases());
    ArchiveWriter writer =
        new ArchiveWriter(snapshot.part(index), progress)
            .withNotes(listing.names(), listing.incompleteScopes())
            .withRecords(listing.records())
            .withPosition(plan.archives() > 1 ? Optional.of(position) : Optional.empty())
            .withHosted(
                hosted,
                hostedLogs.getOrDefault(index, List.of()),
                content.includesAllChunks() || content.chunks().isPresent());
    Consumer<Consumer<byte[]>> own =
        writesAllChunks ? exporter::visitAll : exporter::visitReferenced;
    long ownCount =
        writesAllChunks
            ? chunks.lastNumber()
            : sets.stream().mapToLong(set -> 1 + set.length() / Chunks.BYTES_MAX).sum();
    ArchiveFormat.Manifest written =
        writer.write(
            listing.databases(),
            listing.invites(),
            isLast ? own.andThen(retained::visit) : own,
            snapshot.part(index).blocks(),
            ownCount + (isLast ? retained.count() : 0),
            out);
    return new ExportReport(
        written.blocks(),
        written.documents(),
        isLast ? snapshot.referrersOf(exporter::isIncomplete) : List.of(),
        written.names().size() < listing.names().size()
            || written.incompleteScopes().size() < listing.incompleteScopes().size(),
        writer.corruptChunks() + (isLast ? retained.corruptChunks() : 0));
  }

  /** Deletes the temporary files. */
  @Override
  public void close() throws IOException {
    snapshot.close();
  }

  /**
   * Identifies one of the several archives of a backup, as read by an import.
   *
   * @param number the position of the archive, from 1 to {@code count}
   * @param blocks the approximate number of blocks in all archives
   * @param databases the approximate number of databases in all archives
   */
  public record Position(int number, int count, long backup, long blocks, long databases) {}
}
