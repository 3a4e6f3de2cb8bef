package dev.pleach.browser.store;

/** The tables of the store; all lie in one order, each behind its number. */
enum Table {
  BLOCKS(1),
  HEADS(2),
  INDEXES(3),
  STATES(4),

  /** What the store notes for itself. */
  NOTES(5);

  private final byte number;

  Table(int number) {
    this.number = (byte) number;
  }

  /** Returns the key under which a key of this table lies. */
  byte[] key(byte[] own) {
    byte[] key = new byte[1 + own.length];
    key[0] = number;
    System.arraycopy(own, 0, key, 1, own.length);
    return key;
  }
}
