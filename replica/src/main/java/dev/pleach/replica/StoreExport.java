package dev.pleach.replica;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.dag.sync.DocumentBlocks;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.archive.ArchiveWriter;
import dev.pleach.replica.internal.archive.Bundle;
import dev.pleach.replica.internal.chunk.ChunkTable;
import dev.pleach.replica.internal.migration.LeftOutBlocks;
import dev.pleach.replica.internal.scope.StoredDocument;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.KeptVouchers;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Writes documents with their whole history and all kept signatures as a CAR archive ({@link
 * Bundle}), which {@link StoreImport} takes in again. The same store gives the same bytes.
 *
 * <p>An archive begins with its root, and the root names everything, so the store is read twice and
 * nothing is kept: memory is bounded by one list and the number of authors of a document. No
 * replica may write meanwhile: {@link Archives} is for one that does.
 */
public final class StoreExport {
  private final Store store;
  private final DocumentRows rows;
  private final KeptVouchers vouchers;
  private final ChunkTable chunks;
  private final Predicate<ScopeId> scopes;

  private StoreExport(Store store, Predicate<ScopeId> scopes) {
    this.store = store;
    this.rows = new DocumentRows(store.indexes());
    this.vouchers = new KeptVouchers(rows);
    this.chunks = new ChunkTable(store);
    this.scopes = scopes;
  }

  /**
   * What was written.
   *
   * @param blocks documents' blocks
   * @param documents documents
   */
  public record Report(long blocks, long documents) {}

  /**
   * Writes an archive.
   *
   * @param databases ids that go along, so that whoever imports is in these databases
   * @param scopes whose documents are written
   * @param progress is told now and then, and at the end; looking through the store is half of it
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
   * As above.
   *
   * @param invites secrets of invites to closed databases, so that whoever imports may read them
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
   * As above.
   *
   * @param isWhole whether the {@link Chunks} go along, of which nobody can say what they are of
   */
  public static Report run(
      Store store,
      List<DatabaseId> databases,
      Map<DatabaseId, InviteSecret> invites,
      Predicate<ScopeId> scopes,
      boolean isWhole,
      OutputStream out,
      TransferProgress progress)
      throws IOException {
    LeftOutBlocks.bringBack(store);
    StoreExport export = new StoreExport(store, scopes);
    Bundle.Manifest written =
        new ArchiveWriter(export::forEach, progress)
            .write(
                databases,
                invites,
                isWhole ? export::forEachChunk : none -> {},
                export.counted(),
                isWhole ? export.chunks.count() : 0,
                out);
    return new Report(written.blocks(), written.documents());
  }

  private void forEachChunk(Consumer<byte[]> visitor) {
    chunks.forEach(
        (name, bytes) -> {
          visitor.accept(bytes);
          return true;
        });
  }

  /** Returns how many blocks count: nearly all that there are. */
  private long counted() {
    AtomicLong blocks = new AtomicLong();
    rows.forEachEntry(
        (id, entry) ->
            blocks.addAndGet(scopes.test(entry.name().scope()) ? entry.blockCount() : 0));
    return blocks.get();
  }

  private void forEach(BiConsumer<DocumentName, SignedBlock> visitor) {
    rows.forEachEntry(
        (id, entry) -> {
          if (scopes.test(entry.name().scope())) {
            DocumentBlocks.forEach(
                new StoredDocument(store, rows, vouchers, id, entry),
                block -> visitor.accept(entry.name(), block));
          }
        });
  }
}
