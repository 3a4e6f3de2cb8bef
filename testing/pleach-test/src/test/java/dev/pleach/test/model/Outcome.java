package dev.pleach.test.model;

import dev.pleach.dag.Digest;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The result of a scenario.
 *
 * @param violations the first message for each invariant and cause
 * @param steps one line for each step
 */
record Outcome(
    Map<Violation, String> violations,
    Set<Milestone> milestones,
    List<String> steps,
    Digest traceHash) {}
