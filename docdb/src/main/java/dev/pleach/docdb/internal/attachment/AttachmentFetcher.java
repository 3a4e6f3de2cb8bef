package dev.pleach.docdb.internal.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.replica.ChunkUnavailableException;
import dev.pleach.replica.internal.ChunkHold;
import dev.pleach.replica.internal.ChunkSets;
import dev.pleach.replica.internal.Chunks;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Fetches the chunks of an attachment without blocking a thread. Each chunk is stored after its
 * children, so a later attempt can skip every subtree that a download has stored. An import may
 * have stored an inner chunk without its children.
 */
public final class AttachmentFetcher {
  private final Chunks chunks;
  private final ChunkSets chunkSets;
  private final ChunkHold lease;
  private final FetchedChunkWriter writer;
  private final AttachmentReference reference;
  private final String name;
  private final AttachmentLayout layout;

  /**
   * Creates a fetcher for one attachment.
   *
   * @param name the name of the attachment in error messages
   */
  public AttachmentFetcher(
      Chunks chunks,
      ChunkSets chunkSets,
      ChunkHold lease,
      AttachmentReference reference,
      String name) {
    this.lease = lease;
    this.writer = new FetchedChunkWriter(lease);
    this.chunks = chunks;
    this.chunkSets = chunkSets;
    this.reference = reference;
    this.name = name;
    this.layout = new AttachmentLayout(reference.key());
  }

  /**
   * Fetches all missing chunks, and completes when they are durable. Fails with an {@link
   * IOException} if a chunk is not available from any source.
   */
  public CompletionStage<Void> run() {
    return fetchSubtrees(
            AttachmentLayout.rootLevel(reference.length()), 0, List.of(reference.chunk()))
        .whenComplete((_, _) -> lease.close());
  }

  /** Fetches consecutive chunks of one level of the tree, and their descendants. */
  private CompletionStage<Void> fetchSubtrees(int level, long first, List<Digest> hashes) {
    if (hashes.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    int count = level == 0 ? Math.min(Chunks.TOGETHER, hashes.size()) : 1;
    List<Digest> batch =
        hashes.subList(0, count).stream().filter(item -> !isComplete(level, item)).toList();
    List<Digest> rest = hashes.subList(count, hashes.size());
    if (batch.isEmpty()) {
      return fetchSubtrees(level, first + count, rest);
    }
    CompletionStage<Void> all = CompletableFuture.completedFuture(null);
    for (Digest hash : batch) {
      CompletionStage<Void> stored =
          fetch(hash)
              .thenCompose(
                  chunk -> level == 0 ? writer.store(chunk) : storeSubtree(level, first, chunk));
      all = all.thenCombine(stored, (_, done) -> done);
    }
    return all.thenCompose(_ -> fetchSubtrees(level, first + count, rest));
  }

  private boolean isComplete(int level, Digest hash) {
    return chunks.find(hash).isPresent()
        && (level == 0 || chunkSets.isIndexedTree(AttachmentReference.id(reference.key()), hash));
  }

  /** Fetches the descendants of an inner chunk, and then stores the chunk. */
  private CompletionStage<Void> storeSubtree(int level, long number, byte[] chunk) {
    return fetchSubtrees(
            level - 1,
            number * AttachmentLayout.HASHES_PER_PIECE,
            childHashes(level, number, chunk))
        .thenCompose(_ -> writer.store(chunk));
  }

  private CompletionStage<byte[]> fetch(Digest hash) {
    return chunks
        .fetch(hash)
        .exceptionally(
            failure -> {
              throw new CompletionException(translateFailure(failure));
            });
  }

  private Throwable translateFailure(Throwable failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return cause instanceof ChunkUnavailableException
        ? AttachmentStream.unavailable(name, cause)
        : cause;
  }

  private List<Digest> childHashes(int level, long number, byte[] chunk) {
    try {
      return AttachmentStream.parseHashes(layout.decrypt(level, number, chunk));
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }
}
