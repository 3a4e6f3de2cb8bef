package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.walk.internal.Walk;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.commit.TransactionMarker.Dependency;
import dev.pleach.replica.internal.kernel.scope.BlockOpener;
import dev.pleach.replica.internal.kernel.scope.HistoryReader;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.BlockDigests;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the visible version of each document whose other blocks wait for a transaction, and
 * derives the dependencies of those blocks. Only the {@link TransactionGate} makes changes. Must be
 * used only on the engine thread.
 *
 * <p>Each waiting document has a state record named {@code held/} plus the document id in
 * hexadecimal. The value is the start of the wait in milliseconds since 1970 (8 bytes), followed by
 * the digests of the visible heads (32 bytes each).
 */
public final class WaitingDocuments {
  private static final Logger LOG = LoggerFactory.getLogger(WaitingDocuments.class);
  private static final String RECORD = StoreSchema.Records.WAITING_DOCUMENTS;

  private final LocalStore local;
  private final Scopes scopes;
  private final HistoryReader histories;
  private final StoredParts storedParts;
  private final PurgeHeads purgeHeads;
  private final Supplier<ExpectedParts> expected;
  private final Map<DocumentId, WaitState> waiting = new HashMap<>();
  private TransactionDependencies dependencies = new TransactionDependencies();

  /** Caches the scopes of the waiting documents. */
  private Optional<Set<ScopeId>> waitingScopes = Optional.empty();

  /** True until the state records are read, and after a batch whose write may have failed. */
  private boolean isStale = true;

  /** The scope is empty if the document has left the store. */
  record WaitState(Optional<ScopeId> scope, long sinceMillis, Frontier visibleVersion) {}

  /** Creates an instance. The records are read from the store at the first use. */
  public WaitingDocuments(
      LocalStore local, Scopes scopes, HistoryReader histories, Supplier<ExpectedParts> expected) {
    this.local = local;
    this.scopes = scopes;
    this.histories = histories;
    this.storedParts = new StoredParts(local, histories);
    this.purgeHeads = new PurgeHeads(local, histories);
    this.expected = expected;
  }

  /** Returns the waiting blocks of a document. The set is valid until the next commit. */
  public Set<Cid> blocksOf(DocumentId document) {
    return dependencies().blocksOf(document);
  }

  Set<DocumentId> ids() {
    load();
    return waiting.keySet();
  }

  Optional<WaitState> find(DocumentId document) {
    load();
    return Optional.ofNullable(waiting.get(document));
  }

  TransactionDependencies dependencies() {
    load();
    return dependencies;
  }

  Set<ScopeId> scopes() {
    if (waitingScopes.isEmpty()) {
      waitingScopes =
          Optional.of(
              waiting.values().stream()
                  .flatMap(wait -> wait.scope().stream())
                  .collect(Collectors.toSet()));
    }
    return waitingScopes.orElseThrow();
  }

  /** Starts or updates a wait, and returns the record that the caller must write. */
  StateRecord put(DocumentId document, WaitState wait) {
    if (waiting.put(document, wait) == null) {
      waitingScopes = Optional.empty();
    }
    return toRecord(document, wait);
  }

  /** Ends a wait, and returns the deletion that the caller must write. */
  StateRecord remove(DocumentId document) {
    waiting.remove(document);
    waitingScopes = Optional.empty();
    return StateRecord.delete(RECORD + document.hex());
  }

  static StateRecord toRecord(DocumentId document, WaitState wait) {
    byte[] heads = wait.visibleVersion().digests();
    ByteBuffer value = ByteBuffer.allocate(Long.BYTES + heads.length);
    return StateRecord.put(
        RECORD + document.hex(), value.putLong(wait.sinceMillis()).put(heads).array());
  }

  /** Reads the records and the dependencies again at the next use. */
  void invalidate() {
    isStale = true;
  }

  /** Adds the unwritten blocks that may have to wait, and resolves the parts that have arrived. */
  void addReceived(
      Map<DocumentId, WriteBatch.DocumentWrite> writes, PeerId sender, long nowMillis) {
    load();
    List<PartReference> references = new ArrayList<>();
    writes.forEach(
        (id, write) -> {
          if (references.addAll(referencesIn(write.name(), write.readableBlocks()))
              || waiting.containsKey(id)) {
            dependencies.addBlocks(write.blocks(), nowMillis);
          }
          for (Dependency part : dependencies.missingPartsIn(id)) {
            if (hasArrived(part, writes)) {
              dependencies.onArrived(part);
            }
          }
        });
    references.forEach(reference -> addDependency(reference, writes, Optional.of(sender)));
  }

