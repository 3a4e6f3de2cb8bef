package dev.pleach.test.model;

import dev.pleach.dag.Digest;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The result of a scenario.
 *
 * @param violations the first message for each invariant and cause
 * @param comparisons how often {@link HostScanChecks} has reached each of its milestones
 * @param steps one line for each step
 */
record Outcome(
    Map<Violation, String> violations,
    Set<Milestone> milestones,
    Map<Milestone, Integer> comparisons,
    List<String> steps,
    Digest traceHash) {}
