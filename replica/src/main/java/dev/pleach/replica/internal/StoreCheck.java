package dev.pleach.replica.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockStructure;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import dev.pleach.dag.codec.Decoded;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoredBlock;
import dev.pleach.replica.internal.feature.attachment.chunk.ChunkTable;
import dev.pleach.replica.internal.feature.attachment.hosting.HostedChunks;
import dev.pleach.replica.internal.kernel.commit.CheckpointCheck;
import dev.pleach.replica.internal.kernel.store.ChangeLog;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LogicalStore;
import dev.pleach.replica.internal.kernel.store.PackIndex;
import dev.pleach.replica.internal.kernel.store.StoredSignatureBlocks;
import dev.pleach.replica.internal.upgrade.StoreUpgrade;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/**
 * Verifies the integrity of a whole store. Checks the hash and encoding of every block, every
 * signature and every structural rule. Also checks that the stored heads, tips, sequence numbers
 * and counts match the blocks.
 *
 * <p>The check does not write to the store. Only one document's blocks are in memory at a time.
 */
public final class StoreCheck {
  /** The maximum number of findings that a report lists. Further findings are only counted. */
  public static final int FINDINGS_MAX = 1_000;

  private final LogicalStore store;
  private final DocumentRows rows;
  private final StoredSignatureBlocks signatureBlocks;
  private final ChangeLog changeLog;
  private final LongConsumer progress;
  private final List<String> findings = new ArrayList<>();
  private final Set<String> unreadableHeaders = new TreeSet<>();
  private long findingCount;
  private long blocks;
  private long signatures;
  private long documents;

  /**
   * The result of a check.
   *
   * @param blocks the number of blocks read
   * @param signatures the number of signatures verified
   * @param documents the number of documents checked
   * @param findingCount the number of errors found
   * @param findings human-readable descriptions of the first errors
   */
  public record Report(
      long blocks, long signatures, long documents, long findingCount, List<String> findings) {
    /** Copies the list. */
    public Report {
      findings = List.copyOf(findings);
    }

    /** Returns true if the check found no error. */
    public boolean isSound() {
      return findingCount == 0;
    }
  }

  private StoreCheck(Store source, LongConsumer progress) {
    this.store =
        LogicalStore.forCheck(source, e -> unreadableHeaders.add(String.valueOf(e.getMessage())));
    this.rows = new DocumentRows(store);
    this.signatureBlocks = new StoredSignatureBlocks(rows);
    this.changeLog = new ChangeLog(store.indexes());
    this.progress = progress;
  }

  /**
   * Checks a store. No replica may be open on the store.
   *
   * @param progress periodically receives the number of blocks read so far
   * @throws StoreException if the store has a later format
   */
  public static Report run(Store store, LongConsumer progress) {
    Store readable = StoreUpgrade.viewForCheck(store);
    StoreCheck check = new StoreCheck(readable, progress);
    check.runStep("reading all blocks", () -> check.store.blocks().forEach(check::checkRecord));
    check.runStep("reading all heads", () -> check.store.heads().forEach(check::checkSafely));
    check.runStep("reading all documents' rows", check::checkOrphans);
    check.runStep("reading all attachments", check::checkChunks);
    check.unreadableHeaders.forEach(check::addFinding);
    if (check.findingCount == 0) {
      check.runStep(
          "checking the checkpoints", () -> CheckpointCheck.run(readable, check::addFinding));
    }
    return new Report(
        check.blocks, check.signatures, check.documents, check.findingCount, check.findings);
  }

  /**
   * Runs one part of the check. A read failure is recorded as a finding, so that the next part can
   * still run.
   */
  private void runStep(String description, Runnable part) {
    try {
      part.run();
    } catch (StoreException e) {
      addFinding(description + " was aborted: " + e.getMessage());
    }
  }

  private void checkSafely(DocumentId document, Frontier heads) {
    runStep("checking document " + document, () -> checkDocument(document, heads));
  }

