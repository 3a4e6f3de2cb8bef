package dev.pleach.dag.sync.internal;

import dev.pleach.dag.sketch.internal.Symbols;

/**
 * The last state of a scope that this side and a peer agreed on, retained across connections.
 * Losing this state costs at most half a round trip.
 *
 * @param digest the digest that both sides had
 * @param average the moving average of the number of differing items in comparisons that found a
 *     difference; 0 if none did
 * @param prefix the first symbols of the scope's sketch at that time; comparing them with the
 *     current symbols estimates the amount of local change since then
 */
public record ScopeAgreement(Sum128 digest, double average, Symbols prefix) {
  /**
   * The number of symbols in the prefix, which estimates the size of a change to about 10 percent.
   */
  public static final int PREFIX_SYMBOLS = 256;
}
