package dev.pleach.replica;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Rejection;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.car.CarReader;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.dag.member.MemberLog;
import dev.pleach.port.CommitResult;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.feature.archive.ArchiveFormat;
import dev.pleach.replica.internal.feature.archive.ArchiveReader;
import dev.pleach.replica.internal.feature.archive.BlockRun;
import dev.pleach.replica.internal.feature.attachment.chunk.ChunkTable;
import dev.pleach.replica.internal.feature.attachment.hosting.HostedChunks;
import dev.pleach.replica.internal.kernel.access.ScopeAccess;
import dev.pleach.replica.internal.kernel.commit.WriteBatch;
import dev.pleach.replica.internal.kernel.ingest.BlockAuthenticator;
import dev.pleach.replica.internal.kernel.ingest.BlockValidator;
import dev.pleach.replica.internal.kernel.ingest.BufferedSignatures;
import dev.pleach.replica.internal.kernel.ingest.OrphanBuffer;
import dev.pleach.replica.internal.kernel.ingest.RejectionCache;
import dev.pleach.replica.internal.kernel.ingest.UnsignedBlockBuffer;
import dev.pleach.replica.internal.kernel.migration.ExcludedBlockMigration;
import dev.pleach.replica.internal.kernel.store.BlockKey;
import dev.pleach.replica.internal.kernel.store.BlockReader;
import dev.pleach.replica.internal.kernel.store.CorruptionTracker;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LogicalStore;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.StoredSignatureBlocks;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Imports a CAR archive in the format of {@link StoreExport}. The archive is untrusted: the hashes,
 * encoding, structure and signatures of all blocks are validated by the same code as blocks from a
 * peer.
 *
 * <p>The valid blocks are committed after each list of the archive, so an interrupted import can
 * simply be run again. Blocks that are already stored or that belong to erased documents are
 * skipped. No replica may be open on the store. Use {@link Archives} for a running replica.
 */
public final class StoreImport {
  private final LogicalStore store;
  private final DocumentRows rows;
  private final StoredSignatureBlocks signatureBlocks;
  private final CorruptionTracker corruption;
  private final Tombstones tombstones;
  private final TransferProgress progress;
  private final PeerId sender;
  private final OrphanBuffer orphans;
  private final UnsignedBlockBuffer awaitingSignature;
  private final BlockValidator validator;
  private final BufferedSignatures bufferedSignatures;
  private final BlockReader blocks;
  private final PurgeIndex purges;

  /** The member logs of the private databases in the archive. */
  private final Map<DocumentId, ScopeAccess> logs = new HashMap<>();

  private final List<Map.Entry<DocumentId, Rejection>> rejected = new ArrayList<>();

  /**
   * The blocks that are stored only to authenticate earlier blocks, because the archive also lacks
   * some of their ancestors.
   */
  private final Set<BlockKey> signatureOnlyBlocks = new HashSet<>();

  /** The archive's blocks of the documents that have a corrupt pack in the local store. */
  private final Map<DocumentId, List<SignedBlock>> unreadable = new TreeMap<>();

  private long added;
  private long skipped;

  private StoreImport(Store source, PeerId self, TransferProgress progress) {
    ReplicaOptions options = ReplicaOptions.defaults();
    this.store = LogicalStore.of(source);
    this.rows = new DocumentRows(store);
    this.signatureBlocks = new StoredSignatureBlocks(rows);
    this.progress = progress;
    this.sender = self;
    this.orphans = new OrphanBuffer(options);
    this.corruption = new CorruptionTracker(store, rows);
    this.purges = new PurgeIndex(store, rows, corruption);
    this.tombstones = new Tombstones(store);
    this.blocks = new BlockReader(store, rows, signatureBlocks, corruption);
    this.awaitingSignature = UnsignedBlockBuffer.forSingleSource(options, blocks::contains);
    this.bufferedSignatures =
        new BufferedSignatures(orphans, awaitingSignature, signatureBlocks::contains);
    this.validator = new BlockValidator(orphans, new RejectionCache(options.rejectedMax()));
  }

