package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.block.Tip;
import dev.pleach.dag.sketch.SketchDecoder;
import dev.pleach.dag.sketch.SketchDifference;
import dev.pleach.dag.sketch.SketchItem;
import dev.pleach.dag.sketch.SketchKey;
import dev.pleach.dag.sketch.SketchKind;
import dev.pleach.dag.sketch.SketchSet;
import dev.pleach.dag.sketch.SketchSizing;
import dev.pleach.dag.sketch.SymbolStream;
import dev.pleach.dag.sketch.Symbols;
import dev.pleach.dag.sync.DocumentView;
import dev.pleach.dag.sync.Message;
import dev.pleach.dag.sync.OpenBody;
import dev.pleach.dag.sync.PackedItems;
import dev.pleach.dag.sync.TipItem;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Reads the initiator's tips on the responder's side, from either a list or a sketch. The session's
 * shared quota bounds the memory use.
 */
public final class TipReading {
  /** The number of symbols up to which the estimate is too imprecise to reject a sketch. */
  private static final int SYMBOLS_TRUSTED = 1_024;

  /** A sketch that needs more than this multiple of its estimate is considered malicious. */
  private static final int ESTIMATES_MAX = 3;

  private final TipCollection collected;
  private Optional<Decoding> decoding = Optional.empty();

  /** The result of a reading step. */
  sealed interface Outcome {
    /** The initiator's tips, sorted and without duplicates. */
    record Read(List<TipItem> tips) implements Outcome {}

    /** The given range of additional symbols is needed. */
    record More(int from, int count) implements Outcome {}

    /**
     * The tips cannot be decoded, so the side with fewer tips must list them.
     *
     * @param claimed the number of tips that the initiator reports; 0 if it reported none
     */
    record Unreadable(long claimed) implements Outcome {}

    /** More data is expected. */
    record Waiting() implements Outcome {}

    /** The tips exceed the quota. */
    record TooMany() implements Outcome {}
  }

  /** Returns true if a valid sketch would have been decoded with far fewer symbols. */
  public static boolean isOvergrown(int symbols, double estimate) {
    return symbols > Math.max(SYMBOLS_TRUSTED, ESTIMATES_MAX * estimate);
  }

  TipReading(TipCollection.Room room) {
    collected = new TipCollection(room);
  }

  void clear() {
    decoding.ifPresent(Decoding::end);
    decoding = Optional.empty();
    collected.clear();
  }

  /** Returns the approximate memory use in bytes. */
  long bytes() {
    return (long) PackedItems.TIP_BYTES * collected.size()
        + decoding.map(open -> (long) Decoding.ITEM_BYTES * open.room).orElse(0L);
  }

  /**
   * Returns the size of the difference if the tips were decoded from a sketch, and otherwise empty.
   */
  Optional<Long> difference() {
    return decoding.map(done -> (long) done.decoder.differences().size());
  }

  /** Reads the body of a DOC_OPEN. */
  Outcome open(DocumentView view, OpenBody body) {
    clear();
    if (body instanceof OpenBody.Listed listed) {
      return list(listed.tips(), listed.last());
    } else if (body instanceof OpenBody.Sketched sketched) {
      return sketch(view, sketched);
    }
    return new Outcome.Unreadable(0);
  }

  /** Reads a part of the tip list. */
  Outcome list(PackedItems tips, boolean isLast) {
    if (!collected.add(tips)) {
      return new Outcome.TooMany();
    }
    return isLast ? new Outcome.Read(collected.takeAll()) : new Outcome.Waiting();
  }

  private static TreeSet<TipItem> itemsOf(List<Tip> tips) {
    TreeSet<TipItem> items = new TreeSet<>();
    tips.forEach(tip -> items.add(TipItem.of(tip)));
    return items;
  }

  private Outcome sketch(DocumentView view, OpenBody.Sketched body) {
    Optional<Symbols> symbols =
        Symbols.parse(SketchKind.TIPS, 0, body.count(), body.symbols())
            .filter(read -> read.count() > 0);
    Decoding begun = new Decoding(view, body);
    if (symbols.isEmpty() || !begun.begin()) {
      return new Outcome.Unreadable(body.count());
    }
    decoding = Optional.of(begun);
    return begun.add(symbols.get());
  }

