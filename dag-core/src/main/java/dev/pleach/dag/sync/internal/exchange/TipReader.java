package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.block.Tip;
import dev.pleach.dag.sketch.internal.SketchDecoder;
import dev.pleach.dag.sketch.internal.SketchDifference;
import dev.pleach.dag.sketch.internal.SketchItem;
import dev.pleach.dag.sketch.internal.SketchKey;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.SketchSet;
import dev.pleach.dag.sketch.internal.SketchSizing;
import dev.pleach.dag.sketch.internal.SymbolStream;
import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.DocumentView;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.OpenBody;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.TipItem;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Reads the initiator's tips on the responder's side, from either a list or a sketch. The session's
 * shared quota bounds the memory use.
 */
public final class TipReader {
  /** The number of symbols up to which the estimate is too imprecise to reject a sketch. */
  private static final int SYMBOLS_TRUSTED = 1_024;

  /** A sketch that needs more than this multiple of its estimate is considered malicious. */
  private static final int ESTIMATES_MAX = 3;

  private final TipListBuffer collected;
  private Optional<SketchDecoding> decoding = Optional.empty();

  /** The result of a reading step. */
  sealed interface Outcome {
    /** The initiator's tips, sorted and without duplicates. */
    record Success(List<TipItem> tips) implements Outcome {}

    /** The given range of additional symbols is needed. */
    record NeedsMore(int from, int count) implements Outcome {}

    /**
     * The tips cannot be decoded, so the side with fewer tips must list them.
     *
     * @param claimed the number of tips that the initiator reports; 0 if it reported none
     */
    record Undecodable(long claimed) implements Outcome {}

    /** More data is expected. */
    record Waiting() implements Outcome {}

    /** The tips exceed the quota. */
    record OverQuota() implements Outcome {}
  }

  /** Returns true if a valid sketch would have been decoded with far fewer symbols. */
  public static boolean hasTooManySymbols(int symbols, double estimate) {
    return symbols > Math.max(SYMBOLS_TRUSTED, ESTIMATES_MAX * estimate);
  }

  TipReader(TipListBuffer.TipQuota quota) {
    collected = new TipListBuffer(quota);
  }

  void clear() {
    decoding.ifPresent(SketchDecoding::end);
    decoding = Optional.empty();
    collected.clear();
  }

  /** Returns the approximate memory use in bytes. */
  long bytes() {
    return (long) PackedItems.TIP_BYTES * collected.size()
        + decoding.map(open -> (long) SketchDecoding.ITEM_BYTES * open.quota).orElse(0L);
  }

  /**
   * Returns the size of the difference if the tips were decoded from a sketch, and otherwise empty.
   */
  Optional<Long> difference() {
    return decoding.map(done -> (long) done.decoder.differences().size());
  }

  /** Reads the body of a DOC_OPEN. The reader must be new or cleared. */
  Outcome readOpen(DocumentView view, OpenBody body) {
    return switch (body) {
      case OpenBody.Listed listed -> readList(listed.tips(), listed.last());
      case OpenBody.Sketched sketched -> readSketch(view, sketched);
    };
  }

  /** Reads a part of the tip list. */
  Outcome readList(PackedItems tips, boolean isLast) {
    if (!collected.add(tips)) {
      return new Outcome.OverQuota();
    }
    return isLast ? new Outcome.Success(collected.sortedTips()) : new Outcome.Waiting();
  }

  private static TreeSet<TipItem> itemsOf(List<Tip> tips) {
    TreeSet<TipItem> items = new TreeSet<>();
    tips.forEach(tip -> items.add(TipItem.of(tip)));
    return items;
  }

  private Outcome readSketch(DocumentView view, OpenBody.Sketched body) {
    Optional<Symbols> symbols = Symbols.parse(SketchKind.TIPS, 0, body.count(), body.symbols());
    SketchDecoding begun = new SketchDecoding(view, body);
    if (symbols.isEmpty() || !begun.begin()) {
      return new Outcome.Undecodable(body.count());
    }
    decoding = Optional.of(begun);
    return begun.add(symbols.get());
  }

  /** Reads additional symbols. */
  Outcome readSymbols(Message.DocSymbols message) {
    if (decoding.isEmpty()) {
      return new Outcome.Waiting();
    }
    return decoding.get().add(message);
  }

