/**
 * Orders the elements of lists and texts. {@code SequenceWalker} determines the position of each
 * element among concurrent insertions, {@code Rope} stores the characters, and {@code Marks} stores
 * their formatting.
 */
package dev.pleach.crdt.internal.sequence;