  /** Returns the records about the senders of the received blocks that must wait. */
  List<StateRecord> takeSenderRecords() {
    return expected.get().takeRecords(part -> dependencies.isReferenced(part.part().document()));
  }

  /**
   * Resolves the missing parts that are erased, have gained effect, or are no longer synced. The
   * rest of a large edit stays missing, because its scope may be joined later.
   */
  void recheckMissingParts() {
    for (Dependency part : dependencies().missingParts()) {
      if (hasArrived(part, Map.of())
          || !(isJoined(part)
              || expected.get().mayJoin(part.part().scope())
              || dependencies.missingPartsOf(part.part().document()).contains(part))) {
        dependencies.resolve(part);
      }
    }
  }

  /** A part that the marker of a block in a scope refers to. */
  private record PartReference(
      ScopeId scope, DocumentId document, Cid block, long nonce, Dependency part) {}

  private void addDependency(
      PartReference reference,
      Map<DocumentId, WriteBatch.DocumentWrite> writes,
      Optional<PeerId> sender) {
    Dependency part = reference.part();
    // The rest of a large edit is awaited from any sender, also if an import delivers the blocks.
    boolean isOwnBlock = part.part().document().equals(reference.document());
    // Each block of a large edit outside a transaction has its own nonce.
    boolean isAbsent =
        isLacking(part, writes) || (!isOwnBlock && isReplaced(part, reference.nonce(), writes));
    dependencies.addDependency(
        reference.document(),
        reference.block(),
        reference.nonce(),
        part,
        isAbsent && !PurgeHeads.isFor(part), // Missing heads split no transaction.
        isAbsent && (isOwnBlock || expected.get().expect(part, reference.scope(), sender)));
  }

  private void load() {
    if (isStale) {
      waiting.clear();
      waitingScopes = Optional.empty();
      dependencies = new TransactionDependencies();
      local.store().states().forEach(RECORD, this::readRecord);
      List<PartReference> references = new ArrayList<>();
      waiting.forEach(
          (document, wait) ->
              skipIfCorrupt(document, () -> references.addAll(readBlocks(document, wait))));
      references.forEach(
          one ->
              skipIfCorrupt(one.document(), () -> addDependency(one, Map.of(), Optional.empty())));
      isStale = false;
    }
  }

  private void readRecord(String record, byte[] value) {
    List<Cid> heads = BlockDigests.decode(value, Long.BYTES);
    DocumentId document = DocumentId.parse(record.substring(RECORD.length()));
    waiting.put(
        document,
        new WaitState(
            local.name(document).map(DocumentName::scope),
            ByteBuffer.wrap(value).getLong(),
            Frontier.of(heads)));
  }

  private List<PartReference> readBlocks(DocumentId document, WaitState wait) {
    List<Block> blocks = blocksBetween(document, wait.visibleVersion(), local.heads(document));
    dependencies.addBlocks(blocks, wait.sinceMillis());
    return local.name(document).map(name -> referencesIn(name, blocks)).orElse(List.of());
  }

  private static void skipIfCorrupt(DocumentId document, Runnable read) {
    try {
      read.run();
    } catch (CorruptDataException e) {
      LOG.debug(
          "document {} does not wait for a corrupt transaction: {}", document, e.getMessage());
    }
  }

  private List<PartReference> referencesIn(DocumentName name, List<Block> blocks) {
    BlockOpener opener = histories.opener(name.scope());
    List<PartReference> required = new ArrayList<>(0);
    ScopeAccess access = histories.access(name.scope());
    Optional<Set<Cid>> revoked = Optional.empty();
    for (Block block : blocks) {
      TransactionMarker.Marker marker = TransactionMarker.read(opener.open(block)).orElse(null);
      if (marker != null && revoked.isEmpty() && !access.isFullyAuthorized(block.author())) {
        revoked = Optional.of(revokedBlocks(name, blocks));
      }
      if (marker != null && !revoked.orElse(Set.of()).contains(block.cid())) {
        marker
            .parts()
            .forEach(
                part ->
                    required.add(
                        new PartReference(
                            name.scope(),
                            block.document(),
                            block.cid(),
                            marker.nonce(),
                            new Dependency(part, block.author()))));
      }
    }
    purgeHeads
        .firstWaitingStub(name, blocks)
        .map(
            stub ->
                new PartReference(
                    name.scope(),
                    stub.document(),
                    stub.cid(),
                    0,
                    PurgeHeads.dependencyOf(name, stub)))
        // The stub keeps the nonce of its last reference, which must be that of its transaction.
        .ifPresent(reference -> required.add(0, reference));
    return required;
  }

