package dev.pleach.crdt;

import dev.pleach.dag.InternalApi;
import dev.pleach.dag.block.Block;

/**
 * Writes values that an application has so far only assumed, in a block before its edit. The block
 * has no time, so it loses against each concurrent write that is later than the previous edit of
 * the document. Undos and reverts keep the block.
 *
 * @hidden
 */
@InternalApi
public final class DefaultsBlock {
  private static final String NOTE = "pleachdf";

  private DefaultsBlock() {}

  /** Discards the ops of an editor, writes the block, and returns the document after the block. */
  public static DocumentSnapshot write(DocumentEditor editor, Runnable writes) {
    editor.restartAfterUntimedBlock(
        () -> {
          writes.run();
          editor.block().emit(Path.ROOT, Notes.toOp(NOTE, new byte[0]));
        });
    return editor.state().snapshot();
  }

  /** Returns true for a block that {@link #write} has created. */
  public static boolean matches(Block block) {
    return matches(Payload.of(block));
  }

  static boolean matches(Payload payload) {
    return payload.ops().stream().anyMatch(op -> Notes.read(op, NOTE).isPresent());
  }
}
