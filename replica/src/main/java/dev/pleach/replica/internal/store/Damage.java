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
 * Documents some of whose blocks the store cannot give back: bytes of a bad checksum, of another
 * hash, or none.
 *
 * <p>Whoever meets such a block reports its document; between two pieces of work all blocks of the
 * document are read once, and it is marked, durably, as a state record named {@code damaged/} and
 * its id in hexadecimal. A marked document is left out of its scope: peers see that it is missing
 * here and send it whole. Of what they send, blocks that cannot be read here are written again; for
 * that they need no judging, since their names are those of blocks that were judged before, and
 * names are hashes. Once the last of them is there the mark goes. Nothing is ever deleted. For the
 * engine's lane alone.
 *
 * <p>Of a pack that cannot be read nobody knows what was in it. What other blocks and the heads
 * name is wanted then, and what stands below that once it has come; meanwhile nothing else is taken
 * in.
 */
public final class Damage {
  static final String RECORD = StoreSchema.Records.CORRUPT_DOCUMENTS;

  /** Marked documents that are listed; the rest is counted. */
  static final int LISTED_MAX = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(Damage.class);

  /**
   * A mark.
   *
   * @param blocks those that are wanted
   * @param lacksPack true if some were in a pack that cannot be read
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

  /** Runs a task a moment later; before {@link #start} nothing is marked. */
  private Optional<Consumer<Runnable>> lane = Optional.empty();

  public Damage(Store store, DocumentRows rows) {
    this(store, rows, new ReplicaEvents());
  }

  /** As above, telling of documents that were marked, or are whole again. */
  public Damage(Store store, DocumentRows rows, ReplicaEvents events) {
    this.events = events;
    this.store = store;
    this.rows = rows;
    this.moves = new MovedDocuments(store.indexes());
  }

  /** Takes up the marks of before, as far as they are still true. */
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
        LOG.warn("document {} is still damaged", document.hex());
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

  /** From now on what is found is marked, in tasks of their own. */
  public void start(Consumer<Runnable> runLater) {
    lane = Optional.of(runLater);
    suspectsAgain();
  }

  private void suspectsAgain() {
    if (!suspects.isEmpty()) {
      lane.ifPresent(later -> later.accept(this::settle));
    }
  }

  // ---- what is found

  /**
   * Reports a document of which something could not be read; it is looked through a moment later.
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

  /** As {@link #suspect}; returns what to throw at a session. */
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
            "document {} is damaged and left out until a peer sends it again: {} of its blocks"
                + " cannot be read, {}",
            document.hex(),
            mark.get().blocks().size(),
            suspect.getValue());
        records.add(StateRecord.put(name(document), new byte[] {1}));
        events.tell(any -> any.damaged(mark.get().scope(), document));
      } else {
        LOG.warn("document {} could not be read once: {}", document.hex(), suspect.getValue());
      }
    }
    if (!records.isEmpty()) {
      write(records, List.of());
    }
  }

  /**
   * Writes marks. They are hints: if that fails, the damage is found again.
   *
   * @param readable what can be read again: it comes again to whoever reads changes
   */
  private void write(List<StateRecord> records, List<DocumentId> readable) {
    try {
      if (!records.isEmpty()) {
        store.commit(new Batch(List.of(), List.of(), moves.again(readable), records));
      }
    } catch (StoreException e) {
      LOG.warn("the marks of damaged documents cannot be written: {}", e.getMessage());
    }
  }

  /** Looks a document through at once; for whoever has it at hand whole. */
  public void survey(Collection<DocumentId> documents) {
    documents.forEach(this::survey);
  }

  /** Reads all blocks of a document; marks it in memory if some cannot be read. */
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

  /** Returns what the heads and all readable blocks name and is not here. */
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

  // ---- what is asked

  /** True if some document is damaged, or may be. */
  public boolean isAny() {
    return !marks.isEmpty() || !suspects.isEmpty();
  }

  public boolean isDamaged(DocumentId document) {
    return marks.containsKey(document);
  }

  /** True if nobody knows which blocks of a document are here: none can be judged then. */
  public boolean lacksPack(DocumentId document) {
    Mark mark = marks.get(document);
    return mark != null && mark.lacksPack();
  }

  public boolean isUnreadable(Cid cid) {
    return unreadable.containsKey(cid);
  }

  /** True if a damaged document has this prefix, in any scope. */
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

  // ---- mending

  /**
   * Writes again those of these blocks that are here and cannot be read, and returns their names.
   *
   * @param authentic those that a signature covers: without it nobody would believe them here
   * @throws StoreException if the store fails; nothing has changed then
   */
  public List<Cid> mend(DocumentId document, List<SignedBlock> received, Set<Cid> authentic) {
    Mark mark = marks.get(document);
    if (mark == null) {
      return List.of();
    }
    Set<Cid> missing = new TreeSet<>(mark.blocks());
    Map<Cid, SignedBlock> wanted = new LinkedHashMap<>();
    for (int i = received.size() - 1; i >= 0; i--) { // what is named before what it names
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

  /** Blocks that were in a pack get rows of their own. When they had come is forgotten. */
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

  /** Returns what deletes the mark of a document that leaves the store. */
  public static StateRecord removal(DocumentId document) {
    return StateRecord.delete(name(document));
  }

  /** A document is not here any more, or is whole. */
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
    LOG.warn(
        "document {} is whole again: its damaged blocks have come from a peer", document.hex());
    events.publish(ChangeEvent.of(ChangeCause.REPAIRED, mark.scope(), List.of(document)));
  }
}
