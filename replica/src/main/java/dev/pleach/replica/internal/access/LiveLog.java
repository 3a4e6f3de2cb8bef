package dev.pleach.replica.internal.access;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.CollectionSecret;
import dev.pleach.dag.member.ContentKey;
import dev.pleach.dag.member.Keyring;
import dev.pleach.dag.member.MemberEntries;
import dev.pleach.dag.member.MemberLog;
import dev.pleach.dag.member.MemberState;
import dev.pleach.dag.member.Role;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.ReadAccess;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.store.BlockReader;
import dev.pleach.replica.internal.store.StoreSchema;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains this device's copy of the member log of one private database, with the keys and the
 * join status that follow from the log.
 *
 * <p>Each invite that was accepted here has a state record named {@code invite/}, the id of the
 * log's scope, {@code /} and the SHA-256 of the secret in hexadecimal. The record contains the
 * secret (32 bytes), because keys may still be encrypted to the secret, and the name that this
 * device chose for itself. A record named {@code taken/} and the id of that scope exists once
 * another member has confirmed this device's join.
 *
 * <p>Must be used only on the engine thread.
 */
public final class LiveLog {
  private static final Logger LOG = LoggerFactory.getLogger(LiveLog.class);
  private static final String INVITE = StoreSchema.Records.INVITES;
  private static final String TAKEN = StoreSchema.Records.CONFIRMED_JOINS;
  private static final int SECRET_BYTES = 32;

  /**
   * The maximum number of documents that are remembered as not decryptable when they were merged.
   * Further documents are not remembered.
   */
  private static final int UNREAD_MAX = 100_000;

  private final DatabaseId database;
  private final DocumentName name;
  private final ScopeId catalogue;
  private final ReplicaPorts ports;
  private final Supplier<AuthorId> author;
  private final BlockReader blocks;
  private Keyring keys;
  private final Set<DocumentId> unread = new HashSet<>();
  private final List<Accepted> invites = new ArrayList<>();
  private MemberLog log;
  private MemberState now;
  private Optional<DatabaseId> names = Optional.empty();
  private Optional<byte[]> messages = Optional.empty();
  private Optional<String> trouble = Optional.empty();
  private boolean isTaken;
  private boolean isJoined;
  private boolean wasMember;
  private boolean wasLimited;

  /**
   * True if entries were added that the derived state does not reflect yet. The state is recomputed
   * lazily, because many entries arrive at a time.
   */
  private boolean isBehind;

  /** True if the log in memory may differ from the log in the store. */
  private boolean isUnsure = true;

  private boolean isUsed;
  private boolean wasRead;
  private final Runnable whenRead;

  /** An invite that was accepted on this device. */
  @SuppressWarnings("ArrayRecordComponent") // used immediately, never compared
  private record Accepted(byte[] secret, String name) {}

  /**
   * Creates the object without reading the store, because the code that handles a store failure
   * must be able to obtain a log.
   *
   * @param whenRead runs after the log has been loaded for the first time
   */
  LiveLog(
      DatabaseId database,
      ReplicaPorts ports,
      Supplier<AuthorId> author,
      BlockReader blocks,
      Runnable whenRead) {
    this.whenRead = whenRead;
    this.database = database;
    this.name = ScopeMembership.memberLog(database).memberLogName();
    this.catalogue = scope(CollectionSecret.catalogue(database));
    this.ports = ports;
    this.author = author;
    this.blocks = blocks;
    this.keys = new Keyring(ports.keys().peerKey());
    this.log = new MemberLog(database);
    this.now = log.now();
  }

  private String records() {
    return INVITE + name.scope().hex() + "/";
  }

  private String taken() {
    return TAKEN + name.scope().hex();
  }

  private void accepted(byte[] value) {
    byte[] secret = Arrays.copyOf(value, SECRET_BYTES);
    byte[] text = Arrays.copyOfRange(value, SECRET_BYTES, value.length);
    keys.addInvite(secret);
    invites.add(new Accepted(secret, new String(text, StandardCharsets.UTF_8)));
  }

