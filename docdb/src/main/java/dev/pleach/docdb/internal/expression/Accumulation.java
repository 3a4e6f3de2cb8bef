package dev.pleach.docdb.internal.expression;

import java.util.function.Supplier;

/**
 * A compiled accumulator.
 *
 * @param input computes the value that each document adds
 * @param needsOrder whether the result depends on the order of the documents
 */
public record Accumulation(
    Evaluator input, Supplier<AccumulatorState> states, boolean needsOrder) {}
