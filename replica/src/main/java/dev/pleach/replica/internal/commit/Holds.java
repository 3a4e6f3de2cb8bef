package dev.pleach.replica.internal.commit;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.WallClock;
import dev.pleach.replica.internal.access.ScopeAccess;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.StoreSchema;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the visibility of a transaction until all of its parts have arrived. A document that has
 * received a part of an incomplete transaction <i>waits</i>: readers, views and subscribers see its
 * earlier state. The document's blocks are stored and synced as usual. Must be used only on the
 * engine thread.
 *
 * <p>Each waiting document has a state record named {@code held/} plus the document id in
 * hexadecimal. The value is the start of the wait in milliseconds since 1970 (8 bytes), followed by
 * the digests of the visible heads (32 bytes each).
 */
public final class Holds {
  private static final Logger LOG = LoggerFactory.getLogger(Holds.class);
  private static final String RECORD = StoreSchema.Records.WAITING_DOCUMENTS;
  private static final int DIGEST_BYTES = 32;

  /**
   * The maximum wait. The missing parts may be on a lost device, and the wait also hides later
   * edits of other authors.
   */
  private static final Duration WAIT_MAX = Duration.ofDays(1);

  private final LocalStore local;
  private final Scopes scopes;
  private final HotDocuments documents;

  private final Map<DocumentId, Held> held = new HashMap<>();
  private Waits waits = new Waits();
  private final BiPredicate<PeerId, ScopeId> mayBring;
  private final WallClock clock;
  private final TransactionStamp stamp = new TransactionStamp();
  private boolean isShowing;

  /** True until the state records are read, and after a batch whose write may have failed. */
  private boolean isStale = true;

  private record Held(long sinceMillis, Frontier shown) {}

  /**
   * The effect of one batch on the waiting documents.
   *
   * @param released the documents that stop waiting, each with the heads that were visible during
   *     the wait
   */
  record Change(Map<DocumentId, Frontier> released, List<StateRecord> records) {
    static final Change NONE = new Change(Map.of(), List.of());
  }

  /**
   * Creates the gate. The waiting documents are read from the store at the first use.
   *
   * @param mayBring returns false if a peer is known not to exchange a scope with this replica
   */
  public Holds(
      LocalStore local,
      Scopes scopes,
      HotDocuments documents,
      WallClock clock,
      BiPredicate<PeerId, ScopeId> mayBring) {
    this.local = local;
    this.scopes = scopes;
    this.documents = documents;
    this.clock = clock;
    this.mayBring = mayBring;
  }

  public TransactionStamp stamp() {
    return stamp;
  }

  boolean isEmpty() {
    return held().isEmpty();
  }

  boolean contains(DocumentId document) {
    return held().containsKey(document);
  }

  /** Returns the waiting documents, sorted. */
  public List<DocumentId> documents() {
    return held().keySet().stream().sorted().toList();
  }

  /** Returns a waiting document at its visible heads, or empty if the document is not waiting. */
  public Optional<HotDocument> shown(DocumentId document) {
    return Optional.ofNullable(held().get(document))
        .flatMap(hold -> local.name(document).map(name -> mergeUpTo(name, hold.shown())));
  }

  // ---- planning a batch

  /**
   * Decides which documents start or stop waiting because of a peer's blocks. The caller must then
   * call {@link #written} or {@link #failed}.
   */
  Change plan(List<WriteUnit> units, Optional<PeerId> from) {
    boolean isAny = !held().isEmpty();
    Map<DocumentId, WriteUnit.Draft> drafts = new LinkedHashMap<>();
    if (from.isPresent()) {
      units.forEach(unit -> drafts.putAll(unit.drafts()));
    }
    Predicate<Waits.Need> isMissing = need -> !isIn(drafts, need) && isMissing(need);
    List<DocumentId> changed = new ArrayList<>();
    drafts.forEach(
        (id, draft) -> {
          changed.addAll(isAny ? waits.moved(id, isMissing) : List.of());
          for (Waits.Need need : needs(draft.name(), draft.blocks())) {
            if (mayBring.test(from.orElseThrow(), need.part().scope())) {
              waits.add(id, need, isMissing.test(need));
              changed.add(id);
            }
          }
        });
    Change change = release(waits.takeReady(changed));
    drafts.forEach(
        (id, draft) -> {
          if (waits.contains(id) && !held.containsKey(id)) {
            change.records().add(hold(id, new Held(clock.millis(), draft.before())));
          }
          if (held.containsKey(id) || change.released().containsKey(id)) {
            draft.tellNobody();
          }
        });
    return change;
  }

  private StateRecord hold(DocumentId document, Held hold) {
    held.put(document, hold);
    byte[] heads = hold.shown().digests();
    ByteBuffer value = ByteBuffer.allocate(Long.BYTES + heads.length);
    return StateRecord.put(
        RECORD + document.hex(), value.putLong(hold.sinceMillis()).put(heads).array());
  }

  private void setShowing(boolean isSo) {
    if (isSo != isShowing) {
      isShowing = isSo;
      if (isSo) {
        stamp.begin();
      } else {
        stamp.end();
      }
    }
  }

