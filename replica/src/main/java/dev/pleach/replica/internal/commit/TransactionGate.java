package dev.pleach.replica.internal.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.walk.Walk;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.WallClock;
import dev.pleach.replica.internal.access.ScopeAccess;
import dev.pleach.replica.internal.scope.BlockOpener;
import dev.pleach.replica.internal.scope.HistoryReader;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.HiddenDocuments;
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
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the visibility of a transaction until all of its parts have arrived and have effect. A
 * document that has received a part of an incomplete transaction <i>waits</i>: readers, views and
 * subscribers see its earlier state. The document's blocks are stored and synced as usual. A
 * {@linkplain HiddenDocuments hidden document} shows no state until this device wants the document
 * again. Must be used only on the engine thread.
 *
 * <p>Each waiting document has a state record named {@code held/} plus the document id in
 * hexadecimal. The value is the start of the wait in milliseconds since 1970 (8 bytes), followed by
 * the digests of the visible heads (32 bytes each).
 */
public final class TransactionGate {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionGate.class);
  private static final String RECORD = StoreSchema.Records.WAITING_DOCUMENTS;
  private static final int DIGEST_BYTES = 32;

  /**
   * The maximum wait. The missing parts may be on a lost device, and the wait also hides later
   * edits of other authors.
   */
  private static final Duration WAIT_MAX = Duration.ofDays(1);

  private final LocalStore local;
  private final Scopes scopes;
  private final HistoryReader histories;
  private final DocumentCache documents;
  private final StoredParts storedParts;

  private final Map<DocumentId, WaitState> waiting = new HashMap<>();
  private TransactionDependencies dependencies = new TransactionDependencies();
  private final BiPredicate<PeerId, ScopeId> maySync;
  private final WallClock clock;
  private final TransactionSequenceLock sequenceLock = new TransactionSequenceLock();
  private boolean isReleasing;
  private BiPredicate<DocumentName, DocumentSnapshot> isWanted = (name, state) -> true;

  /** Caches the scopes of the waiting documents. */
  private Optional<Set<ScopeId>> waitingScopes = Optional.empty();

  /** True until the state records are read, and after a batch whose write may have failed. */
  private boolean isStale = true;

  /** The scope is empty if the document has left the store. */
  private record WaitState(Optional<ScopeId> scope, long sinceMillis, Frontier visibleVersion) {}

  /**
   * The effect of one batch on the waiting documents.
   *
   * @param released the documents that stop waiting, each with the heads that were visible during
   *     the wait
   * @param revealed the released documents that are no longer hidden
   */
  record Change(
      Map<DocumentId, Frontier> released, List<DocumentId> revealed, List<StateRecord> records) {
    static final Change NONE = new Change(Map.of(), List.of(), List.of());
  }

  /**
   * Creates the gate. The waiting documents are read from the store at the first use.
   *
   * @param maySync returns false if a peer is known not to exchange a scope with this replica
   */
  public TransactionGate(
      LocalStore local,
      Scopes scopes,
      HistoryReader histories,
      DocumentCache documents,
      WallClock clock,
      BiPredicate<PeerId, ScopeId> maySync) {
    this.local = local;
    this.scopes = scopes;
    this.histories = histories;
    this.documents = documents;
    this.storedParts = new StoredParts(local, histories);
    this.clock = clock;
    this.maySync = maySync;
  }

  /** Sets the test that decides whether a hidden document is shown in its new state. */
  public void setRevealCondition(BiPredicate<DocumentName, DocumentSnapshot> condition) {
    isWanted = condition;
  }

  /** Returns true if a document is waiting or hidden. */
  boolean hidesBlocksOf(DocumentId document) {
    return contains(document) || local.hidden().contains(document);
  }

  /** Returns the missing parts that a waiting document refers to. */
  public List<TransactionMarker.Dependency> missingParts(DocumentId document) {
    return dependencies.missing(document);
  }

  /** Returns true if some document waits for a part. */
  public boolean isAwaited(TransactionMarker.Dependency part) {
    return !isEmpty() && !dependencies.lacking(part).isEmpty();
  }

  /** Returns true if a waiting document refers to a document. */
  boolean isReferenced(DocumentId document) {
    return !isEmpty() && dependencies.referencedDocuments().contains(document);
  }

  public TransactionSequenceLock sequenceLock() {
    return sequenceLock;
  }

  boolean isEmpty() {
    return waiting().isEmpty();
  }

  /** Returns true if a document is waiting. */
  public boolean contains(DocumentId document) {
    return waiting().containsKey(document);
  }

  /** Returns the waiting documents, sorted. */
  public List<DocumentId> documents() {
    return waiting().keySet().stream().sorted().toList();
  }

  /**
   * Returns the scopes that have a waiting document. The method never reads the store, so after a
   * failed write the result may be outdated until that write is recovered.
   */
  public Set<ScopeId> scopes() {
    if (waitingScopes.isEmpty()) {
      waitingScopes =
          Optional.of(
              waiting.values().stream()
                  .flatMap(wait -> wait.scope().stream())
                  .collect(Collectors.toSet()));
    }
    return waitingScopes.orElseThrow();
  }

  /** Returns the waiting documents that refer to a missing part themselves, sorted. */
  public List<DocumentId> documentsLackingParts() {
    return documents().stream().filter(one -> !dependencies.missing(one).isEmpty()).toList();
  }

  /** Returns the scopes of the missing parts that a document refers to. */
  public List<ScopeId> scopesOfMissingParts(DocumentId document) {
    return contains(document)
        ? dependencies.missing(document).stream().map(one -> one.part().scope()).distinct().toList()
        : List.of();
  }

  /**
   * Returns the hidden blocks of an author in a document, from the author's first hidden part of a
   * transaction on.
   */
  Set<Cid> hiddenTransactionBlocks(DocumentId document, AuthorId author) {
    WaitState wait = waiting().get(document);
    if (wait == null || wait.scope().isEmpty()) {
      return Set.of();
    }
    BlockOpener opener = histories.opener(wait.scope().orElseThrow());
    Set<Cid> hidden = new HashSet<>();
    for (Block block : blocksAfter(document, wait.visibleVersion())) {
      if (block.author().equals(author)
          && (!hidden.isEmpty() || TransactionMarker.read(opener.open(block)).isPresent())) {
        hidden.add(block.cid());
      }
    }
    return hidden;
  }

  /** Returns the documents that wait for a document, directly or through other documents. */
  public Set<DocumentId> waitingFor(DocumentId document) {
    return isEmpty() ? Set.of() : dependencies.waitingFor(document);
  }

  /** Returns a waiting or hidden document at its visible heads, or empty for any other document. */
  public Optional<CachedDocument> visibleVersion(DocumentId document) {
    if (local.hidden().contains(document)) {
      return local.name(document).map(documents::empty);
    }
    return Optional.ofNullable(waiting().get(document))
        .flatMap(wait -> local.name(document).map(name -> mergeUpTo(name, wait.visibleVersion())));
  }

  // ---- planning a batch

  /**
   * Decides which documents start or stop waiting because of a peer's blocks. The caller must then
   * call {@link #onWritten} or {@link #onFailed}.
   */
  Change plan(List<WriteBatch> writeBatches, Optional<PeerId> from) {
    boolean hasWaiting = !waiting().isEmpty();
    Map<DocumentId, WriteBatch.DocumentWrite> writes = new LinkedHashMap<>();
    if (from.isPresent()) {
      writeBatches.forEach(writeBatch -> writes.putAll(writeBatch.documentWrites()));
    }
    Predicate<TransactionMarker.Dependency> isMissing =
        dependency -> isMissingOrRevoked(dependency, writes);
    List<DocumentId> changed = new ArrayList<>();
    writes.forEach(
        (id, write) -> {
          changed.addAll(hasWaiting ? dependencies.onDocumentChanged(id, isMissing) : List.of());
          for (TransactionMarker.Dependency dependency :
              dependenciesOf(write.name(), write.blocks())) {
            if (maySync.test(from.orElseThrow(), dependency.part().scope())) {
              dependencies.add(id, dependency, isMissing.test(dependency));
              changed.add(id);
            }
          }
        });
    Set<DocumentId> ready = new LinkedHashSet<>(dependencies.takeReady(changed));
    writes.keySet().stream()
        .filter(id -> local.hidden().contains(id) && !dependencies.contains(id))
        .forEach(ready::add);
    Change change =
        release(
            ready,
            id ->
                isWantedWith(
                    id,
                    Optional.ofNullable(writes.get(id))
                        .map(WriteBatch.DocumentWrite::blocks)
                        .orElse(List.of())));
    writes.forEach(
        (id, write) -> {
          if (dependencies.contains(id) && !waiting.containsKey(id)) {
            change
                .records()
                .add(
                    startWaiting(
                        id,
                        new WaitState(
                            Optional.of(write.name().scope()),
                            clock.millis(),
                            write.headsBefore())));
          }
          if (waiting.containsKey(id) || change.released().containsKey(id)) {
            write.deferNotification();
          }
        });
    return change;
  }

  private StateRecord startWaiting(DocumentId document, WaitState wait) {
    waiting.put(document, wait);
    waitingScopes = Optional.empty();
    return toRecord(document, wait);
  }

  private static StateRecord toRecord(DocumentId document, WaitState wait) {
    byte[] heads = wait.visibleVersion().digests();
    ByteBuffer value = ByteBuffer.allocate(Long.BYTES + heads.length);
    return StateRecord.put(
        RECORD + document.hex(), value.putLong(wait.sinceMillis()).put(heads).array());
  }

  private void setReleasing(boolean value) {
    if (value != isReleasing) {
      isReleasing = value;
      if (value) {
        sequenceLock.begin();
      } else {
        sequenceLock.end();
      }
    }
  }

  private boolean isWantedWith(DocumentId id, List<Block> unwritten) {
    return local
        .name(id)
        .filter(any -> !local.corruption().isCorrupt(id))
        .map(
            name -> {
              documents.trimBytes();
              CachedDocument document = documents.open(name);
              document.merge(unwritten);
              return isWanted.test(name, document.snapshot());
            })
        .orElse(true);
  }

  private Change release(Set<DocumentId> ready, Predicate<DocumentId> isRevealed) {
    setReleasing(!ready.isEmpty());
    Change change = new Change(new LinkedHashMap<>(), new ArrayList<>(), new ArrayList<>());
    for (DocumentId document : ready) {
      WaitState wait = waiting.remove(document);
      if (wait != null) {
        waitingScopes = Optional.empty();
        change.released().put(document, wait.visibleVersion());
        change.records().add(StateRecord.delete(RECORD + document.hex()));
      }
      if (local.hidden().contains(document) && isRevealed.test(document)) {
        local.hidden().remove(document);
        change.released().put(document, Frontier.EMPTY);
        change.revealed().add(document);
        change.records().add(HiddenDocuments.deletion(document));
      }
    }
    return change;
  }

  /**
   * Ends a planned change that may not have reached the store. The state is reloaded at the next
   * use.
   */
  void onFailed() {
    local.hidden().invalidate();
    setReleasing(false);
    isStale = true;
  }

  /** Ends a planned change whose batch is durable. */
  void onWritten() {
    setReleasing(false);
  }

  /**
   * Plans that documents show their latest states, and releases all documents that wait only for
   * these documents.
   */
  Change planRelease(List<DocumentId> documents) {
    List<DocumentId> forced = documents.stream().filter(this::hidesBlocksOf).toList();
    Set<DocumentId> revealed = new HashSet<>(forced);
    return release(
        takeReady(forced, List.of()), id -> revealed.contains(id) || isWantedWith(id, List.of()));
  }

  /**
   * Plans that documents wait for other parts instead of parts that this device will not receive.
   */
  Change planReplacement(
      Map<TransactionMarker.Dependency, List<TransactionMarker.Part>> replacements) {
    List<DocumentId> changed = new ArrayList<>();
    replacements.forEach(
        (outside, required) -> {
          List<DocumentId> lacking = isEmpty() ? List.of() : dependencies.lacking(outside);
          changed.addAll(
              dependencies.onDocumentChanged(
                  outside.part().document(), one -> !one.equals(outside)));
          for (TransactionMarker.Part part : required) {
            var dependency = new TransactionMarker.Dependency(part, outside.author());
            lacking.forEach(
                document -> dependencies.add(document, dependency, isMissingOrRevoked(dependency)));
          }
        });
    return planRelease(List.of(), changed);
  }

  /** Plans that documents stop waiting for the missing parts that they refer to. */
  Change planAbandonment(List<DocumentId> documents) {
    documents.stream().filter(this::contains).forEach(one -> dependencies.clearMissing(one));
    return planRelease(List.of(), documents);
  }

  /**
   * Returns the records of the documents that must wait because stored blocks have lost or gained
   * effect. The caller must write the records, and then call {@link #invalidate}.
   */
  Map<DocumentId, StateRecord> planWaits(
      List<DocumentId> changed, Predicate<Block> wasListed, Set<Cid> checked) {
    var split = new SplitTransactions(local, histories, this, checked);
    for (DocumentId document : changed) {
      try {
        local.name(document).ifPresent(name -> split.check(name, wasListed));
      } catch (CorruptDataException e) {
        LOG.debug("the transactions of document {} cannot be read: {}", document, e.getMessage());
      }
    }
    Map<DocumentId, StateRecord> records = new LinkedHashMap<>();
    split
        .visibleVersions()
        .forEach(
            (id, heads) -> {
              long since =
                  Optional.ofNullable(waiting().get(id))
                      .map(WaitState::sinceMillis)
                      .orElseGet(clock::millis);
              records.put(
                  id,
                  toRecord(
                      id, new WaitState(local.name(id).map(DocumentName::scope), since, heads)));
            });
    return records;
  }

  /** Returns the blocks that the wait of a document hides. */
  List<Block> waitingBlocks(DocumentId document) {
    WaitState wait = waiting().get(document);
    return wait == null ? List.of() : blocksAfter(document, wait.visibleVersion());
  }

  /** Reads the dependencies again at the next use, because blocks have lost or gained effect. */
  void invalidate() {
    isStale = true;
  }

  /** Plans the release of the documents whose wait has expired or is no longer necessary. */
  Change planExpiry() {
    List<DocumentId> all = new ArrayList<>(waiting().keySet());
    List.copyOf(dependencies.referencedDocuments())
        .forEach(document -> dependencies.onDocumentChanged(document, this::isMissingOrRevoked));
    return planRelease(all.stream().filter(this::isWaitOver).toList(), all);
  }

  private Change planRelease(List<DocumentId> forced, List<DocumentId> changed) {
    return release(takeReady(forced, changed), id -> isWantedWith(id, List.of()));
  }

  private Set<DocumentId> takeReady(List<DocumentId> forced, List<DocumentId> changed) {
    Set<DocumentId> ready = new LinkedHashSet<>(forced);
    List<DocumentId> next = new ArrayList<>(changed);
    forced.forEach(document -> next.addAll(dependencies.remove(document)));
    ready.addAll(dependencies.takeReady(next));
    return ready;
  }

  private boolean isWaitOver(DocumentId document) {
    long since = Objects.requireNonNull(waiting.get(document)).sinceMillis();
    return Math.abs(clock.millis() - since) >= WAIT_MAX.toMillis()
        || !dependencies.contains(document)
        || local.name(document).isEmpty();
  }

  // ---- reading the store

  private Map<DocumentId, WaitState> waiting() {
    if (isStale) {
      waiting.clear();
      waitingScopes = Optional.empty();
      dependencies = new TransactionDependencies();
      local.store().states().forEach(RECORD, this::readRecord);
      waiting.forEach(this::readDependencies);
      isStale = false;
    }
    return waiting;
  }

  private void readRecord(String record, byte[] value) {
    List<Cid> heads = new ArrayList<>();
    for (int at = Long.BYTES; at + DIGEST_BYTES <= value.length; at += DIGEST_BYTES) {
      heads.add(Cid.ofBlock(Digest.of(Arrays.copyOfRange(value, at, at + DIGEST_BYTES))));
    }
    DocumentId document = DocumentId.parse(record.substring(RECORD.length()));
    waiting.put(
        document,
        new WaitState(
            local.name(document).map(DocumentName::scope),
            ByteBuffer.wrap(value).getLong(),
            Frontier.of(heads)));
  }

  private void readDependencies(DocumentId document, WaitState wait) {
    try {
      List<Block> blocks = blocksAfter(document, wait.visibleVersion());
      for (TransactionMarker.Dependency dependency :
          local.name(document).map(name -> dependenciesOf(name, blocks)).orElse(List.of())) {
        dependencies.add(document, dependency, isMissingOrRevoked(dependency));
      }
    } catch (CorruptDataException e) {
      LOG.debug(
          "document {} is corrupt, so it does not wait for a transaction: {}",
          document,
          e.getMessage());
    }
  }

  private List<TransactionMarker.Dependency> dependenciesOf(DocumentName name, List<Block> blocks) {
    BlockOpener opener = histories.opener(name.scope());
    List<TransactionMarker.Dependency> required = new ArrayList<>(0);
    ScopeAccess access = histories.access(name.scope());
    Optional<Set<Cid>> revoked = Optional.empty();
    for (Block block : blocks) {
      List<TransactionMarker.Part> parts = TransactionMarker.partsIn(opener.open(block));
      if (!parts.isEmpty() && revoked.isEmpty() && !access.isFullyAuthorized(block.author())) {
        revoked = Optional.of(revokedBlocks(name, blocks));
      }
      if (!parts.isEmpty() && !revoked.orElse(Set.of()).contains(block.cid())) {
        parts.forEach(part -> required.add(new TransactionMarker.Dependency(part, block.author())));
      }
    }
    return required;
  }

  /** Returns the blocks that have no effect, among the stored blocks and some latest blocks. */
  private Set<Cid> revokedBlocks(DocumentName name, List<Block> latest) {
    Set<Block> all = new LinkedHashSet<>(local.blocks().history(name.documentId()));
    all.addAll(latest);
    return histories.access(name.scope()).revokedBlocks(List.copyOf(all));
  }

  boolean isMissingOrRevoked(TransactionMarker.Dependency dependency) {
    return isMissingOrRevoked(dependency, Map.of());
  }

  private boolean isMissingOrRevoked(
      TransactionMarker.Dependency dependency, Map<DocumentId, WriteBatch.DocumentWrite> writes) {
    WriteBatch.DocumentWrite write = writes.get(dependency.part().document());
    boolean isPending = write != null && write.seq(dependency.author()) >= dependency.part().seq();
    return (!isPending && isMissing(dependency))
        || (storedParts.isRevoked(dependency, write == null ? List.of() : write.blocks())
            && isExpected(dependency.part()));
  }

  boolean isMissing(TransactionMarker.Dependency dependency) {
    TransactionMarker.Part part = dependency.part();
    return isExpected(part) && local.rows().seq(part.document(), dependency.author()) < part.seq();
  }

  private boolean isExpected(TransactionMarker.Part part) {
    return scopes.find(part.scope()).isPresent()
        && !local.tombstones().isErased(part.scope(), part.document());
  }

  /** Returns an uncached copy of a document at earlier heads. */
  public CachedDocument mergeUpTo(DocumentName name, Frontier heads) {
    CachedDocument earlier = documents.empty(name);
    if (!heads.isEmpty()) {
      Set<Cid> later = new HashSet<>();
      blocksAfter(name.documentId(), heads).forEach(block -> later.add(block.cid()));
      earlier.mergeStored(cid -> !later.contains(cid));
    }
    return earlier;
  }

  /**
   * Returns the stored blocks that are neither the given heads nor their ancestors, in causal
   * order.
   */
  public List<Block> blocksAfter(DocumentId document, Frontier heads) {
    Frontier latest = local.heads(document);
    return latest.isEmpty()
        ? List.of()
        : Walk.missing(
            read(document, latest.heads()),
            read(document, heads.heads()),
            Block.TOPOLOGICAL,
            block -> read(document, block.links()));
  }

  private List<Block> read(DocumentId document, List<Cid> cids) {
    return cids.stream()
        .flatMap(cid -> local.blocks().get(document, cid).stream())
        .map(SignedBlock::block)
        .toList();
  }
}
