package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.DocumentDeletes;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Turns the edits of a {@link LocalDocument} into blocks, and signs a block only when the signature
 * is needed. Not thread-safe.
 */
final class LocalWriter {
  private static final int SEED_BYTES = 32;
  private static final int NONCE_BYTES = 8;

  private final BlockGraph graph;
  private final Consumer<byte[]> random;
  private final byte[] seed;

  /**
   * Null until the first use, because deriving a key takes longer than opening a small document.
   */
  private @Nullable SigningKey key;

  private @Nullable AuthorId author;

  /**
   * True while another replica with the same key could write the same block, which would count only
   * once.
   */
  private boolean needsNonce;

  /** True once another replica has written with this key. Each block then needs a nonce. */
  private boolean isKeyShared;

  private @Nullable OpenBlock open;

  /**
   * Replaces the placeholder of the last sealed block, which the current edit may still refer to.
   */
  private UnaryOperator<OpRef> resolvePlaceholder = ref -> ref;

  /** The event of the last written block if the block has no signature yet, or -1. */
  private int unsigned = -1;

  /** Creates a writer with a new random key. */
  LocalWriter(BlockGraph graph, Consumer<byte[]> random) {
    this(graph, random, randomBytes(random, SEED_BYTES));
  }

  private LocalWriter(BlockGraph graph, Consumer<byte[]> random, byte[] seed) {
    this.graph = graph;
    this.random = random;
    this.seed = seed;
  }

  private static byte[] randomBytes(Consumer<byte[]> random, int count) {
    byte[] bytes = new byte[count];
    random.accept(bytes);
    return bytes;
  }

  /** Returns a copy with the same key, which can replace this writer after a failed edit. */
  LocalWriter backup() {
    LocalWriter copy = new LocalWriter(signedGraph().copy(), random, seed);
    copy.key = key();
    copy.needsNonce = needsNonce;
    copy.isKeyShared = isKeyShared;
    return copy;
  }

  private SigningKey key() {
    if (key == null) {
      key = SigningKey.ofSeed(seed);
    }
    return key;
  }

  AuthorId author() {
    if (author == null) {
      author = AuthorId.of(key().publicKey());
    }
    return author;
  }

  DocumentState state() {
    return graph.state();
  }

  void setKey(SigningKey authorKey) {
    signedGraph();
    key = authorKey;
    author = AuthorId.of(authorKey.publicKey());
    needsNonce = true;
  }

  /** Must be called when a new block with this writer's key arrives. */
  void markKeyShared() {
    signedGraph();
    isKeyShared = true;
  }

  /** Returns the graph, in which all edits now have their final blocks. */
  BlockGraph sealedGraph() {
    if (open != null) {
      Payload payload = encode(open.toRuns());
      Block block = nextBlock(graph.heads(), payload);
      Optional<Digest> placeholder = Optional.of(open.placeholder.cid().digest());
      resolvePlaceholder =
          ref ->
              ref.block().equals(placeholder) ? OpRef.of(block.cid().digest(), ref.number()) : ref;
      open = null;
      signIfNeededBefore(block);
      unsigned = graph.seal(block, payload);
    }
    return graph;
  }

  /** Returns the graph, in which a signature now authenticates each block. */
  BlockGraph signedGraph() {
    sealedGraph();
    signLast();
    return graph;
  }

  private void signLast() {
    if (unsigned >= 0) {
      graph.addSignature(
          unsigned, SignedBlock.sign(graph.block(unsigned), key()).signature().orElseThrow());
      unsigned = -1;
    }
  }

  private void signIfNeededBefore(Block next) {
    if (unsigned >= 0 && graph.needsSignature(unsigned, next)) {
      signLast();
    }
  }

  /**
   * Merges the ops of an edit.
   *
   * @param mayJoin false if the edit must get a block of its own
   * @throws EditException if the edit is too large for a block
   */
  void write(List<Op> edit, boolean mayJoin) {
    if (open != null && mayJoin) {
      int first = open.opCount();
      List<Op> joined = open.tryAppend(edit);
      if (!joined.isEmpty()) {
        graph.extend(open.placeholder, open.payload(), first, joined);
        return;
      }
    }
    sealedGraph();
    List<Op> ops = Op.mapReferences(edit, resolvePlaceholder);
    if (mayJoin && graph.headCount() <= Block.LINKS_MAX) {
      OpenBlock next = new OpenBlock(nextBlock(graph.heads(), Payload.unencoded(List.of(), 1)));
      if (!next.tryAppend(ops).isEmpty()) {
        open = next;
        graph.open(next.placeholder, next.payload());
        return;
      }
    }
    Payload payload = encode(ops);
    // The positions in the ops refer to all heads, so empty blocks first join the surplus heads.
    while (graph.headCount() > Block.LINKS_MAX) {
      List<Block> heads = graph.heads();
      for (int at = 0;
          at + Block.LINKS_MAX <= heads.size() && graph.headCount() > Block.LINKS_MAX;
          at += Block.LINKS_MAX) {
        append(heads.subList(at, at + Block.LINKS_MAX), Payload.EMPTY);
      }
    }
    append(graph.heads(), payload);
  }

  /** Merges a block of another chain. The end of each chain needs its own signature. */
  void write(DeleteOverride override) {
    signedGraph();
    Block block =
        override.toBlock(
            author(), cid -> graph.find(cid).orElseThrow(), randomBytes(random, NONCE_BYTES));
    Payload payload = Payload.of(block);
    graph.open(block, payload);
    unsigned = graph.seal(block, payload);
    signLast();
  }

  private Payload encode(List<Op> ops) {
    if ((needsNonce || isKeyShared) && !DocumentDeletes.isDelete(ops)) {
      Optional<Payload> unique = Payload.withNoteIfSpace(ops, randomBytes(random, NONCE_BYTES));
      if (unique.isPresent()) {
        needsNonce = false;
        return unique.get();
      }
    }
    try {
      return Payload.of(ops);
    } catch (IllegalArgumentException e) {
      throw new EditException(
          Path.ROOT,
          "the edit is too large: " + e.getMessage() + "; split the edit into several edits");
    }
  }

  private void append(List<Block> parents, Payload payload) {
    Block block = nextBlock(parents, payload);
    signIfNeededBefore(block);
    graph.open(block, payload);
    unsigned = graph.seal(block, payload);
  }

  private Block nextBlock(List<Block> parents, Payload payload) {
    return Block.append(
        author(),
        graph.documentId(),
        graph.lastOf(author()),
        parents,
        payload.opCount(),
        payload.bytes());
  }
}
