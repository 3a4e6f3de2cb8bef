package dev.pleach.replica;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.dag.sync.DocumentBlocks;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.feature.archive.ArchiveFormat;
import dev.pleach.replica.internal.feature.archive.ArchiveWriter;
import dev.pleach.replica.internal.feature.attachment.chunk.ChunkTable;
import dev.pleach.replica.internal.feature.attachment.hosting.HostedChunks;
import dev.pleach.replica.internal.kernel.migration.ExcludedBlockMigration;
import dev.pleach.replica.internal.kernel.scope.StoredDocument;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LogicalStore;
import dev.pleach.replica.internal.kernel.store.StoredSignatureBlocks;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Exports documents with their complete history and all stored signatures as a CAR archive ({@link
 * ArchiveFormat}), which {@link StoreImport} can import. The same store always produces the same
 * bytes.
 *
 * <p>An archive begins with its root, and the root refers to all content. The export therefore
 * reads the store twice instead of buffering the content. Memory use is bounded by one list of the
 * archive and the number of authors of a document. No replica may write to the store during the
 * export. Use {@link Archives} for a running replica.
 */
public final class StoreExport {
  private final LogicalStore store;
  private final DocumentRows rows;
  private final StoredSignatureBlocks signatureBlocks;
  private final ChunkTable chunks;
  private final Predicate<ScopeId> scopes;

  private StoreExport(Store source, Predicate<ScopeId> scopes) {
    this.store = LogicalStore.of(source);
    this.rows = new DocumentRows(store);
    this.signatureBlocks = new StoredSignatureBlocks(rows);
    this.chunks = new ChunkTable(store);
    this.scopes = scopes;
  }

  /**
   * The result of an export.
   *
   * @param blocks the number of exported document blocks
   * @param documents the number of exported documents
   * @param withMissingChunks the documents whose history references a chunk set that is not
   *     completely stored, and therefore not completely exported. Only {@link Archives} with a
   *     {@link ChunkSet.Finder} can find these documents.
   * @param lacksNotes true if the database names and the list of incomplete scopes were omitted,
   *     because they are too long for an archive
   * @param corruptChunks the number of chunks that were omitted because they are corrupt, of hosted
   *     attachments and of the attachments of evicted documents
   */
  public record Report(
      long blocks,
      long documents,
      List<DocumentName> withMissingChunks,
      boolean lacksNotes,
      long corruptChunks) {
    /** Copies the list. */
    public Report {
      withMissingChunks = List.copyOf(withMissingChunks);
    }

    /** Creates the report of an export without corrupt chunks. */
    public Report(
        long blocks, long documents, List<DocumentName> withMissingChunks, boolean lacksNotes) {
      this(blocks, documents, withMissingChunks, lacksNotes, 0);
    }

    /** Creates the report of an export that has omitted no notes. */
    public Report(long blocks, long documents, List<DocumentName> withMissingChunks) {
      this(blocks, documents, withMissingChunks, false);
    }

    /** Creates the report of an export that did not look for missing chunks. */
    public Report(long blocks, long documents) {
      this(blocks, documents, List.of());
    }
  }

  /**
   * Writes an archive.
   *
   * @param databases the database ids to include, so that the importing replica joins these
   *     databases
   * @param scopes selects the scopes whose documents are exported
   * @param progress called periodically and at the end; the first pass over the store counts as
   *     half of the work
   * @throws IOException if the stream fails
   */
  public static Report run(
      Store store,
      List<DatabaseId> databases,
      Predicate<ScopeId> scopes,
      OutputStream out,
      TransferProgress progress)
      throws IOException {
    return run(store, databases, Map.of(), scopes, true, out, progress);
  }

  /**
   * Writes an archive that also contains invites.
   *
   * @param invites the invite secrets of private databases, so that the importing replica may read
   *     these databases
   */
  public static Report run(
      Store store,
      List<DatabaseId> databases,
      Map<DatabaseId, InviteSecret> invites,
      Predicate<ScopeId> scopes,
      OutputStream out,
      TransferProgress progress)
      throws IOException {
    return run(store, databases, invites, scopes, true, out, progress);
  }

  /**
   * Writes an archive with invites, and with or without chunks.
   *
   * @param includesChunks whether to include all {@link Chunks}; chunks cannot be filtered by
   *     scope, because their documents are unknown
   */
  public static Report run(
      Store store,
      List<DatabaseId> databases,
      Map<DatabaseId, InviteSecret> invites,
      Predicate<ScopeId> scopes,
      boolean includesChunks,
      OutputStream out,
      TransferProgress progress)
      throws IOException {
    ExcludedBlockMigration.migrate(store);
    StoreExport export = new StoreExport(store, scopes);
    HostedChunks hosted = new HostedChunks(store);
    ArchiveWriter writer =
        new ArchiveWriter(export::forEachBlock, progress)
            .withHosted(
                hosted, hosted.databases().stream().filter(scopes).toList(), includesChunks);
    ArchiveFormat.Manifest written =
        writer.write(
            databases,
            invites,
            includesChunks ? export::forEachChunk : none -> {},
            export.countBlocks(),
            includesChunks ? export.chunks.count() : 0,
            out);
    return new Report(
        written.blocks(), written.documents(), List.of(), false, writer.corruptChunks());
  }

  private void forEachChunk(Consumer<byte[]> visitor) {
    chunks.forEach(
        (name, bytes) -> {
          visitor.accept(bytes);
          return true;
        });
  }

  /**
   * Returns the recorded number of blocks of the selected documents, which covers nearly all
   * exported blocks.
   */
  private long countBlocks() {
    AtomicLong blocks = new AtomicLong();
    rows.forEachEntry(
        (id, entry) ->
            blocks.addAndGet(scopes.test(entry.name().scope()) ? entry.blockCount() : 0));
    return blocks.get();
  }

  private void forEachBlock(BiConsumer<DocumentName, SignedBlock> visitor) {
    rows.forEachEntry(
        (id, entry) -> {
          if (scopes.test(entry.name().scope())) {
            DocumentBlocks.forEach(
                new StoredDocument(store, rows, signatureBlocks, id, entry),
                block -> visitor.accept(entry.name(), block));
          }
        });
  }
}
