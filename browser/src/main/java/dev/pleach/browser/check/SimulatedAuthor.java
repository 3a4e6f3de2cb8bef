package dev.pleach.browser.check;

import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.docdb.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A simulated author of one document, with all blocks that the author has received. Uses only the
 * core modules.
 */
final class SimulatedAuthor {
  private static final DocumentId DOCUMENT = DocumentId.of(new byte[32]);

  private final SigningKey key;
  private final AuthorId author;
  private final EventGraph<Payload> graph = new EventGraph<>();
  private final Map<Cid, SignedBlock> blocks = new LinkedHashMap<>();
  private final Map<Cid, Block> heads = new LinkedHashMap<>();
  private final DocumentState state = DocumentCrdt.MAP.empty();
  private Optional<Block> last = Optional.empty();

  SimulatedAuthor(int name) {
    byte[] seed = new byte[32];
    seed[31] = (byte) name;
    key = SigningKey.ofSeed(seed);
    author = AuthorId.of(key.publicKey().bytes());
  }

  void edit(Consumer<DocumentEditor> edit) {
    DocumentEditor editor = DocumentEditor.on(state);
    edit.accept(editor);
    Payload payload = editor.finish();
    Block block = Block.append(author, DOCUMENT, last, heads(), payload.opCount(), payload.bytes());
    append(SignedBlock.sign(block, key));
    last = Optional.of(block);
  }

  /**
   * Copies the missing blocks from another author. Each block is decoded from its bytes, and its
   * signature is verified.
   */
  void pull(SimulatedAuthor other) {
    for (SignedBlock signedBlock : List.copyOf(other.blocks.values())) {
      if (!blocks.containsKey(signedBlock.block().cid())) {
        Block block = Block.decode(signedBlock.block().bytes()).orThrow();
        SignedBlock read = new SignedBlock(block, signedBlock.signature());
        if (!read.isVerified()) {
          throw new IllegalStateException("a valid signature failed verification");
        }
        append(read);
      }
    }
  }

  private void append(SignedBlock signed) {
    Block block = signed.block();
    blocks.put(block.cid(), signed);
    block.links().forEach(heads::remove);
    heads.put(block.cid(), block);
    int from = graph.size();
    graph.append(block, Payload.of(block));
    DocumentCrdt.MAP.advance(state, graph, from);
  }

  List<Block> heads() {
    return List.copyOf(heads.values());
  }

  byte[] canonicalBytes() {
    return state.snapshot().canonicalBytes();
  }

  String json() {
    return Json.write(state.snapshot().toValue());
  }
}
