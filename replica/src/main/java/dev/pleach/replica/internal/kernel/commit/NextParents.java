package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.DagCbor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Tracks the blocks that the next local block of a document links to. Must be used only on the
 * engine thread.
 */
final class NextParents {

  /**
   * The heads of the visible blocks. No local user has seen a hidden block, so a local edit must
   * not overwrite the block in case it becomes visible again.
   */
  private final Map<Cid, Block> heads = new TreeMap<>();

  /**
   * The links of the hidden blocks, retained so that the ancestors of their descendants can be
   * traversed.
   */
  private final Map<Cid, List<Cid>> hiddenBlocks = new HashMap<>();

  private Optional<Block> latestOwnBlock = Optional.empty();

  NextParents copy() {
    NextParents copy = new NextParents();
    copy.heads.putAll(heads);
    copy.hiddenBlocks.putAll(hiddenBlocks);
    copy.latestOwnBlock = latestOwnBlock;
    return copy;
  }

  boolean isEmpty() {
    return heads.isEmpty() && hiddenBlocks.isEmpty();
  }

  List<Block> heads() {
    return List.copyOf(heads.values());
  }

  /** Returns the latest block of the local author, whose key may have changed. */
  Optional<Block> backOf(AuthorId author) {
    return latestOwnBlock.filter(newest -> newest.author().equals(author));
  }

  void add(Block block, boolean isVisible, AuthorId localAuthor) {
    if (isVisible) {
      removeAncestorsFromHeads(block);
      heads.put(block.cid(), block);
    } else {
      hiddenBlocks.put(block.cid(), block.links());
    }
    if (block.author().equals(localAuthor)
        && backOf(localAuthor).map(newest -> newest.seq() < block.seq()).orElse(true)) {
      latestOwnBlock = Optional.of(block);
    }
  }

  private void removeAncestorsFromHeads(Block block) {
    Deque<List<Cid>> toVisit = new ArrayDeque<>(List.of(block.links()));
    while (!toVisit.isEmpty()) {
      for (Cid link : toVisit.pop()) {
        heads.remove(link);
        Optional.ofNullable(hiddenBlocks.remove(link)).ifPresent(toVisit::push);
      }
    }
  }

  /** Encodes the blocks as stubs, because a payload may contain a value that is purged later. */
  byte[] encode() {
    List<Value> hidden = new ArrayList<>();
    hiddenBlocks.forEach(
        (cid, links) ->
            hidden.add(
                Value.of(Stream.concat(Stream.of(cid), links.stream()).map(Value::of).toList())));
    return DagCbor.encode(
        Value.of(
            List.of(
                stubsOf(heads.values().stream()),
                stubsOf(latestOwnBlock.stream()),
                Value.of(hidden))));
  }

  private static Value stubsOf(Stream<Block> blocks) {
    return Value.of(blocks.map(block -> Value.of(block.toStub().bytes())).toList());
  }

  static NextParents decode(byte[] bytes) {
    List<Value> parts = itemsOf(DagCbor.decode(bytes, bytes.length).orThrow());
    NextParents parents = new NextParents();
    blocksOf(parts.get(0)).forEach(head -> parents.heads.put(head.cid(), head));
    parents.latestOwnBlock = blocksOf(parts.get(1)).findFirst();
    for (Value hidden : itemsOf(parts.get(2))) {
      List<Cid> cids = itemsOf(hidden).stream().map(link -> ((Value.Link) link).cid()).toList();
      parents.hiddenBlocks.put(cids.get(0), cids.subList(1, cids.size()));
    }
    return parents;
  }

  private static List<Value> itemsOf(Value list) {
    return ((Value.ListValue) list).values();
  }

  private static Stream<Block> blocksOf(Value stubs) {
    return itemsOf(stubs).stream()
        .map(stub -> Block.decode(((Value.ByteString) stub).bytes()).orThrow().resolveStub());
  }
}
