package dev.pleach.replica;

import dev.pleach.dag.Digest;

/** Thrown if a chunk is not stored locally and no connected peer delivers the chunk. */
public final class ChunkUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception that names the chunk and the number of peers that were queried. */
  public ChunkUnavailableException(Digest chunk, int peers) {
    super(
        peers == 0
            ? "chunk " + chunk.hex() + " is not stored locally, and no peer is connected"
            : "chunk "
                + chunk.hex()
                + " is not stored locally, and was not sent by any of the "
                + peers
                + " peers");
  }
}
