package dev.pleach.simulator;

import dev.pleach.dag.block.Block;
import dev.pleach.simulator.internal.measurement.RunInfo;
import java.util.List;
import java.util.Locale;

/**
 * The measurements from one run of a case.
 *
 * @param converged whether all peers ended with the same blocks and the same visible data
 * @param rtts the round trips from the first byte until all peers had all blocks
 * @param overheadBytes all bytes in both directions, including the length prefixes of frames, minus
 *     {@code packBytes}
 * @param packBytes the bytes of the bodies and signatures of packs and pushes
 * @param blockBytes the canonical bytes of the missing blocks
 * @param missingBlocks the number of blocks that were missing at the start, summed over all peers
 * @param duplicateBlocks the number of blocks sent to a peer that already had them or had already
 *     been sent them
 * @param simulatedMillis the virtual time from the first byte until all peers had all blocks
 * @param faults the number of injected faults
 * @param seed the seed of all randomness
 * @param proofs the number of authors for whom every peer has recorded an equivocation (a fork of
 *     the author's chain)
 */
public record CaseResult(
    boolean converged,
    double rtts,
    long overheadBytes,
    long packBytes,
    long blockBytes,
    long missingBlocks,
    long duplicateBlocks,
    long simulatedMillis,
    long faults,
    long seed,
    int proofs) {
  /**
   * Builds a result from the traffic that was measured until both peers had all blocks, or until
   * the run timed out.
   */
  static CaseResult of(
      boolean converged, long endNanos, WireMeter meter, Gap gap, RunInfo runInfo) {
    long elapsedNanos = endNanos - meter.beganNanos().orElse(endNanos);
    WireMeter.Counts counts = meter.counts();
    return new CaseResult(
        converged,
        Math.round(1_000.0 * elapsedNanos / runInfo.roundTrip().toNanos()) / 1_000.0,
        counts.overheadBytes(),
        counts.packBytes(),
        gap.missing().stream().flatMap(List::stream).mapToLong(Block::length).sum(),
        gap.blocks(),
        counts.duplicates(),
        elapsedNanos / 1_000_000,
        runInfo.faults(),
        runInfo.seed(),
        runInfo.proofs());
  }

  /** Returns the single line of JSON that {@code pleach simulate} prints. */
  public String toJson() {
    return String.format(
        Locale.ROOT,
        "{\"converged\":%b,\"rtts\":%s,\"overheadBytes\":%d,\"packBytes\":%d,\"blockBytes\":%d,"
            + "\"missingBlocks\":%d,\"duplicateBlocks\":%d,\"simulatedMillis\":%d,\"faults\":%d,"
            + "\"seed\":%d,\"proofs\":%d}",
        converged,
        rtts,
        overheadBytes,
        packBytes,
        blockBytes,
        missingBlocks,
        duplicateBlocks,
        simulatedMillis,
        faults,
        seed,
        proofs);
  }
}
