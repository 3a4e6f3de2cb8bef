package dev.pleach.replica.internal.kernel.checkpoint;

import dev.pleach.crdt.Checkpoint;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.OrdinalReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Gives the checkpoint of one document its pages and blocks, and collects its new pages. Must be
 * used only on the engine thread.
 */
final class CheckpointStorage implements Checkpoint.Storage {
  final List<IndexRow> newRows = new ArrayList<>();
  int pageCount;
  int largestPage;

  private final HistoryReader histories;
  private final LocalStore local;
  private final DocumentName name;
  private final Runnable onUnusable;

  CheckpointStorage(
      HistoryReader histories, DocumentName name, int pageCount, Runnable onUnusable) {
    this.histories = histories;
    this.local = histories.local();
    this.name = name;
    this.pageCount = pageCount;
    this.onUnusable = onUnusable;
  }

  @Override
  public int pageLength() {
    return local.thresholds().checkpointPageLength();
  }

  @Override
  public long writePage(byte[] page) {
    long id = CheckpointTable.idOf(++pageCount, page);
    newRows.addAll(CheckpointTable.put(name.documentId(), id, page));
    largestPage = Math.max(largestPage, page.length);
    return id;
  }

  @Override
  public byte[] readPage(long id) {
    return new CheckpointTable(local.store().indexes())
        .readPage(name.documentId(), id)
        .orElseThrow(() -> unusable("a page is missing or damaged"));
  }

  @Override
  public Cid cidOf(int event) {
    return reportingCorruption(
            () -> new OrdinalReader(local, name.documentId()).readFrom(event + 1L, 1))
        .stream()
        .findFirst()
        .orElseThrow(() -> unusable("a block has no ordinal"))
        .cid();
  }

  @Override
  public int eventOf(Cid cid) {
    DocumentId document = name.documentId();
    long ordinal =
        reportingCorruption(
            () ->
                local.rows().block(document, cid).stream()
                    .flatMap(
                        signed ->
                            local
                                .rows()
                                .positionsAt(
                                    document, signed.block().author(), signed.block().seq())
                                .stream())
                    .filter(position -> position.tip().cid().equals(cid))
                    .mapToLong(DocumentRows.BlockPosition::ordinal)
                    .max()
                    .orElse(-1));
    if (ordinal == 0 || (ordinal < 0 && local.corruption().isCorrupt(document))) {
      throw unusable("a block has no ordinal");
    }
    return ordinal < 0 ? -1 : (int) (ordinal - 1);
  }

  @Override
  public Payload payloadOf(Cid block) {
    return Payload.of(histories.read(name, block));
  }

  private <T> T reportingCorruption(Supplier<T> read) {
    try {
      return read.get();
    } catch (CorruptDataException e) {
      local.corruption().reportSuspect(name.documentId(), e);
      throw e;
    }
  }

  private UnusableCheckpointException unusable(String reason) {
    onUnusable.run();
    return new UnusableCheckpointException(name.documentId(), reason);
  }
}
