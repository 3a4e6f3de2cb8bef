package dev.pleach.replica.internal.feature.feed;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.WallClock;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.internal.Feeds;
import dev.pleach.replica.internal.kernel.commit.CommitPipeline;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.FeedTable;
import dev.pleach.replica.internal.kernel.store.FeedTable.Entry;
import dev.pleach.replica.internal.kernel.store.FeedTable.Header;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds entries to the change feeds, and lets removals expire. Changes are copied from the change
 * log when a reader needs them. A removal is added in the commit that removes the document. Must be
 * used only on the engine thread.
 */
public final class FeedWriter {
  private static final Logger LOG = LoggerFactory.getLogger(FeedWriter.class);
  private static final Duration REMOVAL_LIFETIME = Duration.ofDays(7);
  private static final Duration EXPIRY_INTERVAL = Duration.ofHours(1);
  private static final int DOCUMENTS_PER_STEP = 256;

  private final LocalStore local;
  private final FeedTable table;
  private final CommitPipeline pipeline;
  private final WallClock clock;
  private final JobRunner jobs;
  private final JobRunner.Handle expiry;

  public FeedWriter(LocalStore local, CommitPipeline pipeline, JobRunner jobs, WallClock clock) {
    this.local = local;
    this.table = new FeedTable(local.store().indexes());
    this.pipeline = pipeline;
    this.clock = clock;
    this.jobs = jobs;
    this.expiry =
        jobs.register(
            JobRunner.Policy.RETRYING,
            () -> expireUntil(clock.millis() - REMOVAL_LIFETIME.toMillis()));
  }

  /** Continues the expiry after a start. */
  public void resume() {
    expiry.start();
  }

  /** Completes when all removals are deleted, with the keys that they contain. */
  public CompletionStage<Void> expireAll() {
    return jobs.runNow(JobRunner.Policy.CONTINUOUS, () -> expireUntil(Long.MAX_VALUE));
  }

  private boolean expireUntil(long time) {
    List<FeedTable.Removal> oldest = table.oldestRemovals();
    List<FeedTable.Removal> due = oldest.stream().filter(one -> one.time() <= time).toList();
    if (!due.isEmpty()) {
      pipeline.commitRows(() -> table.expire(due));
    } else if (!oldest.isEmpty()) {
      expiry.startAfter(EXPIRY_INTERVAL);
    }
    return !due.isEmpty();
  }

  /** Returns the writes that report erased or evicted documents. A batch may use only one call. */
  public List<IndexRow> recordRemovals(Collection<DocumentName> removed) {
    Map<ScopeId, List<DocumentId>> byScope = new TreeMap<>();
    removed.forEach(
        name ->
            byScope.computeIfAbsent(name.scope(), _ -> new ArrayList<>()).add(name.documentId()));
    List<IndexRow> rows = new ArrayList<>();
    byScope.forEach((scope, documents) -> rows.addAll(recordRemovals(scope, documents)));
    return rows;
  }

  private List<IndexRow> recordRemovals(ScopeId scope, List<DocumentId> documents) {
    try {
      Optional<Header> header = table.header(scope);
      if (header.isEmpty()) {
        return List.of();
      }
      Appender appender = new Appender(scope, header.get());
      documents.forEach(appender::addRemoval);
      return appender.finish(header.get().position());
    } catch (CorruptDataException e) {
      // A corrupt feed must neither block an erasure nor continue without the erasure.
      LOG.warn("corrupt rows of a change feed remain on the disk: {}", e.getMessage());
      return List.of(FeedTable.deleteHeader(scope));
    }
  }

  /** Adds the entries for the next page of the change log. Returns false if there is no change. */
  boolean catchUp(ScopeId scope, Header header, Function<DocumentId, Optional<byte[]>> keys) {
    Changes changes =
        new ChangeLog(local.store().indexes())
            .changes(scope, header.position(), DOCUMENTS_PER_STEP);
    if (changes.documents().isEmpty()) {
      return false;
    }
    Appender appender = new Appender(scope, header);
    // A document is listed twice if its erasure was revoked.
    changes.documents().stream().distinct().forEach(document -> appender.addChange(document, keys));
    pipeline.commitRows(() -> appender.finish(changes.next()));
    return true;
  }

  /** Returns false if the document has changed since the entry was added. */
  boolean isCurrent(Entry entry) {
    return lastChange(entry.document()).equals(Optional.of(entry.stamp()));
  }

  private Optional<Long> lastChange(DocumentId document) {
    return local.hidden().contains(document)
        ? Optional.empty()
        : local.rows().entry(document).map(DocumentRows.Entry::lastChange);
  }

  /** Collects the new entries of one feed for one batch. */
  private final class Appender {
    private final ScopeId scope;
    private final Header header;
    private final List<IndexRow> rows = new ArrayList<>();
    private long last;

    Appender(ScopeId scope, Header header) {
      this.scope = scope;
      this.header = header;
      this.last = header.last();
    }

    void addChange(DocumentId document, Function<DocumentId, Optional<byte[]>> keys) {
      Optional<Long> change = lastChange(document);
      Optional<Entry> former = table.entryOf(scope, document);
      if (change.isEmpty()) {
        addRemoval(document); // The feed may have missed the removal.
      } else if (!former.map(Entry::stamp).equals(change)) {
        former
            .map(Entry::key)
            .or(() -> keys.apply(document))
            .map(key -> new Entry(++last, Feeds.Cause.CHANGED, document, change.get(), key))
            .ifPresent(entry -> rows.addAll(FeedTable.replace(scope, former, entry)));
      }
    }

    void addRemoval(DocumentId document) {
      Optional<Entry> former = table.entryOf(scope, document);
      if (former.isPresent()) {
        Feeds.Cause cause =
            local.tombstones().isErased(scope, document) ? Feeds.Cause.ERASED : Feeds.Cause.EVICTED;
        Entry entry =
            new Entry(++last, cause, document, Math.max(0, clock.millis()), former.get().key());
        rows.addAll(FeedTable.replace(scope, former, entry));
        expiry.startAfter(EXPIRY_INTERVAL);
      }
    }

    List<IndexRow> finish(Position position) {
      rows.add(
          FeedTable.putHeader(
              scope, new Header(header.version(), last, header.expired(), position)));
      return rows;
    }
  }
}
