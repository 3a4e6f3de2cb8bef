package dev.pleach.dag.sync.internal.pack;

/**
 * Size and encoding that packs are to have.
 *
 * @param bytesMax a pack closes before it passes this length, or holds a single block
 * @param deflates true if the receiver inflates
 * @param readsColumns true if it reads blocks as columns
 * @param readsRepeats true if it reads columns whose repeats are taken out
 */
public record PackTarget(
    int bytesMax, boolean deflates, boolean readsColumns, boolean readsRepeats) {
  /** For a receiver that reads no repeats, or of which that is not known. */
  public PackTarget(int bytesMax, boolean deflates, boolean readsColumns) {
    this(bytesMax, deflates, readsColumns, false);
  }
}
