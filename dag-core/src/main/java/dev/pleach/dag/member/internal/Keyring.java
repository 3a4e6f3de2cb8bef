package dev.pleach.dag.member.internal;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Stores the content keys of one database that this device can decrypt. Not thread-safe. */
public final class Keyring {
  /** The maximum number of cached collection keys, which are derived from content keys. */
  private static final int DERIVED_MAX = 1_024;

  /** The keys of this device and of its invites, by their recipient ids. */
  private final Map<Long, AgreementKey> agreementKeys = new HashMap<>();

  private PersistentHashMap<Integer, ContentKey> keys = PersistentHashMap.empty();

  /** A history of which this device has all content keys. */
  private KeyHistory completeHistory = KeyHistory.EMPTY;

  /**
   * The entries with a wrapped key that this device could not unwrap. These entries are read again
   * after an invite was added.
   */
  private final List<Entry> unopened = new ArrayList<>();

  private boolean hasNewInvite;
  private int keyCount;

  /**
   * Former keys that are encrypted under a key that this device does not have yet, by the id of
   * that key.
   */
  private final Map<Integer, List<Entry.FormerKey>> locked = new HashMap<>();

  private final SharedCollectionKeys shared = new SharedCollectionKeys();

  private final Cache<DerivedKeyId, ContentKey> derived =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(DERIVED_MAX).build();

  private boolean hasKeyPerCollection;
  private Optional<Integer> firstKeyId = Optional.empty();
  private int processedEntries;
  private @Nullable MemberLog processedLog;

  private record DerivedKeyId(int id, ScopeId scope) {}

  /** Creates an empty keyring for the device with this peer key. */
  public Keyring(SigningKey peerKey) {
    addInvite(peerKey.seed());
  }

  private Keyring(Keyring source) {
    keys = source.keys;
    completeHistory = source.completeHistory;
    shared.addKeysOf(source.shared);
    hasKeyPerCollection = source.hasKeyPerCollection;
  }

  /** Returns a keyring that is only for decrypting, with the keys that this keyring has now. */
  public Keyring snapshot() {
    return new Keyring(this);
  }

  /**
   * Returns a copy of a keyring that has read no log, without deriving the key of the device again.
   */
  public Keyring copyOfUnread() {
    Keyring copy = new Keyring(this);
    copy.agreementKeys.putAll(agreementKeys);
    copy.hasNewInvite = hasNewInvite;
    return copy;
  }

  /**
   * Lets the keyring also unwrap the keys that are wrapped for an invite. The device needs the seed
   * until its own join entry is in the log, because that entry wraps the key for the device.
   *
   * @param seed the 32 bytes contained in the invite link
   */
  public void addInvite(byte[] seed) {
    AgreementKey key = AgreementKey.ofSeed(seed);
    hasNewInvite |= agreementKeys.putIfAbsent(AgreementKey.recipientId(key.point()), key) == null;
  }

  /**
   * Extracts the keys from the entries that were added to the log since the last call. Returns true
   * if new keys were found.
   */
  @SuppressWarnings("ReferenceEquality") // only a new key replaces the map
  public boolean read(MemberLog log) {
    PersistentHashMap<Integer, ContentKey> before = keys;
    if (log != processedLog) {
      processedLog = log;
      processedEntries = 0;
      unopened.clear();
    }
    if (hasNewInvite) {
      hasNewInvite = false;
      List<Entry> entries = List.copyOf(unopened);
      unopened.clear();
      entries.forEach(entry -> unwrap(log.database(), entry));
    }
    for (EntryNode node : log.entriesFrom(processedEntries)) {
      read(log.database(), node.entry());
      processedEntries++;
    }
    return keys != before;
  }

  private void read(DatabaseId database, Entry entry) {
    switch (entry) {
      case Entry.Genesis begin -> {
        hasKeyPerCollection = begin.hasKeyPerCollection();
        firstKeyId = Optional.of(begin.wrappedKey().id());
      }
      case Entry.Key key -> {
        int id = key.wrappedKey().id();
        locked.computeIfAbsent(id, _ -> new ArrayList<>()).addAll(key.formerKeys());
        key(id).ifPresent(this::unlock);
      }
      case Entry.Label label -> shared.addEntry(label);
      case Entry.Recover _,
          Entry.AddRecoveryKey _,
          Entry.Invite _,
          Entry.InviteDevice _,
          Entry.Join _,
          Entry.Author _,
          Entry.AssignRole _,
          Entry.RemoveDevice _,
          Entry.RevokeInvite _,
          Entry.Scope _,
          Entry.Share _ -> {}
    }
    unwrap(database, entry);
  }

  private void unwrap(DatabaseId database, Entry entry) {
    WrappedKey wrappedKey = wrappedKeyOf(entry);
    boolean isShare = entry instanceof Entry.Share;
    if (wrappedKey.isNone() || (!isShare && keys.containsKey(wrappedKey.id()))) {
      return;
    }
    DatabaseId context = entry instanceof Entry.Genesis ? DeviceCertificate.NO_DATABASE : database;
    Optional<ContentKey> key = Optional.empty();
    Set<Long> tried = new HashSet<>();
    for (long recipientId : wrappedKey.recipients()) {
      AgreementKey recipient = agreementKeys.get(recipientId);
      // A recipient is tried once, even if a malicious entry repeats its id.
      if (recipient != null && key.isEmpty() && tried.add(recipientId)) {
        key = wrappedKey.unwrap(context, recipient);
      }
    }
    if (key.isEmpty()) {
      unopened.add(entry);
    } else if (entry instanceof Entry.Share share) {
      shared.addEntry(share, key.get());
      keyCount++;
    } else {
      unlock(key.get());
    }
  }

