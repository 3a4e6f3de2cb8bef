package dev.pleach.replica;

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
import dev.pleach.replica.internal.chunk.ChunkTable;
import dev.pleach.replica.internal.store.DocumentRows;
import dev.pleach.replica.internal.store.KeptVouchers;
import dev.pleach.replica.internal.store.MovedDocuments;
import dev.pleach.replica.internal.store.Packed;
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

  private final Store store;
  private final DocumentRows rows;
  private final KeptVouchers vouchers;
  private final MovedDocuments moved;
  private final LongConsumer progress;
  private final List<String> findings = new ArrayList<>();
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

  private StoreCheck(Store store, LongConsumer progress) {
    this.store = store;
    this.rows = new DocumentRows(store.indexes());
    this.vouchers = new KeptVouchers(rows);
    this.moved = new MovedDocuments(store.indexes());
    this.progress = progress;
  }

  /**
   * Checks a store. No replica may be open on the store.
   *
   * @param progress periodically receives the number of blocks read so far
   */
  public static Report run(Store store, LongConsumer progress) {
    StoreCheck check = new StoreCheck(store, progress);
    check.step("reading all blocks", () -> check.store.blocks().forEach(check::checkRecord));
    check.step("reading all heads", () -> check.store.heads().forEach(check::checkSafely));
    check.step("reading all documents' rows", check::checkOrphans);
    check.step("reading all attachments", check::checkChunks);
    return new Report(
        check.blocks, check.signatures, check.documents, check.findingCount, check.findings);
  }

  /**
   * Runs one part of the check. A read failure is recorded as a finding, so that the next part can
   * still run.
   */
  private void step(String what, Runnable part) {
    try {
      part.run();
    } catch (StoreException e) {
      found(what + " was aborted: " + e.getMessage());
    }
  }

  private void checkSafely(DocumentId document, Frontier heads) {
    step("checking document " + document, () -> checkDocument(document, heads));
  }

  /** Finds rows of documents that have no heads. The blocks of such a document are unreachable. */
  private void checkOrphans() {
    rows.forEachEntry(
        (document, entry) -> {
          boolean holdsBlocks = entry.blockCount() > 0 || !rows.allBlocks(document).isEmpty();
          if (holdsBlocks && store.heads().heads(document).heads().isEmpty()) {
            found("document " + document + " is recorded and has no heads");
          }
          if (!moved.isListed(document, entry)) {
            found("document " + document + " is not listed in the change log");
          }
        });
    rows.forEachMember(
        (scope, document) -> {
          if (rows.entry(document).filter(entry -> entry.name().scope().equals(scope)).isEmpty()) {
            found(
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
                found("chunk " + name + " of an attachment is corrupt");
              }
              return true;
            });
  }

  private void checkName(DocumentId document) {
    Optional<DocumentName> name = rows.entry(document).map(DocumentRows.Entry::name);
    if (name.isEmpty()) {
      found("document " + document + " has heads and no record");
    } else if (!name.get().documentId().equals(document)) {
      found("document " + document + " is recorded under the name of " + name.get().documentId());
    } else if (!rows.isMember(name.get().scope(), document)) {
      found("document " + document + " is not listed in its scope " + name.get().scope());
    }
  }

  private void found(String finding) {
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
    decoded.refusal().ifPresent(why -> found("block " + stored.cid() + ": " + why));
    decoded.value().ifPresent(block -> checkBlock(stored, block));
  }

  private void checkBlock(StoredBlock stored, Block block) {
    if (!block.cid().equals(stored.cid())) {
      found("block " + stored.cid() + " hashes to " + block.cid());
      return;
    }
    boolean isListed =
        rows.isLoose(block.document(), block.tip())
            || rows.packs().of(block.document()).has(block.cid());
    if (isListed == vouchers.contains(block.cid())) {
      found("block " + block.cid() + " is in no index");
    }
    checkSignature(new SignedBlock(block, stored.signature()));
  }

  private void checkSignature(SignedBlock signed) {
    if (signed.signature().isPresent()) {
      signatures++;
      if (!signed.isVerified()) {
        found("block " + signed.block().cid() + " has a wrong signature");
      }
    }
  }

  /**
   * Checks the packed blocks. Their hashes need no check, because the hashes were computed from the
   * blocks' bytes when the pack was read.
   */
  private void checkPacks(DocumentId document) {
    Packed packed = rows.packs().of(document);
    if (!packed.isWhole()) {
      found("document " + document + " has a pack of blocks that cannot be read");
    }
    packed.forEach(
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
    Map<Cid, SignedBlock> found = new HashMap<>();
    for (Tip entry : rows.allBlocks(document)) {
      read(document, entry.cid(), found);
    }
    Set<Cid> nobodysLink = new TreeSet<>(found.keySet());
    Set<Cid> nobodysBack = new TreeSet<>(found.keySet());
    for (SignedBlock signed : found.values()) {
      checkPlace(signed.block(), found);
      signed.block().links().forEach(nobodysLink::remove);
      signed.block().back().ifPresent(nobodysBack::remove);
    }
    checkSignatures(found);
    checkRows(document, heads, found.size(), nobodysLink, nobodysBack);
  }

  private void read(DocumentId document, Cid cid, Map<Cid, SignedBlock> found) {
    try {
      rows.packs()
          .find(store.blocks(), document, cid)
          .ifPresentOrElse(
              signed -> found.put(cid, signed),
              () -> found("document " + document + " lacks block " + cid));
    } catch (StoreException e) {
      found("document " + document + ": " + e.getMessage());
    }
  }

  private void checkPlace(Block block, Map<Cid, SignedBlock> found) {
    for (Cid link : block.links()) {
      if (!found.containsKey(link)) {
        found("block " + block.cid() + " depends on " + link + ", which is missing");
        return;
      }
    }
    BlockStructure.check(block, link -> Objects.requireNonNull(found.get(link)).block())
        .ifPresent(rejection -> found(rejection.reason()));
  }

  /**
   * Checks that every block is authenticated, either by its own signature or by an authenticated
   * block of the same author whose {@code back} is the block.
   */
  private void checkSignatures(Map<Cid, SignedBlock> found) {
    List<SignedBlock> newestFirst = new ArrayList<>(found.values());
    newestFirst.sort(Comparator.comparing(SignedBlock::block, Block.TOPOLOGICAL).reversed());
    Map<Cid, AuthorId> vouched = new HashMap<>();
    for (SignedBlock signed : newestFirst) {
      Block block = signed.block();
      boolean isCovered =
          signed.signature().isPresent()
              || block.author().equals(vouched.get(block.cid()))
              || !vouchers.search(store.blocks()::get).of(block).isEmpty();
      if (!isCovered) {
        found("block " + block.cid() + " is covered by no signature");
      }
      block.back().ifPresent(back -> vouched.put(back, block.author()));
    }
  }

  private void checkRows(
      DocumentId document, Frontier heads, int count, Set<Cid> nobodysLink, Set<Cid> nobodysBack) {
    if (!new TreeSet<>(heads.heads()).equals(nobodysLink)) {
      found("document " + document + " has heads " + heads.heads() + ", must be " + nobodysLink);
    }
    Set<Cid> tips = new HashSet<>();
    rows.tips(document).forEach(tip -> tips.add(tip.cid()));
    if (!tips.equals(nobodysBack)) {
      found("document " + document + " has tips " + tips + ", must be " + nobodysBack);
    }
    long recorded = rows.entry(document).map(DocumentRows.Entry::blockCount).orElse(0L);
    if (recorded != count) {
      found("document " + document + " records " + recorded + " blocks and has " + count);
    }
  }
}
