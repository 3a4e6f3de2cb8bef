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
 * The blocks of one request. Where there are many, they are signed beside the lane while the next
 * are made. For the engine's lane alone.
 */
final class MadeBlocks {
  /** So many signatures take some milliseconds, and handing them to a thread some microseconds. */
  private static final int SIGNED_AT_A_TIME = 32;

  private final Scheduler lane;
  private final SigningKey key;
  private final List<DocumentName> names = new ArrayList<>();
  private final Map<DocumentName, List<Block>> byDocument = new HashMap<>();
  private final Map<DocumentName, DocumentSnapshot> states = new HashMap<>();
  private final List<Supplier<List<SignedBlock>>> signing = new ArrayList<>();
  private final List<Block> unsigned = new ArrayList<>();
  private List<SignedBlock> signed = List.of();

  MadeBlocks(Scheduler lane, SigningKey key) {
    this.lane = lane;
    this.key = key;
  }

  void add(DocumentName name, Block block) {
    names.add(name);
    states.remove(name);
    byDocument.computeIfAbsent(name, any -> new ArrayList<>(1)).add(block);
    unsigned.add(block);
    if (unsigned.size() == SIGNED_AT_A_TIME) {
      List<Block> some = List.copyOf(unsigned);
      signing.add(lane.beside(() -> sign(some)));
      unsigned.clear();
    }
  }

  private List<SignedBlock> sign(List<Block> blocks) {
    List<SignedBlock> all = new ArrayList<>(blocks.size());
    blocks.forEach(block -> all.add(SignedBlock.sign(block, key)));
    return all;
  }

  /** Keeps what a new document shows with its blocks so far; the document has left memory. */
  void leave(DocumentName name, DocumentSnapshot state) {
    states.put(name, state);
  }

  List<Block> of(DocumentName name) {
    return byDocument.getOrDefault(name, List.of());
  }

  /** Signs what is left, from the end, since the other thread comes from the beginning. */
  MadeBlocks signAll() {
    List<List<SignedBlock>> parts = new ArrayList<>(List.of(sign(unsigned)));
    for (int i = signing.size() - 1; i >= 0; i--) {
      parts.add(signing.get(i).get());
    }
    Collections.reverse(parts);
    signed = new ArrayList<>(names.size());
    parts.forEach(signed::addAll);
    return this;
  }

  /** Adds them to a unit, after {@link #signAll}. */
  void addTo(WriteUnit unit) {
    for (int i = 0; i < names.size(); i++) {
      unit.add(names.get(i), signed.get(i));
      DocumentSnapshot state = states.get(names.get(i));
      if (state != null) {
        Objects.requireNonNull(unit.drafts().get(signed.get(i).block().document())).state(state);
      }
    }
  }
}
