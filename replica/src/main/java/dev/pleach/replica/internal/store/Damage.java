package dev.pleach.replica.internal.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.UnreadableDocumentException;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.DamagedDocument;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects, marks and repairs corrupt documents. A document is corrupt if one of its blocks has a
 * bad checksum, has the wrong hash or is missing. Must be used only on the engine thread.
 *
 * <p>Code that encounters such a block reports the document. A separate task reads all blocks of
 * the document once, and marks the document durably with a state record named {@code damaged/} plus
 * the id in hexadecimal. A marked document is excluded from its scope, so peers see the document as
 * missing and send all of its blocks.
 *
 * <p>The received blocks that are unreadable locally are written again. They need no validation,
 * because their CIDs are hashes and belong to blocks that were validated earlier. The mark is
 * removed when the last such block is restored. No block is ever deleted.
 *
 * <p>The content of an unreadable pack is unknown. In that case the repair first needs the blocks
 * that the heads and the readable blocks link to, and then the ancestors of each block that
 * arrives. No other block of the document is accepted in the meantime.
 */
public final class Damage {
  static final String RECORD = StoreSchema.Records.CORRUPT_DOCUMENTS;

  /**
   * The maximum number of corrupt documents that are listed. Further documents are only counted.
   */
  static final int LISTED_MAX = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(Damage.class);

  /**
   * The mark of a corrupt document.
   *
   * @param blocks the blocks that must be restored
   * @param lacksPack whether some of the blocks were in an unreadable pack
   */
  private record Mark(ScopeId scope, Set<Cid> blocks, boolean lacksPack) {}

  private final Store store;
  private final DocumentRows rows;
  private final MovedDocuments moves;
  private final Map<DocumentId, String> suspects = new LinkedHashMap<>();
  private final TreeMap<DocumentId, Mark> marks = new TreeMap<>();
  private final Map<Cid, DocumentId> unreadable = new HashMap<>();
  private final Set<Long> doc8s = new HashSet<>();
  private final ReplicaEvents events;

  /**
   * Runs a task later. Empty before {@link #start} is called; no reported document is marked until
   * then.
   */
  private Optional<Consumer<Runnable>> lane = Optional.empty();

  public Damage(Store store, DocumentRows rows) {
    this(store, rows, new ReplicaEvents());
  }

  /** Creates a tracker that notifies {@code events} when a document is marked or repaired. */
  public Damage(Store store, DocumentRows rows, ReplicaEvents events) {
    this.events = events;
    this.store = store;
    this.rows = rows;
    this.moves = new MovedDocuments(store.indexes());
  }

  /** Loads the stored marks, and removes the marks of documents that are readable again. */
  public void resume() {
    List<DocumentId> before = new ArrayList<>();
    store
        .states()
        .forEach(
            RECORD, (name, value) -> before.add(DocumentId.parse(name.substring(RECORD.length()))));
    List<StateRecord> untrue = new ArrayList<>();
    List<DocumentId> readable = new ArrayList<>();
    for (DocumentId document : before) {
      if (survey(document).isPresent()) {
        LOG.warn("document {} is still corrupt", document.hex());
      } else {
        untrue.add(StateRecord.delete(name(document)));
        readable.add(document);
      }
    }
    write(untrue, readable);
  }

  private static String name(DocumentId document) {
    return RECORD + document.hex();
  }

  /** Starts checking and marking reported documents, in separate tasks. */
  public void start(Consumer<Runnable> runLater) {
    lane = Optional.of(runLater);
    suspectsAgain();
  }

  private void suspectsAgain() {
    if (!suspects.isEmpty()) {
      lane.ifPresent(later -> later.accept(this::settle));
    }
  }

  // ---- detection

  /**
   * Reports that a read of a document has failed. A later task checks all blocks of the document.
   */
  public void suspect(DocumentId document, CorruptDataException cause) {
    boolean isFirst = suspects.isEmpty();
    if (!marks.containsKey(document)) {
      suspects.putIfAbsent(document, String.valueOf(cause.getMessage()));
    }
    if (isFirst) {
      suspectsAgain();
    }
  }

  /**
   * Reports a document like {@link #suspect}, and returns the exception to throw to a sync session.
   */
  public UnreadableDocumentException unreadable(DocumentId document, CorruptDataException cause) {
    suspect(document, cause);
    return new UnreadableDocumentException(document, cause);
  }

