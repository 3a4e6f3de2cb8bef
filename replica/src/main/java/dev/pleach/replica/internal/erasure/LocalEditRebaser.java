package dev.pleach.replica.internal.erasure;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Crdt;
import dev.pleach.crdt.DataType;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Payload;
import dev.pleach.crdt.Transcript;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Tip;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.port.WallClock;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.LostEdits;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Subscription;
import dev.pleach.replica.internal.access.ScopeAccess;
import dev.pleach.replica.internal.commit.DocumentRemoval;
import dev.pleach.replica.internal.commit.LocalAuthor;
import dev.pleach.replica.internal.commit.LocalCommitQueue;
import dev.pleach.replica.internal.commit.LocalEdit;
import dev.pleach.replica.internal.scope.HistoryReader;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.StoreSchema;
import dev.pleach.replica.internal.store.Tombstones;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles local edits that the erasing device had not received. The edits are rebased onto the next
 * history generation of the document. If there is no next generation, the edits are reported as
 * lost.
 *
 * <ul>
 *   <li>State record {@code carried/} and a document id in hexadecimal: the {@link SeenBlockSet} of
 *       the edits that are already in the next generation. The record is written with those edits
 *       and deleted with the document.
 *   <li>State record {@code lost}: the most recent {@link LostEdits}, each as scope (32), document
 *       id (32), number of commits (4), milliseconds since 1970 (8).
 * </ul>
 *
 * <p>Must be used only on the engine thread.
 */
public final class LocalEditRebaser {
  private static final Logger LOG = LoggerFactory.getLogger(LocalEditRebaser.class);
  private static final String REBASED_PREFIX = StoreSchema.Records.REBASED_EDITS;
  private static final String LOST_RECORD = StoreSchema.Records.LOST_EDITS;
  private static final int ID_BYTES = 32;
  private static final int LOST_BYTES = 2 * ID_BYTES + Integer.BYTES + Long.BYTES;

  /** The maximum number of documents for which lost edits are remembered. */
  private static final int LOST_MAX = 100;

  private final LocalStore local;
  private final Scopes scopes;
  private final HistoryReader histories;
  private final LocalAuthor author;

  private final LocalCommitQueue commits;
  private final WallClock clock;
  private final List<Consumer<LostEdits>> listeners = new CopyOnWriteArrayList<>();

  /** The edits that are lost by the current batch. */
  private final List<LostEdits> lostInBatch = new ArrayList<>();

  private Set<AuthorId> authors = Set.of();

  public LocalEditRebaser(
      LocalStore local,
      Scopes scopes,
      HistoryReader histories,
      LocalAuthor author,
      LocalCommitQueue commits,
      WallClock clock) {
    this.local = local;
    this.scopes = scopes;
    this.histories = histories;
    this.author = author;

    this.commits = commits;
    this.clock = clock;
  }

  /** Starts a new batch. */
  void beginBatch() {
    lostInBatch.clear();
    authors = new HashSet<>(author.formerAuthors());
    authors.add(author.id());
  }

  boolean isLocalAuthor(AuthorId author) {
    return authors.contains(author);
  }

  /**
   * Returns all blocks of a document if the erasing device had not seen some local blocks.
   * Otherwise returns an empty list.
   */
  private List<Block> historyIfUnseen(DocumentId document, SeenBlockSet seen) {
    boolean isAny =
        local.rows().tips(document).stream()
            .anyMatch(tip -> isLocalAuthor(tip.author()) && !seen.contains(tip));
    return isAny ? histories.read(document) : List.of();
  }

  private Set<Cid> unseenLocalBlocks(List<Block> history, SeenBlockSet seen) {
    Set<Cid> unseen = seen.unseen(history);
    history.stream()
        .filter(block -> !isLocalAuthor(block.author()))
        .forEach(b -> unseen.remove(b.cid()));
    return unseen;
  }

  /** Records the local edits that are lost when a document is erased. */
  void recordLoss(DocumentName name, SeenBlockSet seen) {
    try {
      recordLoss(name, unseenLocalBlocks(historyIfUnseen(name.documentId(), seen), seen).size());
    } catch (CorruptDataException e) {
      recordLoss(name, 1); // the edits cannot be counted
    }
  }

  private void recordLoss(DocumentName name, int count) {
    if (count > 0) {
      Instant now = Instant.ofEpochMilli(clock.millis());
      lostInBatch.add(new LostEdits(name.scope(), name.documentId(), count, now));
    }
  }

