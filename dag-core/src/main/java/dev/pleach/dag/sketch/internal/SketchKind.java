package dev.pleach.dag.sketch.internal;

/** The type of the items in a sketch. All items of one set have the same length. */
public enum SketchKind {
  /**
   * The documents of a scope. An item has 16 bytes: the first 8 bytes of the document id (doc8) and
   * of the hash of its heads (state8).
   */
  DOCUMENTS(16),
  /**
   * The tips of a document. An item has 20 bytes: the first 8 bytes of the author id (author8), the
   * sequence number as uint32, and the first 8 bytes of the block digest (id8).
   */
  TIPS(20);

  private final int itemBytes;

  SketchKind(int itemBytes) {
    this.itemBytes = itemBytes;
  }

  /** Returns the length of an item, in bytes. */
  public int itemBytes() {
    return itemBytes;
  }

  /** Returns the approximate encoded size of a symbol in bytes, for use in size estimates. */
  public int symbolBytes() {
    return itemBytes + Long.BYTES + 2;
  }
}
