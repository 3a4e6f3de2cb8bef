package dev.pleach.replica.internal.feature.partial;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.port.Batch;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;
import dev.pleach.port.Ticker;
import dev.pleach.replica.Coverage;
import dev.pleach.replica.ScanProgress;
import dev.pleach.replica.internal.DocumentSelection;
import dev.pleach.replica.internal.PartialSync;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the {@link HostScanner} of each partial scope of a private database, and the setting that
 * turns the scans off. Must be used only on the engine thread.
 */
public final class ScanService {
  private static final Logger LOG = LoggerFactory.getLogger(ScanService.class);
  private static final String DISABLED = StoreSchema.Records.SCANS_DISABLED;

  private final Scheduler scheduler;
  private final Ticker ticker;
  private final JobRunner jobs;
  private final LocalStore local;
  private final Scopes scopes;
  private final MergeContext context;
  private final LimitedScopes limits;
  private final Set<LinkSubscriptions> links;
  private final Function<ScopeId, Optional<DocumentEvictor>> evictors;
  private final BiPredicate<Value.ByteString, Value.ByteString> implies;
  private final BiPredicate<PeerId, ScopeId> mayAccept;
  private final Consumer<ScopeId> onProgress;
  private final Map<ScopeId, HostScanner> scanners = new TreeMap<>();
  private Optional<Boolean> cachedIsEnabled = Optional.empty();

  /** The first version of an interest after the start of the latest one-time sync. */
  private long syncVersion;

  ScanService(
      Scheduler scheduler,
      Ticker ticker,
      JobRunner jobs,
      LocalStore local,
      Scopes scopes,
      MergeContext context,
      LimitedScopes limits,
      Set<LinkSubscriptions> links,
      Function<ScopeId, Optional<DocumentEvictor>> evictors,
      BiPredicate<Value.ByteString, Value.ByteString> implies,
      BiPredicate<PeerId, ScopeId> mayAccept,
      Consumer<ScopeId> onProgress) {
    this.scheduler = scheduler;
    this.ticker = ticker;
    this.jobs = jobs;
    this.local = local;
    this.scopes = scopes;
    this.context = context;
    this.limits = limits;
    this.links = links;
    this.evictors = evictors;
    this.implies = implies;
    this.mayAccept = mayAccept;
    this.onProgress = onProgress;
  }

  public boolean isEnabled() {
    if (cachedIsEnabled.isEmpty()) {
      cachedIsEnabled = Optional.of(local.store().states().get(DISABLED).isEmpty());
    }
    return cachedIsEnabled.orElseThrow();
  }

  /** Turns the scans on or off durably, and returns true if the setting has changed. */
  public boolean setEnabled(boolean next) {
    if (next == isEnabled()) {
      return false;
    }
    cachedIsEnabled = Optional.empty();
    StateRecord record =
        next ? StateRecord.delete(DISABLED) : StateRecord.put(DISABLED, new byte[] {1});
    local.store().commit(Batch.ofStates(List.of(record)));
    scanners.values().forEach(HostScanner::restart);
    return true;
  }

  /** Returns true if the new documents of a scope must arrive hidden unless they are wanted. */
  public boolean isScanning(ScopeId scope) {
    return find(scope).filter(HostScanner::isScanning).isPresent();
  }

  /** Implements {@link PartialSync#scanProgress}. */
  public Optional<ScanProgress> progress(ScopeId scope) {
    return find(scope).flatMap(HostScanner::progress);
  }

  private Optional<HostScanner> find(ScopeId scope) {
    return Optional.ofNullable(scanners.get(scope));
  }

  /** Starts the scanner of a scope that has become partial. A public scope needs no scanner. */
  DocumentEvictor.Scan open(ScopeId scope) {
    if (scopes.logOf(scope).isEmpty()) {
      return DocumentEvictor.Scan.NONE;
    }
    var environment = new ScopeEnvironment(scope);
    var cursors = new ScanCursors(local.store(), scope);
    var scanner =
        new HostScanner(scope, environment, local, context, cursors, scheduler, ticker, jobs);
    scanners.put(scope, scanner);
    return new CursorGuard(scope, environment, context, cursors, scanner);
  }

