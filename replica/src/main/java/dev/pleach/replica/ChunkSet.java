package dev.pleach.replica;

import dev.pleach.dag.Digest;
import java.util.List;
import java.util.Optional;

/**
 * Chunks that come and go together, as a document names them: a tree, in which a chunk names those
 * below it. It may hold a secret, so nothing but its id is ever stored.
 *
 * @param id the same wherever it is named, and of no use for reading it
 * @param length less than its chunks take together, in bytes
 * @param top once this is here, all others are
 */
public record ChunkSet(Digest id, long length, Part top) {
  /** One chunk of a set. */
  public interface Part {
    /** Returns its SHA-256. */
    Digest name();

    /** Returns true if it names no others. */
    boolean isLeaf();

    /** Returns the parts that its bytes name; empty if these are no chunk of this set. */
    Optional<List<Part>> open(byte[] chunk);
  }

  /** Knows how documents name sets. */
  @FunctionalInterface
  public interface Finder {
    /**
     * Returns the sets that are named anywhere in some bytes; on the engine's lane, for each block.
     *
     * @param bytes a payload in clear, or a canonical state: values lie there as DAG-CBOR
     */
    List<ChunkSet> in(byte[] bytes);
  }
}
