package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.internal.kernel.checkpoint.Checkpoints;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.OrdinalReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Advances the checkpoint of a document to its last block, in short steps. Each step starts from
 * the stored checkpoint and the stored blocks, and never from a cached document, so a purge or a
 * revocation between two steps cannot leave a stale state. Must be used only on the engine thread.
 */
public final class CheckpointBuilder {
  /**
   * A checkpoint with a larger root, in bytes, advances only by whole steps, because each step
   * rewrites the root.
   */
  private static final int SMALL_ROOT_BYTES_MAX = 2 << 20;

  private final HistoryReader histories;
  private final LocalStore local;
  private final DocumentCache documents;
  private final TransactionGate gate;
  private @Nullable RevocationScan scan;

  /**
   * Collects the blocks of the authors who have lost rights. Whether such a block is revoked
   * depends on the later blocks of its chain.
   */
  private static final class RevocationScan {
    final Digest dependencies;
    final long from;
    final List<Block> headers = new ArrayList<>();
    long next;
    HistoryReader.@Nullable Exclusions result;

    RevocationScan(Digest dependencies, long from) {
      this.dependencies = dependencies;
      this.from = from;
      this.next = from;
    }
  }

  public CheckpointBuilder(HistoryReader histories, DocumentCache documents, TransactionGate gate) {
    this.histories = histories;
    this.local = histories.local();
    this.documents = documents;
    this.gate = gate;
  }

  /** Performs one step. Returns false if the checkpoint is current, or cannot advance now. */
  public boolean advance(DocumentId document) {
    // A waiting document is read at an earlier version, which a later checkpoint cannot provide.
    boolean hasMore =
        local
            .rows()
            .entry(document)
            .filter(
                entry ->
                    !gate.contains(document)
                        && documents
                            .checkpoints()
                            .dependenciesOf(entry.name())
                            .filter(dependencies -> advance(entry, dependencies))
                            .isPresent())
            .isPresent();
    scan = hasMore ? scan : null;
    return hasMore;
  }

  private boolean advance(DocumentRows.Entry entry, Digest dependencies) {
    DocumentName name = entry.name();
    OrdinalReader reader = new OrdinalReader(local, name.documentId());
    CachedDocument built = documents.empty(name);
    Optional<Checkpoints.Content> earlier =
        documents
            .checkpoints()
            .restore(name)
            .filter(content -> documents.checkpoints().passesSample(name.documentId(), content))
            .filter(built::restore);
    long from = built.events().size() + 1L;
    if (earlier.filter(content -> content.bytes() > SMALL_ROOT_BYTES_MAX).isPresent()
        && entry.ordinal() - from + 1 < local.thresholds().checkpointStepBlocks()) {
      return false;
    }
    List<Block> blocks =
        reader.isOrdered() && from <= entry.ordinal()
            ? reader.readFrom(from, local.thresholds().checkpointStepBlocks())
            : List.of();
    if (blocks.isEmpty()) {
      return false;
    }
    HistoryReader.Exclusions exclusions = scanStep(entry, reader, dependencies, from);
    if (exclusions == null) {
      return true;
    }
    built.merge(blocks, exclusions.among(blocks));
    if (!built.isFinal()
        || built.events().size() != from - 1 + blocks.size()
        || !documents
            .checkpoints()
            .write(
                name,
                dependencies,
                built.toCheckpoint(earlier.map(Checkpoints.Content::pageCount).orElse(-1)))) {
      return false;
    }
    boolean hasMore = from + blocks.size() <= entry.ordinal();
    documents.onCheckpoint(name, earlier.isEmpty(), !hasMore);
    return hasMore;
  }

  /** Returns null if the scan needs another step. */
  private HistoryReader.@Nullable Exclusions scanStep(
      DocumentRows.Entry entry, OrdinalReader reader, Digest dependencies, long from) {
    if (scan == null || !scan.dependencies.equals(dependencies) || scan.from > from) {
      scan = new RevocationScan(dependencies, from);
    }
    if (scan.result == null && histories.hasRestrictedAuthor(entry.name())) {
      List<Block> page = histories.requireFrom(reader, scan.next);
      scan.headers.addAll(histories.restrictedHeaders(entry.name(), page));
      scan.next += page.size();
      if (scan.next <= entry.ordinal()) {
        return null;
      }
    }
    if (scan.result == null) {
      scan.result = histories.exclusions(entry.name(), scan.headers);
    }
    return scan.result;
  }
}
