package dev.pleach.replica;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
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
import dev.pleach.replica.internal.access.Access;
import dev.pleach.replica.internal.archive.ArchiveReader;
import dev.pleach.replica.internal.archive.Bundle;
import dev.pleach.replica.internal.archive.Piece;
import dev.pleach.replica.internal.chunk.ChunkTable;
import dev.pleach.replica.internal.commit.WriteUnit;
import dev.pleach.replica.internal.intake.AtHand;
import dev.pleach.replica.internal.intake.AuthenticBlocks;
import dev.pleach.replica.internal.intake.AwaitingParents;
import dev.pleach.replica.internal.intake.AwaitingSignature;
import dev.pleach.replica.internal.intake.BlockJudge;
import dev.pleach.replica.internal.intake.KnownInvalid;
import dev.pleach.replica.internal.migration.LeftOutBlocks;
import dev.pleach.replica.internal.store.BlockReader;
import dev.pleach.replica.internal.store.Damage;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.Erased;
import dev.pleach.replica.internal.store.KeptVouchers;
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
 * Takes in a CAR archive that {@link StoreExport} wrote, or that somebody claims it did: hashes,
 * form, structure and signatures of all blocks are checked as if a peer had sent them, through the
 * same door. List by list what passed is durable, so whoever was cut off runs it again; blocks that
 * are here already, or are of erased documents, are passed over. No replica may be open on the
 * store: {@link Archives} is for one that is.
 */
public final class StoreImport {
  private final Store store;
  private final DocumentRows rows;
  private final KeptVouchers vouchers;
  private final Damage damage;
  private final Erased erased;
  private final TransferProgress progress;
  private final PeerId sender;
  private final AwaitingParents awaitingParents;
  private final AwaitingSignature awaitingSignature;
  private final BlockJudge judge;
  private final AtHand atHand;
  private final BlockReader blocks;

  /** The member logs of the archive's closed databases. */
  private final Map<DocumentId, Access> logs = new HashMap<>();

  private final List<Rejection> rejected = new ArrayList<>();

  /** Blocks of the archive that are kept as vouchers: they lack something there too. */
  private final Set<Cid> keptOnly = new HashSet<>();

  /** The blocks of documents some of which lie here in a pack that cannot be read. */
  private final Map<DocumentId, List<SignedBlock>> unreadable = new TreeMap<>();

  private long added;
  private long known;

  private StoreImport(Store store, PeerId self, TransferProgress progress) {
    ReplicaOptions options = ReplicaOptions.defaults();
    this.store = store;
    this.rows = new DocumentRows(store.indexes());
    this.vouchers = new KeptVouchers(rows);
    this.progress = progress;
    this.sender = self;
    this.awaitingParents = new AwaitingParents(options);
    this.damage = new Damage(store, rows);
    this.erased = new Erased(store);
    this.blocks = new BlockReader(store, rows, vouchers, damage);
    this.awaitingSignature = AwaitingSignature.ofOneSource(options, blocks::contains);
    this.atHand = new AtHand(awaitingParents, awaitingSignature, vouchers::contains);
    this.judge = new BlockJudge(awaitingParents, new KnownInvalid(options.rejectedMax()));
  }

  /**
   * What was taken in.
   *
   * @param blocks documents' blocks in the archive
   * @param added of these, those that were not here
   * @param documents documents in the archive
   * @param databases ids that came along
   * @param invites secrets of invites to closed ones among them
   */
  public record Report(
      long blocks,
      long added,
      long documents,
      List<DatabaseId> databases,
      Map<DatabaseId, InviteSecret> invites) {
    /** Copies list and map. */
    public Report {
      databases = List.copyOf(databases);
      invites = Map.copyOf(invites);
    }

    /** A report of an archive without invites. */
    public Report(long blocks, long added, long documents, List<DatabaseId> databases) {
      this(blocks, added, documents, databases, Map.of());
    }
  }

  /**
   * Reads an archive to its end.
   *
   * @param self whose buffers count what waits
   * @param progress is told after each list
   * @return what was taken in, or why the archive is refused; what came before that stays
   * @throws IOException if the stream fails
   */
  public static Decoded<Report> run(
      Store store, InputStream in, PeerId self, TransferProgress progress) throws IOException {
    Decoded<CarReader> opened = CarReader.open(in);
    if (opened.refusal().isPresent()) {
      return new Decoded.Bad<>(opened.refusal().get());
    }
    LeftOutBlocks.bringBack(store);
    StoreImport run = new StoreImport(store, self, progress);
    try {
      return new Decoded.Ok<>(run.run(new ArchiveReader(opened.orThrow())));
    } catch (MalformedException e) {
      long kept = run.added + run.known;
      String after = kept == 0 ? "" : " (" + kept + " blocks that came before are kept)";
      return new Decoded.Bad<>("the archive is refused: " + e.getMessage() + after);
    }
  }

