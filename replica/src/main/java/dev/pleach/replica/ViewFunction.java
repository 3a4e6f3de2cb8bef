package dev.pleach.replica;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import java.util.List;
import java.util.function.Supplier;

/**
 * Derives the rows of a {@link View} from a document. The rows must depend only on the arguments,
 * because the function is called for each new state of the document and the result replaces the
 * document's previous rows.
 */
@FunctionalInterface
public interface ViewFunction {
  /** Collects the rows of one document. */
  @FunctionalInterface
  interface Rows {
    /**
     * Adds a row. If the document adds two rows with the same key, the later row wins. Rows of
     * other documents are not affected.
     *
     * @param key the key, of at most {@value View#KEY_BYTES_MAX} bytes, where each zero byte counts
     *     twice
     * @param value the value, of at most 65,536 bytes
     * @throws IllegalArgumentException if the key or the value is too long
     */
    void put(byte[] key, byte[] value);
  }

  /**
   * Derives the rows of an existing document. Called on the engine thread, so the method must
   * return quickly. If the method throws, the exception is logged and the document has no rows.
   */
  void derive(DocumentId document, DocumentSnapshot state, Rows rows);

  /**
   * Derives the rows of a document with access to the document's history. The default
   * implementation calls {@link #derive(DocumentId, DocumentSnapshot, Rows)}. Override this method
   * if the state alone is not always sufficient.
   *
   * @param history reads and returns all blocks from which the state was merged, in topological
   *     order
   */
  default void derive(
      DocumentId document, DocumentSnapshot state, Supplier<List<Block>> history, Rows rows) {
    derive(document, state, rows);
  }
}
