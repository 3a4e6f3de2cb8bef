package dev.pleach.dag.member.internal;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Stores the collection keys that were shared with this device. Nothing proves that a shared key
 * matches its id, so all candidates are stored and tried, and a false key cannot hide the true key.
 * These keys are never used for encryption.
 *
 * <p>Not thread-safe.
 */
final class SharedCollectionKeys {
  private final Map<ScopeId, Map<Integer, List<ContentKey>>> keys = new TreeMap<>();
  private final Map<ScopeId, Set<Entry.Label>> labels = new HashMap<>();

  /** Decrypts and stores the keys of a share entry, given the entry's unwrapped key. */
  void addEntry(Entry.Share share, ContentKey unwrappedKey) {
    for (Entry.FormerKey encrypted : share.keys()) {
      Keyring.decryptFormerKey(unwrappedKey, encrypted)
          .ifPresent(secret -> add(share.scope(), encrypted.id(), secret));
    }
  }

  void addKeysOf(SharedCollectionKeys source) {
    source.keys.forEach(
        (scope, byId) ->
            byId.forEach(
                (id, candidates) -> candidates.forEach(key -> add(scope, id, key.secret()))));
  }

  private void add(ScopeId scope, int id, byte[] secret) {
    List<ContentKey> known =
        keys.computeIfAbsent(scope, _ -> new HashMap<>())
            .computeIfAbsent(id, _ -> new ArrayList<>());
    if (known.stream().noneMatch(key -> Arrays.equals(key.secret(), secret))) {
      known.add(new ContentKey(secret, id));
    }
  }

  void addEntry(Entry.Label label) {
    if (label.encrypted().length >= ContentKey.ID_BYTES) {
      labels.computeIfAbsent(label.scope(), _ -> new LinkedHashSet<>()).add(label);
    }
  }

  List<ContentKey> candidates(ScopeId scope, int id) {
    return keys.getOrDefault(scope, Map.of()).getOrDefault(id, List.of());
  }

  /**
   * Decrypts the labels with the stored keys, and returns the collection secrets that match their
   * scope ids.
   */
  List<CollectionSecret> collections(Function<ScopeSecret, ScopeId> scopeOf) {
    List<CollectionSecret> found = new ArrayList<>();
    keys.keySet().forEach(scope -> collection(scope, scopeOf).ifPresent(found::add));
    return found;
  }

  private Optional<CollectionSecret> collection(
      ScopeId scope, Function<ScopeSecret, ScopeId> scopeOf) {
    for (Entry.Label label : labels.getOrDefault(scope, Set.of())) {
      for (ContentKey key : candidates(scope, ByteBuffer.wrap(label.encrypted()).getInt())) {
        Optional<CollectionSecret> decrypted = CollectionSecret.decrypt(key, label);
        if (decrypted.isPresent() && scopeOf.apply(decrypted.get().scope()).equals(scope)) {
          return decrypted;
        }
      }
    }
    return Optional.empty();
  }
}