  /** Decodes one sketch against the local tips as they were when the sketch arrived. */
  private final class SketchDecoding implements SketchSet {
    /** The memory use of a local tip in bytes, which is also about that of a symbol. */
    private static final int ITEM_BYTES = 32;

    private final SketchKey key;
    private final long claimed;
    private final PackedItems localTips;
    private final SymbolStream stream;
    private final SketchDecoder decoder;
    private final int symbolsMax;
    private Symbols cachedSymbols = Symbols.none(SketchKind.TIPS, 0, 0);
    private int requested;
    private int requestCount;
    private int quota;

    SketchDecoding(DocumentView view, OpenBody.Sketched body) {
      key = SketchKey.of(body.key().bytes());
      claimed = body.count();
      localTips = PackedItems.ofTips(List.copyOf(itemsOf(view.tips())));
      stream = new SymbolStream(SketchKind.TIPS, key, new TipAdvertiser.SketchItemList(localTips));
      decoder = new SketchDecoder(SketchKind.TIPS, List.of(this));
      symbolsMax = SketchSizing.symbolsMax(localTips.size(), claimed);
    }

    @Override
    public SketchKey key() {
      return key;
    }

    @Override
    public boolean contains(SketchItem item) {
      return TipAdvertiser.contains(localTips, TipAdvertiser.ofSketch(item));
    }

    boolean begin() {
      return reserve(localTips.size());
    }

    private boolean reserve(int items) {
      boolean isReserved = collected.quota().tryAcquire(items);
      quota += isReserved ? items : 0;
      return isReserved;
    }

    void end() {
      collected.quota().release(quota);
      quota = 0;
    }

    Outcome add(Message.DocSymbols message) {
      if (message.from() != decoder.held()) {
        return new Outcome.Waiting(); // a duplicate or a gap; the timers recover from a loss
      }
      return Symbols.parse(SketchKind.TIPS, decoder.held(), claimed, message.symbols())
          .map(this::add)
          .orElseGet(() -> new Outcome.Undecodable(claimed));
    }

    Outcome add(Symbols symbols) {
      boolean isUnrequested = symbols.end() > (requestCount == 0 ? symbolsMax : requested);
      if (isUnrequested || !reserve(symbols.count())) {
        return new Outcome.Undecodable(claimed);
      }
      requested = Math.max(requested, symbols.end());
      return switch (decoder.add(symbols, localSymbols(symbols))) {
        case DONE -> new Outcome.Success(remoteTips());
        case GARBAGE -> new Outcome.Undecodable(claimed);
        case OPEN -> decoder.held() < requested ? new Outcome.Waiting() : requestMore();
      };
    }

    /**
     * Returns the matching local symbols. They are computed once for the entire requested range,
     * even if the range arrives in several messages.
     */
    private Symbols localSymbols(Symbols theirs) {
      if (cachedSymbols.end() < theirs.end()) {
        cachedSymbols = stream.next(requested - theirs.from());
      }
      return cachedSymbols.run(theirs.from(), theirs.count());
    }

    private Outcome requestMore() {
      double estimate = decoder.estimate();
      int next = SketchSizing.next(SketchKind.TIPS, decoder.held(), estimate);
      boolean shouldGiveUp =
          hasTooManySymbols(decoder.held(), estimate)
              || requestCount == TipAdvertiser.ROUNDS_MAX
              || next > symbolsMax
              || SketchSizing.isListBetter(estimate, Math.min(localTips.size(), claimed));
      if (shouldGiveUp) {
        return new Outcome.Undecodable(claimed);
      }
      requestCount++;
      requested = next;
      return new Outcome.NeedsMore(decoder.held(), next - decoder.held());
    }

    private List<TipItem> remoteTips() {
      TreeSet<TipItem> remote = new TreeSet<>();
      for (int i = 0; i < localTips.size(); i++) {
        remote.add(localTips.tip(i));
      }
      for (SketchDifference difference : decoder.differences()) {
        TipItem tip = TipAdvertiser.ofSketch(difference.item());
        if (difference.isRemote()) {
          remote.add(tip);
        } else {
          remote.remove(tip);
        }
      }
      return List.copyOf(remote);
    }
  }
}
