package dev.pleach.replica.internal.ledger;

import java.nio.ByteBuffer;

/**
 * What is known of one set of chunks: the fields in their order, big-endian. It is changed in
 * place, by the one {@link Ledger.Edit} that has read it.
 */
final class SetRow {
  /** Nobody else is known to have it. */
  static final int OWN = 1;

  /** A document has named it at some time. */
  static final int NAMED = 2;

  /** Its chunks were here before the ledger knew of it. */
  static final int ADOPTED = 4;

  /** Its chunks are being deleted. */
  static final int GOING = 8;

  /** It is never kept here again. */
  static final int ERASED = 16;

  private static final int BYTES = 1 + 2 * Integer.BYTES + 3 * Long.BYTES;

  private int flags;

  /** Stored documents that have ever named it. */
  int documents;

  /** Those of them that name it now. */
  int naming;

  /** Length of its chunks that are here. */
  long bytes;

  /** Its place in the order of last uses; 0 if nobody has read it. */
  long used;

  /** Running time at which it came or ceased to be named, whichever was later. */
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

  /** True if the row says nothing that has to be remembered. */
  boolean isVoid() {
    return bytes == 0 && documents == 0 && !isAny(ERASED | GOING);
  }

  long unnamedBytes() {
    return naming == 0 ? bytes : 0;
  }

  /** Returns what others have as well. */
  long fetchedBytes() {
    return isAny(OWN) ? 0 : bytes;
  }
}