  /**
   * Marks the log to be reloaded from the store before its next use, because a batch with entries
   * that were already added may have failed. The log is not reloaded immediately, since the store
   * may be unavailable.
   */
  public void readAgain() {
    isUnsure = true;
  }

  /**
   * Evicts the entries from memory, unless they were used since the last call. They are reloaded
   * when they are needed.
   *
   * @return true if this call evicted the entries
   */
  public boolean unloadIfUnused() {
    boolean isToGo = !isUsed && !isUnsure;
    isUsed = false;
    if (isToGo) {
      log = new MemberLog(database);
      now = log.now();
      keys = new Keyring(ports.keys().peerKey());
      isUnsure = true;
    }
    return isToGo;
  }

  private void readStored() {
    if (!wasRead) {
      invites.clear();
      ports.store().states().forEach(records(), (record, value) -> accepted(value));
      isTaken = ports.store().states().get(taken()).isPresent();
    }
    MemberLog stored = new MemberLog(database);
    try {
      blocks.history(name.documentId()).forEach(stored::add);
    } catch (CorruptDataException e) {
      LOG.error("nobody is a member until the member log is repaired: {}", e.getMessage());
    }
    log = stored;
    keys = new Keyring(ports.keys().peerKey()); // a keyring remembers how far it has read the log
    invites.forEach(invite -> keys.addInvite(invite.secret()));
    isUnsure = false;
    isBehind = false;
    read();
    if (!wasRead) {
      wasRead = true;
      whenRead.run();
    }
  }

  boolean wasRead() {
    return wasRead;
  }

  /** Adds a validated entry. Adding the same entry again has no effect. */
  public void add(Block entry) {
    log().add(entry);
    isBehind = true;
  }

  private void catchUp() {
    isUsed = true;
    if (isUnsure) {
      readStored();
    } else if (isBehind) {
      isBehind = false;
      read();
    }
  }

  private void read() {
    now = log.now();
    keys.read(log);
    wasLimited = !now.readsOnly(self()).isEmpty();
    Optional<Role> role = now.role(self());
    // An invite that another device has used also decrypts the keys, so membership is checked as
    // well. A device that has renewed its author key since its removal is known only by its peer
    // key.
    wasMember = now.member(self()).isPresent() || now.memberId(author.get()).isPresent();
    names = wasMember ? keys.names() : Optional.empty();
    messages = keys.current(now).map(ContentKey::messages);
    isJoined = role.isPresent() && (isTaken || !now.mayHaveComeTooLate(self()));
  }

  public DatabaseId database() {
    return database;
  }

  /** Returns the name of the log's document. */
  public DocumentName name() {
    return name;
  }

  /** Returns the heads of the log that this device references in the blocks that it writes. */
  public List<Cid> heads() {
    return log().heads(author.get());
  }

  public MemberLog log() {
    isUsed = true;
    if (isUnsure) {
      readStored();
    }
    return log;
  }

  /** Returns the current members and permissions. */
  public MemberState state() {
    catchUp();
    return now;
  }

  PublicKey self() {
    return ports.keys().peerKey().publicKey();
  }

  /** Returns this device's role. */
  public Optional<Role> role() {
    return state().role(self());
  }

  /** Returns true if this device may read only some collections. */
  public boolean isLimited() {
    return !state().readsOnly(self()).isEmpty();
  }

  /**
   * Returns the value of {@link #isLimited} when the log was last read, without loading the log.
   */
  public boolean wasLimited() {
    return wasLimited;
  }

  /** Returns the keys that this device has now. */
  public Keyring keys() {
    catchUp();
    return keys;
  }

  /** Returns the id of the catalogue's scope in a database with a key per collection. */
  ScopeId catalogue() {
    return catalogue;
  }

  long millis() {
    return ports.wallClock().millis();
  }