  /** Reads additional symbols. */
  Outcome symbols(Message.DocSymbols message) {
    if (decoding.isEmpty()) {
      return new Outcome.Waiting();
    }
    return decoding.get().add(message);
  }

  /** Decodes one sketch against the local tips as they were when the sketch arrived. */
  private final class Decoding implements SketchSet {
    /** The memory use of a local tip in bytes, which is also about that of a symbol. */
    private static final int ITEM_BYTES = 32;

    private final SketchKey key;
    private final long claimed;
    private final PackedItems own;
    private final SymbolStream stream;
    private final SketchDecoder decoder;
    private final int symbolsMax;
    private Symbols ready = Symbols.none(SketchKind.TIPS, 0, 0);
    private int asked;
    private int asks;
    private int room;

    Decoding(DocumentView view, OpenBody.Sketched body) {
      key = SketchKey.of(body.key().bytes());
      claimed = body.count();
      own = PackedItems.ofTips(List.copyOf(itemsOf(view.tips())));
      stream = new SymbolStream(SketchKind.TIPS, key, new ShownTips.ItemsOf(own));
      decoder = new SketchDecoder(SketchKind.TIPS, List.of(this));
      symbolsMax = SketchSizing.symbolsMax(own.size(), claimed);
    }

    @Override
    public SketchKey key() {
      return key;
    }

    @Override
    public boolean contains(SketchItem item) {
      return ShownTips.contains(own, ShownTips.ofSketch(item));
    }

    boolean begin() {
      return take(own.size());
    }

    private boolean take(int items) {
      boolean isTaken = collected.room().take(items);
      room += isTaken ? items : 0;
      return isTaken;
    }

    void end() {
      collected.room().give(room);
      room = 0;
    }

    Outcome add(Message.DocSymbols message) {
      if (message.from() != decoder.held()) {
        return new Outcome.Waiting(); // a duplicate or a gap; the timers recover from a loss
      }
      return Symbols.parse(SketchKind.TIPS, decoder.held(), claimed, message.symbols())
          .map(this::add)
          .orElseGet(() -> new Outcome.Unreadable(claimed));
    }

    Outcome add(Symbols symbols) {
      boolean isUnasked = symbols.end() > (asks == 0 ? symbolsMax : asked);
      if (isUnasked || !take(symbols.count())) {
        return new Outcome.Unreadable(claimed);
      }
      asked = Math.max(asked, symbols.end());
      return switch (decoder.add(symbols, own(symbols))) {
        case DONE -> new Outcome.Read(remote());
        case GARBAGE -> new Outcome.Unreadable(claimed);
        case OPEN -> decoder.held() < asked ? new Outcome.Waiting() : askOn();
      };
    }

    /**
     * Returns the matching local symbols. They are computed once for the entire requested range,
     * even if the range arrives in several messages.
     */
    private Symbols own(Symbols theirs) {
      if (ready.end() < theirs.end()) {
        ready = stream.next(asked - theirs.from());
      }
      return ready.run(theirs.from(), theirs.count());
    }

    private Outcome askOn() {
      double estimate = decoder.estimate();
      int next = SketchSizing.next(SketchKind.TIPS, decoder.held(), estimate);
      boolean isHopeless =
          isOvergrown(decoder.held(), estimate)
              || asks == ShownTips.ROUNDS_MAX
              || next > symbolsMax
              || SketchSizing.isListBetter(estimate, Math.min(own.size(), claimed));
      if (isHopeless) {
        return new Outcome.Unreadable(claimed);
      }
      asks++;
      asked = next;
      return new Outcome.More(decoder.held(), next - decoder.held());
    }

    private List<TipItem> remote() {
      TreeSet<TipItem> remote = new TreeSet<>();
      for (int i = 0; i < own.size(); i++) {
        remote.add(own.tip(i));
      }
      for (SketchDifference difference : decoder.differences()) {
        TipItem tip = ShownTips.ofSketch(difference.item());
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
