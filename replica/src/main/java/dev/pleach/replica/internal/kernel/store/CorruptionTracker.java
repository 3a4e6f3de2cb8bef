package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.UnreadableDocumentException;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.DamagedDocument;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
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
 * arrives. No other block of the document is accepted in the meantime. The unreadable body of a
 * small document counts as an unreadable pack.
 */
public final class CorruptionTracker {
  static final String RECORD = StoreSchema.Records.CORRUPT_DOCUMENTS;

  /**
   * The maximum number of corrupt documents that are listed. Further documents are only counted.
   */
  static final int LISTED_MAX = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(CorruptionTracker.class);

  /**
   * The mark of a corrupt document.
   *
   * @param blocks the blocks that must be restored
   * @param hasUnreadablePack whether some of the blocks were in an unreadable pack
   * @param unwritten the restored blocks of a small document, which are written all at once
   */
  private record Mark(
      ScopeId scope, Set<Cid> blocks, boolean hasUnreadablePack, Map<Cid, SignedBlock> unwritten) {}

  private final Store store;
  private final DocumentRows rows;
  private final ChangeLog changeLog;
  private final Map<DocumentId, String> suspects = new LinkedHashMap<>();
  private final TreeMap<DocumentId, Mark> marks = new TreeMap<>();

  private final Set<Long> idPrefixes = new HashSet<>();
  private final ReplicaEvents events;

  private final Executor executor;

  /** No reported document is marked before {@link #start} is called. */
  private boolean isStarted;

  public CorruptionTracker(Store store, DocumentRows rows) {
    this(store, rows, new ReplicaEvents(), Runnable::run);
  }

  /** Creates a tracker that notifies {@code events} when a document is marked or repaired. */
  CorruptionTracker(Store store, DocumentRows rows, ReplicaEvents events, Executor executor) {
    this.executor = executor;
    this.events = events;
    this.store = store;
    this.rows = rows;
    this.changeLog = new ChangeLog(store.indexes());
  }

  /** Loads the stored marks, and removes the marks of documents that are readable again. */
  public void resume() {
    List<DocumentId> before = new ArrayList<>();
    store
        .states()
        .forEach(
            RECORD, (name, _) -> before.add(DocumentId.parse(name.substring(RECORD.length()))));
    List<StateRecord> obsolete = new ArrayList<>();
    List<DocumentId> readable = new ArrayList<>();
    for (DocumentId document : before) {
      if (check(document).isPresent()) {
        LOG.warn("document {} is still corrupt", document.hex());
      } else {
        obsolete.add(StateRecord.delete(recordName(document)));
        readable.add(document);
      }
    }
    write(obsolete, readable);
  }

  private static String recordName(DocumentId document) {
    return RECORD + document.hex();
  }

  /** Starts checking and marking reported documents, in separate tasks. */
  public void start() {
    isStarted = true;
    scheduleCheck();
  }

  private void scheduleCheck() {
    if (isStarted && !suspects.isEmpty()) {
      executor.execute(this::checkSuspects);
    }
  }

  // ---- detection

  /**
   * Reports that a read of a document has failed. A later task checks all blocks of the document.
   */
  public void reportSuspect(DocumentId document, CorruptDataException cause) {
    boolean isFirst = suspects.isEmpty();
    if (!marks.containsKey(document)) {
      suspects.putIfAbsent(document, String.valueOf(cause.getMessage()));
    }
    if (isFirst) {
      scheduleCheck();
    }
  }

  /**
   * Reports a document like {@link #reportSuspect}, and returns the exception to throw to a sync
   * session.
   */
  public UnreadableDocumentException reportUnreadable(
      DocumentId document, CorruptDataException cause) {
    reportSuspect(document, cause);
    return new UnreadableDocumentException(document, cause);
  }

