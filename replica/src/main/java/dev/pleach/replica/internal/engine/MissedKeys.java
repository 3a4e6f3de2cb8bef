package dev.pleach.replica.internal.engine;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.access.LiveLog;
import dev.pleach.replica.internal.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The keys that a limited reader has missed in its scopes. It may have merged documents without
 * them, and stopped before they came. A state record named {@code missed/} and the id of the log's
 * scope in hexadecimal holds for each the scope id (32 bytes) and the key id (4).
 *
 * @param mended the scopes of which such a key has come
 * @param record what is to be stored once these are merged anew; empty if nothing changes
 */
record MissedKeys(Set<ScopeId> mended, Optional<StateRecord> record) {
  private static final String MISSED = StoreSchema.Records.MISSING_KEYS;
  private static final int SCOPE_BYTES = 32;
  private static final int KEY_BYTES = SCOPE_BYTES + Integer.BYTES;

  /** Of more, some are noted. */
  private static final int KEYS_MAX = StateRecord.VALUE_BYTES_MAX / KEY_BYTES;

  private record Key(ScopeId scope, int id) {}

  /**
   * Compares what was missed with what this device has now.
   *
   * @param scopes where to look for further ones
   */
  static MissedKeys of(LiveLog log, List<ScopeId> scopes, Store store) {
    String name = MISSED + log.name().scope().hex();
    Set<Key> before = read(store.states().get(name).orElse(new byte[0]));
    Set<Key> now = new LinkedHashSet<>();
    Set<ScopeId> mended = new TreeSet<>();
    for (Key key : before) {
      if (log.keys().has(key.scope(), key.id())) {
        mended.add(key.scope());
      } else {
        now.add(key);
      }
    }
    for (ScopeId scope : scopes) {
      log.keys().missing(log.state(), scope).stream()
          .limit(KEYS_MAX - now.size())
          .forEach(id -> now.add(new Key(scope, id)));
    }
    return new MissedKeys(
        mended, now.equals(before) ? Optional.empty() : Optional.of(record(name, now)));
  }

  private static Set<Key> read(byte[] bytes) {
    Set<Key> keys = new LinkedHashSet<>();
    for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.remaining() >= KEY_BYTES; ) {
      byte[] scope = new byte[SCOPE_BYTES];
      rest.get(scope);
      keys.add(new Key(ScopeId.of(scope), rest.getInt()));
    }
    return keys;
  }

  private static StateRecord record(String name, Set<Key> keys) {
    ByteBuffer bytes = ByteBuffer.allocate(keys.size() * KEY_BYTES);
    keys.forEach(key -> bytes.put(key.scope().bytes()).putInt(key.id()));
    return keys.isEmpty() ? StateRecord.delete(name) : StateRecord.put(name, bytes.array());
  }
}
