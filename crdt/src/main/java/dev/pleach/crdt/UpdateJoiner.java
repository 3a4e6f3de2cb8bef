package dev.pleach.crdt;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.history.internal.DocumentUpdates;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Joins many updates into one update with few signatures.
 *
 * <p>A signature also authenticates the earlier blocks of its chain, so a graph retains about one
 * signature for 512 blocks. The other signatures are dropped without verification. An update with
 * missing ancestors is not joined: the graph could not pass on blocks whose only signature is in a
 * pending update.
 */
final class UpdateJoiner {
  /**
   * The verified content of a list of updates.
   *
   * @param joined the new blocks whose ancestors are all present
   * @param waiting the updates that lack ancestors, by a block that they wait for
   * @param authors the authors of the new blocks in both parts
   */
  record Batch(
      DocumentUpdates joined, Map<Cid, Set<DocumentUpdates>> waiting, Set<AuthorId> authors) {}

  private final BlockGraph graph;

  /** The new blocks whose ancestors are all present, in causal order. */
  private final Map<Cid, SignedBlock> blocks = new LinkedHashMap<>();

  private final SignatureProofs proofs = new SignatureProofs();
  private final Map<Cid, Set<DocumentUpdates>> waiting = new HashMap<>();

  private UpdateJoiner(BlockGraph graph) {
    this.graph = graph;
  }

  /**
   * Decodes, joins and verifies untrusted updates in any order, without changing the graph.
   *
   * @throws IllegalArgumentException if an update is invalid
   */
  static Batch join(List<byte[]> updates, BlockGraph graph) {
    UpdateJoiner joiner = new UpdateJoiner(graph);
    updates.forEach(bytes -> joiner.add(UpdateValidator.decode(bytes, graph.name())));
    DocumentUpdates joined = joiner.toUpdates();
    List<DocumentUpdates> parts = new ArrayList<>(List.of(joined));
    joiner.waiting.values().forEach(parts::addAll);
    Set<AuthorId> authors = new HashSet<>();
    for (DocumentUpdates part : parts) {
      UpdateValidator.verify(part);
      authors.addAll(UpdateValidator.checkAuthors(part, graph, _ -> true));
    }
    return new Batch(joined, joiner.waiting, authors);
  }

  private void add(DocumentUpdates update) {
    Deque<DocumentUpdates> queue = new ArrayDeque<>(List.of(update));
    while (!queue.isEmpty()) {
      DocumentUpdates next = queue.remove();
      UpdateValidator.Result result = UpdateValidator.checkLinks(next.blocks(), this::find);
      result.throwIfRejected();
      if (result.missing().isPresent()) {
        waiting.computeIfAbsent(result.missing().get(), _ -> new LinkedHashSet<>()).add(next);
      } else {
        addBlocks(next, queue);
      }
    }
  }

  private Optional<Block> find(Cid cid) {
    SignedBlock joined = blocks.get(cid);
    return joined == null ? graph.find(cid) : Optional.of(joined.block());
  }

  private void addBlocks(DocumentUpdates update, Deque<DocumentUpdates> queue) {
    for (SignedBlock signed : update.blocks()) {
      if (!graph.contains(signed.block())) {
        blocks.putIfAbsent(signed.block().cid(), signed);
        Optional.ofNullable(waiting.remove(signed.block().cid())).ifPresent(queue::addAll);
      }
    }
    update.proofs().stream().filter(proof -> !graph.contains(proof.block())).forEach(proofs::add);
  }

  /** Returns the blocks with only the signatures that a graph retains. */
  private DocumentUpdates toUpdates() {
    List<Block> joined = new ArrayList<>(blocks.size());
    BlockSignatures retained = new BlockSignatures();
    Map<Cid, Integer> chainsByEnd = new HashMap<>();
    for (SignedBlock signed : blocks.values()) {
      Block block = signed.block();
      int chainCount = chainsByEnd.size();
      int chain = block.back().map(chainsByEnd::remove).orElse(chainCount);
      chainsByEnd.put(block.cid(), chain);
      retained.addBlock(chain, joined.size(), block);
      Optional<Signature> signature = proofs.take(signed).signature();
      signature.ifPresent(present -> retained.addSignature(chain, present));
      joined.add(block);
    }
    return new DocumentUpdates(
        graph.name(),
        IntStream.range(0, joined.size())
            .mapToObj(index -> new SignedBlock(joined.get(index), retained.of(index)))
            .toList(),
        proofs.all());
  }
}
