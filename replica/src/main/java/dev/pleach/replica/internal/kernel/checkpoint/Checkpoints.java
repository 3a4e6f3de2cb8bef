package dev.pleach.replica.internal.kernel.checkpoint;

import dev.pleach.crdt.Checkpoint;
import dev.pleach.crdt.ContainerType;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Writes and restores checkpoints. A checkpoint has the first blocks of a document in the order of
 * their arrival, and a digest of everything else that its state was derived from. A checkpoint
 * whose digest is outdated is ignored. Must be used only on the engine thread.
 */
public final class Checkpoints {
  private static final int DIGEST_BYTES = 32;
  private static final int SAMPLED_PAGES = 16;

  private final HistoryReader histories;
  private final LocalStore local;
  private final CheckpointTable table;
  private final Set<DocumentId> unusable = new HashSet<>();

  /**
   * The content of a checkpoint.
   *
   * @param parents the encoded blocks that the next local block links to, without their payloads
   * @param pageCount the number of stored pages, or -1 if the state was not restored from a
   *     checkpoint
   * @param bytes the size of the stored root
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Content(Checkpoint merged, byte[] parents, int pageCount, int bytes) {}

  public Checkpoints(HistoryReader histories) {
    this.histories = histories;
    this.local = histories.local();
    this.table = new CheckpointTable(local.store().indexes());
  }

  /**
   * Returns the digest of the dependencies of a document's state besides its blocks, or empty if
   * the document must have no checkpoint now.
   */
  public Optional<Digest> dependenciesOf(DocumentName name) {
    DocumentId document = name.documentId();
    if (ContainerType.of(name.rootType()).isEmpty()
        || local
            .rows()
            .entry(document)
            .filter(
                entry ->
                    entry.blockCount() >= local.thresholds().checkpointBlocksMin()
                        && entry.blockCount() == entry.ordinal())
            .isEmpty()) {
      return Optional.empty();
    }
    List<Value> purges =
        local.purges().entries(new PurgeIndex.Target(name.scope(), document)).stream()
            .filter(entry -> entry.state() != PurgeIndex.State.DELETED)
            .map(
                entry -> Value.of(List.of(Value.of(entry.block()), Value.of(entry.state().name()))))
            .toList();
    return histories
        .access(name.scope())
        .mergeDependencies(() -> local.rows().tips(document), !purges.isEmpty())
        .map(
            rights ->
                Digest.sha256(
                    DagCbor.encode(
                        Value.of(
                            List.of(
                                Value.of(Checkpoint.VERSION),
                                Value.of(StoreFormat.SEMANTICS_VERSION),
                                Value.of(local.thresholds().checkpointPageLength()),
                                Value.of(document.bytes()),
                                Value.of(purges),
                                rights)))));
  }

  /**
   * Returns the checkpoint of a document, unless the checkpoint is missing, damaged or outdated.
   */
  public Optional<Content> restore(DocumentName name) {
    Optional<Digest> dependencies =
        unusable.contains(name.documentId()) ? Optional.empty() : dependenciesOf(name);
    return dependencies
        .flatMap(
            current ->
                table
                    .readRoot(name.documentId())
                    .filter(root -> current.equals(Digest.of(Arrays.copyOf(root, DIGEST_BYTES)))))
        .map(
            root -> {
              ByteBuffer in = ByteBuffer.wrap(root, DIGEST_BYTES, root.length - DIGEST_BYTES);
              int pageCount = in.getInt();
              byte[] parents = new byte[in.getInt()];
              in.get(parents);
              return new Content(
                  Checkpoint.read(
                      ContainerType.of(name.rootType()).orElseThrow(),
                      Arrays.copyOfRange(root, in.position(), root.length),
                      storageOf(name, pageCount)),
                  parents,
                  pageCount,
                  root.length);
            });
  }

  /** Ignores the checkpoint of a document until a new one is written. */
  public void discard(DocumentId document) {
    unusable.add(document);
  }

  /**
   * Verifies a few pages, and other pages after each change, so that damage is repaired even if no
   * merge reads the damaged page.
   */
  public boolean passesSample(DocumentId document, Content content) {
    int sample =
        Math.floorMod(content.merged.chainEnds().hashCode(), content.pageCount / SAMPLED_PAGES + 1);
    return table.arePagesIntact(document, 1 + sample * SAMPLED_PAGES, SAMPLED_PAGES);
  }

  private CheckpointStorage storageOf(DocumentName name, int pageCount) {
    return new CheckpointStorage(histories, name, pageCount, () -> discard(name.documentId()));
  }

  /**
   * Stores a checkpoint in one batch. Returns false, and writes nothing, if the state is too large.
   */
  public boolean write(DocumentName name, Digest dependencies, Content content) {
    CheckpointStorage storage = storageOf(name, Math.max(0, content.pageCount));
    byte[] state = content.merged.write(storage);
    int length = DIGEST_BYTES + 2 * Integer.BYTES + content.parents.length + state.length;
    if (Math.max(length, storage.largestPage) > CheckpointTable.BYTES_MAX) {
      return false;
    }
    List<IndexRow> rows =
        content.pageCount < 0 ? table.deleteAll(name.documentId()) : new ArrayList<>();
    rows.addAll(
        table.replaceRoot(
            name.documentId(),
            ByteBuffer.allocate(length)
                .put(dependencies.bytes())
                .putInt(storage.pageCount)
                .putInt(content.parents.length)
                .put(content.parents)
                .put(state)
                .array()));
    rows.addAll(storage.newRows);
    local.store().commit(new Batch(List.of(), List.of(), rows, List.of()));
    unusable.remove(name.documentId());
    return true;
  }

  public boolean isDiscarded(DocumentId document) {
    return unusable.contains(document);
  }
}
