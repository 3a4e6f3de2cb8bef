package dev.pleach.docdb.internal.catalog;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.sync.internal.Sum128;
import dev.pleach.docdb.internal.store.MetadataRecords;
import dev.pleach.docdb.internal.store.StoreSchema;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The digest of a database at the time when it was unloaded with no work pending. Startup loads
 * only the databases that differ from their checkpoint, so a stale or missing checkpoint is
 * harmless.
 *
 * <p>The name of the state record is {@code docdb/left/} followed by the SHA-256 of the database id
 * in hex. The value contains the digest (16 bytes), the attachments flag (1 byte), and the scope
 * ids (32 bytes each).
 *
 * @param scopes the scopes that the database was tracking
 * @param digest the sum of the digests of these scopes
 * @param hasAttachments whether all attachments were fetched to this device
 */
public record UnloadCheckpoint(List<ScopeId> scopes, Sum128 digest, boolean hasAttachments) {
  private static final String RECORD_PREFIX = StoreSchema.UNLOAD_CHECKPOINTS;
  private static final int HEADER_BYTES = Sum128.BYTES + 1;
  private static final int ID_BYTES = 32;

  /** Returns true if a database with this checkpoint has no work left in the given state. */
  boolean covers(UnloadCheckpoint current) {
    return digest.equals(current.digest)
        && scopes.equals(current.scopes)
        && (hasAttachments || !current.hasAttachments);
  }

  static Optional<UnloadCheckpoint> read(StateStore states, DatabaseId database) {
    return states
        .get(recordName(database))
        .filter(value -> value.length % ID_BYTES == HEADER_BYTES)
        .map(UnloadCheckpoint::decode);
  }

  StateRecord toRecord(DatabaseId database) {
    long length = HEADER_BYTES + (long) ID_BYTES * scopes.size();
    if (length > StateRecord.VALUE_BYTES_MAX) {
      return removal(database);
    }
    ByteBuffer value = ByteBuffer.allocate((int) length);
    value.put(digest.bytes()).put((byte) (hasAttachments ? 1 : 0));
    scopes.forEach(scope -> value.put(scope.bytes()));
    return StateRecord.put(recordName(database), value.array());
  }

  public static StateRecord removal(DatabaseId database) {
    return StateRecord.delete(recordName(database));
  }

  private static String recordName(DatabaseId database) {
    return RECORD_PREFIX + MetadataRecords.hash(database);
  }

  /**
   * Visits the checkpoints of the given databases in one scan. Skips databases that have no
   * checkpoint.
   */
  static void forEach(
      StateStore states,
      List<DatabaseId> databases,
      BiConsumer<DatabaseId, UnloadCheckpoint> visitor) {
    Map<String, DatabaseId> byName = new HashMap<>();
    databases.forEach(database -> byName.put(recordName(database), database));
    states.forEach(
        RECORD_PREFIX,
        (name, value) -> {
          DatabaseId database = byName.get(name);
          if (database != null && value.length % ID_BYTES == HEADER_BYTES) {
            visitor.accept(database, decode(value));
          }
        });
  }

  private static UnloadCheckpoint decode(byte[] value) {
    List<ScopeId> scopes = new ArrayList<>();
    for (int offset = HEADER_BYTES; offset < value.length; offset += ID_BYTES) {
      scopes.add(ScopeId.of(Arrays.copyOfRange(value, offset, offset + ID_BYTES)));
    }
    return new UnloadCheckpoint(
        scopes, Sum128.of(Arrays.copyOf(value, Sum128.BYTES)), value[Sum128.BYTES] == 1);
  }
}
