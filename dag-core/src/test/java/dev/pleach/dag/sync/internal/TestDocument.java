package dev.pleach.dag.sync.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockStructure;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.Rejection;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** An in-memory document that also validates and ingests received blocks, as a replica would. */
public final class TestDocument implements DocumentView {
  private final DocumentName name;
  private final DocumentId id;
  private final Map<Cid, SignedBlock> blocks = new HashMap<>();
  private final Map<AuthorId, Map<Long, TreeSet<Cid>>> bySeq = new HashMap<>();
  private final TreeSet<Tip> tips = new TreeSet<>();
  private final TreeSet<Cid> heads = new TreeSet<>();
  private final Map<Cid, SignedBlock> pending = new LinkedHashMap<>();

  /** The number of block reads. */
  int reads;

  public TestDocument(DocumentName name) {
    this.name = name;
    this.id = name.documentId();
  }

  @Override
  public DocumentId id() {
    return id;
  }

  @Override
  public DocumentName name() {
    return name;
  }

  @Override
  public Frontier heads() {
    return new Frontier(List.copyOf(heads));
  }

  @Override
  public List<Tip> tips() {
    return List.copyOf(tips);
  }

  long state8() {
    return heads().stateDigest().prefix64();
  }

  @Override
  public long blockCount() {
    return blocks.size();
  }

  @Override
  public boolean known(Cid cid) {
    return blocks.containsKey(cid);
  }

  @Override
  public List<Cid> at(AuthorId author, long seq) {
    return List.copyOf(bySeq.getOrDefault(author, Map.of()).getOrDefault(seq, new TreeSet<>()));
  }

  @Override
  public Optional<SignedBlock> block(Cid cid) {
    reads++;
    return Optional.ofNullable(blocks.get(cid)).or(() -> Optional.ofNullable(pending.get(cid)));
  }

  @Override
  public List<Cid> vouchers(Cid cid) {
    List<Cid> descendants = new ArrayList<>();
    Optional<SignedBlock> at = Optional.ofNullable(blocks.get(cid));
    while (at.isPresent() && at.get().signature().isEmpty()) {
      Block block = at.get().block();
      if (successorOf(block).isPresent()) {
        return List.of();
      }
      at =
          pending.values().stream()
              .filter(one -> one.block().back().equals(Optional.of(block.cid())))
              .findFirst();
      at.ifPresent(next -> descendants.add(next.block().cid()));
    }
    return Collections.unmodifiableList(descendants);
  }

  public Set<Cid> cids() {
    return blocks.keySet();
  }

  /** Replaces a block with its stub. */
  public void purge(Cid cid) {
    blocks.put(cid, MessageSamples.stubOf(blocks.get(cid)));
  }

  int pendingCount() {
    return pending.size();
  }

  public void add(SignedBlock signed) {
    Block block = signed.block();
    if (!block.links().stream().allMatch(blocks::containsKey)) {
      throw new IllegalStateException("the block depends on a missing block");
    }
    if (blocks.putIfAbsent(block.cid(), signed) != null) {
      return;
    }
    bySeq
        .computeIfAbsent(block.author(), a -> new HashMap<>())
        .computeIfAbsent(block.seq(), s -> new TreeSet<>())
        .add(block.cid());
    block.back().ifPresent(back -> tips.remove(blocks.get(back).block().tip()));
    if (successorOf(block).isEmpty()) {
      tips.add(block.tip());
    }
    block.links().forEach(heads::remove);
    heads.add(block.cid());
  }

  private Optional<Cid> successorOf(Block block) {
    return at(block.author(), block.seq() + 1).stream()
        .filter(cid -> blocks.get(cid).block().back().equals(Optional.of(block.cid())))
        .findFirst();
  }

  /**
   * Ingests a delivery. Blocks that are authenticated and whose dependencies are present are added
   * to the document.
   */
  DeliveryResult ingest(long number, List<SignedBlock> received, List<SignedBlock> added) {
    List<SignedBlock> all = new ArrayList<>(pending.values());
    received.stream()
        .filter(signed -> !known(signed.block().cid()))
        .filter(signed -> !pending.containsKey(signed.block().cid()))
        .forEach(all::add);
    received.stream()
        .filter(signed -> signed.signature().isPresent())
        .filter(signed -> pending.containsKey(signed.block().cid()))
        .forEach(all::add);
    all.sort(Comparator.comparing(SignedBlock::block, Block.TOPOLOGICAL));
    SegmentSignatures.Verdict result = SegmentSignatures.judge(all);
    List<Rejection> rejections = new ArrayList<>();
    result.refused().forEach(bad -> rejections.add(new Rejection.BadSignature(bad.block().cid())));
    result.unproven().forEach(signed -> pending.put(signed.block().cid(), signed));
    int before = blocks.size();
    for (SignedBlock signed : result.authenticated()) {
      Block block = signed.block();
      if (block.links().stream().allMatch(this::known)) {
        Optional<Rejection> rejection = BlockStructure.check(block, cid -> blocks.get(cid).block());
        rejection.ifPresent(rejections::add);
        pending.remove(block.cid());
        if (rejection.isEmpty() && !known(block.cid())) {
          add(signed);
          added.add(signed);
        }
      } else {
        // Only a signature authenticates a pending block, so its signed descendant is also pending.
        pending.merge(block.cid(), signed, (old, now) -> now.signature().isPresent() ? now : old);
      }
    }
    Set<Cid> missing = new LinkedHashSet<>();
    pending.values().forEach(signed -> missing.addAll(signed.block().links()));
    missing.removeIf(cid -> known(cid) || pending.containsKey(cid));
    return new DeliveryResult(
        number,
        blocks.size() - before,
        missing.stream().limit(DeliveryResult.MISSING_MAX).toList(),
        rejections,
        false);
  }
}