  /** Returns the blocks that have no effect, among the stored blocks and some latest blocks. */
  private Set<Cid> revokedBlocks(DocumentName name, List<Block> latest) {
    Set<Block> all = new LinkedHashSet<>(local.blocks().history(name.documentId()));
    all.addAll(latest);
    return histories.access(name.scope()).revokedBlocks(List.copyOf(all));
  }

  /**
   * Returns true if a part of a joined scope is not erased, and is absent or revoked. The part is
   * also absent if another edit than the transaction with the nonce has its position.
   */
  boolean isMissingOrRevoked(Dependency part, long nonce) {
    return (isJoined(part) && isLacking(part, Map.of())) || isReplaced(part, nonce, Map.of());
  }

  /** Returns true if a part that a decrypted block refers to is missing or revoked. */
  boolean lacksPart(Block block, Dependency part) {
    return (isJoined(part) && isLacking(part, Map.of())) || isReplaced(part, block);
  }

  /** Returns true if another edit has the position of a part that a decrypted block refers to. */
  boolean isReplaced(Dependency part, Block block) {
    // Each block of a large edit outside a transaction has its own nonce.
    return !part.part().document().equals(block.document())
        && TransactionMarker.read(block)
            .filter(marker -> isReplaced(part, marker.nonce(), Map.of()))
            .isPresent();
  }

  /** Returns true if a part of a joined scope is neither stored nor erased. */
  boolean isMissing(Dependency part) {
    return isJoined(part) && !isErased(part) && !isStored(part);
  }

  /** Returns true if a decision limits the author of a part in some scope of the database. */
  boolean hasRestrictedAuthor(Dependency part) {
    return scopes.find(part.part().scope()).flatMap(ScopeMembership::closedDatabase).stream()
        .flatMap(database -> scopes.scopesOf(database).stream())
        .anyMatch(scope -> !histories.access(scope).visibleWrites(part.author()).isAll());
  }

  private boolean isLacking(Dependency part, Map<DocumentId, WriteBatch.DocumentWrite> writes) {
    WriteBatch.DocumentWrite write = writes.get(part.part().document());
    if (PurgeHeads.isFor(part)) {
      return purgeHeads.areLacking(part.part(), write == null ? List.of() : write.blocks());
    }
    boolean isPresent =
        (write != null && write.seq(part.author()) >= part.part().seq()) || isStored(part);
    return (!isPresent || storedParts.isRevoked(part, write == null ? List.of() : write.blocks()))
        && !isErased(part);
  }

  private boolean hasArrived(Dependency part, Map<DocumentId, WriteBatch.DocumentWrite> writes) {
    return !isLacking(part, writes)
        && dependencies.noncesAwaiting(part).stream()
            .noneMatch(nonce -> isReplaced(part, nonce, writes));
  }

  private boolean isReplaced(
      Dependency part, long nonce, Map<DocumentId, WriteBatch.DocumentWrite> writes) {
    WriteBatch.DocumentWrite write = writes.get(part.part().document());
    return isJoined(part)
        && storedParts.hasOnlyOtherEdits(part, nonce, write == null ? List.of() : write.blocks());
  }

  private boolean isStored(Dependency part) {
    return local.rows().seq(part.part().document(), part.author()) >= part.part().seq();
  }

  private boolean isJoined(Dependency part) {
    return scopes.find(part.part().scope()).isPresent();
  }

  private boolean isErased(Dependency part) {
    return local.tombstones().isErased(part.part().scope(), part.part().document());
  }

  /** Returns the blocks of one stored version that an earlier version lacks, in causal order. */
  List<Block> blocksBetween(DocumentId document, Frontier earlier, Frontier later) {
    return later.isEmpty()
        ? List.of()
        : Walk.missing(
            read(document, later.heads()),
            read(document, earlier.heads()),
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
