package dev.pleach.simulator.internal.measurement;

/**
 * The upper limits for the cost of a measured case. The limits apply to the median of twenty seeds.
 *
 * @param roundTrips the round trips until both peers have all blocks
 * @param scopeBytes the bytes of handshakes and of the messages that find the differing documents;
 *     0 for a case whose measurement starts at the first message about a document
 * @param otherBytes all other bytes that are neither blocks nor signatures, excluding the framing
 *     of packs
 * @param packFraming the bytes that each pack may add to {@code otherBytes}
 */
public record CostBudget(double roundTrips, long scopeBytes, long otherBytes, int packFraming) {
  /**
   * The limit for the size of pack bodies and signatures, as a multiple of the blocks' canonical
   * bytes.
   */
  public static final double PACK_RATIO = 1.01;

  private static final int PACK_FRAMING = 24;
  private static final int BEHIND_BYTES = 300;
  private static final int BOTH_BYTES = 400;

  /** The bytes allowed for each author who wrote, if there are few enough tips to list them. */
  private static final int LISTED_AUTHOR_BYTES = 50;

  /** The bytes allowed for each author who wrote, if there are too many authors to list. */
  private static final int SKETCHED_AUTHOR_BYTES = 140;

  private static final int LISTED_AUTHORS_MAX = 100;
  private static final int CHANGED_DOCUMENT_BYTES = 200;

  /** Returns the budget for the case in which only the requesting peer lacks blocks. */
  public static CostBudget oneBehind() {
    return new CostBudget(1, 0, BEHIND_BYTES, PACK_FRAMING);
  }

  /**
   * Returns the budget for the case in which both peers have written. Two tips differ for each
   * author who wrote. The framing of packs is included in the byte limit.
   */
  public static CostBudget bothBehind(int authors, int changedAuthors, int equivocators) {
    boolean isListed = authors <= LISTED_AUTHORS_MAX;
    int perAuthor = isListed ? LISTED_AUTHOR_BYTES : SKETCHED_AUTHOR_BYTES;
    boolean isDirect = equivocators == 0 && isListed;
    return new CostBudget(
        isDirect ? 1.5 : 2.5, 0, Math.max(BOTH_BYTES, (long) perAuthor * changedAuthors), 0);
  }

  /** Returns the budget for a collection in which some documents have changed on either peer. */
  public static CostBudget collection(int changed, boolean isWarm) {
    long documentBytes = (long) CHANGED_DOCUMENT_BYTES * changed;
    if (changed == 0) {
      return new CostBudget(1, 160, documentBytes, 0);
    } else if (changed <= 10) {
      return new CostBudget(2, 2_000, documentBytes, 0);
    } else if (changed <= 1_000) {
      return new CostBudget(isWarm ? 2 : 3, Math.max(2_000, 100L * changed), documentBytes, 0);
    }
    return new CostBudget(isWarm ? 3 : 4, Math.max(100_000, 75L * changed), documentBytes, 0);
  }

  /** Returns the limit for the total of all bytes that are neither blocks nor signatures. */
  public long overheadBytes(long packs) {
    return scopeBytes + otherBytes + packFraming * packs;
  }
}
