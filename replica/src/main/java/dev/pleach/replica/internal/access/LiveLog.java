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
 * The member log of one closed database, as this device reads and writes it. State records named
 * {@code invite/}, the id of the log's scope, {@code /} and SHA-256 of the secret in hexadecimal
 * keep the secret (32 bytes) of each invite that was accepted here, since keys may be sealed to it
 * still, and the name that this device gave itself; one named {@code taken/} and the id of that
 * scope is there once another member has taken this device's join. For the engine's lane alone.
 */
public final class LiveLog {
  private static final Logger LOG = LoggerFactory.getLogger(LiveLog.class);
  private static final String INVITE = StoreSchema.Records.INVITES;
  private static final String TAKEN = StoreSchema.Records.CONFIRMED_JOINS;
  private static final int SECRET_BYTES = 32;

  /** Documents are noted that this device could not read when they were merged; of more, some. */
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

  /** Entries have come that were not read: many come at a time. */
  private boolean isBehind;

  /** What is in memory may not be what the store holds. */
  private boolean isUnsure = true;

  private boolean isUsed;
  private boolean wasRead;
  private final Runnable whenRead;

  /** An invite that was accepted here. */
  @SuppressWarnings("ArrayRecordComponent") // read at once, never compared
  private record Accepted(byte[] secret, String name) {}

  /**
   * Reads nothing yet: whoever deals with a failure of the store must be able to get at a log.
   *
   * @param whenRead runs once it has been read for the first time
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
   * Has what the store holds taken up before the log is looked at again: a batch with entries that
   * were in already may have failed. Not at once, since the store may be away.
   */
  public void readAgain() {
    isUnsure = true;
  }

  /**
   * Takes the entries out of memory, unless they were looked at since the last call; they are read
   * again when they are needed.
   *
   * @return true if they have gone by this call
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
      LOG.error("nobody is a member until the log is whole again: {}", e.getMessage());
    }
    log = stored;
    keys = new Keyring(ports.keys().peerKey()); // it remembers how far it has read the log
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

  /** Takes an entry in that was judged; again does no harm. */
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
    // An invite that somebody else has used opens the keys as well.
    // A device that has renewed its author key since its removal is known only by its peer key.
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

  /** Returns the heads of the log that this device names in what it writes. */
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

  /** Returns what the log says now. */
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

  /** Returns true if this device reads some collections alone. */
  public boolean isLimited() {
    return !state().readsOnly(self()).isEmpty();
  }

  /** As {@link #isLimited}, when the log was last read; it is not read for this. */
  public boolean wasLimited() {
    return wasLimited;
  }

  /** Returns the keys that this device has now. */
  public Keyring keys() {
    catchUp();
    return keys;
  }

  /** Returns the scope that the catalogue has in a database with a key per collection. */
  ScopeId catalogue() {
    return catalogue;
  }

  long millis() {
    return ports.wallClock().millis();
  }

  /** Returns what writes entries, signed by the author key that this device has at present. */
  public MemberEntries entries() {
    catchUp();
    return new MemberEntries(
        database, ports.keys().peerKey(), author.get(), keys, ports.entropy()::fill);
  }

  /** Returns the secret below which collections are named, once this device can read. */
  public Optional<DatabaseId> names() {
    catchUp();
    return names;
  }

  /** Returns by what this device finds collections, but for erased ones. */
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

  /** Returns the secret of messages among readers, if this device is one. */
  public Optional<byte[]> messages() {
    catchUp();
    return messages.map(byte[]::clone);
  }

  /** Returns why this device has not joined yet, if it was invited. */
  public Optional<String> trouble() {
    return trouble;
  }

  /** Returns true if this device is a member, as far as it can know that others agree. */
  public boolean isJoined() {
    catchUp();
    return isJoined;
  }

  /**
   * A peer has the same log: if this device's join is in it, it was not too late.
   *
   * @return true if that is news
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

  /** Begins anew after a join that nobody has taken: its invite is worth nothing. */
  public void beginAnew() {
    List<StateRecord> gone = new ArrayList<>();
    ports.store().states().forEach(records(), (record, v) -> gone.add(StateRecord.delete(record)));
    ports.store().commit(Batch.ofStates(gone));
    invites.clear();
    readAgain();
  }

  /** Accepts an invite, durably: this device joins by it as soon as the log is here. */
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

  /** Returns the words for it if this device was a member's and is no longer. */
  private Optional<String> takenOut() {
    return role().isEmpty() && state().member(self()).isPresent()
        ? Optional.of(
            "this device was taken out of the database; it needs a new invite to come back")
        : Optional.empty();
  }

  /** Returns true if this device was invited and has not joined. */
  public boolean isToJoin() {
    if (role().isPresent() || invites.isEmpty()) {
      trouble =
          role().isEmpty() || isJoined()
              ? takenOut()
              : Optional.of(
                  "waiting for a member to take this device in; if that lasts, another device may"
                      + " have used the invite, or it has expired by their clocks"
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
        : " (it holds until "
            + Instant.ofEpochMilli(last.getAsLong())
            + "; the clock here says "
            + Instant.ofEpochMilli(millis())
            + ")";
  }

  /** Returns the entry by which this device joins, if it was invited and has not joined. */
  public Optional<byte[]> joining() {
    if (!isToJoin()) {
      return Optional.empty();
    }
    if (log().heads().isEmpty()) {
      trouble = Optional.of("no member of the database was met yet");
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
   * Checks an entry that was made here, and takes it in. Whether an invite has expired is for those
   * to say whom this device meets: its own clock may be wrong.
   *
   * @throws NotAllowedException if the log does not allow it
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
   * Returns an entry that has to stand in the log before this device writes anything else: that its
   * author key is its own, or a new key of the contents.
   */
  Optional<byte[]> due() {
    return authorDue().or(this::keyDue);
  }

  /** Returns the entry that a fresh author key of this device is its own, if it is a member. */
  public Optional<byte[]> authorDue() {
    return role().isPresent() && state().role(author.get()).isEmpty()
        ? Optional.of(entries().author())
        : Optional.empty();
  }

  /**
   * Returns the entry of a new key of the contents, if one is needed and this device can make it.
   */
  public Optional<byte[]> keyDue() {
    Optional<byte[]> due = state().needsKey() ? entries().newKey(now, millis()) : Optional.empty();
    // A share is judged by its links, so heads are joined until it can name all of them.
    return due.isPresent() && now.hasKeyPerCollection() && heads().size() == Block.LINKS_MAX
        ? Optional.of(entries().author())
        : due;
  }

  /**
   * Returns the key for what is written now in a scope.
   *
   * @throws NotAllowedException if this device does not have it
   */
  ContentKey current(ScopeId scope) {
    MemberState state = state(); // may make another keyring
    return keys.current(state, scope)
        .orElseThrow(
            () ->
                new NotAllowedException(
                    "this device has not got the database's key yet; it comes from any member that"
                        + " may write"));
  }

  /** Returns a block as its readers see it; its document is remembered if this device is none. */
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

  /** Returns the documents that could not be read whole, once. */
  public Set<DocumentId> takeUnread() {
    Set<DocumentId> taken = Set.copyOf(unread);
    unread.clear();
    return taken;
  }
}