  /**
   * The result of an import.
   *
   * @param blocks the number of document blocks in the archive
   * @param added the number of those blocks that were not stored before
   * @param documents the number of documents in the archive
   * @param databases the database ids in the archive
   * @param invites the invite secrets of the private databases among {@code databases}
   * @param names the names that the databases had on the device that wrote the archive
   * @param erased the number of documents that were skipped, because they are erased on this device
   * @param incompleteScopePrefixes the data of {@link #isIncomplete}
   * @param omittedChunks the number of chunks of hosted attachments that the archive lacks
   */
  public record Report(
      long blocks,
      long added,
      long documents,
      List<DatabaseId> databases,
      Map<DatabaseId, InviteSecret> invites,
      Map<DatabaseId, String> names,
      long erased,
      Set<Long> incompleteScopePrefixes,
      long omittedChunks) {
    /** Copies the collections. */
    public Report {
      incompleteScopePrefixes = Set.copyOf(incompleteScopePrefixes);
      databases = List.copyOf(databases);
      invites = Map.copyOf(invites);
      names = Map.copyOf(names);
    }

    /** Creates the report for an archive that lacks no hosted attachment. */
    public Report(
        long blocks,
        long added,
        long documents,
        List<DatabaseId> databases,
        Map<DatabaseId, InviteSecret> invites,
        Map<DatabaseId, String> names,
        long erased,
        Set<Long> incompleteScopePrefixes) {
      this(blocks, added, documents, databases, invites, names, erased, incompleteScopePrefixes, 0);
    }

    /** Creates the report for an archive without incomplete scopes. */
    public Report(
        long blocks,
        long added,
        long documents,
        List<DatabaseId> databases,
        Map<DatabaseId, InviteSecret> invites,
        Map<DatabaseId, String> names,
        long erased) {
      this(blocks, added, documents, databases, invites, names, erased, Set.of());
    }

    /** Creates the report for an archive without names, of which nothing was skipped. */
    public Report(
        long blocks,
        long added,
        long documents,
        List<DatabaseId> databases,
        Map<DatabaseId, InviteSecret> invites) {
      this(blocks, added, documents, databases, invites, Map.of(), 0);
    }

    /** Creates the report for an archive without invites. */
    public Report(long blocks, long added, long documents, List<DatabaseId> databases) {
      this(blocks, added, documents, databases, Map.of());
    }

    /** Returns true if the device that wrote the archive did not have all documents of a scope. */
    public boolean isIncomplete(ScopeId scope) {
      return incompleteScopePrefixes.contains(ArchiveFormat.scopePrefix(scope));
    }
  }

  /**
   * Imports an archive.
   *
   * @param self the peer whose buffer limits apply to blocks that wait for parents or a signature
   * @param progress called after each list of the archive
   * @return a report of the import, or the reason why the archive was rejected; data imported
   *     before the rejection stays in the store
   * @throws IOException if the stream fails
   */
  public static Decoded<Report> run(
      Store store, InputStream in, PeerId self, TransferProgress progress) throws IOException {
    Decoded<CarReader> opened = CarReader.open(in);
    if (opened.refusal().isPresent()) {
      return new Decoded.Bad<>(opened.refusal().get());
    }
    ExcludedBlockMigration.migrate(store);
    StoreImport run = new StoreImport(store, self, progress);
    try {
      return new Decoded.Ok<>(run.run(new ArchiveReader(opened.orThrow())));
    } catch (MalformedException e) {
      long imported = run.added + run.skipped;
      String after = imported == 0 ? "" : " (" + imported + " blocks that came before are kept)";
      return new Decoded.Bad<>("the archive is refused: " + e.getMessage() + after);
    }
  }

  private Report run(ArchiveReader archive) throws IOException {
    ArchiveFormat.Manifest manifest = archive.manifest();
    manifest.databases().stream().filter(DatabaseId::isPrivate).forEach(this::validateMemberLog);
    while (archive.hasList()) {
      importList(archive.nextList());
      progress.at(archive.blocksRead(), manifest.blocks());
    }
    finish(archive);
    return new Report(
        manifest.blocks(),
        added,
        manifest.documents(),
        manifest.databases(),
        manifest.invites(),
        Map.of(),
        0,
        Set.of(),
        archive.omittedChunks());
  }

  /**
   * Validates the archive's entries of a member log, so that an archive cannot grant a permission
   * that the members have not granted.
   */
  private void validateMemberLog(DatabaseId database) {
    DocumentName name = ScopeMembership.memberLog(database).memberLogName();
    MemberLog log = new MemberLog(database);
    blocks.history(name.documentId()).forEach(log::add);
    logs.put(
        name.documentId(),
        new ScopeAccess() {
          @Override
          public boolean isAllowed(Block block) {
            return log.refusal(block).isEmpty();
          }

          @Override
          public void onAccepted(Block block) {
            log.add(block);
          }
        });
  }

