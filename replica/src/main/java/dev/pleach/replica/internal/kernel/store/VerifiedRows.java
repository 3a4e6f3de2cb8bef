package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import dev.pleach.replica.internal.kernel.store.PurgeRecord.StubKey;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The rows of one document's purge records that this device has compared with their originals. The
 * device can attest these rows if the purge is revoked. Not thread-safe.
 *
 * <p>The stored value has these parts for each record, with sizes in bytes: the record's id (32),
 * the length of the bits (2), and one bit for each row.
 */
public final class VerifiedRows {
  private static final String TABLE = StoreSchema.Tables.OWN_PURGES;
  private static final int ID_BYTES = 32;
  private static final int RECORD_BYTES_MAX = ID_BYTES + Short.BYTES + PurgeRecord.ROWS_MAX / 8;

  private final byte[] key;
  private final Map<DocumentId, BitSet> rows = new HashMap<>();

  VerifiedRows(IndexStore index, PurgeIndex.Target target) {
    key = OwnPurges.key(OwnPurges.VERIFIED, target);
    ByteBuffer in = ByteBuffer.wrap(index.get(TABLE, key).orElse(new byte[0]));
    while (in.hasRemaining()) {
      rows.put(DocumentId.of(read(in, ID_BYTES)), BitSet.valueOf(read(in, in.getShort())));
    }
  }

  private static byte[] read(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  public boolean isEmpty() {
    return rows.isEmpty();
  }

  /** Returns true if the row of a stub that the record lists is verified. */
  public boolean contains(PurgeRecord record, StubKey stub) {
    BitSet bits = rows.get(record.id());
    return bits != null && bits.get(record.rowOf(stub));
  }

  public void add(PurgeRecord record, StubKey stub) {
    rows.computeIfAbsent(record.id(), _ -> new BitSet()).set(record.rowOf(stub));
  }

  /** Returns the index row for the stored records among the entries, as far as they fit. */
  public IndexRow toIndexRow(List<PurgeIndex.Entry> entries) {
    ByteBuffer out =
        ByteBuffer.allocate(Math.min(IndexRow.VALUE_BYTES_MAX, rows.size() * RECORD_BYTES_MAX));
    for (PurgeIndex.Entry entry : entries) {
      BitSet bits = rows.get(entry.id());
      if (bits != null
          && entry.state() != PurgeIndex.State.DELETED
          && out.remaining() >= RECORD_BYTES_MAX) {
        byte[] bytes = bits.toByteArray();
        out.put(entry.id().bytes()).putShort((short) bytes.length).put(bytes);
      }
    }
    return IndexRow.put(TABLE, key, Arrays.copyOf(out.array(), out.position()));
  }
}
