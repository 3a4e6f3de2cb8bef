package dev.pleach.dag.sketch.internal;

/** The local side of a set that is being compared with a remote set. */
public interface SketchSet {
  /** Returns the key of the set's sketch. */
  SketchKey key();

  /** Returns whether the set contained the item when its symbols were computed. */
  boolean contains(SketchItem item);
}
