package dev.pleach.replica;

import dev.pleach.dag.Digest;
import java.util.List;
import java.util.Optional;

/**
 * A tree of chunks that a document refers to, and that is stored and deleted as a unit. Each inner
 * chunk refers to its children. A chunk set may contain a secret, so only its id is ever stored.
 *
 * @param id the id, which is the same in every reference to the set and does not allow reading the
 *     set
 * @param length the size of the content, in bytes, which is at most {@code storedLength}
 * @param storedLength the total size of the chunks, in bytes
 * @param top the root of the tree; a writer or a download stores the root after all other chunks
 */
public record ChunkSet(Digest id, long length, long storedLength, Part top) {
  /** One chunk in the tree of a chunk set. */
  public interface Part {
    /** Returns the SHA-256 hash of the chunk. */
    Digest name();

    /** Returns true if the chunk has no children. */
    boolean isLeaf();

    /** Returns the length of the chunk in bytes. */
    int chunkBytes();

    /**
     * Returns the children that the chunk's bytes refer to, or empty if the bytes are not a chunk
     * of this set.
     */
    Optional<List<Part>> open(byte[] chunk);
  }

  /** Extracts the references to chunk sets from the content of documents. */
  @FunctionalInterface
  public interface Finder {
    /**
     * Returns the chunk sets that are referenced anywhere in the bytes. Called on the engine thread
     * for each block.
     *
     * @param bytes an unencrypted payload or a canonical state; both encode values as DAG-CBOR
     */
    List<ChunkSet> in(byte[] bytes);
  }
}
