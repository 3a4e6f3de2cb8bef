package dev.pleach.replica.internal.commit;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Scheduler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private final List<DocumentName> names = new ArrayList<>();
  private final Map<DocumentName, List<Block>> byDocument = new HashMap<>();
  private final Map<DocumentName, DocumentSnapshot> states = new HashMap<>();
  private final List<Supplier<List<SignedBlock>>> signing = new ArrayList<>();
  private final List<Block> unsigned = new ArrayList<>();
  private List<SignedBlock> signed = List.of();

  BlockSigner(Scheduler scheduler, SigningKey key) {
    this.scheduler = scheduler;
    this.key = key;
  }

  void add(DocumentName name, Block block) {
    names.add(name);
    states.remove(name);
    byDocument.computeIfAbsent(name, any -> new ArrayList<>(1)).add(block);
    unsigned.add(block);
    if (unsigned.size() == GROUP_SIZE) {
      List<Block> group = List.copyOf(unsigned);
      signing.add(scheduler.beside(() -> sign(group)));
      unsigned.clear();
    }
  }

  private List<SignedBlock> sign(List<Block> blocks) {
    List<SignedBlock> all = new ArrayList<>(blocks.size());
    blocks.forEach(block -> all.add(SignedBlock.sign(block, key)));
    return all;
  }

  /**
   * Retains the state of a new document, after its blocks so far, when the document is evicted from
   * the cache.
   */
  void retainState(DocumentName name, DocumentSnapshot state) {
    states.put(name, state);
  }

  List<Block> blocksOf(DocumentName name) {
    return byDocument.getOrDefault(name, List.of());
  }

  /**
   * Signs the remaining blocks. Starts at the end, because the worker thread starts at the
   * beginning.
   */
  BlockSigner signAll() {
    List<List<SignedBlock>> parts = new ArrayList<>(List.of(sign(unsigned)));
    for (int i = signing.size() - 1; i >= 0; i--) {
      parts.add(signing.get(i).get());
    }
    Collections.reverse(parts);
    signed = new ArrayList<>(names.size());
    parts.forEach(signed::addAll);
    return this;
  }

  /** Adds the signed blocks to a write batch. Must be called after {@link #signAll}. */
  void addTo(WriteBatch writeBatch) {
    for (int i = 0; i < names.size(); i++) {
      writeBatch.add(names.get(i), signed.get(i));
      DocumentSnapshot state = states.get(names.get(i));
      if (state != null) {
        Objects.requireNonNull(writeBatch.documentWrites().get(signed.get(i).block().document()))
            .stateAfter(state);
      }
    }
  }
}