  private void checkSuspects() {
    Map<DocumentId, String> all = new LinkedHashMap<>(suspects);
    suspects.clear();
    List<StateRecord> records = new ArrayList<>();
    for (Map.Entry<DocumentId, String> suspect : all.entrySet()) {
      DocumentId document = suspect.getKey();
      Optional<Mark> mark = check(document);
      if (mark.isPresent()) {
        LOG.error(
            "document {} is corrupt and unavailable until a peer sends it again: {} of its"
                + " blocks cannot be read, {}",
            document.hex(),
            mark.get().blocks().size(),
            suspect.getValue());
        records.add(StateRecord.put(recordName(document), new byte[] {1}));
        events.notifyCorruptionListeners(
            any -> any.documentCorrupted(mark.get().scope(), document));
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
        store.commit(new Batch(List.of(), List.of(), changeLog.listAgain(readable), records));
      }
    } catch (StoreException e) {
      LOG.warn("the marks of corrupt documents cannot be written: {}", e.getMessage());
    }
  }

  /**
   * Checks documents immediately, for a caller that has all their blocks available for a repair.
   */
  public void check(Collection<DocumentId> documents) {
    documents.forEach(this::check);
  }

  /** Reads all blocks of a document, and marks the document in memory if a block is unreadable. */
  private Optional<Mark> check(DocumentId document) {
    Optional<Mark> mark = Optional.empty();
    try {
      Optional<DocumentRows.Entry> entry = rows.entry(document);
      if (entry.isPresent()) {
        Set<Cid> bad = new TreeSet<>();
        for (DocumentRows.BlockPosition position : rows.unpackedBlocks(document)) {
          if (!isReadable(document, position.tip().cid())) {
            bad.add(position.tip().cid());
          }
        }
        boolean hasUnreadablePack = !rows.packs().checkedIndexOf(document).isIntact();
        if (hasUnreadablePack) {
          bad.addAll(findMissingBlocks(document));
        }
        mark =
            Optional.of(
                new Mark(
                    entry.get().name().scope(), bad, hasUnreadablePack, new LinkedHashMap<>()));
      }
    } catch (CorruptDataException e) {
      LOG.error("the rows of document {} cannot be read: {}", document.hex(), e.getMessage());
    }
    Optional<Mark> found = mark.filter(any -> !any.blocks().isEmpty());
    found.ifPresent(
        any -> {
          marks.put(document, any);
          idPrefixes.add(document.prefix64());
        });
    return found;
  }

  /** Returns the missing blocks that the heads and the readable blocks link to. */
  private Set<Cid> findMissingBlocks(DocumentId document) {
    Set<Cid> linked = new TreeSet<>(store.heads().heads(document).heads());
    PackIndex packIndex = rows.packs().checkedIndexOf(document);
    packIndex.forEach(signed -> linked.addAll(signed.block().links()));
    for (DocumentRows.BlockPosition position : rows.unpackedBlocks(document)) {
      if (isReadable(document, position.tip().cid())) {
        rows.unpacked()
            .get(document, position.tip().cid())
            .ifPresent(own -> linked.addAll(own.block().links()));
      }
    }
    linked.removeIf(cid -> packIndex.findReadable(cid).isPresent() || isReadable(document, cid));
    return linked;
  }

  private boolean isReadable(DocumentId document, Cid cid) {
    try {
      return rows.unpacked().get(document, cid).isPresent();
    } catch (CorruptDataException _) {
      return false;
    }
  }

  // ---- queries

  /** Returns true if any document is corrupt or is suspected to be corrupt. */
  public boolean hasCorruption() {
    return !marks.isEmpty() || !suspects.isEmpty();
  }

  public boolean isCorrupt(DocumentId document) {
    return marks.containsKey(document);
  }

  /**
   * Returns true if a document has an unreadable pack. The set of its stored blocks is then
   * unknown, so no new block can be validated.
   */
  public boolean hasUnreadablePack(DocumentId document) {
    Mark mark = marks.get(document);
    return mark != null && mark.hasUnreadablePack();
  }

  public boolean isUnreadable(DocumentId document, Cid cid) {
    Mark mark = marks.get(document);
    return mark != null && mark.blocks().contains(cid);
  }

