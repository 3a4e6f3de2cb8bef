package dev.pleach.testkit.arbitraries;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Generates documents of a given size for benchmarks and size tests. Each shape defines what the
 * authors write and how often the authors sync with each other.
 *
 * <p>{@code MAP} documents have up to 200 keys at the root, and each block writes one to four of
 * the keys. {@code TEXT} documents have a text at {@code body}, and each block inserts or deletes
 * one to four characters at a random position.
 */
public enum DocumentShape {
  /** A map with a linear history: each block depends on all earlier blocks. */
  MAP_IN_TURN(false, SyncFrequency.ALWAYS),
  /**
   * A map with one concurrent branch for each author. All branches start from the same first block.
   */
  MAP_APART(false, SyncFrequency.NEVER),
  /**
   * A map with branches and merges: before one block in four, the author pulls the blocks of
   * another author.
   */
  MAP_WOVEN(false, SyncFrequency.SOMETIMES),
  /** A text with a linear history: each block depends on all earlier blocks. */
  TEXT_IN_TURN(true, SyncFrequency.ALWAYS),
  /**
   * A text with one concurrent branch for each author. All branches start from the same first
   * block.
   */
  TEXT_APART(true, SyncFrequency.NEVER),
  /**
   * A text with branches and merges: before one block in four, the author pulls the blocks of
   * another author.
   */
  TEXT_WOVEN(true, SyncFrequency.SOMETIMES);

  /** The maximum number of authors of one document. */
  public static final int AUTHORS_MAX = 100;

  private static final Path BODY = Path.of("body");
  private static final int KEYS = 200;
  private static final int OPS_MAX = 4;

  private enum SyncFrequency {
    ALWAYS,
    SOMETIMES,
    NEVER
  }

  private final boolean isText;
  private final SyncFrequency syncFrequency;

  DocumentShape(boolean isText, SyncFrequency syncFrequency) {
    this.isText = isText;
    this.syncFrequency = syncFrequency;
  }

  /**
   * Generates a document of type {@link DocumentCrdt#MAP}. Equal arguments give equal blocks. The
   * authors write in round-robin order, starting with {@link History#author} 0.
   *
   * @param blocks the number of blocks, at least 1
   * @param authors the number of authors, 1 to {@value #AUTHORS_MAX}
   * @param seed the seed of the random edits
   */
  public History<Payload> history(int blocks, int authors, long seed) {
    if (blocks < 1 || authors < 1 || authors > AUTHORS_MAX) {
      throw new IllegalArgumentException(
          "%d blocks of %d authors: at least 1 block and 1 to %d authors are needed"
              .formatted(blocks, authors, AUTHORS_MAX));
    }
    Random random = new Random(seed);
    History<Payload> history = new History<>();
    List<DocumentReplica> replicas = new ArrayList<>();
    for (int author = 0; author < authors; author++) {
      replicas.add(
          syncFrequency == SyncFrequency.ALWAYS && author > 0
              ? replicas.get(0)
              : new DocumentReplica(history));
    }
    DocumentReplica first = replicas.get(0);
    first.write(0, this::initialize);
    replicas.forEach(replica -> replica.pull(first));
    for (int number = 1; number < blocks; number++) {
      int author = number % authors;
      DocumentReplica replica = replicas.get(author);
      if (syncFrequency == SyncFrequency.SOMETIMES && random.nextInt(4) == 0) {
        replica.pull(replicas.get(random.nextInt(authors)));
      }
      replica.write(author, editor -> edit(editor, replica.state, random));
    }
    return history;
  }

  private void initialize(DocumentEditor editor) {
    if (isText) {
      editor.make(BODY, ContainerType.TEXT);
    } else {
      editor.set(Path.of("key 0"), Value.of("begun"));
    }
  }

  private void edit(DocumentEditor editor, DocumentState state, Random random) {
    int ops = 1 + random.nextInt(OPS_MAX);
    if (!isText) {
      for (int i = 0; i < ops; i++) {
        editor.set(Path.of("key " + random.nextInt(KEYS)), Value.of("value " + random.nextInt()));
      }
      return;
    }
    int length = state.snapshot().text(BODY).map(String::length).orElse(0);
    if (length >= ops && random.nextInt(5) == 0) {
      editor.deleteText(BODY, random.nextInt(length - ops + 1), ops);
    } else {
      editor.insertText(BODY, random.nextInt(length + 1), "hedge".substring(0, ops));
    }
  }

  /** A replica of the document, shared by all authors who see the same blocks. */
  private static final class DocumentReplica {
    private final History<Payload> history;
    private final EventGraph<Payload> graph = new EventGraph<>();
    private final List<Block> blocks = new ArrayList<>();
    private final Map<Cid, Block> heads = new LinkedHashMap<>();
    private final Map<Integer, Block> latestByAuthor = new HashMap<>();
    private final Map<DocumentReplica, Integer> pulled = new HashMap<>();
    private DocumentState state = DocumentCrdt.MAP.empty();

    DocumentReplica(History<Payload> history) {
      this.history = history;
    }

    void write(int author, Consumer<DocumentEditor> edit) {
      DocumentEditor editor = DocumentEditor.on(state);
      edit.accept(editor);
      Payload payload = editor.finish();
      Block block =
          history.write(
              author,
              Optional.ofNullable(latestByAuthor.get(author)),
              List.copyOf(heads.values()),
              payload,
              payload.opCount(),
              payload.bytes());
      latestByAuthor.put(author, block);
      add(List.of(block));
    }

    void pull(DocumentReplica other) {
      int known = pulled.getOrDefault(other, 0);
      pulled.put(other, other.blocks.size());
      add(List.copyOf(other.blocks.subList(known, other.blocks.size())));
    }

    private void add(List<Block> newBlocks) {
      int from = graph.size();
      for (Block block : newBlocks) {
        if (graph.find(block.cid()).isEmpty()) {
          graph.append(block, history.op(block));
          blocks.add(block);
          block.links().forEach(heads::remove);
          heads.put(block.cid(), block);
        }
      }
      state = DocumentCrdt.MAP.advance(state, graph, from);
    }
  }
}