  private void settle() {
    Map<DocumentId, String> all = new LinkedHashMap<>(suspects);
    suspects.clear();
    List<StateRecord> records = new ArrayList<>();
    for (Map.Entry<DocumentId, String> suspect : all.entrySet()) {
      DocumentId document = suspect.getKey();
      Optional<Mark> mark = survey(document);
      if (mark.isPresent()) {
        LOG.error(
            "document {} is corrupt and unavailable until a peer sends it again: {} of its"
                + " blocks cannot be read, {}",
            document.hex(),
            mark.get().blocks().size(),
            suspect.getValue());
        records.add(StateRecord.put(name(document), new byte[] {1}));
        events.tell(any -> any.damaged(mark.get().scope(), document));
      } else {
        LOG.warn(
            "a read of document {} failed, but no corrupt block was found: {}",
            document.hex(),
            suspect.getValue());
      }
    }
    if (!records.isEmpty()) {
      write(records, List.of());
    }
  }

  /**
   * Writes or deletes marks. A failure is only logged, because the corruption will be detected
   * again.
   *
   * @param readable the documents that are readable again, which are entered in the change log
   *     again
   */
  private void write(List<StateRecord> records, List<DocumentId> readable) {
    try {
      if (!records.isEmpty()) {
        store.commit(new Batch(List.of(), List.of(), moves.again(readable), records));
      }
    } catch (StoreException e) {
      LOG.warn("the marks of corrupt documents cannot be written: {}", e.getMessage());
    }
  }

  /**
   * Checks documents immediately, for a caller that has all their blocks available for a repair.
   */
  public void survey(Collection<DocumentId> documents) {
    documents.forEach(this::survey);
  }

  /** Reads all blocks of a document, and marks the document in memory if a block is unreadable. */
  private Optional<Mark> survey(DocumentId document) {
    Optional<Mark> mark = Optional.empty();
    try {
      Optional<DocumentRows.Entry> entry = rows.entry(document);
      if (entry.isPresent()) {
        Set<Cid> bad = new TreeSet<>();
        for (DocumentRows.Placed placed : rows.loose(document)) {
          if (!isSound(placed.tip().cid())) {
            bad.add(placed.tip().cid());
          }
        }
        boolean lacksPack = !rows.packs().of(document).isWhole();
        if (lacksPack) {
          bad.addAll(notHere(document));
        }
        mark = Optional.of(new Mark(entry.get().name().scope(), bad, lacksPack));
      }
    } catch (CorruptDataException e) {
      LOG.error("the rows of document {} cannot be read: {}", document.hex(), e.getMessage());
    }
    Optional<Mark> found = mark.filter(any -> !any.blocks().isEmpty());
    found.ifPresent(
        any -> {
          marks.put(document, any);
          doc8s.add(document.prefix64());
          any.blocks().forEach(cid -> unreadable.put(cid, document));
        });
    return found;
  }

  /** Returns the missing blocks that the heads and the readable blocks link to. */
  private Set<Cid> notHere(DocumentId document) {
    Set<Cid> named = new TreeSet<>(store.heads().heads(document).heads());
    Packed packed = rows.packs().of(document);
    packed.forEach(signed -> named.addAll(signed.block().links()));
    for (DocumentRows.Placed placed : rows.loose(document)) {
      if (isSound(placed.tip().cid())) {
        store.blocks().get(placed.tip().cid()).ifPresent(own -> named.addAll(own.block().links()));
      }
    }
    named.removeIf(cid -> packed.readable(cid).isPresent() || isSound(cid));
    return named;
  }

  private boolean isSound(Cid cid) {
    try {
      return store.blocks().get(cid).isPresent();
    } catch (CorruptDataException e) {
      return false;
    }
  }

  // ---- queries

  /** Returns true if any document is corrupt or is suspected to be corrupt. */
  public boolean isAny() {
    return !marks.isEmpty() || !suspects.isEmpty();
  }

  public boolean isDamaged(DocumentId document) {
    return marks.containsKey(document);
  }

  /**
   * Returns true if a document has an unreadable pack. The set of its stored blocks is then
   * unknown, so no new block can be validated.
   */
  public boolean lacksPack(DocumentId document) {
    Mark mark = marks.get(document);
    return mark != null && mark.lacksPack();
  }

