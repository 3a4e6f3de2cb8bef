package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Entropy;
import dev.pleach.port.Ticker;
import dev.pleach.port.WallClock;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.internal.kernel.checkpoint.Checkpoints;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Caches the merged states of documents, and evicts the least recently used ones. A state is a pure
 * function of the document's blocks and the current rights, so an eviction costs only time. If a
 * document is evicted while it has blocks in an unwritten write batch, the document is reloaded
 * with those blocks. A cached document lacks its blocks that wait for a transaction, so reads and
 * local edits see the same version. Must be used only on the engine thread.
 */
public final class DocumentCache {
  /**
   * After each use, a document that was slow to load is protected from eviction for this multiple
   * of its load time. However small the cache is, reloading a document that is used alternately
   * with others then takes only the smaller part of the time. At most this many documents are
   * retained beyond the cache limit.
   */
  private static final int RETENTION_FACTOR = 3;

  /** A document that loads faster than this is not protected from eviction. */
  private static final long FAST_LOAD_NANOS = 5_000_000;

  private final Supplier<AuthorId> author;
  private final Entropy entropy;
  private final HistoryReader histories;
  private final Checkpoints checkpoints;
  private final Ticker ticker;
  private final DataTypeRegistry types = new DataTypeRegistry();
  private final int max;
  private final long bytesMax;
  private final LinkedHashMap<DocumentId, CachedDocument> cache =
      new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;
  private long detachedBytes;
  private long reservedBytes;
  private long clearCount;

  /** The documents with blocks of a suspended request, which no other task may see. */
  private final Map<DocumentId, CachedDocument> drafts = new HashMap<>();

  /** The states of the documents that a bulk request has edited and evicted. */
  private final Map<DocumentId, DraftStates> draftStates = new HashMap<>();

  /** The weight of {@link #drafts} and {@link #draftStates}. */
  private long draftBytes;

  private final Map<Integer, DocumentSnapshot> emptyStates = new HashMap<>();
  private final Set<DocumentId> pinned;
  private final Function<DocumentId, Set<Cid>> waitingBlocks;

  /** The load time of each document that was slow to load, and the end of its protection. */
  private final Map<DocumentId, Retention> retentions = new HashMap<>();

  private final WallClock clock;

  /**
   * The states of a document before and after its unwritten blocks.
   *
   * @param lastBlock the last of the unwritten blocks
   */
  record DraftStates(DocumentSnapshot before, DocumentSnapshot after, Cid lastBlock, long weight) {}

  private record Retention(long loadNanos, long untilNanos) {}

  /**
   * Creates an empty cache.
   *
   * @param clock provides the time that edits record
   * @param pinned a live view of the documents that are never evicted for lack of memory
   * @param waitingBlocks returns the blocks of a document that wait for a transaction
   */
  public DocumentCache(
      Supplier<AuthorId> author,
      Entropy entropy,
      Ticker ticker,
      ReplicaOptions options,
      HistoryReader histories,
      WallClock clock,
      Set<DocumentId> pinned,
      Function<DocumentId, Set<Cid>> waitingBlocks) {
    this.waitingBlocks = waitingBlocks;
    this.clock = clock;
    this.pinned = pinned;
    this.ticker = ticker;
    this.author = author;
    this.entropy = entropy;
    this.histories = histories;
    this.checkpoints = new Checkpoints(histories);
    this.max = options.documentsHotMax();
    this.bytesMax = options.documentsHotBytesMax();
  }

  /** Returns the registry of data types. */
  public DataTypeRegistry types() {
    return types;
  }

  /** Returns an uncached document without blocks. */
  CachedDocument empty(DocumentName name) {
    return empty(name, histories);
  }

  /**
   * Returns an uncached document without blocks, which reads its blocks and rights from a reader.
   */
  CachedDocument empty(DocumentName name, HistoryReader reader) {
    return newDocument(name, reader, _ -> Set.of());
  }

  private CachedDocument newDocument(
      DocumentName name, HistoryReader reader, Function<DocumentId, Set<Cid>> skippedBlocks) {
    return new CachedDocument(
        name,
        author,
        entropy,
        types.of(name.rootType()),
        checkpoints,
        reader.access(name.scope()),
        reader,
        clock,
        skippedBlocks,
        addedBytes -> bytes += addedBytes);
  }

  /**
   * Returns a document, and loads it from its blocks if it is not cached.
   *
   * @throws CorruptDataException if a block is missing or unreadable
   */
  public CachedDocument open(DocumentName name) {
    return findWithCurrentType(name).orElseGet(() -> load(name));
  }

  /**
   * Returns a document with all its stored blocks. A document with waiting blocks is not cached.
   */
  public CachedDocument openLatest(DocumentName name) {
    if (!hasWaitingBlocks(name.documentId())) {
      return open(name);
    }
    CachedDocument latest = empty(name);
    latest.mergeStored(_ -> true);
    return latest;
  }