  /**
   * Rebases the unseen local edits onto the next history generation, in a separate durable commit.
   *
   * @throws RuntimeException if the edits cannot be rebased now; the document must then be retained
   */
  void rebase(DocumentName name, SeenBlockSet seen, DocumentRemoval removal) {
    DocumentId id = name.documentId();
    List<Block> history = historyIfUnseen(id, seen);
    Set<Cid> unseen = unseenLocalBlocks(history, seen);
    if (unseen.isEmpty()) {
      return;
    }
    String record = REBASED_PREFIX + id.hex();
    Optional<byte[]> rebased = local.store().states().get(record);
    rebased.ifPresent(before -> unseen.retainAll(new SeenBlockSet(before).unseen(history)));
    try {
      List<Tip> localTips =
          local.rows().tips(id).stream().filter(t -> isLocalAuthor(t.author())).toList();
      StateRecord done = StateRecord.put(record, SeenBlockSet.of(localTips, List.of()).bytes());
      commits.commitNow(List.of(rebaseEdit(name, history, unseen)), List.of(done));
      removal.put(StateRecord.delete(record));
      LOG.info(
          "the history of {} was purged; local edits that the purging device had not seen"
              + " were rebased",
          id);
    } catch (NotAllowedException e) {
      recordLoss(name, unseen.size());
    }
  }

  private LocalEdit<?> rebaseEdit(DocumentName name, List<Block> history, Set<Cid> unseen) {
    ScopeAccess access = scopes.access(name.scope());
    Set<Cid> excluded = access.excludedBlocks(local.blocks().history(name.documentId()));
    DocumentSnapshot with = mergeHistory(name, history, excluded::contains);
    DocumentSnapshot without =
        mergeHistory(name, history, cid -> excluded.contains(cid) || unseen.contains(cid));
    return LocalEdit.withCommitsOnly(
        new DocumentEdit(
            Tombstones.nextGeneration(name),
            (editor, now) -> Transcript.redo(without, with, now, editor)));
  }

  private static DocumentSnapshot mergeHistory(
      DocumentName name, List<Block> history, Predicate<Cid> isExcluded) {
    EventGraph<Payload> graph = new EventGraph<>();
    history.forEach(block -> graph.append(block, Payload.of(block), !isExcluded.test(block.cid())));
    Crdt<DocumentState, Payload> crdt =
        DataType.of(ContainerType.of(name.rootType()).orElseThrow()).crdt();
    return crdt.advance(crdt.empty(), graph, 0).snapshot();
  }

  /** Adds the state record with the lost edits of the current batch to the removal. */
  void persistLosses(DocumentRemoval removal) {
    if (!lostInBatch.isEmpty()) {
      List<LostEdits> all = new ArrayList<>(lostEdits());
      all.addAll(lostInBatch);
      List<LostEdits> latest = all.subList(Math.max(0, all.size() - LOST_MAX), all.size());
      ByteBuffer out = ByteBuffer.allocate(LOST_BYTES * latest.size());
      for (LostEdits one : latest) {
        out.put(one.scope().bytes()).put(one.document().bytes());
        out.putInt(one.commits()).putLong(one.at().toEpochMilli());
      }
      removal.put(StateRecord.put(LOST_RECORD, out.array()));
    }
  }

  /** Logs the lost edits and notifies the listeners. Called once the batch is durable. */
  void notifyListeners() {
    if (!lostInBatch.isEmpty()) {
      LOG.warn(
          "local edits that the erasing device had not seen were lost with erased documents: {}",
          lostInBatch.size());
    }
    for (LostEdits one : lostInBatch) {
      for (Consumer<LostEdits> listener : listeners) {
        try {
          listener.accept(one);
        } catch (RuntimeException e) {
          LOG.error("a listener of lost edits failed", e);
        }
      }
    }
  }

  /** Returns the most recent lost edits, oldest first. */
  public List<LostEdits> lostEdits() {
    ByteBuffer in = ByteBuffer.wrap(local.store().states().get(LOST_RECORD).orElse(new byte[0]));
    List<LostEdits> all = new ArrayList<>();
    while (in.remaining() >= LOST_BYTES) {
      byte[] scope = new byte[ID_BYTES];
      byte[] document = new byte[ID_BYTES];
      in.get(scope).get(document);
      all.add(
          new LostEdits(
              ScopeId.of(scope),
              DocumentId.of(document),
              in.getInt(),
              Instant.ofEpochMilli(in.getLong())));
    }
    return all;
  }

  /** Registers a listener for edits that are lost from now on. Thread-safe. */
  public Subscription listen(Consumer<LostEdits> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }
}
