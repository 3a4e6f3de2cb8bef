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
import dev.pleach.replica.internal.access.Access;
import dev.pleach.replica.internal.commit.LocalCommits;
import dev.pleach.replica.internal.commit.LocalEdit;
import dev.pleach.replica.internal.commit.OwnAuthor;
import dev.pleach.replica.internal.commit.Removal;
import dev.pleach.replica.internal.scope.HistoryReader;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.Erased;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.StoreSchema;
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
 * What becomes of edits of this device that whoever erased had not seen: they are written again
 * into the next edition, or, if there is none, this device is told.
 *
 * <ul>
 *   <li>state record {@code carried/} and a document in hexadecimal: the {@link SeenChains} of
 *       edits that are in the next edition already; written with them, and deleted with the
 *       document
 *   <li>state record {@code lost}: the latest {@link LostEdits}, each scope(32) d(32) commits(4)
 *       milliseconds since 1970(8)
 * </ul>
 *
 * <p>For the engine's lane alone.
 */
public final class OwnEdits {
  private static final Logger LOG = LoggerFactory.getLogger(OwnEdits.class);
  private static final String CARRIED = StoreSchema.Records.REBASED_EDITS;
  private static final String LOST = StoreSchema.Records.LOST_EDITS;
  private static final int ID = 32;
  private static final int LOST_BYTES = 2 * ID + Integer.BYTES + Long.BYTES;

  /** Lost edits that are remembered, by documents. */
  private static final int LOST_MAX = 100;

  private final LocalStore local;
  private final Scopes scopes;
  private final HistoryReader histories;
  private final OwnAuthor author;

  private final LocalCommits commits;
  private final WallClock clock;
  private final List<Consumer<LostEdits>> listeners = new CopyOnWriteArrayList<>();

  /** What the batch that is being made loses. */
  private final List<LostEdits> upcoming = new ArrayList<>();

  private Set<AuthorId> authors = Set.of();

  public OwnEdits(
      LocalStore local,
      Scopes scopes,
      HistoryReader histories,
      OwnAuthor author,
      LocalCommits commits,
      WallClock clock) {
    this.local = local;
    this.scopes = scopes;
    this.histories = histories;
    this.author = author;

    this.commits = commits;
    this.clock = clock;
  }

  /** A batch begins. */
  void begin() {
    upcoming.clear();
    authors = new HashSet<>(author.former());
    authors.add(author.id());
  }

  boolean isOwn(AuthorId author) {
    return authors.contains(author);
  }

  /** Returns all blocks of a document if some of this device were not seen; else none. */
  private List<Block> historyIfUnseen(DocumentId document, SeenChains seen) {
    boolean isAny =
        local.rows().tips(document).stream().anyMatch(tip -> isOwn(tip.author()) && !seen.has(tip));
    return isAny ? histories.read(document) : List.of();
  }

  private Set<Cid> unseen(List<Block> history, SeenChains seen) {
    Set<Cid> unseen = seen.unseen(history);
    history.stream().filter(block -> !isOwn(block.author())).forEach(b -> unseen.remove(b.cid()));
    return unseen;
  }

  /** Notes the edits that go with a document. */
  void lose(DocumentName name, SeenChains seen) {
    try {
      lose(name, unseen(historyIfUnseen(name.documentId(), seen), seen).size());
    } catch (CorruptDataException e) {
      lose(name, 1); // nobody can count them
    }
  }

  private void lose(DocumentName name, int count) {
    if (count > 0) {
      Instant now = Instant.ofEpochMilli(clock.millis());
      upcoming.add(new LostEdits(name.scope(), name.documentId(), count, now));
    }
  }

  /**
   * Writes the edits again into the next edition, durably, in a commit of their own.
   *
   * @throws RuntimeException if that cannot be done now: the document has to stay
   */
  void carryOver(DocumentName name, SeenChains seen, Removal removal) {
    DocumentId id = name.documentId();
    List<Block> history = historyIfUnseen(id, seen);
    Set<Cid> unseen = unseen(history, seen);
    if (unseen.isEmpty()) {
      return;
    }
    String record = CARRIED + id.hex();
    Optional<byte[]> carried = local.store().states().get(record);
    carried.ifPresent(before -> unseen.retainAll(new SeenChains(before).unseen(history)));
    try {
      List<Tip> own = local.rows().tips(id).stream().filter(t -> isOwn(t.author())).toList();
      StateRecord done = StateRecord.put(record, SeenChains.of(own, List.of()).bytes());
      commits.commitNow(List.of(again(name, history, unseen)), List.of(done));
      removal.put(StateRecord.delete(record));
      LOG.info("{} has lost its history; own edits that were not seen are written again", id);
    } catch (NotAllowedException e) {
      lose(name, unseen.size());
    }
  }

  private LocalEdit<?> again(DocumentName name, List<Block> history, Set<Cid> unseen) {
    Access access = scopes.access(name.scope());
    Set<Cid> hidden = access.hidden(local.blocks().history(name.documentId()));
    DocumentSnapshot with = merged(name, history, hidden::contains);
    DocumentSnapshot without =
        merged(name, history, cid -> hidden.contains(cid) || unseen.contains(cid));
    return LocalEdit.untold(
        new DocumentEdit(
            Erased.nextEdition(name),
            (editor, now) -> Transcript.redo(without, with, now, editor)));
  }

  private static DocumentSnapshot merged(
      DocumentName name, List<Block> history, Predicate<Cid> isLeftOut) {
    EventGraph<Payload> graph = new EventGraph<>();
    history.forEach(block -> graph.append(block, Payload.of(block), !isLeftOut.test(block.cid())));
    Crdt<DocumentState, Payload> crdt =
        DataType.of(ContainerType.of(name.rootType()).orElseThrow()).crdt();
    return crdt.advance(crdt.empty(), graph, 0).snapshot();
  }

  /** Adds to a batch what remembers its losses. */
  void remember(Removal removal) {
    if (!upcoming.isEmpty()) {
      List<LostEdits> all = new ArrayList<>(lost());
      all.addAll(upcoming);
      List<LostEdits> latest = all.subList(Math.max(0, all.size() - LOST_MAX), all.size());
      ByteBuffer out = ByteBuffer.allocate(LOST_BYTES * latest.size());
      for (LostEdits one : latest) {
        out.put(one.scope().bytes()).put(one.document().bytes());
        out.putInt(one.commits()).putLong(one.at().toEpochMilli());
      }
      removal.put(StateRecord.put(LOST, out.array()));
    }
  }

  /** The batch is durable. */
  void tell() {
    if (!upcoming.isEmpty()) {
      LOG.warn(
          "edits of this device that the eraser had not seen went with erased documents: {}",
          upcoming.size());
    }
    for (LostEdits one : upcoming) {
      for (Consumer<LostEdits> listener : listeners) {
        try {
          listener.accept(one);
        } catch (RuntimeException e) {
          LOG.error("a listener of lost edits failed", e);
        }
      }
    }
  }

  /** Returns the latest losses, the oldest first. */
  public List<LostEdits> lost() {
    ByteBuffer in = ByteBuffer.wrap(local.store().states().get(LOST).orElse(new byte[0]));
    List<LostEdits> all = new ArrayList<>();
    while (in.remaining() >= LOST_BYTES) {
      byte[] scope = new byte[ID];
      byte[] document = new byte[ID];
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

  /** Tells of losses from now on; for any thread. */
  public Subscription listen(Consumer<LostEdits> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }
}
