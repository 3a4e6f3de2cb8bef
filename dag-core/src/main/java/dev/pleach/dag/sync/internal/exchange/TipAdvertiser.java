package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.sketch.internal.SketchItem;
import dev.pleach.dag.sketch.internal.SketchKey;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.SketchSizing;
import dev.pleach.dag.sketch.internal.SymbolStream;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.OpenBody;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.dag.sync.internal.TipItem;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.RandomAccess;

/**
 * Sends a snapshot of the local tips, taken when the exchange was opened, to the peer. The tips are
 * sent as a list, or as a sketch that is extended on request.
 */
public final class TipAdvertiser {
  /** The number of tips up to which a list is likely to be shorter than a sketch. */
  static final int LISTED_MAX = 100;

  /** The maximum number of times that the peer may request more symbols. */
  static final int ROUNDS_MAX = 12;

  /** The number of symbols in one message, about 123 kB. */
  private static final int SYMBOLS_PER_MESSAGE = 4_096;

  /** The number of bytes that a symbol stream retains for each tip. */
  private static final int SYMBOL_STREAM_BYTES = 12;

  private final PackedItems tips;
  private int listed;
  private Optional<SymbolStream> stream = Optional.empty();
  private int symbolsRequested;
  private int rounds;

  private TipAdvertiser(PackedItems tips) {
    this.tips = tips;
    this.listed = tips.size();
  }

  static TipAdvertiser none() {
    return new TipAdvertiser(PackedItems.none(PackedItems.TIP_BYTES));
  }

  static TipAdvertiser of(DocumentView view) {
    return new TipAdvertiser(PackedItems.ofTips(view.tips().stream().map(TipItem::of).toList()));
  }

  int size() {
    return tips.size();
  }

  /** Returns the approximate memory use in bytes. */
  long bytes() {
    int each = PackedItems.TIP_BYTES + (stream.isPresent() ? SYMBOL_STREAM_BYTES : 0);
    return (long) each * tips.size();
  }

  // ---- opening ----

  /**
   * Returns as many tips as fit into a message next to the given number of other bytes. The
   * remaining tips follow in DOC_LIST messages.
   */
  OpenBody list(int otherBytes) {
    listed = 0;
    PackedItems first = take(tipCapacity(otherBytes));
    return new OpenBody.Listed(listed == tips.size(), first);
  }

  private static int tipCapacity(int otherBytes) {
    int fitting = (Message.BYTES_MAX - 512 - otherBytes) / PackedItems.TIP_BYTES;
    return Math.min(fitting, Message.TIPS_MAX);
  }

  /** Returns the first symbols of a sketch under a fresh key. */
  OpenBody sketch(Sum128 key, int count) {
    SymbolStream symbols =
        new SymbolStream(SketchKind.TIPS, SketchKey.of(key.bytes()), new SketchItemList(tips));
    stream = Optional.of(symbols);
    symbolsRequested = count;
    return new OpenBody.Sketched(key, tips.size(), symbols.next(count).bytes(tips.size()));
  }

  /** A list that lazily converts packed tips to sketch items. */
  static final class SketchItemList extends AbstractList<SketchItem> implements RandomAccess {
    private final PackedItems tips;

    SketchItemList(PackedItems tips) {
      this.tips = tips;
    }

    @Override
    public SketchItem get(int index) {
      return toSketch(tips.tip(index));
    }

    @Override
    public int size() {
      return tips.size();
    }
  }

  /** Converts a tip to the sketch item with the same 20 bytes. */
  private static SketchItem toSketch(TipItem tip) {
    return new SketchItem(tip.author8(), tip.seq() << 32 | tip.id8() >>> 32, (int) tip.id8());
  }

  static TipItem ofSketch(SketchItem item) {
    long id8 = item.second() << 32 | item.third() & 0xffff_ffffL;
    return new TipItem(item.first(), item.second() >>> 32, id8);
  }

  /** Returns true if the tips, which must be in ascending order, contain the given tip. */
  static boolean contains(PackedItems tips, TipItem wanted) {
    int low = 0;
    int high = tips.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order = tips.tip(middle).compareTo(wanted);
      if (order == 0) {
        return true;
      }
      low = order < 0 ? middle + 1 : low;
      high = order < 0 ? high : middle;
    }
    return false;
  }

  public static List<SketchItem> items(Collection<TipItem> tips) {
    List<SketchItem> items = new ArrayList<>(tips.size());
    tips.forEach(tip -> items.add(toSketch(tip)));
    return items;
  }

  // ---- follow-up requests ----

  /** Handles the peer's request for the complete list. */
  void restart() {
    stream = Optional.empty();
    listed = 0;
  }

  /**
   * Handles the peer's request for more symbols. Returns false if the request or its range is not
   * allowed.
   */
  boolean acceptRequest(long from, long count) {
    boolean isAllowed =
        stream.isPresent()
            && from == symbolsRequested
            && count <= SketchSizing.EXCHANGE_SYMBOLS_MAX - from
            && rounds < ROUNDS_MAX;
    if (isAllowed) {
      rounds++;
      symbolsRequested += (int) count;
    }
    return isAllowed;
  }

  boolean hasMore() {
    return listed < tips.size() || (stream.isPresent() && stream.get().end() < symbolsRequested);
  }

  /** Returns the next part of the requested data. */
  Message next(long xid) {
    if (stream.isEmpty()) {
      PackedItems items = take(Message.TIPS_MAX);
      return new Message.DocList(xid, listed == tips.size(), items);
    }
    SymbolStream symbols = stream.get();
    int from = symbols.end();
    int count = Math.min(SYMBOLS_PER_MESSAGE, symbolsRequested - from);
    return new Message.DocSymbols(xid, from, symbols.next(count).bytes(tips.size()));
  }

  private PackedItems take(int limit) {
    int from = listed;
    listed = Math.min(tips.size(), from + limit);
    return tips.part(from, listed);
  }
}
