/**
 * Generates random histories, edits and payloads for property tests. The generators are seeded, and
 * shrink their values where jqwik supports shrinking.
 */
package dev.pleach.testkit.arbitraries;
