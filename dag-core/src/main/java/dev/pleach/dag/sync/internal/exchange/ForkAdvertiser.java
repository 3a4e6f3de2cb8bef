package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.sync.internal.BlockHeader;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.dag.sync.internal.pack.Chains;
import dev.pleach.dag.sync.internal.pack.TipTable;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Advertises the local blocks of forked authors in NEED messages, each of which is built only when
 * it can be sent. Up to 4,096 blocks of an author are listed. More blocks are sent as a sketch or,
 * if a sketch cannot be used, as a sample, half of which is the newest blocks and half evenly
 * spaced older blocks.
 */
final class ForkAdvertiser {
  /**
   * The maximum number of entries in one message, over all authors. Symbols also count as entries.
   */
  private static final int ENTRIES_PER_MESSAGE = 16_000;

  /**
   * The overhead of an author, measured in entries: a separate list and 8 bytes of author prefix.
   */
  private static final int AUTHOR_ENTRIES = 2;

  /** The size of a sketch symbol, measured in entries. */
  private static final int SYMBOL_ENTRIES = 3;

  /** An author and the number of symbols to use for its sketch; 0 if no sketch may be used. */
  record Author(long author8, int symbols) {}

  private final long xid;
  private final Supplier<Sum128> keys;
  private final Deque<Author> remaining;
  private Optional<Message.Forked> next = Optional.empty();

  /** Creates an advertiser for the given authors in an exchange. Sketches use fresh keys. */
  ForkAdvertiser(long xid, Collection<Author> authors, Supplier<Sum128> keys) {
    this.xid = xid;
    this.remaining = new ArrayDeque<>(authors);
    this.keys = keys;
  }

  /** Returns the approximate memory use in bytes while the advertiser is queued. */
  long bytes() {
    return 32L * remaining.size();
  }

  boolean hasMore() {
    return next.isPresent() || !remaining.isEmpty();
  }

  /** Returns the next message, or empty if all authors have been advertised. */
  Optional<Message.Need> next(DocumentView view) {
    TipTable tips = new TipTable(view.tips());
    List<Message.Forked> batch = new ArrayList<>();
    int entries = 0;
    while (hasMore()) {
      Message.Forked forked =
          next.orElseGet(() -> describeAuthor(view, tips, remaining.removeFirst()));
      next = Optional.empty();
      int more = entriesOf(forked);
      if (!batch.isEmpty() && entries + more > ENTRIES_PER_MESSAGE) {
        next = Optional.of(forked);
        break;
      }
      batch.add(forked);
      entries += more + AUTHOR_ENTRIES;
    }
    return batch.isEmpty() ? Optional.empty() : Optional.of(toNeed(batch));
  }

  private static int entriesOf(Message.Forked forked) {
    int sketched = forked.sketch().map(sketch -> sketch.symbols().length).orElse(0);
    return forked.entries().size() + SYMBOL_ENTRIES * sketched / 30;
  }

  private Message.Need toNeed(List<Message.Forked> batch) {
    PackedItems noTips = PackedItems.none(PackedItems.TIP_BYTES);
    return new Message.Need(xid, PackedItems.none(PackedItems.DIGEST_BYTES), noTips, batch);
  }

  private Message.Forked describeAuthor(DocumentView view, TipTable tips, Author author) {
    List<BlockHeader> blocks = Chains.ofAuthor(view, tips.of(author.author8()));
    if (blocks.size() > Message.FORKED_ENTRIES_MAX && author.symbols() > 0) {
      return ForkSketches.write(
          author.author8(), keys.get(), NeedResponse.items(blocks), author.symbols());
    }
    blocks.sort(Comparator.comparingLong(BlockHeader::seq).thenComparing(BlockHeader::cid));
    List<BlockHeader> sampled = sample(blocks, Message.FORKED_ENTRIES_MAX);
    ByteBuffer out = ByteBuffer.allocate(sampled.size() * PackedItems.ENTRY_BYTES);
    sampled.forEach(
        block -> out.putInt((int) block.seq()).putLong(block.cid().digest().prefix64()));
    PackedItems entries = PackedItems.own(PackedItems.ENTRY_BYTES, out.array());
    return new Message.Forked(author.author8(), entries);
  }

  static <T> List<T> sample(List<T> all, int limit) {
    if (all.size() <= limit) {
      return all;
    }
    int newest = limit / 2;
    int older = all.size() - newest;
    List<T> sampled = new ArrayList<>(limit);
    for (int i = 0; i < limit - newest; i++) {
      sampled.add(all.get((int) ((long) older * i / (limit - newest))));
    }
    sampled.addAll(all.subList(older, all.size()));
    return sampled;
  }
}
