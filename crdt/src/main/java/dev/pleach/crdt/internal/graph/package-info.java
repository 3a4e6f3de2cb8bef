/**
 * Derives facts about ops from the graph of blocks. {@code Causality} determines the causal order
 * of ops, whether an op takes effect, and which of two conflicting ops wins.
 */
package dev.pleach.crdt.internal.graph;
