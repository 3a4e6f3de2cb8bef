package dev.pleach.replica.internal.feature.partial;

import dev.pleach.dag.Value;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The state of a {@link HostScanner} for one connection to a host. */
final class HostScan {
  /** A small first page limits the download if the documents are large, or a member connects. */
  private static final int FIRST_PAGE_SIZE = 32;

  private static final int PAGE_GROWTH = 8;

  /** An interruption repeats the current page, and a request by id waits for that page. */
  private static final long PAGE_NANOS = 4_000_000_000L;

  final ScopeNegotiation link;
  int pageSize = FIRST_PAGE_SIZE;

  /** True if the host has other documents than the peers that would serve the subscriptions. */
  boolean isDiverged;

  /** True once a page was requested, after which unwanted documents can arrive at any time. */
  boolean wasScanned;

  /** True while the host sends every change. */
  boolean isFollowing;

  /** False while a last page need not be saved. Each saved cursor causes another request. */
  boolean isSaveDue = true;

  /** The last version of the interest for which this device has had the host's matches. */
  long verifiedVersion;

  /** The hash of the member log at that time. */
  Value.ByteString verifiedLog = ScanMessages.EMPTY;

  /** The version of the interest and the answer that were handled last. */
  long handledVersion;

  Optional<ScanMessages.Answer> handledAnswer = Optional.empty();

  /** The numbers of successive answers with another member log, and with other documents. */
  int logMismatches;

  int documentMismatches;

  /** The deletion of the previous page, which precedes the request for the next page. */
  Optional<CompletableFuture<Void>> eviction = Optional.empty();

  /** The time of the request for the page that is not handled yet. */
  private long requestedAt;

  HostScan(ScopeNegotiation link) {
    this.link = link;
  }

  /** Returns the answer to the current interest if this device has its documents. */
  Optional<ScanMessages.Answer> unhandledAnswer() {
    return link.syncedAnswer()
        .filter(one -> handledVersion != link.version() || !handledAnswer.equals(Optional.of(one)));
  }

  /** Must be called before each request is compared with the previous request. */
  void onPageRequested(long nanos) {
    if (handledVersion == link.version() || !link.wantsPage()) {
      requestedAt = nanos;
    }
  }

  /** Chooses the size of the next page from the time that a full page has taken. */
  void resizePage(ScanMessages.Answer answer, long limit, long nanos) {
    long size = (long) pageSize * (answer.isLast() ? 1 : PAGE_GROWTH);
    if (!answer.isLast() && handledVersion != link.version()) {
      long elapsed = Math.max(1, nanos - requestedAt);
      size = Math.min(size, Math.max(FIRST_PAGE_SIZE, pageSize * PAGE_NANOS / elapsed));
    }
    pageSize = (int) Math.min(size, limit);
  }

  void markHandled(ScanMessages.Answer answer) {
    handledVersion = link.version();
    handledAnswer = Optional.of(answer);
    eviction = Optional.empty();
  }

  void markVerified(ScanMessages.Answer answer) {
    verifiedVersion = link.version();
    verifiedLog = answer.state().memberLog();
    documentMismatches = 0;
  }

  /** Discards the results so far, including the answers that are in transit. */
  void restart() {
    verifiedVersion = 0;
    isFollowing = false;
    isSaveDue = true;
    link.askAgain();
  }
}
