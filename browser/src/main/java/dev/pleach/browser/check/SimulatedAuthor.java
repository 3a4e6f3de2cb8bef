package dev.pleach.browser.check;

import dev.pleach.crdt.Checkpoint;
import dev.pleach.crdt.ContainerType;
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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A simulated author of one document, with all blocks that the author has received. Uses only the
 * core modules.
 */
final class SimulatedAuthor {
  private static final DocumentId DOCUMENT = DocumentId.of(new byte[32]);

  /**
   * The number of blocks after which an author continues from a checkpoint, so that runtimes are
   * compared on checkpoints too.
   */
  private static final int CHECKPOINT_INTERVAL = 23;

  private final SigningKey key;
  private final AuthorId author;
  private EventGraph<Payload> graph = new EventGraph<>();
  private final Map<Cid, SignedBlock> blocks = new LinkedHashMap<>();
  private final Map<Cid, Block> heads = new LinkedHashMap<>();
  private final Storage storage = new Storage();
  private DocumentState state = DocumentCrdt.MAP.empty();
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
    if (graph.size() % CHECKPOINT_INTERVAL == 0) {
      Checkpoint restored =
          Checkpoint.read(ContainerType.MAP, new Checkpoint(graph, state).write(storage), storage);
      graph = restored.events();
      state = restored.state();
    }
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

  private final class Storage implements Checkpoint.Storage {
    private final List<byte[]> pages = new ArrayList<>();

    @Override
    public int pageLength() {
      return 8;
    }

    @Override
    public long writePage(byte[] page) {
      pages.add(page);
      return pages.size() - 1L;
    }

    @Override
    public byte[] readPage(long id) {
      return pages.get((int) id);
    }

    @Override
    public Cid cidOf(int event) {
      return new ArrayList<>(blocks.keySet()).get(event);
    }

    @Override
    public int eventOf(Cid block) {
      return new ArrayList<>(blocks.keySet()).indexOf(block);
    }

    @Override
    public Payload payloadOf(Cid block) {
      return Payload.of(Objects.requireNonNull(blocks.get(block)).block());
    }
  }
}
