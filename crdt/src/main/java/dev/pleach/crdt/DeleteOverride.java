package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.graph.Causality;
import dev.pleach.crdt.internal.graph.DocumentDeletes;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.InternalApi;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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

  DeleteOverride(
      Causality causality, EventGraph<?> events, int delete, long time, DocumentSnapshot deleted) {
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

  /** Returns true if a copy would have purged values that the state with the block lacks. */
  public boolean needsCopy(DocumentState restored) {
    return restored.lacksPurgedContent()
        && !ThreeWayMerge.isSame(restored.snapshot().root(), deleted.root());
  }

  /**
   * Writes a copy of each field whose restored value a purge would change. The copy inherits the
   * time of its parents and is passive, so that later edits and deletes by other devices win.
   *
   * @param purged the editor's map document as it would be after the purge
   * @param restored the same document if the purge retained the restored values
   */
  public static void copyPurgedFields(
      DocumentEditor editor, DocumentSnapshot purged, DocumentSnapshot restored) {
    OpWriter out = new OpWriter(editor.passive().writtenAt(0));
    copyFields(
        new SnapshotWriter(out, true),
        editor,
        Path.ROOT,
        out.root(),
        (Node.OfMap) editor.state().snapshot().root(),
        (Node.OfMap) purged.root(),
        (Node.OfMap) restored.root());
  }

  private static void copyFields(
      SnapshotWriter copier,
      DocumentEditor editor,
      Path path,
      OpWriter.Target map,
      Node.OfMap current,
      Node.OfMap purged,
      Node.OfMap restored) {
    for (Map.Entry<String, Node.Slot> field : current.slots().entrySet()) {
      String key = field.getKey();
      Node value = field.getValue().visible();
      Node.Slot remaining = purged.slots().get(key);
      Node.Slot retained = restored.slots().get(key);
      if (retained == null
          || key.getBytes(StandardCharsets.UTF_8).length > Path.STEP_BYTES_MAX
          || (remaining != null && ThreeWayMerge.isSame(remaining.visible(), value))) {
        continue;
      }
      if (value instanceof Node.OfMap object
          && remaining != null
          && remaining.visible() instanceof Node.OfMap purgedObject
          && retained.visible() instanceof Node.OfMap restoredObject) {
        copyFields(
            copier,
            editor,
            path.key(key),
            map.child(key, ContainerType.MAP),
            object,
            purgedObject,
            restoredObject);
      } else if (ThreeWayMerge.isSame(retained.visible(), value)
          && !editor.state().lacksPurgedContent(path.key(key))
          && (remaining == null || !hasRemainingConflict(field.getValue(), remaining))) {
        map.emitValue(OpKind.REMOVE, Value.of(key));
        copier.put(type -> map.child(key, type), value);
      }
    }
  }

  /** Returns true if a copy would remove a conflicting value that the purge leaves. */
  private static boolean hasRemainingConflict(Node.Slot current, Node.Slot purged) {
    return current.conflicts().stream().skip(1).anyMatch(purged.conflicts()::contains);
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