  private void finish(ArchiveReader archive) throws IOException {
    long read = archive.blocksRead();
    long missing = read - added - skipped - signatureOnlyBlocks.size();
    if (missing != 0) {
      throw new MalformedException(missing + " blocks lack a signature or an ancestor");
    }
    unreadable.forEach(this::repair);
    ChunkTable table = new ChunkTable(store);
    HostedChunks hosted = new HostedChunks(store);
    archive.readRest(
        new ArchiveReader.Receiver() {
          @Override
          public void onChunks(List<byte[]> chunks) {
            table.putAndRescanReferences(chunks);
          }

          @Override
          public void onHostedChunks(HostedChunks.Upload upload, List<byte[]> chunks) {
            hosted.add(upload, chunks);
          }
        },
        progress);
  }

  /**
   * Repairs a document with a corrupt pack. The content of the pack is unknown, so the missing
   * ancestors of the heads are restored.
   */
  private void repair(DocumentId document, List<SignedBlock> blocks) {
    Set<Cid> authentic =
        BlockAuthenticator.authenticate(blocks, bufferedSignatures::isAuthenticated);
    corruption.check(List.of(document));
    corruption.repair(document, blocks, authentic);
  }

  private void importList(List<BlockRun> list) {
    WriteBatch writeBatch = newWriteBatch();
    Set<DocumentId> inBatch = new HashSet<>();
    for (BlockRun blockRun : list) {
      // Stubs are checked against their purge records, which must be stored first.
      if (!inBatch.add(blockRun.document())
          || blockRun.blocks().stream().anyMatch(one -> one.block().isStub())) {
        commit(writeBatch);
        writeBatch = newWriteBatch();
      }
      // The list is copied because validation removes bad signatures.
      validate(writeBatch, blockRun.name(), new ArrayList<>(blockRun.blocks()));
    }
    commit(writeBatch);
  }

  private WriteBatch newWriteBatch() {
    return new WriteBatch(store, rows, signatureBlocks);
  }

  private void commit(WriteBatch writeBatch) {
    writeBatch.addSignatureBlocks();
    signatureOnlyBlocks.addAll(writeBatch.addedSignatureBlocks());
    rejected.removeIf(one -> writeBatch.storesAsSignatureBlock(one.getKey(), one.getValue()));
    if (!rejected.isEmpty()) {
      throw new MalformedException(rejected.get(0).getValue().reason());
    }
    for (WriteBatch.DocumentWrite write : writeBatch.documentWrites().values()) {
      added += write.added().size();
      write.blocks().forEach(block -> signatureOnlyBlocks.remove(BlockKey.of(block)));
    }
    if (!writeBatch.isEmpty()
        && store.commit(writeBatch.toBatch()) instanceof CommitResult.HeadsMoved conflict) {
      throw new IllegalStateException(
          "heads of "
              + conflict.document()
              + " were changed concurrently; does another process write to this store?");
    }
  }

  private void validate(WriteBatch writeBatch, DocumentName name, List<SignedBlock> received) {
    if (tombstones.isErased(name.scope(), name.documentId())) {
      skipped += received.size();
      return;
    }
    boolean isIntact = rows.packs().checkedIndexOf(name.documentId()).isIntact();
    List<SignedBlock> blocks =
        purges
            .admit(
                name,
                received,
                cid -> isIntact && writeBatch.contains(name.documentId(), cid),
                record -> true)
            .orElseThrow(
                () ->
                    new MalformedException(
                        "document "
                            + name.documentId()
                            + " has a stub that no purge record lists"));
    skipped += received.size() - blocks.size();
    if (!isIntact) {
      unreadable.computeIfAbsent(name.documentId(), any -> new ArrayList<>()).addAll(blocks);
      skipped += blocks.size();
      return;
    }
    Set<Cid> authentic =
        BlockAuthenticator.authenticate(blocks, bufferedSignatures::isAuthenticated);
    List<SignedBlock> passed =
        awaitingSignature.offer(sender, name.documentId(), blocks, authentic);
    writeBatch.addSignatureSource(
        bufferedSignatures.descendantSearch(sender, name.documentId(), passed, authentic));
    ScopeAccess access = logs.getOrDefault(name.documentId(), ScopeAccess.PUBLIC);
    BlockValidator.Report report =
        validator.validate(writeBatch, name, access, passed, authentic, sender);
    report.rejected().forEach(one -> rejected.add(Map.entry(name.documentId(), one)));
    skipped += report.duplicates();
    blocks.stream()
        .map(signed -> BlockKey.of(signed.block()))
        .filter(key -> signatureBlocks.contains(key.document(), key.cid()))
        .forEach(signatureOnlyBlocks::add);
  }
}
