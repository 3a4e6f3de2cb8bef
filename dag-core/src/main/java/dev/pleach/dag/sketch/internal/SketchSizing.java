package dev.pleach.dag.sketch.internal;

/**
 * Computes how many symbols to send or to request. All numbers of symbols are totals, counted from
 * symbol 0.
 *
 * <p>A difference of d items needs about 1.36 d symbols if d is large. A difference of 20 items
 * needs 33 symbols, or 54 in the worst of a hundred cases. An estimate from few symbols is
 * imprecise, so this class adds a generous margin while that is cheap, and otherwise refines the
 * estimate in several steps.
 */
public final class SketchSizing {
  /**
   * The number of symbols that are precomputed for a scope, which is also the maximum size of the
   * first batch.
   */
  public static final int SCOPE_SYMBOLS = 4096;

  /** The maximum number of symbols in one exchange. */
  public static final int EXCHANGE_SYMBOLS_MAX = 524_288;

  private static final int EXCHANGE_SYMBOLS_FLOOR = 1024;
  private static final int STEP = 16;
  private static final int ROUGH_ESTIMATE_SYMBOLS = 256;
  private static final int CHEAP_BYTES = 65_536;

  private SketchSizing() {}

  /**
   * Returns the total number of symbols to have after a decoding attempt that needed more symbols.
   * The result is at least 16 more than the current number.
   *
   * @param kind the kind of the items, which determines the size of a symbol
   * @param currentCount the current number of symbols
   * @param estimate the estimated size of the difference, from {@link SketchDecoder#estimate}
   */
  public static int next(SketchKind kind, int currentCount, double estimate) {
    double wanted;
    if (currentCount < ROUGH_ESTIMATE_SYMBOLS) {
      double generous = 2.0 * estimate;
      wanted =
          generous * kind.symbolBytes() <= CHEAP_BYTES
              ? generous
              : Math.min(1.5 * estimate, SCOPE_SYMBOLS);
    } else if (currentCount < SCOPE_SYMBOLS) {
      wanted = Math.min(1.5 * estimate, SCOPE_SYMBOLS);
    } else {
      wanted = 1.40 * estimate + STEP;
    }
    return atMost(Math.max(wanted, currentCount + (double) STEP), EXCHANGE_SYMBOLS_MAX);
  }

  /**
   * Returns the number of symbols in the first batch.
   *
   * @param average the moving average of the sizes of the differences found with this peer, or 0 if
   *     none was found
   */
  public static int first(SketchKind kind, double average) {
    return kind == SketchKind.TIPS
        ? Math.max(32, atMost(2 * average + STEP, 2048))
        : Math.max(64, atMost(1.5 * average + STEP, SCOPE_SYMBOLS));
  }

  /**
   * Returns the moving average after one more difference. The first difference becomes the average.
   */
  public static double average(double previous, boolean isFirst, double difference) {
    return isFirst ? difference : previous + (difference - previous) / 4;
  }

  /**
   * Returns whether listing the smaller set, which has {@code smallest} items, is cheaper than
   * using a sketch.
   */
  public static boolean isListBetter(double estimate, double smallest) {
    return estimate > smallest / 3.0;
  }

  /** Returns the maximum number of symbols in one exchange between sets of these sizes. */
  public static int symbolsMax(long localSize, long claimedRemoteSize) {
    double half = ((double) localSize + claimedRemoteSize) / 2;
    return Math.max(EXCHANGE_SYMBOLS_FLOOR, atMost(half, EXCHANGE_SYMBOLS_MAX));
  }

  private static int atMost(double wanted, int max) {
    return wanted < max ? (int) Math.ceil(wanted) : max;
  }
}