  /** Returns true if the id of a corrupt document in any scope starts with these 8 bytes. */
  public boolean hasIdPrefix(long idPrefix) {
    return idPrefixes.contains(idPrefix);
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
  public List<Cid> repair(DocumentId document, List<SignedBlock> received, Set<Cid> authentic) {
    Mark mark = marks.get(document);
    if (mark == null) {
      return List.of();
    }
    Set<Cid> missing = new TreeSet<>(mark.blocks());
    Map<Cid, SignedBlock> restored = new LinkedHashMap<>(mark.unwritten());
    for (int i = received.size() - 1; i >= 0; i--) { // Descendants before ancestors.
      SignedBlock signed = received.get(i);
      Cid cid = signed.block().cid();
      if (signed.block().document().equals(document)
          && authentic.contains(cid)
          && missing.remove(cid)) {
        restored.put(cid, signed);
        if (mark.hasUnreadablePack()) {
          signed.block().links().stream()
              .filter(link -> !restored.containsKey(link) && !isStored(document, link))
              .forEach(missing::add);
        }
      }
    }
    if (restored.isEmpty()) {
      return List.of();
    }
    boolean isRepaired = missing.isEmpty();
    boolean mustWait = !isRepaired && rows.unpacked().hasUnreadableBody(document);
    if (mustWait) {
      mark.unwritten().putAll(restored);
    } else {
      writeRestored(document, mark, restored.values(), isRepaired);
      mark.unwritten().clear();
    }
    mark.blocks().clear();
    mark.blocks().addAll(missing);
    if (isRepaired) {
      rows.packs().invalidate(document);
      finishRepair(document, mark);
    }
    return mustWait ? List.of() : List.copyOf(restored.keySet());
  }

  private void writeRestored(
      DocumentId document, Mark mark, Collection<SignedBlock> restored, boolean isRepaired) {
    List<StateRecord> records =
        isRepaired ? List.of(StateRecord.delete(recordName(document))) : List.of();
    List<IndexRow> changed =
        new ArrayList<>(isRepaired ? changeLog.listAgain(List.of(document)) : List.of());
    if (mark.hasUnreadablePack()) {
      changed.addAll(rowsForUnpackedBlocks(document, restored, isRepaired));
    }
    // A restored original may have to be purged again.
    if (restored.stream().anyMatch(signed -> !signed.block().isStub())) {
      changed.addAll(
          PurgeIndex.rowsToReapply(store, new PurgeIndex.Target(mark.scope(), document)));
    }
    store.commit(
        Batch.of(
            List.of(
                rows.unpacked().replace(document, restored),
                new Batch(List.of(), List.of(), changed, records))));
  }

  private boolean isStored(DocumentId document, Cid cid) {
    return rows.packs().checkedIndexOf(document).findReadable(cid).isPresent()
        || isReadable(document, cid);
  }

  /**
   * Returns the index rows for restored blocks that were in a pack. Their original ordinals are
   * lost.
   */
  private List<IndexRow> rowsForUnpackedBlocks(
      DocumentId document, Collection<SignedBlock> blocks, boolean isRepaired) {
    List<IndexRow> changed = new ArrayList<>();
    for (SignedBlock signed : blocks) {
      if (!rows.isUnpacked(document, signed.block().tip())) {
        changed.add(DocumentRows.putSeq(signed.block(), 0));
      }
    }
    if (isRepaired) {
      changed.addAll(rows.packs().deleteUnreadable(document));
    }
    return changed;
  }

  /** Returns the record that deletes the mark of a document that is removed from the store. */
  public static StateRecord deleteMark(DocumentId document) {
    return StateRecord.delete(recordName(document));
  }

  /** Clears the in-memory mark of a document that was removed or repaired. */
  public void clearMark(DocumentId document) {
    suspects.remove(document);
    if (marks.remove(document) != null) {

      idPrefixes.clear();
      marks.keySet().forEach(other -> idPrefixes.add(other.prefix64()));
    }
  }

  private void finishRepair(DocumentId document, Mark mark) {
    clearMark(document);
    LOG.warn("document {} is repaired: a peer has sent its corrupt blocks again", document.hex());
    events.publish(CommitEvent.of(ChangeCause.REPAIRED, mark.scope(), List.of(document)));
  }
}