  public boolean hasWaitingBlocks(DocumentId document) {
    return !waitingBlocks.apply(document).isEmpty();
  }

  private CachedDocument emptyVisible(DocumentName name) {
    return newDocument(name, histories, waitingBlocks);
  }

  /** Returns the state of a document without adding the document to the cache. */
  public DocumentSnapshot readWithoutCaching(DocumentName name) {
    return findWithCurrentType(name)
        .orElseGet(
            () -> {
              CachedDocument read = emptyVisible(name);
              read.mergeStored(_ -> true);
              return read;
            })
        .snapshot();
  }

  public boolean contains(DocumentId document) {
    return findCached(document).isPresent();
  }

  /** Returns the state of a document without blocks. */
  public DocumentSnapshot emptyState(DocumentName name) {
    return emptyStates.computeIfAbsent(name.rootType(), _ -> empty(name).snapshot());
  }

  /**
   * Evicts a new document and returns its state. Returns empty, and evicts nothing, if the document
   * is pinned or if there is no memory for retaining the state until the next {@link #trim}. When
   * many documents are created at once, few of them are edited next. Caching them would evict the
   * documents that are in use, and the garbage collector would have to copy each of them.
   */
  Optional<DocumentSnapshot> detachNew(CachedDocument document) {
    long total = detachedBytes + document.weight();
    if (pinned.contains(document.id()) || total > bytesMax / 2) {
      return Optional.empty();
    }
    DocumentSnapshot state = document.snapshot();
    detachedBytes += document.weight();
    evict(document.id());
    return Optional.of(state);
  }

  /** Opens a document like {@link #open}, when the store has no block of the document. */
  CachedDocument openNew(DocumentName name) {
    return findWithCurrentType(name).orElseGet(() -> put(emptyVisible(name)));
  }

  /**
   * Returns a cached document, unless it was loaded before the application registered its data
   * type.
   */
  private Optional<CachedDocument> findWithCurrentType(DocumentName name) {
    return findCached(name.documentId())
        .filter(cached -> cached.hasType(types.of(name.rootType())));
  }

  private CachedDocument load(DocumentName name) {
    DocumentId id = name.documentId();
    CachedDocument loaded = emptyVisible(name);
    long startNanos = ticker.nanos();
    loaded.mergeStored(_ -> true);
    long elapsedNanos = ticker.nanos() - startNanos;
    put(loaded);
    if (elapsedNanos > FAST_LOAD_NANOS) {
      extendRetention(id, elapsedNanos);
    }
    return loaded;
  }

  private CachedDocument put(CachedDocument document) {
    Optional.ofNullable(cache.remove(document.id())).ifPresent(this::onEvicted);
    cache.put(document.id(), document);
    bytes += document.weight();
    document.setInCache(true);
    return document;
  }

  /**
   * Opens a document, including its blocks in an unwritten write batch. A later edit that failed
   * may have evicted the document.
   */
  CachedDocument open(DocumentName name, WriteBatch writeBatch) {
    return findWithCurrentType(name).orElseGet(() -> load(name, writeBatch));
  }

  private CachedDocument load(DocumentName name, WriteBatch writeBatch) {
    CachedDocument loaded =
        writeBatch.entry(name.documentId()).isEmpty() ? put(emptyVisible(name)) : load(name);
    Optional.ofNullable(writeBatch.documentWrites().get(loaded.id()))
        .ifPresent(write -> loaded.merge(write.readableBlocks()));
    return loaded;
  }

  private void extendRetention(DocumentId document, long loadNanos) {
    retentions.put(
        document, new Retention(loadNanos, ticker.nanos() + RETENTION_FACTOR * loadNanos));
  }

  Optional<CachedDocument> findCached(DocumentId document) {
    Retention cached = retentions.isEmpty() ? null : retentions.get(document);
    if (cached != null) {
      extendRetention(document, cached.loadNanos);
    }
    CachedDocument found = cache.get(document);
    if (found != null && (found.isInterrupted() || !found.revalidateRights())) {
      evict(document);
      return Optional.empty();
    }
    return Optional.ofNullable(found);
  }

  /**
   * Moves a document with unwritten blocks out of the cache. The document is retained as a draft if
   * there is memory, until the document changes or is evicted.
   */
  void saveDraft(DocumentId id) {
    CachedDocument document = cache.get(id);
    if (document != null) {
      evict(id);
      if (drafts.isEmpty() || draftBytes + document.weight() <= bytesMax / 2) {
        drafts.put(id, document);
        draftBytes += document.weight();
      }
    }
  }

  /** Moves the draft of a document into the cache, if the draft was retained. */
  void restoreDraft(DocumentId id) {
    CachedDocument draft = drafts.remove(id);
    if (draft != null) {
      draftBytes -= draft.weight();
      put(draft);
    }
  }

