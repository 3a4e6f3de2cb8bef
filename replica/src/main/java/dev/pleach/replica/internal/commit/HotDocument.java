package dev.pleach.replica.internal.commit;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DataType;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Block;
import dev.pleach.port.Entropy;
import dev.pleach.port.WallClock;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.internal.access.ScopeAccess;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Contains the merged state of one document in memory, and creates the blocks of local edits to the
 * document. Tracks the heads that become the parents of the next local block. Must be used only on
 * the engine thread.
 */
public final class HotDocument {
  /** Rough estimates of the memory per document, per block and per payload byte, in bytes. */
  private static final int DOCUMENT_WEIGHT = 5_120;

  private static final int BLOCK_WEIGHT = 1_024;
  private static final int PAYLOAD_BYTE_WEIGHT = 4;

  private static final int NONCE_BYTES = 8;
  private static final long SECONDS_MAX = (1L << Integer.SIZE) - 1;

  private static final DocumentSnapshot NOTHING = DocumentCrdt.MAP.empty().snapshot();

  private final DocumentId id;
  private final DocumentName name;
  private final Supplier<AuthorId> author;
  private final Entropy entropy;
  private final Merged<?, ?, ?> merged;
  private final ScopeAccess access;
  private final WallClock clock;

  /**
   * The heads of the visible blocks, which become the parents of the next local block. No local
   * user has seen a hidden block, so a local edit must not overwrite the block in case it becomes
   * visible again.
   */
  private final Map<Cid, Block> heads = new TreeMap<>();

  /** The hidden blocks, retained so that the ancestors of their descendants can be traversed. */
  private final Map<Cid, Block> unshown = new HashMap<>();

  /** The state that subscribers last received, which excludes edits that are not durable yet. */
  private DocumentSnapshot told;

  private long weight = DOCUMENT_WEIGHT;
  private LongConsumer growth = more -> {};
  private Optional<Block> ownNewest = Optional.empty();

  /**
   * True once this instance has created a block with a nonce. That block and all its descendants
   * are unique.
   */
  private boolean isUnlike;

  HotDocument(
      DocumentName name,
      Supplier<AuthorId> author,
      Entropy entropy,
      Merged<?, ?, ?> merged,
      ScopeAccess access,
      WallClock clock) {
    this.id = name.documentId();
    this.name = name;
    this.access = access;
    this.clock = clock;
    this.author = author;
    this.entropy = entropy;
    this.merged = merged;
    this.told = snapshot();
  }

  /**
   * Returns a working copy of a container document. Blocks created in the copy are unencrypted, and
   * are never stored or sent.
   */
  HotDocument copy() {
    Merged<?, ?, ?> same = merged.as(containers()).copy(DocumentState::copy);
    HotDocument copy = new HotDocument(name, author, entropy, same, ScopeAccess.PUBLIC, clock);
    copy.heads.putAll(heads);
    copy.unshown.putAll(unshown);
    copy.ownNewest = ownNewest;
    return copy;
  }

  DocumentId id() {
    return id;
  }

  DocumentName name() {
    return name;
  }

  /** Returns the estimated memory use in bytes, for limiting the size of the cache. */
  long weight() {
    return weight;
  }

  /** Sets the listener that receives each increase of the weight, in bytes. */
  void onGrowth(LongConsumer listener) {
    growth = listener;
  }

  /** Returns true if the document has no block yet. */
  boolean isBlank() {
    return heads.isEmpty() && unshown.isEmpty();
  }

  boolean isOf(DataType<?, ?, ?> type) {
    return merged.isOf(type);
  }

  /** Returns the document's value as its data type presents it. */
  public <V> V view(DataType<?, V, ?> type) {
    return merged.as(type).view();
  }

  /**
   * Returns the state of a container document, or an empty state if the document has another data
   * type.
   */
  public DocumentSnapshot snapshot() {
    return ContainerType.of(name.rootType()).map(root -> view(DataType.of(root))).orElse(NOTHING);
  }

  /**
   * Merges durable blocks, given in causal order, and updates the published state. The blocks of a
   * local edit were already merged when they were created.
   */
  void settle(List<Block> blocks) {
    merge(blocks);
    told = snapshot();
  }

  /** Returns the state that subscribers last received. */
  DocumentSnapshot told() {
    return told;
  }

  /** Merges blocks, given in causal order. Blocks that are already merged are skipped. */
  void merge(List<Block> blocks) {
    Set<Cid> hidden = access.excludedBlocks(blocks);
    for (Block block : blocks) {
      if (!merged.contains(block)) {
        boolean isShown = !hidden.contains(block.cid());
        merged.append(access.decrypt(block), isShown);
        appended(block, isShown);
      }
    }
    merged.advance();
  }

  private void appended(Block block, boolean isShown) {
    long more = BLOCK_WEIGHT + (long) PAYLOAD_BYTE_WEIGHT * block.payload().length;
    weight += more;
    growth.accept(more);
    if (isShown) {
      coverLinksOf(block);
      heads.put(block.cid(), block);
    } else {
      unshown.put(block.cid(), block);
    }
    boolean isNewest =
        block.author().equals(author.get())
            && ownNewest.map(newest -> newest.seq() < block.seq()).orElse(true);
    if (isNewest) {
      ownNewest = Optional.of(block);
    }
  }

  private void coverLinksOf(Block block) {
    Deque<Block> open = new ArrayDeque<>(List.of(block));
    while (!open.isEmpty()) {
      for (Cid link : open.pop().links()) {
        heads.remove(link);
        Optional.ofNullable(unshown.remove(link)).ifPresent(open::push);
      }
    }
  }

