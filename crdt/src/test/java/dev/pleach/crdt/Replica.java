package dev.pleach.crdt;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A minimal in-memory replica for tests, which consists of one author and all blocks that the
 * author has received.
 */
final class Replica {
  static final DocumentId DOCUMENT = DocumentId.of(new byte[32]);

  final AuthorId author;
  final DocumentCrdt crdt;
  final EventGraph<Payload> graph = new EventGraph<>();
  final Map<Cid, Block> blocks = new LinkedHashMap<>();
  private final DocumentState state;

  /**
   * For each listed author, the sequence number from which this replica skips the author's blocks.
   */
  final Map<AuthorId, Integer> skipped = new HashMap<>();

  /** The time of the replica's clock in seconds, or 0 if the replica writes no timestamps. */
  long clock;

  /** False for a replica that writes like an earlier release. */
  boolean usesCurrentRules;

  private Optional<Block> tip = Optional.empty();

  public Replica(int name, ContainerType rootType) {
    byte[] key = new byte[32];
    key[31] = (byte) name;
    author = AuthorId.of(key);
    crdt = new DocumentCrdt(rootType);
    state = crdt.empty();
  }

  static Replica map(int name) {
    return new Replica(name, ContainerType.MAP);
  }

  Block edit(Consumer<DocumentEditor> edit) {
    DocumentEditor editor = DocumentEditor.on(state).writtenAt(clock);
    edit.accept(usesCurrentRules ? editor.useCurrentRules() : editor);
    return commit(editor.finish());
  }

  /** Performs an edit that may span several blocks, and returns the number of blocks. */
  int editInBlocks(Consumer<DocumentEditor> edit) {
    int before = blocks.size();
    DocumentEditor editor = DocumentEditor.on(state, full -> commit(full.finish()));
    edit.accept((usesCurrentRules ? editor.useCurrentRules() : editor).writtenAt(clock));
    if (!editor.isEmpty()) {
      commit(editor.finish());
    }
    return blocks.size() - before;
  }

  /** Runs a query on an editor without writing anything. */
  <T> T query(Function<DocumentEditor, T> query) {
    return query.apply(DocumentEditor.on(state));
  }

  Block commit(Op... ops) {
    return commit(Payload.of(List.of(ops)));
  }

  Block commit(Payload payload) {
    Block block = Block.append(author, DOCUMENT, tip, heads(), payload.opCount(), payload.bytes());
    receive(block);
    tip = Optional.of(block);
    return block;
  }

  List<Block> heads() {
    Set<Cid> linked = new HashSet<>();
    blocks.values().forEach(block -> linked.addAll(block.links()));
    List<Block> heads = new ArrayList<>(blocks.values());
    heads.removeIf(block -> linked.contains(block.cid()));
    return heads;
  }

  void receive(Block block) {
    if (blocks.putIfAbsent(block.cid(), block) == null) {
      int from = graph.size();
      graph.append(block, Payload.of(block), takesEffect(block));
      crdt.advance(state, graph, from);
    }
  }

  private boolean takesEffect(Block block) {
    return block.seq() < skipped.getOrDefault(block.author(), Integer.MAX_VALUE);
  }

  Replica pull(Replica... others) {
    for (Replica other : others) {
      List.copyOf(other.blocks.values()).forEach(this::receive);
    }
    return this;
  }

  DocumentSnapshot snapshot() {
    return state.snapshot();
  }

  Value value() {
    return state.snapshot().toValue();
  }

  Value get(String path) {
    return state.snapshot().get(Path.parse(path)).orElseThrow();
  }

  /** Returns the state that results if all blocks of the given replicas are skipped. */
  DocumentSnapshot without(Replica... skipped) {
    Set<AuthorId> authors = new HashSet<>();
    List.of(skipped).forEach(replica -> authors.add(replica.author));
    EventGraph<Payload> filtered = new EventGraph<>();
    blocks
        .values()
        .forEach(
            block -> filtered.append(block, Payload.of(block), !authors.contains(block.author())));
    return crdt.replay(filtered).snapshot();
  }

  /** Returns the state of a new replica that merges all blocks in one batch. */
  DocumentSnapshot replayed() {
    return crdt.replay(graph).snapshot();
  }
}
