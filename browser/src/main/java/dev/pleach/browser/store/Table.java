package dev.pleach.browser.store;

/**
 * The tables of the store. All tables share one key space, in which each key is prefixed with the
 * number of its table.
 */
enum Table {
  BLOCKS(1),
  HEADS(2),
  INDEXES(3),
  STATES(4),

  /** The store's internal records. */
  METADATA(5),

  /** The results of calls that a client may retry. */
  RECEIPTS(6);

  private final byte number;

  Table(int number) {
    this.number = (byte) number;
  }

  /** Returns a key of this table, prefixed with the table's number. */
  byte[] key(byte[] tableKey) {
    byte[] key = new byte[1 + tableKey.length];
    key[0] = number;
    System.arraycopy(tableKey, 0, key, 1, tableKey.length);
    return key;
  }
}
