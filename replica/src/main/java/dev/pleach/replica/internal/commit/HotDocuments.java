package dev.pleach.replica.internal.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Entropy;
import dev.pleach.port.Ticker;
import dev.pleach.port.WallClock;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.internal.access.ScopeAccess;
import dev.pleach.replica.internal.store.BlockReader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Caches the merged states of documents, and evicts the least recently used ones. A state is a pure
 * function of the document's blocks, so an eviction costs only time. If a document is evicted while
 * it has blocks in an unwritten write batch, the document is reloaded with those blocks. Must be
 * used only on the engine thread.
 */
public final class HotDocuments {
  /**
   * After each use, a document that was slow to load is protected from eviction for this multiple
   * of its load time. However small the cache is, reloading a document that is used alternately
   * with others then takes only the smaller part of the time. At most this many documents are
   * retained beyond the cache limit.
   */
  private static final int STAY_TIMES = 3;

  /** A document that loads faster than this is not protected from eviction. */
  private static final long QUICK_NANOS = 5_000_000;

  private final Supplier<AuthorId> author;
  private final Entropy entropy;
  private final BlockReader blocks;
  private final Ticker ticker;
  private final DataTypes types = new DataTypes();
  private final int max;
  private final long bytesMax;
  private final LinkedHashMap<DocumentId, HotDocument> hot = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;
  private long passedBytes;
  private final Map<Integer, DocumentSnapshot> blanks = new HashMap<>();
  private final Set<DocumentId> pinned;

  /** The load time of each document that was slow to load, and the end of its protection. */
  private final Map<DocumentId, Stay> stays = new HashMap<>();

  private final Function<ScopeId, ScopeAccess> access;
  private final WallClock clock;

  private record Stay(long readNanos, long untilNanos) {}

  /**
   * Creates an empty cache.
   *
   * @param clock provides the time that edits record
   * @param pinned a live view of the documents that are never evicted for lack of memory
   */
  public HotDocuments(
      Supplier<AuthorId> author,
      Entropy entropy,
      Ticker ticker,
      ReplicaOptions options,
      BlockReader blocks,
      Function<ScopeId, ScopeAccess> access,
      WallClock clock,
      Set<DocumentId> pinned) {
    this.access = access;
    this.clock = clock;
    this.pinned = pinned;
    this.ticker = ticker;
    this.author = author;
    this.entropy = entropy;
    this.blocks = blocks;
    this.max = options.documentsHotMax();
    this.bytesMax = options.documentsHotBytesMax();
  }

  /** Returns the registry of data types. */
  public DataTypes types() {
    return types;
  }

  /** Returns an uncached document without blocks. */
  HotDocument empty(DocumentName name) {
    return new HotDocument(
        name,
        author,
        entropy,
        new Merged<>(types.of(name.rootType())),
        access.apply(name.scope()),
        clock);
  }

  /**
   * Returns a document, and loads it from its blocks if it is not cached.
   *
   * @throws CorruptDataException if a block is missing or unreadable
   */
  public HotDocument open(DocumentName name) {
    return ifReadable(name).orElseGet(() -> load(name));
  }

  /** Returns the state of a document without adding the document to the cache. */
  public DocumentSnapshot glance(DocumentName name) {
    return ifReadable(name)
        .orElseGet(
            () -> {
              HotDocument read = empty(name);
              read.merge(blocks.history(name.documentId()));
              return read;
            })
        .snapshot();
  }

  /** Returns the state of a document if the document is cached. */
  public Optional<DocumentSnapshot> cachedState(DocumentId document) {
    return ifHot(document).map(HotDocument::snapshot);
  }

  /** Returns the state of a document without blocks. */
  DocumentSnapshot blank(DocumentName name) {
    return blanks.computeIfAbsent(name.rootType(), any -> empty(name).snapshot());
  }

  /**
   * Evicts a new document and returns its state. Returns empty, and evicts nothing, if the document
   * is pinned or if there is no memory for retaining the state until the next {@link #trim}. When
   * many documents are created at once, few of them are edited next. Caching them would evict the
   * documents that are in use, and the garbage collector would have to copy each of them.
   */
  Optional<DocumentSnapshot> pass(HotDocument document) {
    if (pinned.contains(document.id()) || passedBytes + document.weight() > bytesMax / 2) {
      return Optional.empty();
    }
    DocumentSnapshot state = document.snapshot();
    passedBytes += document.weight();
    evict(document.id());
    return Optional.of(state);
  }

