package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.sketch.internal.SketchDecoder;
import dev.pleach.dag.sketch.internal.SketchDifference;
import dev.pleach.dag.sketch.internal.SketchItem;
import dev.pleach.dag.sketch.internal.SketchKey;
import dev.pleach.dag.sketch.internal.SketchKind;
import dev.pleach.dag.sketch.internal.SketchSet;
import dev.pleach.dag.sketch.internal.SketchSizing;
import dev.pleach.dag.sketch.internal.SymbolStream;
import dev.pleach.dag.sketch.internal.Symbols;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.OpenBody;
import dev.pleach.dag.sync.internal.PackedItems;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.dag.sync.internal.TipItem;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Encodes and decodes a sketch of the blocks of a forked author, for authors with too many blocks
 * for a list. The sketch has one tip item for each block. A receiver that cannot decode the sketch
 * answers with a larger sketch of its own.
 */
final class ForkSketches {
  /**
   * The number of symbols in the first sketch of an author, which is enough for a close estimate.
   */
  static final int INITIAL_SYMBOLS = 256;

  /** The maximum number of symbols in a message, about 245 kB. */
  static final int SYMBOLS_MAX = 8_192;

  /** The result of decoding a sketch against the local blocks. */
  sealed interface Outcome {
    /** The blocks that only the peer has, and the blocks that only this side has. */
    record Success(List<TipItem> theirs, List<TipItem> ours) implements Outcome {}

    /** Decoding failed, but the given number of symbols is likely to be enough. */
    record NeedsMore(int symbols) implements Outcome {}

    /** Decoding failed, and a list should be used instead. */
    record Undecodable() implements Outcome {}
  }

  private ForkSketches() {}

  static Message.Forked write(long author8, Sum128 key, List<TipItem> blocks, int symbols) {
    int count = Math.min(symbols, SYMBOLS_MAX);
    byte[] bytes = symbols(key, TipAdvertiser.items(blocks), count).bytes(blocks.size());
    return new Message.Forked(
        author8,
        PackedItems.none(PackedItems.ENTRY_BYTES),
        Optional.of(new OpenBody.Sketched(key, blocks.size(), bytes)));
  }

  private static Symbols symbols(Sum128 key, List<SketchItem> items, int count) {
    return new SymbolStream(SketchKind.TIPS, SketchKey.of(key.bytes()), items).next(count);
  }

  /** Decodes a sketch from an untrusted peer against all local blocks of the author. */
  static Outcome read(long author8, OpenBody.Sketched sketch, List<TipItem> local) {
    Optional<Symbols> symbols =
        Symbols.parse(SketchKind.TIPS, 0, sketch.count(), sketch.symbols())
            .filter(parsed -> parsed.count() <= SYMBOLS_MAX);
    if (symbols.isEmpty()) {
      return new Outcome.Undecodable();
    }
    List<SketchItem> items = TipAdvertiser.items(local);
    LocalSet set = new LocalSet(SketchKey.of(sketch.key().bytes()), new HashSet<>(items));
    SketchDecoder decoder = new SketchDecoder(SketchKind.TIPS, List.of(set));
    int count = symbols.get().count();
    return switch (decoder.add(symbols.get(), symbols(sketch.key(), items, count))) {
      case DONE -> difference(author8, decoder.differences());
      case GARBAGE -> new Outcome.Undecodable();
      case OPEN -> largerSketch(count, decoder.estimate(), Math.min(local.size(), sketch.count()));
    };
  }

  private static Outcome difference(long author8, List<SketchDifference> differences) {
    List<TipItem> theirs = new ArrayList<>();
    List<TipItem> ours = new ArrayList<>();
    for (SketchDifference difference : differences) {
      TipItem item = TipAdvertiser.ofSketch(difference.item());
      if (item.author8() != author8) {
        return new Outcome.Undecodable();
      }
      (difference.isRemote() ? theirs : ours).add(item);
    }
    return new Outcome.Success(theirs, ours);
  }

  private static Outcome largerSketch(int received, double estimate, long smaller) {
    int next = SketchSizing.next(SketchKind.TIPS, received, estimate);
    return next > SYMBOLS_MAX || SketchSizing.isListBetter(estimate, smaller)
        ? new Outcome.Undecodable()
        : new Outcome.NeedsMore(next);
  }

  private record LocalSet(SketchKey key, Set<SketchItem> items) implements SketchSet {
    @Override
    public boolean contains(SketchItem item) {
      return items.contains(item);
    }
  }
}
