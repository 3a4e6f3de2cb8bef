package dev.pleach.dag.sync.internal;

import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.codec.Decoded;
import java.util.Optional;

/** A block from an untrusted peer, with the unverified signature that accompanied it. Immutable. */
public final class PackRecord {
  private final Decoded<Block> block;
  private final Optional<Signature> signature;

  /**
   * Creates a record by decoding the canonical bytes of a block.
   *
   * @param bytes arbitrary bytes, which need not be a valid block
   */
  public PackRecord(byte[] bytes, Optional<Signature> signature) {
    this(Block.decode(bytes), signature);
  }

  /** Creates a record from a locally reconstructed block, or from a decoding failure. */
  public PackRecord(Decoded<Block> block, Optional<Signature> signature) {
    this.block = block;
    this.signature = signature;
  }

  /** Returns the block, or the reason why the bytes are not a block. */
  public Decoded<Block> block() {
    return block;
  }

  /** Returns the signature, if the peer sent one. */
  public Optional<Signature> signature() {
    return signature;
  }
}
