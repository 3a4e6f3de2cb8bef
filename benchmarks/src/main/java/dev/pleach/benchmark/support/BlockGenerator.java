package dev.pleach.benchmark.support;

import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Generates the blocks that the edits of one or more authors would produce on one copy of a
 * document.
 */
public final class BlockGenerator {
  private final DocumentName name;
  private final EventGraph<Payload> graph = new EventGraph<>();
  private final Map<Cid, Block> heads = new TreeMap<>();
  private final Map<AuthorId, Block> tips = new HashMap<>();
  private final List<Block> blocks = new ArrayList<>();
  private DocumentState state = DocumentCrdt.MAP.empty();

  public BlockGenerator(DocumentName name, List<Block> base) {
    this.name = name;
    base.forEach(this::merge);
  }

  /** Returns the author with the given number. */
  public static AuthorId author(int author) {
    return AuthorId.of(key(author).publicKey());
  }

  /** Returns the signing key of the author with the given number. */
  public static SigningKey key(int author) {
    byte[] seed = new byte[32];
    seed[0] = (byte) author;
    seed[1] = (byte) (author >> 8);
    return SigningKey.ofSeed(seed);
  }

  private void merge(Block block) {
    int from = graph.size();
    graph.append(block, Payload.of(block));
    state = DocumentCrdt.MAP.advance(state, graph, from);
    block.links().forEach(heads::remove);
    heads.put(block.cid(), block);
    blocks.add(block);
    tips.put(block.author(), block);
  }

  /** Returns all blocks of this copy, in causal order. */
  public List<Block> blocks() {
    return List.copyOf(blocks);
  }

  public DocumentState state() {
    return state;
  }

  /** Applies an edit as one commit and returns its block. */
  public Block commit(AuthorId author, Consumer<DocumentEditor> edit) {
    DocumentEditor editor = DocumentEditor.on(state);
    edit.accept(editor);
    Payload payload = editor.finish();
    Block block =
        Block.append(
            author,
            name.documentId(),
            Optional.ofNullable(tips.get(author)),
            List.copyOf(heads.values()),
            payload.opCount(),
            payload.bytes());
    merge(block);
    return block;
  }
}