  /** Returns a factory for entries that are signed by this device's current author key. */
  public MemberEntries entries() {
    catchUp();
    return new MemberEntries(
        database, ports.keys().peerKey(), author.get(), keys, ports.entropy()::fill);
  }

  /**
   * Returns the secret from which the identifiers of collections are derived, or empty until this
   * device can read.
   */
  public Optional<DatabaseId> names() {
    catchUp();
    return names;
  }

  /**
   * Returns the secrets with which this device finds collections, except those of erased
   * collections.
   */
  public ReadAccess readAccess(Predicate<ScopeId> isErased) {
    boolean readsAll = role().filter(Role::mayRead).isPresent() && !isLimited();
    List<CollectionSecret> shared = new ArrayList<>();
    if (wasMember && !(readsAll && names.isPresent())) {
      Set<ScopeId> only = now.readsOnly(self());
      shared.addAll(keys.shared(this::scope));
      shared.removeIf(one -> isErased.test(scope(one.scope())));
      shared.sort(Comparator.comparing(one -> only.contains(scope(one.scope()))));
    }
    return new ReadAccess(now.hasKeyPerCollection(), names, shared);
  }

  private ScopeId scope(ScopeSecret secret) {
    return ScopeMembership.closed(secret, database).scopeId();
  }

  /** Returns the secret for messages among readers, or empty if this device is not a reader. */
  public Optional<byte[]> messages() {
    catchUp();
    return messages.map(byte[]::clone);
  }

  /** Returns the reason why this device has not joined yet, if it was invited. */
  public Optional<String> trouble() {
    return trouble;
  }

  /**
   * Returns true if this device is a member and, as far as it can know, the other members agree.
   */
  public boolean isJoined() {
    catchUp();
    return isJoined;
  }

  /**
   * Records that a peer has the same log. If the log contains this device's join, the join was not
   * too late and is now confirmed.
   *
   * @return true if this call confirmed the join
   */
  public boolean agreed() {
    if (isJoined() || role().isEmpty()) {
      return false;
    }
    ports.store().commit(Batch.ofStates(List.of(StateRecord.put(taken(), new byte[] {1}))));
    isTaken = true;
    isJoined = true;
    trouble = Optional.empty();
    return true;
  }

  /**
   * Deletes the accepted invites after a join that no member has confirmed, because its invite is
   * no longer usable.
   */
  public void beginAnew() {
    List<StateRecord> gone = new ArrayList<>();
    ports.store().states().forEach(records(), (record, v) -> gone.add(StateRecord.delete(record)));
    ports.store().commit(Batch.ofStates(gone));
    invites.clear();
    readAgain();
  }

  /**
   * Stores an accepted invite durably. This device joins with the invite as soon as it has received
   * the log.
   */
  public void accept(byte[] secret, String ownName) {
    byte[] text = ownName.getBytes(StandardCharsets.UTF_8);
    byte[] value = Arrays.copyOf(secret, SECRET_BYTES + text.length);
    System.arraycopy(text, 0, value, SECRET_BYTES, text.length);
    String record = records() + Digest.sha256(secret).hex();
    if (ports.store().states().get(record).isEmpty()) {
      ports.store().commit(Batch.ofStates(List.of(StateRecord.put(record, value))));
      accepted(value);
      isBehind = true;
    }
  }

  /** Returns an error message if this device belonged to a member and was removed. */
  private Optional<String> takenOut() {
    return role().isEmpty() && state().member(self()).isPresent()
        ? Optional.of(
            "this device was removed from the database; it needs a new invite to join again")
        : Optional.empty();
  }

  /**
   * Returns true if this device was invited and has not joined. Otherwise updates the reason for a
   * join failure.
   */
  public boolean isToJoin() {
    if (role().isPresent() || invites.isEmpty()) {
      trouble =
          role().isEmpty() || isJoined()
              ? takenOut()
              : Optional.of(
                  "waiting for a member to accept this device; if this persists, another device"
                      + " may have used the invite, or it has expired according to the members' clocks"
                      + expiry()
                      + ": ask for a new one");
      return false;
    }
    return true;
  }

