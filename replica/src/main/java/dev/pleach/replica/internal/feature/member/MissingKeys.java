package dev.pleach.replica.internal.feature.member;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The result of checking which content keys a reader lacks in its scopes. The reader may have
 * merged documents without those keys, and may have stopped before the keys arrived, so the missing
 * keys are persisted.
 *
 * <p>The state record is named {@code missed/} plus the id of the member log's scope in
 * hexadecimal. For each key, the record contains the scope id (32 bytes) and the key id (4 bytes).
 *
 * @param scopesWithNewKeys the scopes for which a missing key has arrived
 * @param record the state record to store after these scopes are merged again; empty if the record
 *     is unchanged
 */
record MissingKeys(Set<ScopeId> scopesWithNewKeys, Optional<StateRecord> record) {
  private static final String RECORD = StoreSchema.Records.MISSING_KEYS;
  private static final int SCOPE_BYTES = 32;
  private static final int KEY_BYTES = SCOPE_BYTES + Integer.BYTES;

  /** The maximum number of keys in the record. Further keys are not recorded. */
  private static final int KEYS_MAX = StateRecord.VALUE_BYTES_MAX / KEY_BYTES;

  private record Key(ScopeId scope, int id) {}

  /**
   * Compares the recorded missing keys with the keys that this device has now.
   *
   * @param scopes the scopes to check for further missing keys
   */
  static MissingKeys of(LocalMemberLog log, List<ScopeId> scopes, Store store) {
    String name = RECORD + log.name().scope().hex();
    Set<Key> before = read(store.states().get(name).orElse(new byte[0]));
    Set<Key> stillMissing = new LinkedHashSet<>();
    Set<ScopeId> scopesWithNewKeys = new TreeSet<>();
    for (Key key : before) {
      if (log.keys().has(key.scope(), key.id())) {
        scopesWithNewKeys.add(key.scope());
      } else {
        stillMissing.add(key);
      }
    }
    for (ScopeId scope : scopes) {
      log.keys().missing(log.state(), scope).stream()
          .limit(KEYS_MAX - stillMissing.size())
          .forEach(id -> stillMissing.add(new Key(scope, id)));
    }
    return new MissingKeys(
        scopesWithNewKeys,
        stillMissing.equals(before) ? Optional.empty() : Optional.of(record(name, stillMissing)));
  }

  /**
   * Returns the result for a log that is about to be discarded with all its keys. The collections
   * must be merged again after the discard, and once more when a new join brings a key back. The
   * catalogue keeps its state meanwhile, so that the collections stay open.
   */
  static MissingKeys afterDiscard(LocalMemberLog log, List<ScopeId> scopes) {
    Set<Key> lost = new LinkedHashSet<>();
    for (ScopeId scope : scopes) {
      log.missingWithoutJoin(scope).stream()
          .limit(KEYS_MAX - lost.size())
          .forEach(id -> lost.add(new Key(scope, id)));
    }
    Set<ScopeId> collections = new TreeSet<>(scopes);
    log.findCatalogue().ifPresent(collections::remove);
    return new MissingKeys(
        collections, Optional.of(record(RECORD + log.name().scope().hex(), lost)));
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
