package dev.pleach.dag.sync.internal.pack;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.sync.internal.BlockHeader;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.sync.internal.PackedItems;
import java.util.List;
import java.util.Optional;

/**
 * A lazy sequence of blocks to send, oldest first. A segment is either a range of one author's
 * chain or a list of CIDs.
 */
public abstract class ChainSegment {
  /**
   * The memory use of a segment excluding its CIDs: the object, two headers and its queue entry.
   */
  private static final int OBJECTS_BYTES = 512;

  /** Returns the CID of the next block without consuming it, or empty at the end. */
  public abstract Optional<Cid> peek();

  /** Consumes the block that {@link #peek} returns. */
  public abstract void advance();

  /** Releases the iteration state after all blocks have been consumed. */
  void release() {}

  /** Returns the approximate memory use of the segment in bytes. */
  abstract long bytes();

  /** Returns true if the segment contained the block when the segment was created. */
  abstract boolean covers(BlockHeader block);

  /**
   * Returns the blocks of the chain that ends at {@code last} whose sequence number is greater than
   * {@code after}. If the author has only one block with a sequence number, that block is looked up
   * directly. Otherwise the chain is walked backwards, twice in total.
   */
  public static ChainSegment ofChain(DocumentView view, long after, BlockHeader last) {
    return new ChainRange(view, after, last);
  }

  /** Returns a segment of individually listed blocks, which must be in topological order. */
  static ChainSegment ofList(CidList cids) {
    return new CidListSegment(cids);
  }

  private static final class CidListSegment extends ChainSegment {
    private final CidList cids;
    private int next;

    CidListSegment(CidList cids) {
      this.cids = cids;
    }

    @Override
    public Optional<Cid> peek() {
      return next < cids.size() ? Optional.of(cids.get(next)) : Optional.empty();
    }

    @Override
    public void advance() {
      next++;
    }

    @Override
    long bytes() {
      return OBJECTS_BYTES + (long) PackedItems.DIGEST_BYTES * cids.size();
    }

    @Override
    boolean covers(BlockHeader block) {
      for (int i = 0; i < cids.size(); i++) {
        if (cids.get(i).equals(block.cid())) {
          return true;
        }
      }
      return false;
    }
  }

  private static final class ChainRange extends ChainSegment {
    /** The distance in blocks between two checkpoints, whose CIDs are retained. */
    private static final int CHECKPOINT_BLOCKS = 512;

    private final DocumentView view;
    private final AuthorId author;
    private final long first;
    private final BlockHeader last;
    private long next;

    /** The CIDs of the checkpoints, newest first. Present once the chain had to be walked. */
    private Optional<CidList> checkpoints = Optional.empty();

    /** The chain from a checkpoint down to the block with sequence number {@code windowFrom}. */
    private CidList window = new CidList();

    private long windowFrom;

    ChainRange(DocumentView view, long after, BlockHeader last) {
      this.view = view;
      this.author = last.author();
      this.first = after + 1;
      this.last = last;
      this.next = first;
    }

    @Override
    public Optional<Cid> peek() {
      if (next > last.seq()) {
        return Optional.empty();
      }
      if (next == last.seq()) {
        return Optional.of(last.cid());
      }
      List<Cid> at = checkpoints.isEmpty() ? view.at(author, next) : List.of();
      if (at.size() == 1) {
        return Optional.of(at.get(0));
      }
      CidList found = checkpoints.orElseGet(this::walkBack);
      checkpoints = Optional.of(found);
      return Optional.of(onChain(found));
    }

    private CidList walkBack() {
      CidList found = new CidList();
      BlockHeader at = last;
      found.add(at.cid());
      while (at.seq() > next) {
        at = backOf(at);
        if ((last.seq() - at.seq()) % CHECKPOINT_BLOCKS == 0) {
          found.add(at.cid());
        }
      }
      return found;
    }

    private Cid onChain(CidList found) {
      if (next < windowFrom || next >= windowFrom + window.size()) {
        int checkpoint = (int) ((last.seq() - next) / CHECKPOINT_BLOCKS);
        BlockHeader at = Chains.header(view, found.get(checkpoint));
        window = new CidList();
        window.add(at.cid());
        while (at.seq() > next) {
          at = backOf(at);
          window.add(at.cid());
        }
        windowFrom = next;
      }
      return window.get(window.size() - 1 - (int) (next - windowFrom));
    }

    private BlockHeader backOf(BlockHeader block) {
      return block
          .back()
          .flatMap(view::header)
          .orElseThrow(
              () ->
                  new IllegalStateException(
                      "a block of " + author + " is stored without its previous block"));
    }

    @Override
    public void advance() {
      next++;
    }

    @Override
    void release() {
      checkpoints = Optional.empty();
      window = new CidList();
    }

    @Override
    long bytes() {
      int retained = window.size() + checkpoints.map(CidList::size).orElse(0);
      return OBJECTS_BYTES + (long) PackedItems.DIGEST_BYTES * retained;
    }

    @Override
    boolean covers(BlockHeader block) {
      return block.author().equals(author) && block.seq() >= first && block.seq() <= last.seq();
    }
  }
}
