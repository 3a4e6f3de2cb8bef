package dev.pleach.replica.internal.feature.archive;

import dev.pleach.crdt.ContainerType;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.sync.internal.Delivery;
import dev.pleach.dag.sync.internal.DeliveryResult;
import dev.pleach.dag.sync.internal.PackRecord;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerId;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.feature.remote.BlockingEngineCalls;
import dev.pleach.replica.internal.kernel.access.BlockAdmission;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.commit.Committer;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.ingest.BlockReceiver;
import dev.pleach.replica.internal.kernel.ingest.OrphanBuffer;
import dev.pleach.replica.internal.kernel.ingest.RejectionCache;
import dev.pleach.replica.internal.kernel.ingest.UnsignedBlockBuffer;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Imports the blocks of one archive into a running replica, with the same validation as blocks from
 * peers. Blocks of a scope that is not joined are stored too, and become visible once the scope is
 * joined. Methods throw {@link MalformedException} if blocks are rejected.
 *
 * <p>Not thread-safe. Must not be used on the engine thread.
 */
public final class ArchiveImporter implements AutoCloseable {
  private static final int BLOCKS_PER_BATCH = 128;

  private final BlockingEngineCalls engineCalls;
  private final LocalStore local;
  private final Scopes scopes;

  private final PeerId self;
  private final MemberLogEvictor evictor;
  private final BlockReceiver receiver;
  private final Map<ScopeId, ScopeMembership> logs = new HashMap<>();

  /** Blocks whose validation needs a member log, which may come after them in the archive. */
  private final BlockSpool deferred;

  /** For each unfinished document, the blocks that wait for other blocks or for a signature. */
  private final Map<DocumentName, List<Cid>> waiting = new HashMap<>();

  /**
   * The blocks of documents that have a corrupt pack in the local store. The repair needs all
   * blocks at once.
   */
  private final Map<DocumentName, List<SignedBlock>> unreadable = new LinkedHashMap<>();

  /** The number of blocks that the archive has of each unfinished document. */
  private final Map<DocumentName, Long> blockCounts = new HashMap<>();

  private final Map<ScopeId, List<DocumentId>> changedLater = new HashMap<>();
  private final List<BlockRun> batch = new ArrayList<>();
  private int blocksInBatch;
  private Optional<DocumentId> lastDocument = Optional.empty();
  private boolean isLastDeferred;
  private long added;
  private long erasedDocuments;

  /**
   * Creates an importer.
   *
   * @param databases the databases of the archive; the import grants no permission that their
   *     members have not granted
   */
  public ArchiveImporter(
      BlockingEngineCalls engineCalls,
      LocalStore local,
      Scopes scopes,
      ReplicaEvents events,
      Committer committer,
      PeerId self,
      Entropy entropy,
      MemberLogEvictor evictor,
      List<DatabaseId> databases) {
    this.engineCalls = engineCalls;
    this.local = local;
    this.scopes = scopes;

    this.self = self;
    this.evictor = evictor;
    this.deferred = new BlockSpool(entropy, 1);
    databases.stream()
        .filter(DatabaseId::isPrivate)
        .map(ScopeMembership::memberLog)
        .forEach(log -> logs.put(log.scopeId(), log));
    ReplicaOptions options = ReplicaOptions.defaults();
    receiver =
        new BlockReceiver(
            local,
            scopes,
            events,
            committer,
            new OrphanBuffer(options),
            UnsignedBlockBuffer.forSingleSource(options, local.blocks()::contains),
            new RejectionCache(options.rejectedMax()),
            scope -> Optional.of(access(scope)));
  }

  private ScopeAccess access(ScopeId scope) {
    ScopeMembership log = logs.get(scope);
    return log == null || scopes.find(scope).isPresent()
        ? scopes.access(scope)
        : scopes.logs().accessFor(log);
  }

  /** Returns the number of imported blocks that were new to this replica. */
  public long added() {
    return added;
  }

  /** Returns the number of documents that were skipped, because they are erased on this device. */
  public long erasedDocuments() {
    return erasedDocuments;
  }

  /** Returns the documents of applications that have more blocks here than in the archive. */
  public Map<ScopeId, List<DocumentId>> changedLater() {
    return changedLater;
  }

  /** Imports the block runs of one list of the archive. */
  public void importRuns(List<BlockRun> runs) {
    Set<ScopeId> scopesNeedingLog = engineCalls.call(() -> scopesNeedingLog(runs));
    for (BlockRun run : runs) {
      if (!lastDocument.equals(Optional.of(run.document()))) {
        lastDocument = Optional.of(run.document());
        isLastDeferred = scopesNeedingLog.contains(run.name().scope());
        if (run.name().rootType() != PurgeRecord.ROOT_TYPE
            && local.tombstones().isErased(run.name().scope(), run.document())) {
          erasedDocuments++;
        }
      }
      if (isLastDeferred) {
        deferred.add(run);
      } else {
        add(run);
      }
    }
    flush();
  }

  private Set<ScopeId> scopesNeedingLog(List<BlockRun> runs) {
    return runs.stream()
        .flatMap(run -> scopes.find(run.name().scope()).stream())
        .filter(scope -> scope.closedDatabase().isPresent() && !scope.isMemberLog())
        .map(ScopeMembership::scopeId)
        .collect(Collectors.toSet());
  }

