package dev.pleach.replica.internal.feature.feed;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.Entropy;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.Feeds;
import dev.pleach.replica.internal.kernel.commit.CommitPipeline;
import dev.pleach.replica.internal.kernel.commit.DocumentCache;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.event.DocumentRemovalListener;
import dev.pleach.replica.internal.kernel.event.ScopeListener;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.FeedTable;
import dev.pleach.replica.internal.kernel.store.FeedTable.Entry;
import dev.pleach.replica.internal.kernel.store.FeedTable.Header;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Validates positions, and reads the change feeds in short steps. Must be used only on the engine
 * thread.
 */
public final class FeedReader implements CommitListener, DocumentRemovalListener, ScopeListener {
  private static final int ENTRIES_PER_STEP = 256;

  private final LocalStore local;
  private final Scopes scopes;
  private final FeedTable table;
  private final FeedWriter writer;
  private final CommitPipeline pipeline;
  private final DocumentCache cache;
  private final Entropy entropy;
  private final Map<ScopeId, Long> runs = new HashMap<>();
  private final Map<ScopeId, List<CompletableFuture<Void>>> waiting = new HashMap<>();

  public FeedReader(
      LocalStore local,
      Scopes scopes,
      FeedWriter writer,
      CommitPipeline pipeline,
      DocumentCache cache,
      Entropy entropy) {
    this.local = local;
    this.scopes = scopes;
    this.table = new FeedTable(local.store().indexes());
    this.writer = writer;
    this.pipeline = pipeline;
    this.cache = cache;
    this.entropy = entropy;
  }

  /** Implements {@link Feeds#read}. */
  public Feeds.Step read(ScopeId scope, int keyVersion, String after, Feeds.Visitor visitor) {
    Optional<FeedPosition> saved =
        after.isEmpty() ? Optional.empty() : Optional.of(FeedPosition.parse(after));
    pipeline.recoverInDoubtCommits();
    scopes.require(scope);
    long version =
        (long) StoreFormat.SEMANTICS_VERSION << Integer.SIZE | (keyVersion & 0xffffffffL);
    Optional<Header> found = table.header(scope).filter(header -> header.version() == version);
    if (found.isEmpty()) {
      clearOrCreate(scope, version);
      return new Feeds.Step(after, false);
    }
    Header header = found.get();
    Optional<FeedPosition> valid = saved.filter(position -> isValid(scope, header, position));
    long number = valid.map(FeedPosition::number).orElse(0L);
    List<Entry> entries = table.entriesAfter(scope, number, ENTRIES_PER_STEP);
    boolean hasMore = !entries.isEmpty();
    if (!hasMore) {
      hasMore =
          writer.catchUp(
              scope,
              header,
              document -> {
                cache.trim();
                return visitor.keyOf(document);
              });
      entries = table.entriesAfter(scope, number, ENTRIES_PER_STEP);
    }
    FeedPosition position =
        new FeedPosition(
            recordRun(scope), valid.map(FeedPosition::start).orElse(header.last()), number);
    if (saved.isPresent() && valid.isEmpty()) {
      visitor.reset(position.text());
    }
    for (Entry entry : entries) {
      if (visitor.isFull()) {
        break;
      }
      position = position.at(entry.number());
      visit(scope, entry, position, visitor);
    }
    return new Feeds.Step(position.text(), !hasMore);
  }

  private void visit(ScopeId scope, Entry entry, FeedPosition position, Feeds.Visitor visitor) {
    boolean mayKnow = entry.number() > position.start();
    if (entry.cause() == Feeds.Cause.CHANGED ? !writer.isCurrent(entry) : !mayKnow) {
      return;
    }
    // After a revoked erasure, a key belongs to an older document, which the reader must keep.
    boolean hasOtherDocument =
        entry.cause() != Feeds.Cause.CHANGED
            && table
                .entryOf(scope, visitor.documentOf(entry.key()))
                .filter(other -> other.number() < entry.number() && writer.isCurrent(other))
                .isPresent();
    if (!hasOtherDocument) {
      cache.trim();
      visitor.visit(position.text(), entry.cause(), entry.key(), mayKnow);
    }
  }

  /** Deletes some rows of an outdated feed, or creates the feed if no row is left. */
  private void clearOrCreate(ScopeId scope, long version) {
    runs.remove(scope);
    List<IndexRow> deletions = table.deleteFirstPage(scope);
    pipeline.commitRows(
        () ->
            deletions.isEmpty()
                ? List.of(FeedTable.putHeader(scope, new Header(version, 0, 0, Position.START)))
                : deletions);
  }

  /** A store that was restored from a copy uses entry numbers again, but in another run. */
  private boolean isValid(ScopeId scope, Header header, FeedPosition position) {
    return position.reached() >= header.expired()
        && table
            .lastOfRun(scope, position.run())
            .filter(last -> position.reached() <= last)
            .isPresent();
  }

  /** Durably records that this run may issue the positions of all entries, and returns the run. */
  private long recordRun(ScopeId scope) {
    long run =
        runs.computeIfAbsent(
            scope,
            _ -> {
              byte[] bytes = new byte[Long.BYTES];
              entropy.fill(bytes);
              return ByteBuffer.wrap(bytes).getLong();
            });
    long last = table.header(scope).orElseThrow().last();
    if (!table.lastOfRun(scope, run).equals(Optional.of(last))) {
      pipeline.commitRows(() -> List.of(FeedTable.putRun(scope, run, last)));
    }
    return run;
  }

  /**
   * Completes a future at the next change of a scope. A caller that stops waiting completes the
   * future.
   */
  public void notifyOfChange(ScopeId scope, CompletableFuture<Void> changed) {
    List<CompletableFuture<Void>> futures = waiting.computeIfAbsent(scope, _ -> new ArrayList<>());
    futures.removeIf(CompletableFuture::isDone);
    futures.add(changed);
  }

  private void completeWaiting(ScopeId scope) {
    List<CompletableFuture<Void>> futures = waiting.remove(scope);
    if (futures != null) {
      futures.forEach(future -> future.complete(null));
    }
  }

  @Override
  public void changed(CommitEvent change) {
    completeWaiting(change.scope());
  }

  @Override
  public void hiddenChanged(DocumentId document) {
    if (!waiting.isEmpty()) {
      local.name(document).ifPresent(name -> completeWaiting(name.scope()));
    }
  }

  @Override
  public void scopeLeft(ScopeId scope) {
    runs.remove(scope);
    completeWaiting(scope);
  }
}
