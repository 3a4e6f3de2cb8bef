package dev.pleach.replica.internal.pack;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StoreException;
import dev.pleach.port.Ticker;
import dev.pleach.replica.internal.commit.HotDocuments;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.ChangeEvent;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.LocalStore;
import dev.pleach.replica.internal.store.ReplicaEvents;
import dev.pleach.replica.internal.store.StoreSchema;
import dev.pleach.replica.internal.turns.BackgroundJob;
import dev.pleach.replica.internal.turns.EngineExecutor;
import dev.pleach.replica.internal.turns.JobRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the blocks of documents packed some seconds after they were written, one step at a turn, and
 * what a document shows written down once nobody has changed it for so long; at the end what is
 * left of both, as far as there is time. For the engine's lane alone.
 */
public final class RestingDocuments implements ReplicaEvents.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(RestingDocuments.class);

  /** From the first change of any document until the first is packed. */
  static final Duration REST = Duration.ofSeconds(10);

  /** Time that closing takes for it at most, beside the last pack. */
  private static final Duration CLOSING = Duration.ofMillis(500);

  /** A state record that is there once all documents were tried. */
  static final String ALL_TRIED = StoreSchema.Records.ALL_PACKED;

  /** Documents that are looked at in one turn. */
  private static final int PAGE = 1_000;

  private final JobRunner jobs;
  private final JobRunner.Handle packing;
  private final Ticker ticker;
  private final LocalStore local;
  private final Scopes scopes;
  private final HotDocuments documents;

  private final Packer packer;
  private final ShownDocuments shown;

  /** Long documents whose state is not written down, and when they changed last. */
  private final Map<DocumentId, Long> changed = new LinkedHashMap<>();

  /** Those whose blocks are being packed. */
  private final Set<DocumentId> queue = new LinkedHashSet<>();

  private boolean isPacking;
  private boolean isOver;

  public RestingDocuments(
      EngineExecutor lane,
      JobRunner jobs,
      Ticker ticker,
      LocalStore local,
      Scopes scopes,
      HotDocuments documents) {
    this.jobs = jobs;
    this.packing = jobs.register(JobRunner.Policy.CONTINUOUS, this::packStep);
    this.ticker = ticker;
    this.local = local;
    this.scopes = scopes;
    this.documents = documents;

    this.packer = new Packer(local.store(), local.rows(), lane);
    this.shown = new ShownDocuments(local.store());
  }

  /** Earlier builds packed nothing: once in the life of a store all of its documents are tried. */
  public void resume() {
    if (local.store().states().get(ALL_TRIED).isEmpty()) {
      jobs.register(JobRunner.Policy.CONTINUOUS, BackgroundJob.scanning(this::tryAll))
          .startAfter(REST);
    }
  }

  private Optional<byte[]> tryAll(byte[] from) {
    if (!queue.isEmpty()) { // those of the page before
      packNext();
      return Optional.of(from);
    }
    List<DocumentId> page = new ArrayList<>();
    local
        .rows()
        .forEachEntry(
            from,
            (document, entry) -> {
              page.add(document);
              if (isLong(entry)) {
                queue.add(document);
              }
              return page.size() < PAGE;
            });
    if (page.size() == PAGE) {
      byte[] last = page.get(PAGE - 1).bytes();
      return Optional.of(Arrays.copyOf(last, last.length + 1));
    }
    packing.startAfter(REST); // Packs the documents of the last page.
    local.store().commit(Batch.ofStates(List.of(StateRecord.put(ALL_TRIED, new byte[] {1}))));
    return Optional.empty();
  }

  @Override
  public void changed(ChangeEvent change) {
    boolean mayBeLong =
        change.added().stream().anyMatch(signed -> Packer.mayBeEnough(signed.block()));
    // Nearly all are short, and cost nothing here. An archive brings some that cannot be read yet.
    if (mayBeLong && scopes.find(change.scope()).isPresent()) {
      changes(change.document());
    }
  }

  private void changes(DocumentId document) {
    changed.put(document, ticker.nanos());
    packing.startAfter(REST);
  }

  /** Packs the documents that had changed when the round began, and then plans the next round. */
  private boolean packStep() {
    if (!isPacking) {
      queue.addAll(changed.keySet());
    }
    isPacking = packNext();
    if (!isPacking && !changed.isEmpty()) {
      packing.startAfter(REST);
    }
    return isPacking;
  }

  /** Goes on with a pack; returns false if there is nothing left to do. */
  private boolean packNext() {
    Optional<DocumentId> next = queue.stream().findFirst();
    next.filter(document -> !pack(document)).ifPresent(this::packed);
    return !queue.isEmpty();
  }

  /** Returns false if there is nothing more to pack of a document, or nothing can be done. */
  private boolean pack(DocumentId document) {
    try {
      return !local.damage().isDamaged(document) && packer.packNext(document);
    } catch (CorruptDataException e) {
      local.damage().suspect(document, e);
    } catch (StoreException e) {
      LOG.debug("the blocks of {} stay as they are", document, e);
    } catch (RuntimeException e) { // a fault of ours must not end more than this
      LOG.error("the blocks of {} cannot be packed and stay as they are", document, e);
    }
    return false;
  }

  /** Nothing is left to pack: what the document shows is written down, unless it goes on. */
  private void packed(DocumentId document) {
    queue.remove(document);
    Long since = changed.get(document);
    if (since != null && !isOver && ticker.nanos() - since < REST.toNanos()) {
      return;
    }
    changed.remove(document);
    try {
      if (!local.damage().isDamaged(document) && isToBeShown(document)) {
        documents.cachedState(document).ifPresent(state -> shown.keep(document, state));
      }
    } catch (StoreException e) {
      LOG.debug("what {} shows is not written down", document, e);
    }
  }

  /** A document of few blocks is merged whenever it is read, however long they are. */
  private boolean isToBeShown(DocumentId document) {
    return local.rows().entry(document).filter(RestingDocuments::isLong).isPresent()
        && !isRuled(document);
  }

  /** What a rule of the program makes of a document is not written down: it may change. */
  private boolean isRuled(DocumentId document) {
    return local
        .rows()
        .entry(document)
        .filter(entry -> scopes.access(entry.name().scope()).isRuled())
        .isPresent();
  }

  /** True if a document has blocks enough for a pack. */
  public static boolean isLong(DocumentRows.Entry entry) {
    return entry.blockCount() >= Packer.BLOCKS_MIN;
  }

  /** Returns what a document shows, or empty if it has no block here. */
  public Optional<DocumentSnapshot> read(DocumentId document) {
    Optional<DocumentRows.Entry> entry = local.rows().entry(document);
    if (entry.isEmpty() || !isLong(entry.get())) {
      return entry.map(found -> documents.open(found.name()).snapshot());
    }
    Optional<DocumentSnapshot> known =
        documents
            .cachedState(document)
            .or(() -> isRuled(document) ? Optional.empty() : shown.find(document));
    if (known.isPresent()) {
      return known;
    }
    changes(document);
    return Optional.of(documents.open(entry.get().name()).snapshot());
  }

  /** Returns what takes back what was written down of a document: it shows something else. */
  public List<IndexRow> forget(DocumentId document) {
    return shown.forget(document);
  }

  /** Packs what is left. */
  public void close() {
    isOver = true;
    queue.addAll(changed.keySet());
    long end = ticker.nanos() + CLOSING.toNanos();
    while ((ticker.nanos() < end || packer.isMaking()) && packNext()) {
      LOG.trace("packed before the end");
    }
  }
}
