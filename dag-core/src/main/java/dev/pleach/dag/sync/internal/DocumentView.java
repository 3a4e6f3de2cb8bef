package dev.pleach.dag.sync.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.block.Tip;
import java.util.List;
import java.util.Optional;

/**
 * A read-only view of the durable blocks of one document, used by the head exchange. The set of
 * blocks is causally closed and only grows.
 *
 * <p>The thread that drives the session calls the methods, one call at a time. All calls must see
 * the same set of blocks. An implementation therefore either commits only between two inputs of the
 * session, or provides a snapshot.
 *
 * <p>Methods that read blocks may throw {@link UnreadableDocumentException}. The session then stops
 * all work on the document, answers the peer as if the document did not exist, and continues with
 * the other documents. An implementation that throws the exception must exclude the document from
 * its {@link ScopeView} from the next input on, until the document is readable again.
 */
public interface DocumentView {
  /** Returns the id of the document. */
  DocumentId id();

  /** Returns the name from which the id is derived, for peers that do not know the document. */
  DocumentName name();

  /** Returns the heads. */
  Frontier heads();

  /**
   * Returns all tips in the order of {@link Tip}. An author whose chain has forked has several
   * tips.
   */
  List<Tip> tips();

  /**
   * Returns the descendant blocks that must be sent with a block so that the receiver can
   * authenticate it, in ascending order. The list is empty unless neither the block nor any later
   * block of its chain in the document is signed. In that case the list contains the later blocks
   * of the chain up to a signed one. These blocks are stored outside the document because some of
   * their dependencies are missing: {@link #block} returns them, but {@link #known} returns false
   * for them.
   */
  default List<Cid> vouchers(Cid cid) {
    return List.of();
  }

  /** Returns the number of blocks. */
  long blockCount();

  /** Returns true if the document contains the block. */
  boolean known(Cid cid);

  /**
   * Returns the blocks of an author that have the given sequence number, ordered by CID. There can
   * be several if the author's chain has forked at or below that number.
   */
  List<Cid> at(AuthorId author, long seq);

  /**
   * Returns a block with its stored signature, or empty if the block is not stored. The signature
   * may be absent if a later signed block of the chain authenticates the block.
   */
  Optional<SignedBlock> block(Cid cid);

  /**
   * Returns the header of a block, or empty if the block is not stored. Override this method if
   * headers can be read without payloads.
   */
  default Optional<BlockHeader> header(Cid cid) {
    return block(cid).map(signed -> BlockHeader.of(signed.block()));
  }
}
