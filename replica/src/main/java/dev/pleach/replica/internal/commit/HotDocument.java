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
import dev.pleach.replica.internal.access.Access;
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
 * A document whose merged state is in memory, with the blocks that the next local one will stand
 * on. For the engine's lane alone.
 */
public final class HotDocument {
  /** Memory that a document, a block and a byte of payload take: rough estimates, in bytes. */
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
  private final Access access;
  private final WallClock clock;

  /**
   * What the next local block stands on: the heads of what is shown. What is not shown nobody here
   * has seen, so it must not count as overwritten, should it be shown again one day.
   */
  private final Map<Cid, Block> heads = new TreeMap<>();

  /** Blocks that are not shown, for those who stand on them. */
  private final Map<Cid, Block> unshown = new HashMap<>();

  /** The state that subscribers know: without the edits that are not durable yet. */
  private DocumentSnapshot told;

  private long weight = DOCUMENT_WEIGHT;
  private LongConsumer growth = more -> {};
  private Optional<Block> ownNewest = Optional.empty();

  /** True once a block was made here that is like no other; then so are all that stand on it. */
  private boolean isUnlike;

  HotDocument(
      DocumentName name,
      Supplier<AuthorId> author,
      Entropy entropy,
      Merged<?, ?, ?> merged,
      Access access,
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

  /** Returns a document of containers to try edits on; its blocks are in clear, and for nobody. */
  HotDocument copy() {
    Merged<?, ?, ?> same = merged.as(containers()).copy(DocumentState::copy);
    HotDocument copy = new HotDocument(name, author, entropy, same, Access.OPEN, clock);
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

  /** Returns about how many bytes of memory this takes: an estimate to bound many by. */
  long weight() {
    return weight;
  }

  /** Tells from now on by how many bytes the weight grows. */
  void onGrowth(LongConsumer listener) {
    growth = listener;
  }

  /** True if it has no block yet. */
  boolean isBlank() {
    return heads.isEmpty() && unshown.isEmpty();
  }

  boolean isOf(DataType<?, ?, ?> type) {
    return merged.isOf(type);
  }

  /** Returns what the document shows by its type. */
  public <V> V view(DataType<?, V, ?> type) {
    return merged.as(type).view();
  }

  /** Returns what it shows as a document of containers: nothing if it is made of something else. */
  public DocumentSnapshot snapshot() {
    return ContainerType.of(name.rootType()).map(root -> view(DataType.of(root))).orElse(NOTHING);
  }

  /**
   * Takes blocks in that are durable, in causal order. Those of an edit are in already: it merged
   * them when it made them.
   */
  void settle(List<Block> blocks) {
    merge(blocks);
    told = snapshot();
  }

  /** Returns the state that subscribers know. */
  DocumentSnapshot told() {
    return told;
  }

  /** Takes blocks in, in causal order; those that are in already do no harm. */
  void merge(List<Block> blocks) {
    Set<Cid> hidden = access.hidden(blocks);
    for (Block block : blocks) {
      if (!merged.contains(block)) {
        boolean isShown = !hidden.contains(block.cid());
        merged.append(access.opened(block), isShown);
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
   * Makes the blocks of one edit and merges them.
   *
   * @return the blocks in order; none if the edit made no op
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
                            + "; a data type of your own is edited through Replica.document"));
    return DataType.of(root);
  }

  /** As above; the first block carries a {@link TransactionMark}, if there is one. */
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
   * What this device has written may be forgotten here and known elsewhere: its data was restored,
   * or a store in memory began anew. The same edit must be another block then, or a sum that was
   * added to twice has it once. The same document inserted again may be the same block.
   */
  private Payload finish(DocumentEditor editor, Optional<byte[]> mark) {
    if (mark.isPresent()) {
      return editor.finishWithNote(mark.orElseThrow()); // it has a nonce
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

  /** Makes the blocks of an op that follows from what the document shows, and merges them. */
  <S, V, O> List<Block> edit(DataType<S, V, O> type, Function<V, O> edit) {
    List<Block> made = new ArrayList<>();
    append(type, edit.apply(view(type)), made);
    return made;
  }

  /**
   * Makes the block of an op and merges it. Heads that do not fit into one block are joined by
   * blocks without ops first, since the positions of ops are read at the version of the block's
   * parents.
   */
  private <S, V, O> void append(DataType<S, V, O> type, O op, List<Block> made) {
    Merged<S, V, O> document = merged.as(type);
    ownNewest = ownNewest.filter(newest -> newest.author().equals(author.get()));
    joinSurplusHeads(made);
    List<Block> parents = List.copyOf(heads.values());
    Block clear = type.append(author.get(), id, ownNewest, parents, op);
    Block block = access.sealed(clear);
    document.append(block, type.readBack(clear, op));
    appended(block, true);
    document.advance();
    made.add(block);
  }

  private void joinSurplusHeads(List<Block> made) {
    while (heads.size() > Block.LINKS_MAX && foreignHeads().size() > Block.LINKS_MAX) {
      List<Block> some = foreignHeads().subList(0, Block.LINKS_MAX);
      Block join = Block.append(author.get(), id, ownNewest, some, 0, new byte[0]);
      made.add(taken(access.sealed(join)));
    }
  }

  private Block taken(Block made) {
    merge(List.of(made));
    return made;
  }

  /**
   * Makes the block of an entry of a member log, which is merged elsewhere.
   *
   * @param upon the heads that it stands on, as the log has them
   */
  public Block write(byte[] payload, List<Cid> upon) {
    ownNewest = ownNewest.filter(newest -> newest.author().equals(author.get()));
    List<Block> parents =
        heads.values().stream().filter(head -> upon.contains(head.cid())).toList();
    return taken(
        Block.append(author.get(), id, ownNewest, parents, Block.TYPE_MEMBERS, 1, payload));
  }

  /** Makes the blocks by which an erasure stands in this list. */
  public List<Block> erase(byte[] payload) {
    List<Block> made = new ArrayList<>();
    ownNewest = ownNewest.filter(newest -> newest.author().equals(author.get()));
    joinSurplusHeads(made);
    List<Block> parents = List.copyOf(heads.values());
    Block block =
        Block.append(author.get(), id, ownNewest, parents, Block.TYPE_ERASURE, 1, payload);
    made.add(taken(access.erasure(block)));
    return made;
  }

  private List<Block> foreignHeads() {
    return heads.values().stream()
        .filter(head -> !ownNewest.map(head::equals).orElse(false))
        .toList();
  }
}
