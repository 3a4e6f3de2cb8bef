package dev.pleach.browser.store;

/**
 * The size parameters of the store. Tests use small values, so that little data exercises every
 * code path.
 *
 * @param slotBytes the size of a segment's slot on disk, unless a single entry needs more
 * @param blockBytes the number of bytes of a segment that are read at once, unless a single entry
 *     is larger
 * @param logBytes the log size at which the log's entries are written to segments
 * @param stepBytes the number of bytes that are logged between two merge steps
 * @param cacheBytes the size of the read cache
 */
record Limits(int slotBytes, int blockBytes, int logBytes, int stepBytes, int cacheBytes) {
  static final Limits DEFAULTS = new Limits(512 << 10, 8 << 10, 512 << 10, 16 << 10, 8 << 20);
}
