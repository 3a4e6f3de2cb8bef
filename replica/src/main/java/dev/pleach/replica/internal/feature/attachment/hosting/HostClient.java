package dev.pleach.replica.internal.feature.attachment.hosting;

import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.replica.internal.UploadOutcome;
import dev.pleach.replica.internal.feature.attachment.hosting.HostingMessage.MessageType;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Sends the requests about one private database to one host. Must be used only on the engine
 * thread.
 */
public final class HostClient {
  private final HostingRequests requests;
  private final PeerId host;
  private final ScopeId log;

  public HostClient(HostingRequests requests, PeerId host, ScopeId log) {
    this.requests = requests;
    this.host = host;
    this.log = log;
  }

  public HostComparison newComparison(Optional<Predicate<Digest>> isReleasable) {
    return newComparison(isReleasable, new ListedRanges());
  }

  /** Returns a comparison that skips the ranges that are unchanged since earlier comparisons. */
  public HostComparison newComparison(
      Optional<Predicate<Digest>> isReleasable, ListedRanges listed) {
    return new HostComparison(request -> requests.send(host, log, request), isReleasable, listed);
  }

  /**
   * Lets the host download an attachment from this device.
   *
   * @param bytes the total length of the chunks
   * @param pages returns the next hashes after a hash, or an empty list to end the upload
   */
  public CompletableFuture<UploadOutcome> store(
      Digest id, long bytes, Function<Optional<Digest>, List<Digest>> pages) {
    return store(id, bytes, pages, Optional.empty(), 0);
  }

  private CompletableFuture<UploadOutcome> store(
      Digest id,
      long bytes,
      Function<Optional<Digest>, List<Digest>> pages,
      Optional<Digest> after,
      long bytesOnHost) {
    List<Digest> page = pages.apply(after);
    if (page.isEmpty()) {
      return CompletableFuture.completedFuture(
          bytesOnHost >= bytes ? UploadOutcome.STORED : UploadOutcome.FAILED);
    }
    return requests
        .send(host, log, HostingMessage.request(MessageType.STORE, bytes, id, page))
        .thenCompose(
            response ->
                response.type() == MessageType.DONE
                    ? store(
                        id, bytes, pages, Optional.of(page.get(page.size() - 1)), response.amount())
                    : CompletableFuture.completedFuture(toOutcome(response.type())));
  }

  /** Copies the complete attachments that this node hosts, and stops at the first refusal. */
  public CompletableFuture<UploadOutcome> storeAll(HostedChunks chunks) {
    List<Digest> ids = chunks.completeIds(log);
    HostComparison comparison = newComparison(Optional.empty());
    ids.forEach(id -> comparison.add(id, true));
    return comparison
        .run()
        .thenApply(HostClient::toOutcome)
        .thenCompose(
            outcome ->
                outcome == UploadOutcome.STORED
                    ? storeAll(chunks, ids.stream().filter(comparison::isMissing).toList())
                    : CompletableFuture.completedFuture(outcome));
  }

  /** Copies some attachments that this node hosts, and stops at the first refusal. */
  public CompletableFuture<UploadOutcome> storeAll(HostedChunks chunks, List<Digest> ids) {
    CompletableFuture<UploadOutcome> all = CompletableFuture.completedFuture(UploadOutcome.STORED);
    for (Digest id : ids) {
      all =
          all.thenCompose(
              outcome ->
                  outcome == UploadOutcome.STORED
                      ? store(
                          id,
                          chunks.entry(log, id).bytes(),
                          after -> chunks.chunksOf(log, id, after, HostingMessage.ITEMS_MAX))
                      : CompletableFuture.completedFuture(outcome));
    }
    return all;
  }

  public static UploadOutcome toOutcome(MessageType response) {
    return switch (response) {
      case DONE -> UploadOutcome.STORED;
      case RETRY -> UploadOutcome.INTERRUPTED;
      case NO_SPACE -> UploadOutcome.NO_SPACE;
      default -> UploadOutcome.FAILED;
    };
  }
}
