package dev.pleach.dag.block;

import dev.pleach.dag.Cid;

/**
 * The reason why a block from an untrusted peer was rejected. A {@linkplain #isLasting permanent}
 * rejection is a pure function of the block and its ancestors. It is the same on every replica, and
 * final for the block and all its descendants.
 */
public sealed interface Rejection {
  /** Returns the reason in a form that is suitable for a log line. */
  String reason();

  /**
   * Returns true if the rejection is permanent. Returns false if the same block may be accepted
   * later, because a newer version of this software supports the block, or because the block
   * arrives with a valid signature or for the right document.
   */
  default boolean isLasting() {
    return true;
  }

  /**
   * Returns true if an honest peer never sends such a block, so the sender should be reported. This
   * is independent of whether the block can be accepted later.
   */
  default boolean isSendersFault() {
    return true;
  }

  /** The bytes are not the canonical form of a block within the limits of the format. */
  record Malformed(String reason) implements Rejection {
    @Override
    public boolean isLasting() {
      return false;
    }
  }

  /** The block has a version that this software does not support. */
  record Unsupported(String reason) implements Rejection {
    @Override
    public boolean isLasting() {
      return false;
    }

    @Override
    public boolean isSendersFault() {
      return false;
    }
  }

  /** The block belongs to a different document or scope than the one it was sent for. */
  record WrongDocument(Cid cid) implements Rejection {
    @Override
    public boolean isLasting() {
      return false;
    }

    @Override
    public String reason() {
      return "block " + cid + " belongs to another document";
    }
  }

  /** The block arrived with a signature that is not from its author. */
  record BadSignature(Cid cid) implements Rejection {
    @Override
    public boolean isLasting() {
      return false;
    }

    @Override
    public String reason() {
      return "block " + cid + " has a signature that is not its author's";
    }
  }

  /**
   * The block arrived without a signature, and no later signed block of the author authenticates it
   * yet.
   */
  record Unsigned(Cid cid) implements Rejection {
    @Override
    public boolean isLasting() {
      return false;
    }

    @Override
    public boolean isSendersFault() {
      return false;
    }

    @Override
    public String reason() {
      return "block "
          + cid
          + " has no signature, and no later block of its author authenticates it";
    }
  }

  /**
   * The sequence number, height, Lamport number or {@code back} is inconsistent with the blocks
   * that the block depends on.
   */
  record BrokenStructure(Cid cid, String reason) implements Rejection {}

  /** The policy that applies to the block does not allow its author to write. */
  record NotAuthorised(Cid cid) implements Rejection {
    @Override
    public String reason() {
      return "the author of block " + cid + " may not write here";
    }
  }

  /** The block depends on a block that was rejected. */
  record RejectedAncestor(Cid cid, Cid ancestor) implements Rejection {
    @Override
    public String reason() {
      return "block " + cid + " depends on the rejected block " + ancestor;
    }
  }
}
