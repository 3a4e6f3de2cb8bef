package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Scheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Collects and signs the blocks of one request. If there are many blocks, a worker thread signs
 * them while the next blocks are being created. Must be used only on the engine thread.
 */
final class BlockSigner {
  /**
   * The size of a group of blocks for the worker thread. Signing a group takes milliseconds, and
   * handing it over takes microseconds.
   */
  private static final int GROUP_SIZE = 32;

  private final Scheduler scheduler;
  private final SigningKey key;
  private final Map<AuthorId, SigningKey> singleUseKeys = new HashMap<>();
  private final List<DocumentName> names = new ArrayList<>();
  private final List<Block> readable = new ArrayList<>();
  private final Map<DocumentName, List<Block>> byDocument = new HashMap<>();
  private final List<Supplier<List<SignedBlock>>> signing = new ArrayList<>();
  private final List<Block> unsigned = new ArrayList<>();

  /** The signed groups from the end of {@link #signing}, in order. */
  private final Deque<List<SignedBlock>> signed = new ArrayDeque<>();

  BlockSigner(Scheduler scheduler, SigningKey key) {
    this.scheduler = scheduler;
    this.key = key;
  }

  /** Signs the blocks of another author with its key. Must be called before the first block. */
  void addKey(SigningKey singleUse) {
    singleUseKeys.put(AuthorId.of(singleUse.publicKey()), singleUse);
  }

  /** Adds a block or its decrypted view. */
  void add(DocumentName name, Block created) {
    Block block = Plaintexts.retain(created);
    names.add(name);
    readable.add(block);
    byDocument.computeIfAbsent(name, _ -> new ArrayList<>(1)).add(block);
    unsigned.add(block.stored());
    if (unsigned.size() == GROUP_SIZE) {
      List<Block> group = List.copyOf(unsigned);
      signing.add(scheduler.beside(() -> sign(group)));
      unsigned.clear();
    }
  }

  private List<SignedBlock> sign(List<Block> blocks) {
    List<SignedBlock> all = new ArrayList<>(blocks.size());
    blocks.forEach(
        block -> all.add(SignedBlock.sign(block, singleUseKeys.getOrDefault(block.author(), key))));
    return all;
  }

  /** Visits the last block of each document. */
  void forEachLastBlock(Consumer<Block> visitor) {
    byDocument.values().forEach(blocks -> visitor.accept(blocks.get(blocks.size() - 1)));
  }

  List<Block> blocksOf(DocumentName name) {
    return byDocument.getOrDefault(name, List.of());
  }

  /**
   * Signs the remaining blocks, and returns false if the time is up first. Starts at the end,
   * because the worker thread starts at the beginning. No block may be added afterwards.
   */
  boolean signUntil(BooleanSupplier isTimeUp) {
    if (!unsigned.isEmpty()) {
      signed.addFirst(sign(unsigned));
      unsigned.clear();
    }
    while (!signing.isEmpty()) {
      signed.addFirst(signing.remove(signing.size() - 1).get());
      if (!signing.isEmpty() && isTimeUp.getAsBoolean()) {
        return false;
      }
    }
    return true;
  }

  /** Receives a signed block together with the same block in the form in which it was added. */
  interface Visitor {
    void visit(DocumentName name, SignedBlock signed, Block readable);
  }

  /** Visits the signed blocks in order, after {@link #signUntil} has returned true. */
  void forEachSigned(Visitor visitor) {
    Iterator<Block> views = readable.iterator();
    Iterator<DocumentName> remaining = names.iterator();
    for (List<SignedBlock> group : signed) {
      group.forEach(block -> visitor.visit(remaining.next(), block, views.next()));
    }
  }
}
