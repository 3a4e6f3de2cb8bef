package dev.pleach.dag.sync.internal.pack;

/**
 * The target size and the permitted encodings of packs.
 *
 * @param bytesMax the length that a pack does not exceed unless it contains a single block
 * @param deflates true if the receiver supports deflated packs
 * @param readsColumns true if the receiver supports the columnar encoding
 * @param readsRepeats true if the receiver supports columns with back-references
 * @param acceptsStubs false if the blocks must end before the first stub
 */
public record PackTarget(
    int bytesMax,
    boolean deflates,
    boolean readsColumns,
    boolean readsRepeats,
    boolean acceptsStubs) {
  /**
   * Creates a target for a receiver that accepts stubs, and is not known to support
   * back-references.
   */
  public PackTarget(int bytesMax, boolean deflates, boolean readsColumns) {
    this(bytesMax, deflates, readsColumns, false, true);
  }
}
