package dev.pleach.replica.internal.commit;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;
import dev.pleach.port.WallClock;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.internal.access.Access;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.MovedDocuments;
import dev.pleach.replica.internal.store.ReplicaEvents;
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
 * Documents that are shown as they were, because they have a part of a transaction whose other
 * parts have not come. Their blocks are stored and synced as ever; only what readers, views and
 * subscribers see is behind. For the engine's lane alone.
 *
 * <p>State record {@code held/} and the document in hexadecimal: since when, in milliseconds since
 * 1970(8), and the digests of the heads that are shown(32 each).
 */
public final class Holds implements ReplicaEvents.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(Holds.class);
  private static final String RECORD = "held/";
  private static final int DIGEST_BYTES = 32;

  /** The rest may lie on a device that is lost, and later edits of others are behind the hold. */
  private static final Duration WAIT_MAX = Duration.ofDays(1);

  private static final Duration LOOK_AGAIN = Duration.ofHours(1);

  private final Committer committer;
  private final HotDocuments documents;
  private final Subscriptions subscriptions;
  private final Map<DocumentId, Held> held = new HashMap<>();
  private Waits waits = new Waits();
  private BiPredicate<PeerId, ScopeId> mayBring = (peer, scope) -> true;
  private WallClock clock = () -> 0;
  private Optional<Scheduler> lane = Optional.empty();
  private boolean isLooking;
  private final TransactionStamp stamp = new TransactionStamp();
  private boolean isShowing;

  /** True until the records are read, and after a batch that may not have been written. */
  private boolean isStale = true;

  private record Held(long sinceMillis, Frontier shown) {}

  /**
   * What one batch does to holds.
   *
   * @param released the documents that were held before, with the heads that they showed
   */
  record Change(Map<DocumentId, Frontier> released, List<StateRecord> records) {}

  Holds(Committer committer, HotDocuments documents, Subscriptions subscriptions) {
    this.committer = committer;
    this.documents = documents;
    this.subscriptions = subscriptions;
  }

  /**
   * Takes up the holds of before this start.
   *
   * @param brings false if a peer is known not to exchange a scope with this replica
   */
  public void resume(Scheduler scheduler, WallClock time, BiPredicate<PeerId, ScopeId> brings) {
    lane = Optional.of(scheduler);
    clock = time;
    mayBring = brings;
    lookAgain();
  }

  public void close() {
    lane = Optional.empty();
  }

  public TransactionStamp stamp() {
    return stamp;
  }

  boolean contains(DocumentId document) {
    return held().containsKey(document);
  }

  /** Returns the held documents, sorted. */
  public List<DocumentId> documents() {
    return held().keySet().stream().sorted().toList();
  }

  /** Returns what a document shows, if it is held. */
  public Optional<HotDocument> shown(DocumentId document) {
    return Optional.ofNullable(held().get(document))
        .flatMap(hold -> name(document).map(name -> at(name, hold.shown())));
  }

  // ---- with a batch

  /** Decides on the documents that a peer moves; {@link #written} or {@link #failed} follows. */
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

  /** What was planned may not be in the store. */
  void failed() {
    setShowing(false);
    isStale = true;
  }

  /** Returns what shows the released documents that no unit moves, and the records. */
  Batch batch(Change change, List<WriteUnit> units) {
    if (change.released().isEmpty()) {
      return Batch.ofStates(change.records());
    }
    Set<DocumentId> others = new LinkedHashSet<>(change.released().keySet());
    units.forEach(unit -> unit.drafts().keySet().forEach(others::remove));
    List<DocumentName> names = others.stream().flatMap(id -> name(id).stream()).toList();
    List<IndexRow> rows = new MovedDocuments(committer.store().indexes()).again(others);
    Batch own = new Batch(List.of(), List.of(), rows, change.records());
    return Batch.of(List.of(own, committer.following(List.of(), names)));
  }

  /** The batch is durable: subscribers are told of what it has released. */
  void written(Change change) {
    setShowing(false);
    change.released().forEach((id, shown) -> name(id).ifPresent(name -> tell(name, shown)));
    if (!held.isEmpty() && !isLooking && lane.isPresent()) {
      isLooking = true;
      lane.orElseThrow().runAfter(LOOK_AGAIN, this::lookAfterAWhile);
    }
  }

  private void tell(DocumentName name, Frontier shown) {
    DocumentId id = name.documentId();
    if (subscriptions.isWatched(name.scope(), id)) {
      try {
        List<Block> added = beyond(committer.blocks().history(id), shown);
        HotDocument document = documents.open(name);
        document.settle(added);
        subscriptions.tell(
            new DocumentChange(
                name.scope(),
                id,
                false,
                at(name, shown).snapshot(),
                document.snapshot(),
                committer.store().heads().heads(id),
                added.stream().map(committer.scopes().access(name.scope())::opened).toList()));
        documents.trimBytes();
      } catch (CorruptDataException e) {
        LOG.error("document {} cannot be shown: {}", id, e.getMessage());
      }
    }
    committer.events().tell(any -> any.released(name.scope(), id));
  }

  // ---- without one

  /** Shows a document that is about to be edited here: nobody is to change what they cannot see. */
  public void release(DocumentId document) {
    if (contains(document)) {
      releaseNow(List.of(document), List.of());
    }
  }

  private void releaseNow(List<DocumentId> forced, List<DocumentId> changed) {
    Set<DocumentId> ready = new LinkedHashSet<>(forced);
    List<DocumentId> next = new ArrayList<>(changed);
    forced.forEach(document -> next.addAll(waits.remove(document)));
    ready.addAll(waits.takeReady(next));
    Change change = release(ready);
    try {
      if (!change.records().isEmpty()) {
        Committer.require(committer.store().commit(batch(change, List.of())));
      }
    } catch (RuntimeException e) {
      failed();
      throw e;
    }
    written(change);
  }

  private void lookAfterAWhile() {
    isLooking = false;
    if (lane.isPresent()) {
      lookAgain();
    }
  }

  @Override
  public void removed(ScopeId scope, List<DocumentName> gone, boolean isErased) {
    lookAgain();
  }

  /** Releases what has waited long enough, or for what is erased or not kept here any more. */
  public void lookAgain() {
    if (held().isEmpty()) {
      return;
    }
    try {
      List<DocumentId> changed = new ArrayList<>(held.keySet());
      List.copyOf(waits.named()).forEach(document -> waits.moved(document, this::isMissing));
      releaseNow(changed.stream().filter(this::isOver).toList(), changed);
    } catch (StoreException e) {
      LOG.warn("documents stay as they were shown: {}", e.getMessage());
    }
  }

  private boolean isOver(DocumentId document) {
    long since = Objects.requireNonNull(held.get(document)).sinceMillis();
    return Math.abs(clock.millis() - since) >= WAIT_MAX.toMillis()
        || !waits.contains(document)
        || name(document).isEmpty();
  }

  // ---- what the store says

  private Map<DocumentId, Held> held() {
    if (isStale) {
      held.clear();
      waits = new Waits();
      committer.store().states().forEach(RECORD, this::read);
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
      List<Block> blocks = beyond(committer.blocks().history(document), hold.shown());
      for (Waits.Need need : name(document).map(name -> needs(name, blocks)).orElse(List.of())) {
        waits.add(document, need, isMissing(need));
      }
    } catch (CorruptDataException e) {
      LOG.debug("document {} waits for nothing: {}", document, e.getMessage());
    }
  }

  private List<Waits.Need> needs(DocumentName name, List<Block> blocks) {
    Access access = committer.scopes().access(name.scope());
    List<Waits.Need> needs = new ArrayList<>(0);
    for (Block block : blocks) {
      for (TransactionMark.Part part : TransactionMark.in(access.opened(block))) {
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
    return committer.scopes().find(part.scope()).isPresent()
        && !committer.erased().isGone(part.scope(), part.document())
        && committer.rows().seq(part.document(), need.author()) < part.seq();
  }

  private Optional<DocumentName> name(DocumentId document) {
    return committer.rows().entry(document).map(DocumentRows.Entry::name);
  }

  private HotDocument at(DocumentName name, Frontier heads) {
    HotDocument then = documents.empty(name);
    if (!heads.isEmpty()) {
      List<Block> history = committer.blocks().history(name.documentId());
      Set<Cid> below = below(history, heads);
      then.merge(history.stream().filter(block -> below.contains(block.cid())).toList());
    }
    return then;
  }

  private static List<Block> beyond(List<Block> history, Frontier heads) {
    Set<Cid> below = below(history, heads);
    return history.stream().filter(block -> !below.contains(block.cid())).toList();
  }

  /** Returns the heads and all they stand on, of blocks in causal order. */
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