  /** Finds rows of documents that have no heads. The blocks of such a document are unreachable. */
  private void checkOrphans() {
    rows.forEachEntry(
        (document, entry) -> {
          boolean hasBlocks = entry.blockCount() > 0 || !rows.allBlocks(document).isEmpty();
          if (hasBlocks && store.heads().heads(document).heads().isEmpty()) {
            addFinding("document " + document + " is recorded and has no heads");
          }
          if (!changeLog.isListed(document, entry)) {
            addFinding("document " + document + " is not listed in the change log");
          }
        });
    rows.forEachScopeDocument(
        (scope, document) -> {
          if (!store.isIndexed(document)) {
            addFinding("document " + document + " lacks its locator or its row in the change log");
          }
          if (rows.entry(document).filter(entry -> entry.name().scope().equals(scope)).isEmpty()) {
            addFinding(
                "document "
                    + document
                    + " is listed in scope "
                    + scope
                    + " but has no record in that scope");
          }
        });
  }

  /**
   * Checks the hashes of attachment chunks. A corrupt chunk is fetched again when it is next read.
   */
  private void checkChunks() {
    new ChunkTable(store)
        .forEach(
            (name, bytes) -> {
              if (!Digest.sha256(bytes).equals(name)) {
                addFinding("chunk " + name + " of an attachment is corrupt");
              }
              return true;
            });
    HostedChunks hosted = new HostedChunks(store);
    hosted.forEachUpload(
        hosted.databases(),
        (upload, _) -> {
          if (hosted.forEachGroup(upload, _ -> {}) > 0) {
            addFinding("the hosted attachment " + upload.id() + " is corrupt; import a backup");
          }
        });
  }

  private void checkName(DocumentId document) {
    Optional<DocumentName> name = rows.entry(document).map(DocumentRows.Entry::name);
    if (name.isEmpty()) {
      addFinding("document " + document + " has heads and no record");
    } else if (!name.get().documentId().equals(document)) {
      addFinding(
          "document " + document + " is recorded under the name of " + name.get().documentId());
    } else if (!rows.isInScope(name.get().scope(), document)) {
      addFinding("document " + document + " is not listed in its scope " + name.get().scope());
    }
  }

  private void addFinding(String finding) {
    findingCount++;
    if (findings.size() < FINDINGS_MAX) {
      findings.add(finding);
    }
  }

  private void checkRecord(StoredBlock stored) {
    blocks++;
    if (blocks % 10_000 == 0) {
      progress.accept(blocks);
    }
    Decoded<Block> decoded = Block.decode(stored.bytes());
    decoded.refusal().ifPresent(reason -> addFinding("block " + stored.cid() + ": " + reason));
    decoded.value().ifPresent(block -> checkBlock(stored, block));
  }

  private void checkBlock(StoredBlock stored, Block block) {
    if (!block.cid().equals(stored.cid())) {
      addFinding("block " + stored.cid() + " hashes to " + block.cid());
      return;
    }
    boolean isListed =
        rows.isUnpacked(block.document(), block.tip())
            || rows.packs().checkedIndexOf(block.document()).contains(block.cid());
    if (isListed == signatureBlocks.contains(block.document(), block.cid())) {
      addFinding("block " + block.cid() + " is in no index");
    }
    checkSignature(new SignedBlock(block, stored.signature()));
  }

  private void checkSignature(SignedBlock signed) {
    if (signed.signature().isPresent()) {
      signatures++;
      if (!signed.isVerified()) {
        addFinding("block " + signed.block().cid() + " has a wrong signature");
      }
    }
  }

  /**
   * Checks the packed blocks. Their hashes need no check, because the hashes were computed from the
   * blocks' bytes when the pack was read.
   */
  private void checkPacks(DocumentId document) {
    PackIndex packIndex = rows.packs().checkedIndexOf(document);
    if (!packIndex.isIntact()) {
      addFinding("document " + document + " has a pack of blocks that cannot be read");
    } else if (rows.packs().hasWrongSummary(document)) {
      addFinding("document " + document + " has a pack summary that differs from its pack");
    }
    packIndex.forEach(
        signed -> {
          blocks++;
          checkSignature(signed);
        });
    progress.accept(blocks);
  }