  /** Opens a document like {@link #open}, when the store has no block of the document. */
  HotDocument openNew(DocumentName name) {
    return ifReadable(name).orElseGet(() -> keep(empty(name)));
  }

  /**
   * Returns a cached document, unless it was loaded before the application registered its data
   * type.
   */
  private Optional<HotDocument> ifReadable(DocumentName name) {
    return ifHot(name.documentId()).filter(known -> known.isOf(types.of(name.rootType())));
  }

  private HotDocument load(DocumentName name) {
    DocumentId id = name.documentId();
    HotDocument loaded = empty(name);
    long began = ticker.nanos();
    loaded.settle(blocks.history(id));
    long took = ticker.nanos() - began;
    keep(loaded);
    if (took > QUICK_NANOS) {
      stay(id, took);
    }
    return loaded;
  }

  private HotDocument keep(HotDocument document) {
    evict(document.id());
    hot.put(document.id(), document);
    bytes += document.weight();
    document.onGrowth(more -> bytes += more);
    return document;
  }

  /**
   * Opens a document, including its blocks in an unwritten write batch. A later edit that failed
   * may have evicted the document.
   */
  HotDocument open(DocumentName name, WriteUnit unit) {
    return ifReadable(name).orElseGet(() -> load(name, unit));
  }

  private HotDocument load(DocumentName name, WriteUnit unit) {
    HotDocument loaded = unit.entry(name.documentId()).isEmpty() ? keep(empty(name)) : load(name);
    Optional.ofNullable(unit.drafts().get(loaded.id()))
        .ifPresent(draft -> loaded.merge(draft.blocks()));
    return loaded;
  }

  private void stay(DocumentId document, long readNanos) {
    stays.put(document, new Stay(readNanos, ticker.nanos() + STAY_TIMES * readNanos));
  }

  Optional<HotDocument> ifHot(DocumentId document) {
    Stay known = stays.isEmpty() ? null : stays.get(document);
    if (known != null) {
      stay(document, known.readNanos);
    }
    return Optional.ofNullable(hot.get(document));
  }

  void evict(DocumentId document) {
    HotDocument gone = hot.remove(document);
    if (gone != null) {
      dropped(gone);
    }
  }

  public void evictAll() {
    hot.values().forEach(this::dropped);
    hot.clear();
  }

  private void dropped(HotDocument document) {
    stays.remove(document.id());
    bytes -= document.weight();
    document.onGrowth(more -> {});
  }

  public int size() {
    return hot.size();
  }

  /**
   * Evicts the least recently used documents until the cache is within its limits, but never evicts
   * the last document. Pinned documents, and recently used documents that were slow to load, are
   * neither evicted nor counted.
   */
  public void trim() {
    passedBytes = 0;
    trim(max);
  }

  /**
   * Evicts documents like {@link #trim()}, but enforces only the byte limit. This method is for use
   * during a write batch, which may contain more documents than the cache otherwise retains.
   */
  void trimBytes() {
    trim(Integer.MAX_VALUE);
  }

  private void trim(int max) {
    int count = hot.size();
    long weight = bytes;
    if (count <= max && weight <= bytesMax) {
      return;
    }
    Set<DocumentId> staying = staying(); // A small set, unlike the cache.
    for (DocumentId id : staying) {
      HotDocument stays = hot.get(id);
      if (stays != null) {
        count--;
        weight -= stays.weight();
      }
    }
    var oldest = hot.values().iterator();
    while (count > 1 && (count > max || weight > bytesMax)) {
      HotDocument next = oldest.next();
      if (!staying.contains(next.id())) {
        count--;
        weight -= next.weight();
        dropped(next);
        oldest.remove();
      }
    }
  }

  private Set<DocumentId> staying() {
    if (stays.isEmpty()) {
      return pinned;
    }
    Set<DocumentId> staying = new HashSet<>(pinned);
    long now = ticker.nanos();
    stays.forEach(
        (document, stay) -> {
          if (stay.untilNanos - now > 0) {
            staying.add(document);
          }
        });
    return staying;
  }
}
