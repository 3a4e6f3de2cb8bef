package dev.pleach.replica;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/** Generates random histories of several authors, two of whom fork their chains. */
public final class ForkedHistories {
  private static final DocumentId DOC = Histories.NAME.documentId();
  private static final int AUTHORS = 5;

  private ForkedHistories() {}

  /** Generates a history in which some authors occasionally fork their chains. */
  public static List<SignedBlock> generate(Random random, int blocks) {
    List<SignedBlock> all = new ArrayList<>();
    while (all.size() < blocks) {
      int author = 1 + random.nextInt(AUTHORS);
      List<Block> own =
          all.stream().map(SignedBlock::block).filter(b -> hasAuthor(b, author)).toList();
      boolean forks = author <= 2 && random.nextInt(4) == 0;
      int back = forks ? random.nextInt(own.size() + 1) - 1 : own.size() - 1;
      Set<Block> parents = new HashSet<>();
      for (int i = random.nextInt(3); i > 0 && !all.isEmpty(); i--) {
        parents.add(all.get(random.nextInt(all.size())).block());
      }
      Optional<Block> backBlock = back < 0 ? Optional.empty() : Optional.of(own.get(back));
      backBlock.ifPresent(parents::remove);
      byte[] payload = {0, (byte) all.size(), (byte) (all.size() >> 8)};
      Block block =
          Block.append(Histories.author(author), DOC, backBlock, List.copyOf(parents), 0, payload);
      all.add(SignedBlock.sign(block, Histories.key(author)));
    }
    return all;
  }

  private static boolean hasAuthor(Block block, int author) {
    return block.author().equals(Histories.author(author));
  }

  /**
   * Returns the blocks in a random topological order: each block follows the blocks that it links
   * to.
   */
  public static List<SignedBlock> shuffled(Random random, List<SignedBlock> all) {
    List<SignedBlock> remaining = new ArrayList<>(all);
    List<SignedBlock> order = new ArrayList<>();
    Set<Cid> done = new HashSet<>();
    while (!remaining.isEmpty()) {
      List<SignedBlock> ready =
          remaining.stream().filter(signed -> done.containsAll(signed.block().links())).toList();
      SignedBlock next = ready.get(random.nextInt(ready.size()));
      remaining.remove(next);
      order.add(next);
      done.add(next.block().cid());
    }
    return order;
  }

  public static Set<Cid> cids(List<SignedBlock> all) {
    Set<Cid> cids = new TreeSet<>();
    all.forEach(signed -> cids.add(signed.block().cid()));
    return cids;
  }

  /** Splits the blocks into short runs of random length. */
  public static List<List<SignedBlock>> packs(Random random, List<SignedBlock> blocks) {
    List<List<SignedBlock>> packs = new ArrayList<>();
    for (int from = 0; from < blocks.size(); ) {
      int to = Math.min(blocks.size(), from + 1 + random.nextInt(6));
      packs.add(blocks.subList(from, to));
      from = to;
    }
    return packs;
  }

  /** Returns a block and all of its ancestors, in the order that they have in {@code all}. */
  static List<SignedBlock> closure(List<SignedBlock> all, SignedBlock head) {
    Map<Cid, SignedBlock> blocks = new HashMap<>();
    all.forEach(signed -> blocks.put(signed.block().cid(), signed));
    Set<Cid> found = new HashSet<>();
    Deque<Cid> toVisit = new ArrayDeque<>(List.of(head.block().cid()));
    while (!toVisit.isEmpty()) {
      Cid cid = toVisit.pop();
      if (found.add(cid)) {
        toVisit.addAll(Objects.requireNonNull(blocks.get(cid)).block().links());
      }
    }
    return all.stream().filter(signed -> found.contains(signed.block().cid())).toList();
  }
}