  /**
   * Creates and merges the blocks of one edit.
   *
   * @return the blocks in order; empty if the edit created no op
   */
  List<Block> edit(DocumentEdit.Edit edit) {
    return edit(edit, Optional.empty());
  }

  private DataType<DocumentState, DocumentSnapshot, Payload> containers() {
    ContainerType root =
        ContainerType.of(name.rootType())
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "unknown root type "
                            + name.rootType()
                            + "; use Replica.onDocument to edit a document of a custom data type"));
    return DataType.of(root);
  }

  /**
   * Creates and merges the blocks of one edit. The first block contains the {@link
   * TransactionMark}, if one is given.
   */
  List<Block> edit(DocumentEdit.Edit edit, Optional<byte[]> mark) {
    var type = containers();
    DocumentState state = merged.as(type).state();
    List<Block> made = new ArrayList<>();
    Consumer<DocumentEditor> end =
        full -> append(type, finish(full, made.isEmpty() ? mark : Optional.empty()), made);
    DocumentEditor editor = DocumentEditor.on(state, end);
    long seconds = Math.floorDiv(clock.millis(), 1_000);
    edit.apply(editor.writtenAt(Math.max(0, Math.min(seconds, SECONDS_MAX))), state.snapshot());
    if (!editor.isEmpty()) {
      end.accept(editor);
    }
    if (edit instanceof DocumentEdit.EditWithHook hook) {
      runHook(hook, merged.as(type).state());
    }
    return made;
  }

  private static void runHook(DocumentEdit.EditWithHook hook, DocumentState state) {
    Consumer<DocumentEditor> refuse =
        written -> {
          throw new IllegalStateException("the hook of an edit must not write");
        };
    DocumentEditor editor = DocumentEditor.on(state, refuse);
    hook.afterApply(editor, state.snapshot());
    if (!editor.isEmpty()) {
      refuse.accept(editor);
    }
  }

  /**
   * Builds the payload, with a nonce if the block must be made unique. This device may have lost
   * blocks that peers still have, because its data was restored or an in-memory store was
   * restarted. Repeating an edit must then produce a different block, or two increments of a
   * counter would count only once. Inserting the same document again may produce the same block.
   */
  private Payload finish(DocumentEditor editor, Optional<byte[]> mark) {
    if (mark.isPresent()) {
      return editor.finishWithNote(mark.orElseThrow()); // The marker contains a nonce.
    }
    if (isUnlike || heads.isEmpty()) {
      return editor.finish();
    }
    byte[] nonce = new byte[NONCE_BYTES];
    entropy.fill(nonce);
    Payload payload = editor.finish(nonce);
    isUnlike = payload.opCount() > editor.opCount();
    return payload;
  }

  /** Creates and merges the blocks of an op that is computed from the document's value. */
  <S, V, O> List<Block> edit(DataType<S, V, O> type, Function<V, O> edit) {
    List<Block> made = new ArrayList<>();
    append(type, edit.apply(view(type)), made);
    return made;
  }

  /**
   * Creates and merges the block of an op. If there are more heads than one block can link to,
   * blocks without ops join the heads first, because the positions in an op refer to the version of
   * the block's parents.
   */
  private <S, V, O> void append(DataType<S, V, O> type, O op, List<Block> made) {
    Merged<S, V, O> document = merged.as(type);
    ownNewest = ownNewest.filter(newest -> newest.author().equals(author.get()));
    joinSurplusHeads(made);
    List<Block> parents = List.copyOf(heads.values());
    Block clear = type.append(author.get(), id, ownNewest, parents, op);
    Block block = access.encrypt(clear);
    document.append(block, type.readBack(clear, op));
    appended(block, true);
    document.advance();
    made.add(block);
  }

  private void joinSurplusHeads(List<Block> made) {
    while (heads.size() > Block.LINKS_MAX && foreignHeads().size() > Block.LINKS_MAX) {
      List<Block> some = foreignHeads().subList(0, Block.LINKS_MAX);
      Block join = Block.append(author.get(), id, ownNewest, some, 0, new byte[0]);
      made.add(taken(access.encrypt(join)));
    }
  }

  private Block taken(Block made) {
    merge(List.of(made));
    return made;
  }

  /**
   * Creates the block of a member log entry. The member log interprets the entry separately.
   *
   * @param upon the parents of the block: the heads according to the member log
   */
  public Block write(byte[] payload, List<Cid> upon) {
    ownNewest = ownNewest.filter(newest -> newest.author().equals(author.get()));
    List<Block> parents =
        heads.values().stream().filter(head -> upon.contains(head.cid())).toList();
    return taken(
        Block.append(author.get(), id, ownNewest, parents, Block.TYPE_MEMBERS, 1, payload));
  }

  /** Creates the blocks that record an erasure in this document, which must be an erasure list. */
  public List<Block> erase(byte[] payload) {
    List<Block> made = new ArrayList<>();
    ownNewest = ownNewest.filter(newest -> newest.author().equals(author.get()));
    joinSurplusHeads(made);
    List<Block> parents = List.copyOf(heads.values());
    Block block =
        Block.append(author.get(), id, ownNewest, parents, Block.TYPE_ERASURE, 1, payload);
    made.add(taken(access.authorizeErasure(block)));
    return made;
  }

  private List<Block> foreignHeads() {
    return heads.values().stream()
        .filter(head -> !ownNewest.map(head::equals).orElse(false))
        .toList();
  }
}
