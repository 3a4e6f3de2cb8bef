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
import dev.pleach.replica.internal.access.Access;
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
 * The documents whose merged state is in memory. A state is a pure function of the blocks, so
 * dropping one costs only time. One that is dropped in the middle of a unit of work, ahead of the
 * store, is read again with the unit's blocks. For the engine's lane alone.
 */
public final class HotDocuments {
  /**
   * A document stays for so many times as long as it took to read, from when it was used last: so
   * most of the time goes into other things than reading one anew that is used in turns with
   * others, however little room there is, and no more than so many of them are kept beyond it.
   */
  private static final int STAY_TIMES = 3;

  /** Documents that were read in less go without asking. */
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

  /** Until when the documents stay that took long to read, and how long that took. */
  private final Map<DocumentId, Stay> stays = new HashMap<>();

  private final Function<ScopeId, Access> access;
  private final WallClock clock;

  private record Stay(long readNanos, long untilNanos) {}

  /**
   * Creates an empty cache.
   *
   * @param clock the time that edits record
   * @param pinned a live view of the documents that are never evicted for lack of memory
   */
  public HotDocuments(
      Supplier<AuthorId> author,
      Entropy entropy,
      Ticker ticker,
      ReplicaOptions options,
      BlockReader blocks,
      Function<ScopeId, Access> access,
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

  /** Returns the types that documents can be made of. */
  public DataTypes types() {
    return types;
  }

  /** Returns a document that has no blocks yet. */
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
   * Returns a document, read from its blocks if it is not in memory.
   *
   * @throws CorruptDataException if one of them is missing or cannot be read
   */
  public HotDocument open(DocumentName name) {
    return ifReadable(name).orElseGet(() -> load(name));
  }

  /** Returns what a document shows, and leaves in memory only what was there. */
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

  /** Returns what a document shows that has no blocks. */
  DocumentSnapshot blank(DocumentName name) {
    return blanks.computeIfAbsent(name.rootType(), any -> empty(name).snapshot());
  }

  /**
   * Takes a new document out of memory and returns what it shows, if there is room for that until
   * the next {@link #trim}. Of many that come at once hardly one is edited next: they would push
   * out those that are, and the collector would copy each of them.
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

  /** As {@link #open}, for a document of which the store has nothing. */
  HotDocument openNew(DocumentName name) {
    return ifReadable(name).orElseGet(() -> keep(empty(name)));
  }

  /** A document that was read before the program brought its type is read again. */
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
   * As above, with the edits that are in a unit already: a later one that failed may have had the
   * document dropped.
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
   * Drops the least used documents until the rest is within its bounds, but never the last one.
   * Pinned ones stay, and do not count, nor do those that took long to read and were just used.
   */
  public void trim() {
    passedBytes = 0;
    trim(max);
  }

  /**
   * As above, in the middle of a unit, which may have more documents than stay in memory between
   * two: it is the bytes that count then.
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
    Set<DocumentId> staying = staying(); // these are few; all that is hot may be many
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