  private static WrappedKey wrappedKeyOf(Entry entry) {
    return switch (entry) {
      case Entry.Genesis begin -> begin.wrappedKey();
      case Entry.Invite invite -> invite.wrappedKey();
      case Entry.InviteDevice invite -> invite.wrappedKey();
      case Entry.Join join -> join.wrappedKey();
      case Entry.Recover recovery -> recovery.wrappedKey();
      case Entry.Key key -> key.wrappedKey();
      case Entry.Share share -> share.wrappedKey();
      case Entry.Author _,
          Entry.AddRecoveryKey _,
          Entry.AssignRole _,
          Entry.RemoveDevice _,
          Entry.RevokeInvite _,
          Entry.Scope _,
          Entry.Label _ ->
          WrappedKey.NONE;
    };
  }

  /** Adds a key and, transitively, all former keys that are encrypted under it. */
  private void unlock(ContentKey newKey) {
    List<ContentKey> pending = new ArrayList<>(List.of(newKey));
    while (!pending.isEmpty()) {
      ContentKey key = pending.remove(pending.size() - 1);
      if (!keys.containsKey(key.id())) {
        keys = keys.put(key.id(), key);
        keyCount++;
      }
      List<Entry.FormerKey> formerKeys = locked.remove(key.id());
      for (Entry.FormerKey former : formerKeys == null ? List.<Entry.FormerKey>of() : formerKeys) {
        open(key, former).ifPresent(pending::add);
      }
    }
  }

  private static Optional<ContentKey> open(ContentKey key, Entry.FormerKey former) {
    return decryptFormerKey(key, former)
        .map(ContentKey::new)
        .filter(decrypted -> decrypted.id() == former.id());
  }

  static Optional<byte[]> decryptFormerKey(ContentKey key, Entry.FormerKey former) {
    return key.formerKeyCipher().decrypt(idBytes(former.id()), former.encrypted(), 0);
  }

  /** Encrypts a former key under a later key. */
  static Entry.FormerKey encryptFormerKey(ContentKey key, ContentKey former) {
    return new Entry.FormerKey(
        former.id(), key.formerKeyCipher().encrypt(idBytes(former.id()), former.secret()));
  }

  private static byte[] idBytes(int id) {
    return ByteBuffer.allocate(ContentKey.ID_BYTES).putInt(id).array();
  }

  /** Returns a number that grows whenever this keyring gains a content key or shared keys. */
  public int keyCount() {
    return keyCount;
  }

  /** Returns the key with this id, if this device has it. */
  public Optional<ContentKey> key(int id) {
    return Optional.ofNullable(keys.get(id));
  }

  /** Returns the key that writers use in this state, if this device has it. */
  public Optional<ContentKey> current(MemberState state) {
    return state.key().isPresent() ? key(state.key().getAsInt()) : Optional.empty();
  }

  /** Returns the key that writers use in this state for a collection, if this device has it. */
  public Optional<ContentKey> current(MemberState state, ScopeId scope) {
    return current(state).map(key -> keyForCollection(key, scope));
  }

  private ContentKey keyForCollection(ContentKey key, ScopeId scope) {
    if (!hasKeyPerCollection) {
      return key;
    }
    DerivedKeyId cacheKey = new DerivedKeyId(key.id(), scope);
    ContentKey found = derived.getIfPresent(cacheKey);
    if (found == null) {
      found = key.deriveForCollection(scope);
      derived.put(cacheKey, found);
    }
    return found;
  }

  /**
   * Returns the candidates for the key with this id in a collection. There is usually one candidate
   * or none.
   */
  List<ContentKey> keys(ScopeId scope, int id) {
    return key(id)
        .map(key -> List.of(keyForCollection(key, scope)))
        .orElseGet(() -> shared.candidates(scope, id));
  }

  /**
   * Decrypts a block of a collection and returns its plaintext fields. Returns empty if this device
   * cannot decrypt the block.
   */
  public Optional<BlockFields> open(ScopeId scope, Block encrypted) {
    OptionalInt id = ContentKey.idOf(encrypted);
    for (ContentKey key : id.isEmpty() ? List.<ContentKey>of() : keys(scope, id.getAsInt())) {
      Optional<BlockFields> plaintext = key.open(encrypted);
      if (plaintext.isPresent()) {
        return plaintext;
      }
    }
    return Optional.empty();
  }

  /** Returns true if this device has the key with this id for a collection. */
  public boolean has(ScopeId scope, int id) {
    return keys.containsKey(id) || !shared.candidates(scope, id).isEmpty();
  }

  /**
   * Returns the sorted ids of the keys in a state that this device does not have for a collection.
   */
  public List<Integer> missing(MemberState state, ScopeId scope) {
    Set<Integer> ids = state.keys().addedSince(completeHistory);
    ids.removeIf(keys::containsKey);
    if (ids.isEmpty()) {
      completeHistory = state.keys();
    }
    return ids.stream().filter(id -> !has(scope, id)).sorted().toList();
  }

  /**
   * Returns the collections whose keys were ever shared with this device.
   *
   * @param scopeOf computes the scope id from a scope secret; a collection secret that does not
   *     produce its scope id is ignored as false
   */
  public List<CollectionSecret> shared(Function<ScopeSecret, ScopeId> scopeOf) {
    return shared.collections(scopeOf);
  }

  /**
   * Returns the secret from which the ids of collections and documents are derived. The secret is
   * derived from the first content key, so the result is empty until this device has that key.
   */
  public Optional<DatabaseId> names() {
    return firstKeyId.flatMap(this::key).map(ContentKey::idSecret);
  }
}
