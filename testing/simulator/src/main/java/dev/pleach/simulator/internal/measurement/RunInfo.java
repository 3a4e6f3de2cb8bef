package dev.pleach.simulator.internal.measurement;

import java.time.Duration;

/** The facts about a run that the wire meter cannot observe. */
public record RunInfo(long seed, Duration roundTrip, long faults, int proofs) {}
