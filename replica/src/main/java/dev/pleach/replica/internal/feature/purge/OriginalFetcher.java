package dev.pleach.replica.internal.feature.purge;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StoreException;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.event.PeerListener;
import dev.pleach.replica.internal.kernel.peers.LinkUpdater;
import dev.pleach.replica.internal.kernel.scheduling.RetryTimer;
import dev.pleach.replica.internal.kernel.scope.BlockOpener;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.store.ArrivalOrderReader;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex.Target;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Requests the originals of provisional stubs from peers. The requests for a document go through
 * its history page by page, and then start again after a delay that doubles up to an hour. Must be
 * used only on the engine thread.
 */
final class OriginalFetcher implements CommitListener, PeerListener {
  /** A purge that only waits for its heads usually gets them before this delay has passed. */
  private static final Duration FIRST_DELAY = Duration.ofSeconds(2);

  private static final RetryTimer.Delays DELAYS =
      new RetryTimer.Delays(FIRST_DELAY, Duration.ofHours(1));
  private static final Duration PAGE_DELAY = Duration.ofMillis(200);
  private static final int PAGE_BLOCKS = 1_024;
  private static final long PAGE_BYTES = 4 << 20;

  private final Scheduler scheduler;
  private final LocalStore local;
  private final HistoryReader histories;
  private final LinkUpdater updater;
  private final Predicate<Target> isBeingApplied;
  private final Map<Target, Fetch> fetches = new LinkedHashMap<>();

  private final class Fetch {
    final RetryTimer timer;
    long nextOrdinal;
    boolean hasRequested;

    Fetch(Target target) {
      timer = new RetryTimer(scheduler, DELAYS, () -> requestPage(target, this));
    }
  }

  /**
   * Creates the fetcher.
   *
   * @param isBeingApplied returns true while the records of a document are being applied, which
   *     usually makes the requests unnecessary
   */
  OriginalFetcher(
      Scheduler scheduler,
      LocalStore local,
      HistoryReader histories,
      LinkUpdater updater,
      Predicate<Target> isBeingApplied) {
    this.isBeingApplied = isBeingApplied;
    this.scheduler = scheduler;
    this.local = local;
    this.histories = histories;
    this.updater = updater;
  }

  /**
   * Starts to request the originals of a document, or resets the delay of the requests.
   *
   * @param isUrgent true if the document lacks writes until the originals arrive
   */
  void start(Target target, boolean isUrgent) {
    Fetch fetch = fetches.computeIfAbsent(target, Fetch::new);
    fetch.timer.resetDelay();
    if (isUrgent) {
      requestPage(target, fetch);
    } else {
      fetch.timer.scheduleAfter(FIRST_DELAY);
    }
  }

  void stop(Target target) {
    Optional.ofNullable(fetches.remove(target)).ifPresent(fetch -> fetch.timer.cancel());
  }

  void close() {
    List.copyOf(fetches.keySet()).forEach(this::stop);
  }

  @Override
  public void peerLinked(PeerId peer) {
    fetches.forEach(
        (_, fetch) -> {
          fetch.timer.resetDelay();
          fetch.timer.scheduleAfter(PAGE_DELAY);
        });
  }

  /** While stubs are still arriving, the heads of their purge are probably on their way too. */
  @Override
  public void changed(CommitEvent change) {
    if (!fetches.isEmpty() && change.added().stream().anyMatch(one -> one.block().isStub())) {
      Target target = new Target(change.scope(), change.document());
      Optional.ofNullable(fetches.get(target)).ifPresent(fetch -> fetch.timer.schedule());
    }
  }

  private void requestPage(Target target, Fetch fetch) {
    if (isBeingApplied.test(target)) {
      fetch.timer.scheduleAfter(FIRST_DELAY);
      return;
    }
    boolean hasMore;
    try {
      hasMore = requestOriginals(target, fetch);
    } catch (StoreException _) {
      hasMore = false;
      fetch.hasRequested = true; // The store may be readable at the next attempt.
    }
    if (hasMore) {
      fetch.timer.scheduleAfter(PAGE_DELAY);
    } else if (fetch.hasRequested) {
      fetch.timer.schedule();
      fetch.nextOrdinal = 0;
      fetch.hasRequested = false;
    } else {
      stop(target);
    }
  }

  /** Returns true if the history has another page. */
  private boolean requestOriginals(Target target, Fetch fetch) {
    List<ArrivalOrderReader.OrderedBlock> page =
        new ArrivalOrderReader(local.rows())
            .next(target.document(), fetch.nextOrdinal, (_, _) -> true, PAGE_BLOCKS, PAGE_BYTES);
    BlockOpener opener = histories.opener(target.scope());
    List<Cid> stubs =
        page.stream()
            .map(one -> one.block().block())
            .filter(opener::isProvisional)
            .map(Block::cid)
            .toList();
    if (!stubs.isEmpty()) {
      updater.requestOriginals(target.scope(), target.document(), stubs);
      fetch.hasRequested = true;
    }
    page.forEach(one -> fetch.nextOrdinal = Math.max(fetch.nextOrdinal, one.ordinal() + 1));
    return !page.isEmpty()
        && local
            .rows()
            .entry(target.document())
            .filter(entry -> entry.ordinal() >= fetch.nextOrdinal)
            .isPresent();
  }
}
