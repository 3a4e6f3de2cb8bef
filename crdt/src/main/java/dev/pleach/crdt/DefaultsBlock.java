package dev.pleach.crdt;

import dev.pleach.dag.InternalApi;
import dev.pleach.dag.block.Block;

/**
 * Stores default values in a separate block, before an edit that changes one of those values.
 *
 * <p>An application's class can have a default for a field that the document lacks, such as {@code
 * {mail: true, push: true}}. If a user switches {@code mail} off and only that change is stored,
 * the default stops applying, and {@code push} becomes false. The whole default must therefore be
 * stored first.
 *
 * <p>The user has not chosen the default, so the default must not win against a real change on
 * another device. The block therefore has no time of its own, and loses against each concurrent
 * write that is later than the previous edit of the document. Undos and reverts keep the block. See
 * docs/design/0049-typed-updates.md.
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