  private void checkDocument(DocumentId document, Frontier heads) {
    documents++;
    checkName(document);
    checkPacks(document);
    Map<Cid, SignedBlock> blocksByCid = new HashMap<>();
    for (Tip entry : rows.allBlocks(document)) {
      read(document, entry.cid(), blocksByCid);
    }
    Set<Cid> expectedHeads = new TreeSet<>(blocksByCid.keySet());
    Set<Cid> expectedTips = new TreeSet<>(blocksByCid.keySet());
    for (SignedBlock signed : blocksByCid.values()) {
      checkLinks(signed.block(), blocksByCid);
      signed.block().links().forEach(expectedHeads::remove);
      signed.block().back().ifPresent(expectedTips::remove);
    }
    checkSignatures(blocksByCid);
    checkAuthors(document, expectedTips.stream().map(blocksByCid::get).toList());
    checkRows(document, heads, blocksByCid.size(), expectedHeads, expectedTips);
  }

  private void checkAuthors(DocumentId document, List<SignedBlock> tips) {
    rows.entry(document)
        .map(entry -> entry.name().scope())
        .filter(
            scope -> !tips.stream().allMatch(tip -> store.authors().isListed(scope, tip.block())))
        .ifPresent(
            _ -> addFinding("an author of document " + document + " is not listed in its scope"));
  }

  private void read(DocumentId document, Cid cid, Map<Cid, SignedBlock> blocksByCid) {
    try {
      rows.block(document, cid)
          .ifPresentOrElse(
              signed -> blocksByCid.put(cid, signed),
              () -> addFinding("document " + document + " lacks block " + cid));
    } catch (StoreException e) {
      addFinding("document " + document + ": " + e.getMessage());
    }
  }

  private void checkLinks(Block block, Map<Cid, SignedBlock> blocksByCid) {
    for (Cid link : block.links()) {
      if (!blocksByCid.containsKey(link)) {
        addFinding("block " + block.cid() + " depends on " + link + ", which is missing");
        return;
      }
    }
    BlockStructure.check(block, link -> Objects.requireNonNull(blocksByCid.get(link)).block())
        .ifPresent(rejection -> addFinding(rejection.reason()));
  }

  /**
   * Checks that every block is authenticated, either by its own signature or by an authenticated
   * block of the same author whose {@code back} is the block.
   */
  private void checkSignatures(Map<Cid, SignedBlock> blocksByCid) {
    List<SignedBlock> newestFirst = new ArrayList<>(blocksByCid.values());
    newestFirst.sort(Comparator.comparing(SignedBlock::block, Block.TOPOLOGICAL).reversed());
    Map<Cid, AuthorId> authenticated = new HashMap<>();
    for (SignedBlock signed : newestFirst) {
      Block block = signed.block();
      boolean isAuthenticated =
          signed.signature().isPresent()
              || block.author().equals(authenticated.get(block.cid()))
              || !signatureBlocks.finder(rows.unpacked()::get).findChain(block).isEmpty();
      if (!isAuthenticated) {
        addFinding("block " + block.cid() + " is covered by no signature");
      }
      block.back().ifPresent(back -> authenticated.put(back, block.author()));
    }
  }

  private void checkRows(
      DocumentId document,
      Frontier heads,
      int count,
      Set<Cid> expectedHeads,
      Set<Cid> expectedTips) {
    if (!new TreeSet<>(heads.heads()).equals(expectedHeads)) {
      addFinding(
          "document " + document + " has heads " + heads.heads() + ", must be " + expectedHeads);
    }
    Set<Cid> tips = new HashSet<>();
    rows.tips(document).forEach(tip -> tips.add(tip.cid()));
    if (!tips.equals(expectedTips)) {
      addFinding("document " + document + " has tips " + tips + ", must be " + expectedTips);
    }
    long recorded = rows.entry(document).map(DocumentRows.Entry::blockCount).orElse(0L);
    if (recorded != count) {
      addFinding("document " + document + " records " + recorded + " blocks and has " + count);
    }
  }
}