  private Report run(ArchiveReader archive) throws IOException {
    Bundle.Manifest manifest = archive.manifest();
    manifest.databases().stream().filter(DatabaseId::isClosed).forEach(this::judgeLog);
    while (archive.hasList()) {
      take(archive.nextList());
      progress.at(archive.blocksRead(), manifest.blocks());
    }
    finish(archive);
    return new Report(
        manifest.blocks(), added, manifest.documents(), manifest.databases(), manifest.invites());
  }

  /** Nobody gets a right from an archive that the members have not given. */
  private void judgeLog(DatabaseId database) {
    DocumentName name = ScopeMembership.memberLog(database).memberLogName();
    MemberLog log = new MemberLog(database);
    blocks.history(name.documentId()).forEach(log::add);
    logs.put(
        name.documentId(),
        new Access() {
          @Override
          public boolean isAllowed(Block block) {
            return log.refusal(block).isEmpty();
          }

          @Override
          public void entered(Block block) {
            log.add(block);
          }
        });
  }

  private void finish(ArchiveReader archive) throws IOException {
    long read = archive.blocksRead();
    long lacking = read - added - known - keptOnly.size();
    if (lacking != 0) {
      throw new MalformedException(lacking + " blocks lack a signature or something they stand on");
    }
    unreadable.forEach(this::mend);
    ChunkTable table = new ChunkTable(store);
    for (List<byte[]> some = archive.nextChunks(); !some.isEmpty(); some = archive.nextChunks()) {
      table.putUnlooked(some);
    }
    progress.at(read, read);
  }

  /** Nobody knows which of them are here: what the heads stand on comes back. */
  private void mend(DocumentId document, List<SignedBlock> blocks) {
    Set<Cid> authentic = AuthenticBlocks.of(blocks, atHand::isVouched);
    damage.survey(List.of(document));
    damage.mend(document, blocks, authentic);
  }

  private void take(List<Piece> list) {
    WriteUnit unit = newUnit();
    Set<DocumentId> inUnit = new HashSet<>();
    for (Piece piece : list) {
      if (!inUnit.add(piece.document())) {
        commit(unit);
        unit = newUnit();
      }
      judge(unit, piece.name(), new ArrayList<>(piece.blocks())); // bad signatures are struck
    }
    commit(unit);
  }

  private WriteUnit newUnit() {
    return new WriteUnit(store, rows, vouchers);
  }

  private void commit(WriteUnit unit) {
    unit.keepVouchers();
    keptOnly.addAll(unit.keptVouchers());
    rejected.removeIf(unit::keepsAsVoucher);
    if (!rejected.isEmpty()) {
      throw new MalformedException(rejected.get(0).reason());
    }
    for (WriteUnit.Draft draft : unit.drafts().values()) {
      added += draft.added().size();
      draft.blocks().forEach(block -> keptOnly.remove(block.cid()));
    }
    if (!unit.isEmpty() && store.commit(unit.toBatch()) instanceof CommitResult.HeadsMoved moved) {
      throw new IllegalStateException("heads of " + moved.document() + " moved: who writes here?");
    }
  }

  private void judge(WriteUnit unit, DocumentName name, List<SignedBlock> blocks) {
    if (erased.isGone(name.scope(), name.documentId())) {
      known += blocks.size();
      return;
    }
    if (!rows.packs().of(name.documentId()).isWhole()) {
      unreadable.computeIfAbsent(name.documentId(), any -> new ArrayList<>()).addAll(blocks);
      known += blocks.size();
      return;
    }
    Set<Cid> authentic = AuthenticBlocks.of(blocks, atHand::isVouched);
    List<SignedBlock> passed = awaitingSignature.pass(sender, name.documentId(), blocks, authentic);
    unit.vouchersFrom(atHand.vouchers(sender, name.documentId(), passed, authentic));
    Access access = logs.getOrDefault(name.documentId(), Access.OPEN);
    BlockJudge.Report report = judge.take(unit, name, access, passed, authentic, sender);
    rejected.addAll(report.rejected());
    known += report.duplicates();
    blocks.stream().map(b -> b.block().cid()).filter(vouchers::contains).forEach(keptOnly::add);
  }
}
