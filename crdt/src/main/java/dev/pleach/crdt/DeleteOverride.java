package dev.pleach.crdt;

import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.DocumentDeletes;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.InternalApi;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Builds the block that restores a deleted document: a write without content at the version before
 * the delete (docs/spec/data.md#restoring-a-deleted-document). An instance is valid until the state
 * of the document advances.
 *
 * @hidden
 */
@InternalApi
public final class DeleteOverride {
  private static final Op MARKER = Notes.toOp("pleachrs", new byte[0]);

  private final Causality causality;
  private final EventGraph<?> events;
  private final int delete;
  private final long time;
  private final DocumentSnapshot deleted;
  private final boolean isRedundant;

  DeleteOverride(
      Causality causality,
      EventGraph<?> events,
      int delete,
      long time,
      DocumentSnapshot deleted,
      boolean isRedundant) {
    this.isRedundant = isRedundant;
    this.deleted = deleted;
    this.causality = causality;
    this.events = events;
    this.delete = delete;
    this.time = time;
  }

  /** Returns true if a decrypted block was built by this class. */
  public static boolean isOverride(Block block) {
    return isOverride(Payload.of(block));
  }

  static boolean isOverride(Payload payload) {
    return payload.ops().contains(MARKER);
  }

  /** Returns true if a state lacks purged values that the document had before the delete. */
  public boolean lacksPurgedValues(DocumentState restored) {
    return restored.lacksPurgedContent()
        && !ThreeWayMerge.isSame(restored.snapshot().root(), deleted.root());
  }

  /**
   * Returns true if a concurrent edit already keeps the document. The block then matters only if
   * that edit is revoked.
   */
  public boolean isRedundant() {
    return isRedundant;
  }

  /** Returns true if a payload deletes its document. */
  public static boolean isDelete(Payload payload) {
    return DocumentDeletes.isDelete(payload.ops());
  }

  /** Returns the CID of the delete. */
  public Cid delete() {
    return events.id(delete);
  }

  /**
   * Returns the unencrypted block. The block continues a chain of the author that ends before the
   * delete, so repeated undos share one additional chain.
   *
   * @param blocks returns the delete or one of its ancestors
   * @param note unique bytes to embed, as by {@link DocumentEditor#finishWithNote}
   */
  public Block toBlock(AuthorId author, Function<Cid, Block> blocks, byte[] note) {
    Optional<Block> back =
        events
            .chainEndsOf(author)
            .filter(end -> events.isAncestor(end, delete))
            .mapToObj(end -> blocks.apply(events.id(end)))
            .max(Comparator.comparingLong(Block::seq));
    // With its back, the delete may have one link too many. A link to a write must remain.
    List<Block> parents =
        IntStream.range(0, events.parentCount(delete))
            .mapToObj(index -> events.parent(delete, index))
            .sorted(Comparator.comparing(causality.deletes()::isEmptyAfter))
            .limit(Block.LINKS_MAX)
            .map(parent -> blocks.apply(events.id(parent)))
            .toList();
    Payload payload = Payload.withNoteIfSpace(ops(), note).orElseGet(() -> Payload.of(ops()));
    return Block.append(
        author,
        blocks.apply(delete()).document(),
        back,
        parents,
        payload.opCount(),
        payload.bytes());
  }

  private List<Op> ops() {
    List<Op> ops = new ArrayList<>();
    if (causality.skips().hasDeclarations()) {
      ops.add(causality.skips().declarationOf(events, delete));
    }
    if (time > 0) {
      ops.add(Op.value(OpKind.TIME, ContainerRef.ROOT, Value.of(time)));
    }
    ops.add(MARKER);
    return ops;
  }
}