  void close(ScopeId scope) {
    Optional.ofNullable(scanners.remove(scope)).ifPresent(HostScanner::close);
  }

  /** Returns the writes that keep or delete the cursors of a scope when its limits change. */
  List<StateRecord> recordsForChange(ScopeId scope, PartialSync.Limits next) {
    return new ScanCursors(local.store(), scope)
        .recordsForChange(filtersOf(limits.limitsOf(scope)), filtersOf(next), implies);
  }

  private static Set<Value.ByteString> filtersOf(PartialSync.Limits limits) {
    return new LinkedHashSet<>(limits.stored().map(DocumentSelection::filters).orElse(List.of()));
  }

  Optional<ScanMessages.Request> requestFor(ScopeId scope, ScopeNegotiation negotiation) {
    return find(scope).flatMap(scanner -> scanner.requestFor(negotiation));
  }

  boolean isReceivingPage(ScopeId scope, ScopeNegotiation negotiation) {
    return find(scope).filter(scanner -> scanner.isReceivingPage(negotiation)).isPresent();
  }

  List<Coverage> coverages(ScopeId scope, long since) {
    return find(scope).map(scanner -> scanner.coverages(since)).orElse(List.of());
  }

  void checkSoon(ScopeId scope) {
    find(scope).ifPresent(HostScanner::checkSoon);
  }

  /** Handles new blocks and reevaluations in a partial scope. */
  void changed(CommitEvent change) {
    find(change.scope()).ifPresent(HostScanner::onCommitted);
    if (change.from().isEmpty() || change.added().isEmpty() || !isScanning(change.scope())) {
      return;
    }
    DocumentId document = change.document();
    ScannedDocuments scanned = evictors.apply(change.scope()).orElseThrow().scanned();
    if (local.hidden().contains(document) && (scanned.contains(document) || isNew(change))) {
      scanned.add(
          document, change.added().stream().mapToLong(one -> one.block().bytes().length).sum());
    }
  }

  private boolean isNew(CommitEvent change) {
    return local
        .rows()
        .entry(change.document())
        .filter(entry -> entry.blockCount() == change.added().size())
        .isPresent();
  }

  void onErasuresChanged(ScopeId scope) {
    find(scope).ifPresent(HostScanner::onErasuresChanged);
  }

  void onCorruption(ScopeId scope) {
    try {
      find(scope).ifPresent(HostScanner::onCorruption);
    } catch (StoreException e) {
      LOG.debug("the cursors are deleted in a later step", e);
    }
  }

  void onSyncRequested() {
    if (!scanners.isEmpty()) {
      syncVersion = limits.nextVersion();
    }
  }

  /** Returns true while the latest one-time sync must wait for the scan of a peer. */
  public boolean awaits(PeerId peer, ScopeId scope) {
    return find(scope).filter(scanner -> scanner.awaits(peer, syncVersion)).isPresent();
  }

  /** Returns true if a host has had all local documents of a scope on the current connection. */
  public boolean hasBeenInSync(PeerId peer, ScopeId scope) {
    return find(scope).filter(scanner -> scanner.hasBeenInSync(peer)).isPresent();
  }

  private final class ScopeEnvironment implements HostScanner.Environment {
    private final ScopeId scope;

    ScopeEnvironment(ScopeId scope) {
      this.scope = scope;
    }

    @Override
    public List<ScopeNegotiation> negotiations() {
      return links.stream().flatMap(link -> link.find(scope).stream()).toList();
    }

    @Override
    public DocumentEvictor evictor() {
      return evictors.apply(scope).orElseThrow();
    }

    @Override
    public Set<Value.ByteString> filters() {
      return filtersOf(limits.limitsOf(scope));
    }

    @Override
    public long askedSince() {
      return limits.find(scope).map(LimitedScope::askedSince).orElse(0L);
    }

    @Override
    public boolean isEnabled() {
      return ScanService.this.isEnabled();
    }

    @Override
    public boolean mayScan(PeerId host) {
      return mayAccept.test(host, scope) && !limits.limitsOf(scope).byPeer().containsKey(host);
    }

    @Override
    public void onProgress() {
      onProgress.accept(scope);
    }
  }
}