  /**
   * Evicts a document with unwritten blocks, and retains only its states, until the document
   * changes or is evicted. Does nothing if the document is pinned, or if there is no memory.
   */
  void saveDraftStates(CachedDocument document, Cid lastBlock) {
    long weight = document.weight();
    if (!pinned.contains(document.id()) && draftBytes + weight <= bytesMax / 2) {
      evict(document.id());
      draftStates.put(
          document.id(),
          new DraftStates(document.publishedState(), document.snapshot(), lastBlock, weight));
      draftBytes += weight;
    }
  }

  /** Returns the retained states of a document, if they end with the given block. */
  Optional<DraftStates> findDraftStates(DocumentId id, Cid lastBlock) {
    return Optional.ofNullable(draftStates.get(id))
        .filter(states -> states.lastBlock().equals(lastBlock));
  }

  void dropDraft(DocumentId id) {
    CachedDocument draft = drafts.remove(id);
    DraftStates states = draftStates.remove(id);
    draftBytes -= (draft == null ? 0 : draft.weight()) + (states == null ? 0 : states.weight());
  }

  void evict(DocumentId document) {
    dropDraft(document);
    CachedDocument evicted = cache.remove(document);
    if (evicted != null) {
      onEvicted(evicted);
    }
  }

  /** Returns the number of calls of {@link #evictAll}. Each call invalidates all merged states. */
  long clearCount() {
    return clearCount;
  }

  public void evictAll() {
    clearCount++;
    cache.values().forEach(this::onEvicted);
    cache.clear();
    drafts.clear();
    draftStates.clear();
    draftBytes = 0;
  }

  private void onEvicted(CachedDocument document) {
    retentions.remove(document.id());
    bytes -= document.weight();
    document.setInCache(false);
  }

  /**
   * Lowers the size limit by the memory that a large commit needs, until the next call. Such a
   * commit passes over more documents than the cache can contain, so a full cache would not help.
   */
  void reserve(long commitBytes) {
    reservedBytes = Math.min(commitBytes, bytesMax - bytesMax / 16);
  }

  long bytesMax() {
    return bytesMax;
  }

  Checkpoints checkpoints() {
    return checkpoints;
  }

  /**
   * Replaces a cached document after its checkpoint was written, if that frees memory.
   *
   * @param isNew true if the pages of the earlier checkpoint were deleted
   * @param isCurrent true if the checkpoint has all blocks
   */
  void onCheckpoint(DocumentName name, boolean isNew, boolean isCurrent) {
    DocumentId id = name.documentId();
    CachedDocument cached = cache.get(id);
    boolean lacksPages =
        isNew
            && Stream.of(cached, drafts.get(id))
                .anyMatch(one -> one != null && one.restoredEvents() > 0);
    if (lacksPages
        || (cached != null
            && isCurrent
            && cached.events().size() - cached.restoredEvents()
                >= histories.thresholds().checkpointBlocksMin())) {
      evict(id);
      if (cached != null && isCurrent) {
        load(name);
      }
    }
  }

  public int size() {
    return cache.size();
  }

  /**
   * Evicts the least recently used documents until the cache is within its limits, but never evicts
   * the last document. Pinned documents, and recently used documents that were slow to load, are
   * neither evicted nor counted.
   */
  public void trim() {
    detachedBytes = 0;
    trim(max);
  }

  /**
   * Evicts documents like {@link #trim()}, but enforces only the byte limit. This method is for use
   * during a write batch, which may contain more documents than the cache otherwise retains.
   */
  public void trimBytes() {
    trim(Integer.MAX_VALUE);
  }

  private void trim(int max) {
    int count = cache.size();
    long weight = bytes + reservedBytes;
    if (count <= max && weight <= bytesMax) {
      return;
    }
    Set<DocumentId> retained = retainedDocuments(); // A small set, unlike the cache.
    for (DocumentId id : retained) {
      CachedDocument retentions = cache.get(id);
      if (retentions != null) {
        count--;
        weight -= retentions.weight();
      }
    }
    var oldest = cache.values().iterator();
    while (count > 1 && (count > max || weight > bytesMax)) {
      CachedDocument next = oldest.next();
      if (!retained.contains(next.id())) {
        count--;
        weight -= next.weight();
        onEvicted(next);
        oldest.remove();
      }
    }
  }

  private Set<DocumentId> retainedDocuments() {
    if (retentions.isEmpty()) {
      return pinned;
    }
    Set<DocumentId> retained = new HashSet<>(pinned);
    long now = ticker.nanos();
    retentions.forEach(
        (document, retention) -> {
          if (retention.untilNanos - now > 0) {
            retained.add(document);
          }
        });
    return retained;
  }
}
