package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.Sum128;
import dev.pleach.docdb.internal.store.Records;
import dev.pleach.docdb.internal.store.StoreSchema;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * How a database stood when nothing was left to do for it. A start loads only databases that stand
 * otherwise, so it does no harm if this is old or missing. The state record {@code docdb/left/} and
 * SHA-256 of the database id in hex holds digest(16) attachments(1) and the scopes (32 each).
 *
 * @param scopes those that were looked after
 * @param digest the sum of their digests
 * @param hasAttachments whether all attachments were brought here
 */
public record LeftAs(List<ScopeId> scopes, Sum128 digest, boolean hasAttachments) {
  private static final String RECORD = StoreSchema.UNLOAD_CHECKPOINTS;
  private static final int HEAD_BYTES = Sum128.BYTES + 1;
  private static final int ID_BYTES = 32;

  StateRecord record(DatabaseId database) {
    long length = HEAD_BYTES + (long) ID_BYTES * scopes.size();
    if (length > StateRecord.VALUE_BYTES_MAX) {
      return removal(database);
    }
    ByteBuffer value = ByteBuffer.allocate((int) length);
    value.put(digest.bytes()).put((byte) (hasAttachments ? 1 : 0));
    scopes.forEach(scope -> value.put(scope.bytes()));
    return StateRecord.put(name(database), value.array());
  }

  public static StateRecord removal(DatabaseId database) {
    return StateRecord.delete(name(database));
  }

  private static String name(DatabaseId database) {
    return RECORD + Records.hash(database);
  }

  /** Visits those of some databases that have one, in one scan. */
  static void forEach(
      StateStore states, List<DatabaseId> databases, BiConsumer<DatabaseId, LeftAs> visitor) {
    Map<String, DatabaseId> byName = new HashMap<>();
    databases.forEach(database -> byName.put(name(database), database));
    states.forEach(
        RECORD,
        (name, value) -> {
          DatabaseId database = byName.get(name);
          if (database != null && value.length % ID_BYTES == HEAD_BYTES) {
            visitor.accept(database, read(value));
          }
        });
  }

  private static LeftAs read(byte[] value) {
    List<ScopeId> scopes = new ArrayList<>();
    for (int at = HEAD_BYTES; at < value.length; at += ID_BYTES) {
      scopes.add(ScopeId.of(Arrays.copyOfRange(value, at, at + ID_BYTES)));
    }
    return new LeftAs(
        scopes, Sum128.of(Arrays.copyOf(value, Sum128.BYTES)), value[Sum128.BYTES] == 1);
  }
}
