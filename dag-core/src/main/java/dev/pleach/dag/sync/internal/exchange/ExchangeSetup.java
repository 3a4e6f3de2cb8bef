package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.sync.internal.SessionOptions;
import dev.pleach.dag.sync.internal.session.ExchangeTimers;
import java.util.function.LongSupplier;

/**
 * The dependencies and settings of a document exchange.
 *
 * @param local the local document
 * @param isSelfSmaller true if the local peer key is the smaller one; the local DOC_OPEN then wins
 *     if both sides open at once
 * @param options the size limits
 * @param xids supplies local exchange ids
 * @param timers the retry timers
 * @param tipQuota the quota for the tips of incomplete lists
 * @param random uniform numbers that the peer cannot predict
 * @param estimator the results of earlier sketches
 */
public record ExchangeSetup(
    LocalDocument local,
    boolean isSelfSmaller,
    SessionOptions options,
    LongSupplier xids,
    ExchangeTimers timers,
    TipListBuffer.TipQuota tipQuota,
    LongSupplier random,
    TipSketchEstimator estimator) {}
