package dev.pleach.docdb.internal.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.replica.ChunkHold;
import dev.pleach.replica.ChunkUnavailableException;
import dev.pleach.replica.Chunks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Fetches the chunks of an attachment without blocking a thread. Each chunk is stored after its
 * children, so a later attempt can skip every subtree whose root is already stored.
 */
public final class AttachmentFetch {
  private final Chunks chunks;
  private final ChunkHold hold;
  private final StoredBytes stored;
  private final String name;
  private final AttachmentLayout layout;

  /**
   * Creates a fetcher for one attachment.
   *
   * @param name the name of the attachment in error messages
   */
  public AttachmentFetch(Chunks chunks, ChunkHold hold, StoredBytes stored, String name) {
    this.hold = hold;
    this.chunks = chunks;
    this.stored = stored;
    this.name = name;
    this.layout = new AttachmentLayout(stored.key());
  }

  /**
   * Fetches all missing chunks, and completes when they are durable. Fails with an {@link
   * IOException} if a chunk is not available from any source.
   */
  public CompletionStage<Void> run() {
    return bring(AttachmentLayout.levels(stored.length()), 0, List.of(stored.chunk()))
        .whenComplete((done, failure) -> hold.close());
  }

  /** Fetches consecutive chunks of one level of the tree, and their descendants. */
  private CompletionStage<Void> bring(int level, long first, List<Digest> names) {
    if (names.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    int count = level == 0 ? Math.min(Chunks.TOGETHER, names.size()) : 1;
    List<Digest> together =
        names.subList(0, count).stream().filter(one -> chunks.find(one).isEmpty()).toList();
    List<Digest> rest = names.subList(count, names.size());
    if (together.isEmpty()) {
      return bring(level, first + count, rest);
    }
    return fetch(together)
        .thenCompose(
            found ->
                level == 0
                    ? keep(found)
                    : bring(level - 1, first * AttachmentLayout.NAMES, named(level, first, found))
                        .thenCompose(done -> keep(found)))
        .thenCompose(done -> bring(level, first + count, rest));
  }

  private CompletionStage<Void> keep(List<byte[]> found) {
    return hold.put(found).thenAccept(names -> {});
  }

  private CompletionStage<List<byte[]>> fetch(List<Digest> together) {
    List<CompletionStage<byte[]>> asked = together.stream().map(chunks::fetch).toList();
    CompletionStage<List<byte[]>> all = CompletableFuture.completedFuture(new ArrayList<>());
    for (CompletionStage<byte[]> one : asked) {
      all =
          all.thenCombine(
              one,
              (found, chunk) -> {
                found.add(chunk);
                return found;
              });
    }
    return all.exceptionally(
        failure -> {
          throw new CompletionException(explained(failure));
        });
  }

  private Throwable explained(Throwable failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return cause instanceof ChunkUnavailableException
        ? AttachmentStream.unavailable(name, cause)
        : cause;
  }

  private List<Digest> named(int level, long number, List<byte[]> found) {
    try {
      return AttachmentStream.names(layout.open(level, number, found.get(0)));
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }
}