  public boolean isUnreadable(Cid cid) {
    return unreadable.containsKey(cid);
  }

  /** Returns true if the id of a corrupt document in any scope starts with these 8 bytes. */
  public boolean hasDoc8(long doc8) {
    return doc8s.contains(doc8);
  }

  int count() {
    return marks.size();
  }

  public List<DamagedDocument> list() {
    List<DamagedDocument> list = new ArrayList<>();
    marks.forEach(
        (document, mark) -> {
          if (list.size() < LISTED_MAX) {
            Optional<Cid> first = mark.blocks().stream().findFirst();
            list.add(new DamagedDocument(document, mark.scope(), mark.blocks().size(), first));
          }
        });
    return list;
  }

  // ---- repair

  /**
   * Rewrites those of the received blocks that are unreadable in the store, and returns their CIDs.
   *
   * @param authentic the blocks that a signature authenticates. Other blocks are not restored,
   *     because peers would reject them when they are forwarded
   * @throws StoreException if the store fails; nothing is changed in that case
   */
  public List<Cid> mend(DocumentId document, List<SignedBlock> received, Set<Cid> authentic) {
    Mark mark = marks.get(document);
    if (mark == null) {
      return List.of();
    }
    Set<Cid> missing = new TreeSet<>(mark.blocks());
    Map<Cid, SignedBlock> wanted = new LinkedHashMap<>();
    for (int i = received.size() - 1; i >= 0; i--) { // Descendants before ancestors.
      SignedBlock signed = received.get(i);
      Cid cid = signed.block().cid();
      if (authentic.contains(cid) && missing.remove(cid)) {
        wanted.put(cid, signed);
        if (mark.lacksPack()) {
          signed.block().links().stream()
              .filter(link -> !wanted.containsKey(link) && !isHere(document, link))
              .forEach(missing::add);
        }
      }
    }
    if (wanted.isEmpty()) {
      return List.of();
    }
    boolean isWhole = missing.isEmpty();
    List<StateRecord> records = isWhole ? List.of(StateRecord.delete(name(document))) : List.of();
    List<IndexRow> changed = new ArrayList<>(isWhole ? moves.again(List.of(document)) : List.of());
    if (mark.lacksPack()) {
      changed.addAll(unpacked(document, wanted.values(), isWhole));
    }
    store.commit(new Batch(List.copyOf(wanted.values()), List.of(), changed, records));
    unreadable.keySet().removeAll(mark.blocks());
    mark.blocks().clear();
    mark.blocks().addAll(missing);
    missing.forEach(cid -> unreadable.put(cid, document));
    if (isWhole) {
      rows.packs().changed(document);
      unmark(document, mark);
    }
    return List.copyOf(wanted.keySet());
  }

  private boolean isHere(DocumentId document, Cid cid) {
    return rows.packs().of(document).readable(cid).isPresent() || isSound(cid);
  }

  /**
   * Returns the index rows for restored blocks that were in a pack. Their original ordinals are
   * lost.
   */
  private List<IndexRow> unpacked(
      DocumentId document, Collection<SignedBlock> blocks, boolean isWhole) {
    List<IndexRow> changed = new ArrayList<>();
    for (SignedBlock signed : blocks) {
      if (!rows.isLoose(document, signed.block().tip())) {
        changed.add(DocumentRows.putSeq(signed.block(), 0));
      }
    }
    if (isWhole) {
      changed.addAll(rows.packs().deleteUnreadable(document));
    }
    return changed;
  }

  /** Returns the record that deletes the mark of a document that is removed from the store. */
  public static StateRecord removal(DocumentId document) {
    return StateRecord.delete(name(document));
  }

  /** Clears the in-memory mark of a document that was removed or repaired. */
  public void forget(DocumentId document) {
    suspects.remove(document);
    Mark mark = marks.remove(document);
    if (mark != null) {
      unreadable.keySet().removeAll(mark.blocks());
      doc8s.clear();
      marks.keySet().forEach(other -> doc8s.add(other.prefix64()));
    }
  }

  private void unmark(DocumentId document, Mark mark) {
    forget(document);
    LOG.warn("document {} is repaired: a peer has sent its corrupt blocks again", document.hex());
    events.publish(ChangeEvent.of(ChangeCause.REPAIRED, mark.scope(), List.of(document)));
  }
}