  /** Imports the deferred blocks. All blocks are durable when this method returns. */
  public void finish() {
    for (long position = 0; position < deferred.end(); ) {
      position = deferred.read(position, this::add);
    }
    flush();
    unreadable.forEach(
        (name, all) -> engineCalls.run(() -> deliver(List.of(new BlockRun(name, all)))));
    engineCalls.run(() -> requireComplete(Set.of()));
  }

  private void add(BlockRun run) {
    List<SignedBlock> blocks = run.blocks();
    for (int at = 0; at < blocks.size(); at += BLOCKS_PER_BATCH) {
      List<SignedBlock> slice = blocks.subList(at, Math.min(blocks.size(), at + BLOCKS_PER_BATCH));
      batch.add(new BlockRun(run.name(), slice));
      blocksInBatch += slice.size();
      if (blocksInBatch >= BLOCKS_PER_BATCH) {
        flush();
      }
    }
  }

  private void flush() {
    if (!batch.isEmpty()) {
      List<BlockRun> runs = List.copyOf(batch);
      batch.clear();
      blocksInBatch = 0;
      engineCalls.run(() -> deliver(runs.stream().filter(run -> !deferIfCorrupt(run)).toList()));
    }
  }

  private boolean deferIfCorrupt(BlockRun run) {
    if (local.rows().packs().checkedIndexOf(run.document()).isIntact()) {
      return false;
    }
    local
        .corruption()
        .reportSuspect(run.document(), new CorruptDataException("a pack is unreadable"));
    unreadable.computeIfAbsent(run.name(), _ -> new ArrayList<>()).addAll(run.blocks());
    return true;
  }

  private void deliver(List<BlockRun> runs) {
    if (runs.isEmpty()) {
      return;
    }
    List<Delivery> deliveries = new ArrayList<>();
    runs.forEach(run -> deliveries.add(delivery(deliveries.size(), run)));
    for (DeliveryResult result :
        receiver.receive(deliveries, self, BlockAdmission.Source.ARCHIVE)) {
      added += result.added();
      if (result.isRefused()) {
        throw new StoreException(
            "the store refused blocks of the archive, and the log has the reason; the"
                + " blocks imported so far are kept, and repeating the import continues from"
                + " there");
      }
      if (!result.rejections().isEmpty()) {
        throw new MalformedException(result.rejections().get(0).reason());
      }
    }
    for (BlockRun run : runs) {
      blockCounts.merge(run.name(), (long) run.blocks().size(), Long::sum);
      List<Cid> cids = waiting.computeIfAbsent(run.name(), _ -> new ArrayList<>());
      run.blocks().stream()
          .map(one -> one.block().cid())
          .filter(cid -> isMissing(run.name(), cid))
          .forEach(cids::add);
      ScopeId scope = run.name().scope();
      Optional.ofNullable(logs.get(scope))
          .or(() -> scopes.find(scope))
          .flatMap(ScopeMembership::closedDatabase)
          .ifPresent(evictor::onUsed);
    }
    requireComplete(Set.of(runs.get(runs.size() - 1).name()));
  }

  private Delivery delivery(int number, BlockRun run) {
    ScopeAccess access = access(run.name().scope());
    if (!run.blocks().stream().allMatch(one -> access.canValidate(one.block()))) {
      throw new MalformedException(
          "its blocks refer to members that are missing from both the archive and this device");
    }
    return new Delivery(
        number,
        run.name().scope(),
        run.document(),
        Optional.of(run.name()),
        Delivery.Origin.EXCHANGE,
        run.blocks().stream()
            .map(one -> new PackRecord(new Decoded.Ok<>(one.block()), one.signature()))
            .toList());
  }

  private boolean isMissing(DocumentName name, Cid cid) {
    DocumentId document = name.documentId();
    return !local.tombstones().isErased(name.scope(), document)
        && !local.corruption().isCorrupt(document)
        && !local
            .signatureBlocks()
            .contains(document, cid) // also incomplete on the exporting replica
        && !local.blocks().contains(document, cid);
  }

  /**
   * Checks that every finished document is complete. A document gets no more blocks once another
   * document has followed it in the archive.
   */
  private void requireComplete(Set<DocumentName> unfinished) {
    long missing = 0;
    for (Map.Entry<DocumentName, List<Cid>> one : waiting.entrySet()) {
      if (!unfinished.contains(one.getKey())) {
        missing += one.getValue().stream().filter(cid -> isMissing(one.getKey(), cid)).count();
      }
    }
    waiting.keySet().retainAll(unfinished);
    blockCounts.forEach(
        (name, count) -> {
          if (!unfinished.contains(name) && hasMoreBlocks(name, count)) {
            changedLater
                .computeIfAbsent(name.scope(), _ -> new ArrayList<>())
                .add(name.documentId());
          }
        });
    blockCounts.keySet().retainAll(unfinished);
    if (missing > 0) {
      throw new MalformedException(
          missing + " blocks lack a signature or a block that they depend on");
    }
  }

  private boolean hasMoreBlocks(DocumentName name, long count) {
    return name.rootType() == ContainerType.MAP.number()
        && local
            .rows()
            .entry(name.documentId())
            .filter(one -> one.blockCount() > count)
            .isPresent();
  }

  @Override
  public void close() throws IOException {
    deferred.close();
  }
}