  private String expiry() {
    OptionalLong last =
        invites.stream().flatMapToLong(invite -> state().expiry(invite.secret()).stream()).max();
    return last.isEmpty()
        ? ""
        : " (it is valid until "
            + Instant.ofEpochMilli(last.getAsLong())
            + "; the local time is "
            + Instant.ofEpochMilli(millis())
            + ")";
  }

  /**
   * Creates the entry with which this device joins. Returns empty unless this device was invited
   * and can join now.
   */
  public Optional<byte[]> joining() {
    if (!isToJoin()) {
      return Optional.empty();
    }
    if (log().heads().isEmpty()) {
      trouble = Optional.of("no member of the database has been reached yet");
      return Optional.empty();
    }
    for (Accepted invite : invites) {
      try {
        return Optional.of(entries().join(log, invite.secret(), invite.name()));
      } catch (IllegalStateException e) {
        trouble = takenOut().or(() -> Optional.of(String.valueOf(e.getMessage())));
      }
    }
    return Optional.empty();
  }

  /**
   * Validates a locally created entry and adds it. The local clock may be wrong, so the peers that
   * this device connects to decide whether an invite has expired.
   *
   * @throws NotAllowedException if the log does not allow the entry
   */
  public void enter(Block entry) {
    Optional<String> refusal = log().refusal(entry);
    if (refusal.isEmpty() && log.isLateJoin(entry, Long.MIN_VALUE)) {
      refusal = Optional.of("another device has used the invite; ask for a new one");
    }
    if (refusal.isPresent()) {
      trouble = refusal;
      throw new NotAllowedException(refusal.get());
    }
    add(entry);
  }

  /**
   * Returns the entry that must be added to the log before this device writes anything else. The
   * entry either binds the author key to this device or introduces a new content key.
   */
  Optional<byte[]> due() {
    return authorDue().or(this::keyDue);
  }

  /**
   * Returns the entry that binds a new author key to this device, if this device is a member and
   * the key is not bound yet.
   */
  public Optional<byte[]> authorDue() {
    return role().isPresent() && state().role(author.get()).isEmpty()
        ? Optional.of(entries().author())
        : Optional.empty();
  }

  /** Returns the entry for a new content key, if a key is needed and this device can create it. */
  public Optional<byte[]> keyDue() {
    Optional<byte[]> due = state().needsKey() ? entries().newKey(now, millis()) : Optional.empty();
    // An entry that shares keys is validated against its links, so heads are merged until the entry
    // can link to all of them.
    return due.isPresent() && now.hasKeyPerCollection() && heads().size() == Block.LINKS_MAX
        ? Optional.of(entries().author())
        : due;
  }

  /**
   * Returns the content key for new blocks of a scope.
   *
   * @throws NotAllowedException if this device does not have the key
   */
  ContentKey current(ScopeId scope) {
    MemberState state = state(); // may replace the keyring
    return keys.current(state, scope)
        .orElseThrow(
            () ->
                new NotAllowedException(
                    "this device has not received the database's key yet; any member that may write"
                        + " can send it"));
  }

  /**
   * Decrypts a block. If this device lacks the key, remembers the document and returns the block
   * unchanged.
   */
  Block opened(ScopeId scope, Block block) {
    if (block.isOpened() || ContentKey.idOf(block).isEmpty()) {
      return block;
    }
    catchUp();
    Optional<Block> read = keys.open(scope, block).map(block::opened);
    if (read.isEmpty() && unread.size() < UNREAD_MAX) {
      unread.add(block.document());
    }
    return read.orElse(block);
  }

  /** Returns and clears the set of documents that could not be decrypted completely. */
  public Set<DocumentId> takeUnread() {
    Set<DocumentId> taken = Set.copyOf(unread);
    unread.clear();
    return taken;
  }
}