  private Change release(Set<DocumentId> ready) {
    setShowing(!ready.isEmpty());
    Change change = new Change(new LinkedHashMap<>(), new ArrayList<>());
    for (DocumentId document : ready) {
      Held hold = held.remove(document);
      if (hold != null) {
        change.released().put(document, hold.shown());
        change.records().add(StateRecord.delete(RECORD + document.hex()));
      }
    }
    return change;
  }

  /**
   * Ends a planned change that may not have reached the store. The state is reloaded at the next
   * use.
   */
  void failed() {
    setShowing(false);
    isStale = true;
  }

  /** Ends a planned change whose batch is durable. */
  void written() {
    setShowing(false);
  }

  /** Plans the release of a document, and of all documents that wait only for this document. */
  Change planRelease(DocumentId document) {
    return planRelease(contains(document) ? List.of(document) : List.of(), List.of());
  }

  /** Plans the release of the documents whose wait has expired or is no longer necessary. */
  Change planExpiry() {
    List<DocumentId> all = new ArrayList<>(held().keySet());
    List.copyOf(waits.named()).forEach(document -> waits.moved(document, this::isMissing));
    return planRelease(all.stream().filter(this::isOver).toList(), all);
  }

  private Change planRelease(List<DocumentId> forced, List<DocumentId> changed) {
    Set<DocumentId> ready = new LinkedHashSet<>(forced);
    List<DocumentId> next = new ArrayList<>(changed);
    forced.forEach(document -> next.addAll(waits.remove(document)));
    ready.addAll(waits.takeReady(next));
    return release(ready);
  }

  private boolean isOver(DocumentId document) {
    long since = Objects.requireNonNull(held.get(document)).sinceMillis();
    return Math.abs(clock.millis() - since) >= WAIT_MAX.toMillis()
        || !waits.contains(document)
        || local.name(document).isEmpty();
  }

  // ---- reading the store

  private Map<DocumentId, Held> held() {
    if (isStale) {
      held.clear();
      waits = new Waits();
      local.store().states().forEach(RECORD, this::read);
      held.forEach(this::readNeeds);
      isStale = false;
    }
    return held;
  }

  private void read(String record, byte[] value) {
    List<Cid> heads = new ArrayList<>();
    for (int at = Long.BYTES; at + DIGEST_BYTES <= value.length; at += DIGEST_BYTES) {
      heads.add(Cid.ofBlock(Digest.of(Arrays.copyOfRange(value, at, at + DIGEST_BYTES))));
    }
    held.put(
        DocumentId.parse(record.substring(RECORD.length())),
        new Held(ByteBuffer.wrap(value).getLong(), Frontier.of(heads)));
  }

  private void readNeeds(DocumentId document, Held hold) {
    try {
      List<Block> blocks = blocksAfter(document, hold.shown());
      for (Waits.Need need :
          local.name(document).map(name -> needs(name, blocks)).orElse(List.of())) {
        waits.add(document, need, isMissing(need));
      }
    } catch (CorruptDataException e) {
      LOG.debug(
          "document {} is corrupt, so it does not wait for a transaction: {}",
          document,
          e.getMessage());
    }
  }

  private List<Waits.Need> needs(DocumentName name, List<Block> blocks) {
    ScopeAccess access = scopes.access(name.scope());
    List<Waits.Need> needs = new ArrayList<>(0);
    for (Block block : blocks) {
      for (TransactionMark.Part part : TransactionMark.in(access.decrypt(block))) {
        needs.add(new Waits.Need(part, block.author()));
      }
    }
    return needs;
  }

  private static boolean isIn(Map<DocumentId, WriteUnit.Draft> drafts, Waits.Need need) {
    WriteUnit.Draft draft = drafts.get(need.part().document());
    return draft != null && draft.seq(need.author()) >= need.part().seq();
  }

  private boolean isMissing(Waits.Need need) {
    TransactionMark.Part part = need.part();
    return scopes.find(part.scope()).isPresent()
        && !local.erased().isGone(part.scope(), part.document())
        && local.rows().seq(part.document(), need.author()) < part.seq();
  }

  /** Returns an uncached copy of a document at earlier heads. */
  HotDocument mergeUpTo(DocumentName name, Frontier heads) {
    HotDocument then = documents.empty(name);
    if (!heads.isEmpty()) {
      List<Block> history = local.blocks().history(name.documentId());
      Set<Cid> below = below(history, heads);
      then.merge(history.stream().filter(block -> below.contains(block.cid())).toList());
    }
    return then;
  }

  /** Returns the stored blocks that are neither the given heads nor their ancestors. */
  List<Block> blocksAfter(DocumentId document, Frontier heads) {
    List<Block> history = local.blocks().history(document);
    Set<Cid> below = below(history, heads);
    return history.stream().filter(block -> !below.contains(block.cid())).toList();
  }

  /** Returns the heads and all their ancestors. The history must be in causal order. */
  private static Set<Cid> below(List<Block> history, Frontier heads) {
    Set<Cid> below = new HashSet<>(heads.heads());
    for (int i = history.size() - 1; i >= 0; i--) {
      if (below.contains(history.get(i).cid())) {
        below.addAll(history.get(i).links());
      }
    }
    return below;
  }
}
