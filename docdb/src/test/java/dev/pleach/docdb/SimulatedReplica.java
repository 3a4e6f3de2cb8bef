package dev.pleach.docdb;

import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.docdb.internal.value.TypedValue;
import dev.pleach.docdb.internal.write.CollectionWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * Simulates one device's replica of one document without an engine. Writes use the same changes as
 * the methods of a collection, and blocks are merged one at a time, so tests can run thousands of
 * histories per second.
 */
public final class SimulatedReplica {
  private static final DocumentId DOCUMENT = DocumentId.of(new byte[32]);
  private static final Value ID = Value.of(1L);

  private final AuthorId author;
  private final EventGraph<Payload> graph = new EventGraph<>();
  private final Map<Cid, Block> blocks = new LinkedHashMap<>();
  private final Map<Cid, Block> heads = new LinkedHashMap<>();
  private DocumentState state = DocumentCrdt.MAP.empty();
  private Optional<Block> lastOwnBlock = Optional.empty();

  public SimulatedReplica(int number) {
    byte[] key = new byte[32];
    key[0] = (byte) number;
    author = AuthorId.of(key);
  }

  public List<Block> blocks() {
    return List.copyOf(blocks.values());
  }

  public DocumentSnapshot snapshot() {
    return state.snapshot();
  }

  public Document document() {
    return DocumentIdMapper.materialize(ID, snapshot());
  }

  /**
   * Inserts the given document if no document exists, and otherwise applies the change, as {@link
   * CollectionWriter} does.
   */
  public void write(Document inserted, CollectionWriter.Change change) {
    DocumentEditor editor = DocumentEditor.on(state).treatAsScalar(TypedValue::isTyped);
    if (snapshot().exists()) {
      change.apply(editor, snapshot(), document());
    } else {
      editor.set(Path.of(Document.ID), ID);
      inserted.fields().forEach((field, value) -> editor.set(Path.of(field), value));
    }
    if (!editor.isEmpty()) {
      Payload payload = editor.finish();
      List<Block> parents = List.copyOf(heads.values());
      Block block =
          Block.append(author, DOCUMENT, lastOwnBlock, parents, payload.opCount(), payload.bytes());
      lastOwnBlock = Optional.of(block);
      receive(block);
    }
  }

  /** Merges a block whose parents are already present. */
  void receive(Block block) {
    if (blocks.putIfAbsent(block.cid(), block) == null) {
      int from = graph.size();
      graph.append(block, Payload.of(block));
      state = DocumentCrdt.MAP.advance(state, graph, from);
      block.links().forEach(heads::remove);
      heads.put(block.cid(), block);
    }
  }

  /** Merges the blocks in a random order in which each block follows its parents. */
  public void receiveAll(List<Block> received, Random random) {
    List<Block> pending = new ArrayList<>(received);
    while (!pending.isEmpty()) {
      Block next = pending.get(random.nextInt(pending.size()));
      if (blocks.keySet().containsAll(next.links())) {
        receive(next);
        pending.remove(next);
      }
    }
  }

  /** Returns the state that results from replaying all blocks in one pass. */
  public DocumentSnapshot replay() {
    return DocumentCrdt.MAP.replay(graph).snapshot();
  }
}
