package dev.pleach.dag.block;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Signature;
import dev.pleach.dag.codec.Decoded;
import java.util.List;

/**
 * An obsolete proof that an author forked its chain, of which no instance can be created. The
 * blocks of an author take effect on every branch, so there is nothing to prove.
 *
 * @deprecated to find where a chain forks, compare the blocks that have the same sequence number
 */
@Deprecated
public abstract class EquivocationProof {
  /** The maximum number of blocks on one side. */
  public static final int CHAIN_MAX = 1_024;

  /** The maximum total size of the blocks on both sides, in bytes. */
  public static final int BYTES_MAX = 326_656;

  /** See {@link SignedBlock#UNSIGNED_MAX}. */
  public static final int UNSIGNED_MAX = SignedBlock.UNSIGNED_MAX;

  /** See {@link SignedBlock#UNSIGNED_BYTES_MAX}. */
  public static final int UNSIGNED_BYTES_MAX = SignedBlock.UNSIGNED_BYTES_MAX;

  private EquivocationProof() {}

  /** A run of consecutive blocks in an author's chain, with the signature of the last block. */
  public record Side(List<Block> chain, Signature signature) {
    /** Copies the list. */
    public Side {
      chain = List.copyOf(chain);
    }

    /** Returns the total size of all blocks, in bytes. */
    public long length() {
      return chain.stream().mapToLong(Block::length).sum();
    }
  }

  /** Always returns a rejection. */
  public static Decoded<EquivocationProof> of(Side one, Side other) {
    return new Decoded.Bad<>(
        "blocks with the same sequence number both take effect, so they prove nothing");
  }

  /** Returns the document. */
  public abstract DocumentId document();

  /** Returns the author of both blocks. */
  public abstract AuthorId author();

  /** Returns the sequence number that both blocks have. */
  public abstract long seq();

  /** Returns the side whose block has the smaller CID. */
  public abstract Side first();

  /** Returns the side whose block has the greater CID. */
  public abstract Side second();

  /** Returns the two blocks, with the smaller CID first. */
  public abstract List<Cid> blocks();
}
