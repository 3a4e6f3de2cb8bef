package dev.pleach.replica.internal.ledger;

import java.nio.ByteBuffer;

/**
 * The flags, reference counts and size of one chunk set. The fields are stored in declaration
 * order, big-endian. A row is mutable, and is modified only by the {@link Ledger.Edit} that has
 * read it.
 */
final class SetRow {
  /** Flag: no other device is known to have the set. */
  static final int OWN = 1;

  /** Flag: a document has referenced the set at some time. */
  static final int NAMED = 2;

  /** Flag: the set's chunks were stored before the set was indexed. */
  static final int ADOPTED = 4;

  /** Flag: the set's chunks are being deleted. */
  static final int GOING = 8;

  /** Flag: the set is erased and is never stored here again. */
  static final int ERASED = 16;

  private static final int BYTES = 1 + 2 * Integer.BYTES + 3 * Long.BYTES;

  private int flags;

  /** The number of stored documents that have ever referenced the set. */
  int documents;

  /** The number of stored documents that currently reference the set. */
  int naming;

  /** The total length of the set's locally stored chunks. */
  long bytes;

  /** The position of the set in the order of last use; 0 if the set was never read. */
  long used;

  /** The uptime at which the set was stored or lost its last reference, whichever was later. */
  long idleSinceMillis;

  static SetRow read(byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    SetRow row = new SetRow();
    row.flags = in.get();
    row.documents = in.getInt();
    row.naming = in.getInt();
    row.bytes = in.getLong();
    row.used = in.getLong();
    row.idleSinceMillis = in.getLong();
    return row;
  }

  byte[] value() {
    return ByteBuffer.allocate(BYTES)
        .put((byte) flags)
        .putInt(documents)
        .putInt(naming)
        .putLong(bytes)
        .putLong(used)
        .putLong(idleSinceMillis)
        .array();
  }

  boolean isAny(int some) {
    return (flags & some) != 0;
  }

  void set(int some) {
    flags |= some;
  }

  void clear(int some) {
    flags &= ~some;
  }

  /** Returns true if the row contains nothing that must be stored. */
  boolean isVoid() {
    return bytes == 0 && documents == 0 && !isAny(ERASED | GOING);
  }

  long unnamedBytes() {
    return naming == 0 ? bytes : 0;
  }

  /** Returns the stored bytes that other devices also have. */
  long fetchedBytes() {
    return isAny(OWN) ? 0 : bytes;
  }
}
