package dev.pleach.replica.internal.kernel.commit;

import dev.pleach.dag.block.Block;

/** Limits the memory of the decrypted views that a commit retains until its publication. */
final class Plaintexts {
  /** The maximum ratio of a retained plaintext's length to the length of its stored block. */
  static final int EXPANSION_MAX = 8;

  private Plaintexts() {}

  /**
   * Returns the view, or the stored block if the payload is highly compressed. The limits of a
   * commit count stored bytes, so a small delivery could otherwise fill the memory.
   */
  static Block retain(Block view) {
    return view.isOpened() && view.payload().length > EXPANSION_MAX * view.length()
        ? view.stored()
        : view;
  }
}
