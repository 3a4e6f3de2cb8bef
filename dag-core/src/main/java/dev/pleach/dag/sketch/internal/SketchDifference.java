package dev.pleach.dag.sketch.internal;

/**
 * An item that only one of two compared sides has.
 *
 * @param set the zero-based index of the set that the item belongs to
 * @param item the item
 * @param isRemote true if only the remote side has the item, false if only the local side has it
 */
public record SketchDifference(int set, SketchItem item, boolean isRemote) {}
