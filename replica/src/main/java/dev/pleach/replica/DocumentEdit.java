package dev.pleach.replica;

import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.InternalApi;

/**
 * A change that somebody wants to make to one document.
 *
 * @param name the document; it comes into being with its first op
 * @param edit makes the ops
 */
public record DocumentEdit(DocumentName name, Edit edit) {
  /** Makes the ops of one change. */
  @FunctionalInterface
  public interface Edit {
    /**
     * Called once, on the engine's lane. What it throws refuses the whole request; an editor
     * without ops makes no block.
     *
     * @param editor takes the changes, all of which become one block, or several if a text takes
     *     more
     * @param current the document as it stands; {@code exists()} is false if it is not there
     */
    void apply(DocumentEditor editor, DocumentSnapshot current);
  }

  /** An edit that also inspects its own result, for example to validate or to record the result. */
  @InternalApi
  public interface EditWithHook extends Edit {
    /**
     * Runs on the engine thread after each call of {@link #apply}, when the ops of that call are
     * merged but not yet durable. An exception refuses the whole request.
     *
     * <p>A {@link Transaction} does not run the hook when it commits. Pass {@code apply} and {@code
     * afterApply} to a transaction as two edits.
     *
     * @param editor a new editor of the document, which the hook must not write to
     * @param after the document after the edit
     */
    void afterApply(DocumentEditor editor, DocumentSnapshot after);
  }
}
