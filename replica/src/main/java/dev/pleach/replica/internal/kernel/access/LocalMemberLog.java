package dev.pleach.replica.internal.kernel.access;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.CollectionSecret;
import dev.pleach.dag.member.internal.ContentKey;
import dev.pleach.dag.member.internal.JoinReceipts;
import dev.pleach.dag.member.internal.Keyring;
import dev.pleach.dag.member.internal.MemberEntries;
import dev.pleach.dag.member.internal.MemberLog;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.dag.member.internal.ReceivedJoin;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.ReadAccess;
import dev.pleach.replica.internal.kernel.store.BlockReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains this device's copy of the member log of one private database, with the keys that follow
 * from the log. Must be used only on the engine thread.
 */
public final class LocalMemberLog {
  private static final Logger LOG = LoggerFactory.getLogger(LocalMemberLog.class);

  /**
   * The maximum number of documents that are remembered as not decryptable when they were merged.
   * Further documents are not remembered.
   */
  private static final int MAX_UNDECRYPTED_DOCUMENTS = 100_000;

  private final DatabaseId database;
  private final DocumentName name;
  private final ScopeId catalogue;
  private final ReplicaPorts ports;
  private final Supplier<AuthorId> author;
  private final BlockReader blocks;
  private final Keyring unreadKeys;
  private Keyring keys;
  private final Map<DocumentId, Set<Integer>> undecrypted = new HashMap<>();

  /** The lowest key count at which a document of {@link #undecrypted} could not be decrypted. */
  private int keyCountAtFailure = Integer.MAX_VALUE;

  private final AcceptedInvites invites;
  private final LocalJoin join;
  private final List<Predicate<ReceivedJoin>> heldJoins = new ArrayList<>();

  private MemberLog log;
  private JoinReceipts receipts;
  private MemberState currentState;
  private Optional<RightsSnapshot> rights = Optional.empty();
  private Optional<RightsTransition> transition = Optional.empty();
  private Optional<DatabaseId> namingSecret = Optional.empty();
  private Optional<byte[]> messageSecret = Optional.empty();
  private boolean wasMember;
  private boolean wasLimited;

  /**
   * True if entries were added that the derived state does not reflect yet. The state is recomputed
   * lazily, because many entries arrive at a time.
   */
  private boolean isStateStale;

  /** True if the log in memory may differ from the log in the store. */
  private boolean needsReload = true;

  private boolean isUsed;
  private boolean wasLoaded;
  private final Consumer<Boolean> onLoad;

  /**
   * Creates the object without reading the store, because the code that handles a store failure
   * must be able to obtain a log.
   *
   * @param onLoad runs after each load, and receives true for the first load
   */
  LocalMemberLog(
      DatabaseId database,
      ReplicaPorts ports,
      Supplier<AuthorId> author,
      BlockReader blocks,
      Keyring unreadKeys,
      Consumer<Boolean> onLoad) {
    this.unreadKeys = unreadKeys;
    this.onLoad = onLoad;
    this.database = database;
    this.name = ScopeMembership.memberLog(database).memberLogName();
    this.catalogue = scope(CollectionSecret.catalogue(database));
    this.ports = ports;
    this.author = author;
    this.blocks = blocks;
    this.invites = new AcceptedInvites(ports.store(), name.scope());
    this.keys = unreadKeys.copyOfUnread();
    this.log = new MemberLog(database);
    this.receipts = new JoinReceipts(log);
    this.currentState = log.now();
    this.join = new LocalJoin(this, new JoinConfirmation(ports.store(), name.scope()), invites);
  }

  /**
   * Marks the log to be reloaded from the store before its next use, because a batch with entries
   * that were already added may have failed. The log is not reloaded immediately, since the store
   * may be unavailable.
   */
  public void invalidate() {
    needsReload = true;
  }

  /**
   * Evicts the entries from memory, unless they were used since the last call. They are reloaded
   * when they are needed.
   *
   * @return true if this call evicted the entries
   */
  boolean unloadIfUnused() {
    boolean shouldUnload = !isUsed && !needsReload;
    isUsed = false;
    if (shouldUnload) {
      rights = Optional.empty();
      log = new MemberLog(database);
      receipts = new JoinReceipts(log);
      currentState = log.now();
      keys = unreadKeys.copyOfUnread();
      needsReload = true;
    }
    return shouldUnload;
  }

  private void loadFromStore() {
    invites.load();
    join.load();
    MemberLog stored = new MemberLog(database);
    try {
      blocks.history(name.documentId()).forEach(stored::add);
    } catch (CorruptDataException e) {
      LOG.error("nobody is a member until the member log is repaired: {}", e.getMessage());
    }
    log = stored;
    receipts = new JoinReceipts(log);
    keys = unreadKeys.copyOfUnread(); // a keyring remembers how far it has read the log
    invites.all().forEach(invite -> keys.addInvite(invite.secret()));
    needsReload = false;
    isStateStale = false;
    recomputeState();
    boolean isFirst = !wasLoaded;
    wasLoaded = true;
    onLoad.accept(isFirst);
  }

  boolean wasLoaded() {
    return wasLoaded;
  }

  /** Adds a validated entry. Adding the same entry again has no effect. */
  public void add(Block entry) {
    openTransition().onLogChanged();
    log().add(entry);
    isStateStale = true;
  }

  private void refresh() {
    isUsed = true;
    if (needsReload) {
      loadFromStore();
    } else if (isStateStale) {
      isStateStale = false;
      recomputeState();
    }
  }

  private void recomputeState() {
    rights = Optional.empty();
    currentState = log.now();
    keys.read(log);
    invites.dropUsed(currentState, self());
    wasLimited = !currentState.readsOnly(self()).isEmpty();
    // An invite that another device has used also decrypts the keys, so membership is checked as
    // well. A device that has renewed its author key since its removal is known only by its peer
    // key.
    wasMember =
        currentState.member(self()).isPresent() || currentState.memberId(author.get()).isPresent();
    namingSecret = wasMember ? keys.names() : Optional.empty();
    messageSecret = keys.current(currentState).map(ContentKey::messages);
    join.onStateChanged(currentState);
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
    if (needsReload) {
      loadFromStore();
    }
    return log;
  }

  /** Returns the current members and permissions. */
  public MemberState state() {
    refresh();
    return currentState;
  }

  /**
   * Returns the current rights. The result is the same instance until the log changes or is
   * reloaded.
   */
  RightsSnapshot rights() {
    refresh();
    if (rights.isEmpty()) {
      rights = Optional.of(new RightsSnapshot(currentState, keys));
    }
    return rights.orElseThrow();
  }

  /** Returns a log with earlier rights, which is only for merging documents in the current task. */
  LocalMemberLog withRights(RightsSnapshot earlier) {
    LocalMemberLog copy = new LocalMemberLog(database, ports, author, blocks, unreadKeys, _ -> {});
    copy.log = log();
    copy.currentState = earlier.state;
    copy.keys = earlier.keys;
    copy.namingSecret = namingSecret;
    copy.needsReload = false;
    return copy;
  }

  /** Returns the transition, or empty if all documents were published with the current rights. */
  public Optional<RightsTransition> transition() {
    return transition;
  }

  private RightsTransition openTransition() {
    if (transition.isEmpty()) {
      transition = Optional.of(new RightsTransition(rights()));
    }
    return transition.orElseThrow();
  }

  /** Keeps the transition open for a scan that reevaluates documents, until {@link #endScan}. */
  public void beginScan() {
    openTransition().retain();
  }

  public void endScan() {
    if (transition.orElseThrow().release()) {
      transition = Optional.empty();
    }
  }

  /** Returns the id under which rules and histories know the member of this device. */
  public Optional<Cid> memberId() {
    return state().member(self()).stream()
        .flatMap(member -> member.devices().stream())
        .filter(device -> device.key().equals(self()))
        .flatMap(device -> device.authors().stream())
        .reduce((_, second) -> second)
        .flatMap(state()::memberId);
  }

  public PublicKey self() {
    return ports.keys().peerKey().publicKey();
  }

  public SignOutRecord signOut() {
    return new SignOutRecord(ports.store(), name().scope(), self(), invites);
  }

  /** Must be called after a commit that may have changed the records of {@link #signOut}. */
  public void onSignOutRecordsChanged() {
    isStateStale = true;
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
    refresh();
    return keys;
  }

  /** Returns the ids of the keys of a scope that this device lacks once the log is discarded. */
  public List<Integer> missingWithoutJoin(ScopeId scope) {
    return unreadKeys.copyOfUnread().missing(state(), scope);
  }

  /** Returns the id of the catalogue's scope in a database with a key per collection. */
  public ScopeId catalogue() {
    return catalogue;
  }

  /** Returns the id of the catalogue's scope, or empty if this device cannot derive the id. */
  public Optional<ScopeId> findCatalogue() {
    return state().hasKeyPerCollection()
        ? Optional.of(catalogue)
        : namingSecret().map(names -> scope(names.scopeSecret("")));
  }

  long millis() {
    return ports.wallClock().millis();
  }

  /** Returns a factory for entries that are signed by this device's current author key. */
  public MemberEntries entries() {
    return entries(author.get());
  }

  /** Returns a factory for entries that are signed by an author key of this device. */
  public MemberEntries entries(AuthorId signer) {
    refresh();
    return new MemberEntries(database, ports.keys().peerKey(), signer, keys, ports.entropy()::fill);
  }

  /**
   * Returns the secret from which the identifiers of collections are derived, or empty until this
   * device can read.
   */
  public Optional<DatabaseId> namingSecret() {
    refresh();
    return namingSecret;
  }

  /**
   * Returns the secrets with which this device finds collections, except those of erased
   * collections.
   */
  public ReadAccess readAccess(Predicate<ScopeId> isErased) {
    boolean readsAll = role().filter(Role::mayRead).isPresent() && !isLimited();
    List<CollectionSecret> shared = new ArrayList<>();
    if (wasMember && !(readsAll && namingSecret.isPresent())) {
      Set<ScopeId> readableScopes = currentState.readsOnly(self());
      shared.addAll(keys.shared(this::scope));
      shared.removeIf(one -> isErased.test(scope(one.scope())));
      shared.sort(Comparator.comparing(one -> readableScopes.contains(scope(one.scope()))));
    }
    return new ReadAccess(currentState.hasKeyPerCollection(), namingSecret, shared);
  }

  private ScopeId scope(ScopeSecret secret) {
    return ScopeMembership.closed(secret, database).scopeId();
  }

  /** Returns the secret for messages among readers, or empty if this device is not a reader. */
  public Optional<byte[]> messageSecret() {
    refresh();
    return messageSecret.map(byte[]::clone);
  }

  /** Returns the progress of this device's own join. */
  public LocalJoin join() {
    refresh();
    return join;
  }

  /**
   * Returns true if this device is a member and, as far as it can know, the other members agree.
   */
  public boolean isJoined() {
    return join().isJoined();
  }

  /** Returns the value of {@link LocalJoin#awaitsAdmission}, without loading an evicted log. */
  boolean mayAwaitAdmission() {
    if (isStateStale && !needsReload) {
      refresh();
    }
    return join.awaitsAdmission();
  }

  /**
   * Stops admitting some joins, unless another member has admitted them. Returns the action that
   * admits these joins again.
   */
  public Runnable holdJoins(Predicate<ReceivedJoin> isHeld) {
    heldJoins.add(isHeld);
    return () -> heldJoins.remove(isHeld);
  }

  boolean isHeld(ReceivedJoin join) {
    return heldJoins.stream().anyMatch(hold -> hold.test(join));
  }

  /** Returns the joins that lack a receipt. */
  JoinReceipts receipts() {
    refresh();
    return receipts;
  }

  /** Returns the receipt that this device should write for the join of another device. */
  public Optional<byte[]> pendingReceiptEntry() {
    return isReceiptDue() ? Optional.of(entries().author()) : Optional.empty();
  }

  public boolean isReceiptDue() {
    return join().admitsDevices() && receipts.isReceiptDue(self());
  }

  /** Makes the state reflect an invite that this device has just accepted. */
  void onInviteAccepted(byte[] secret, boolean isNew) {
    if (isNew) {
      openTransition().onLogChanged();
      keys.addInvite(secret);
    }
    isStateStale = true;
  }

  /** Returns this device's current author key. */
  AuthorId author() {
    return author.get();
  }

  /**
   * Validates a locally created entry and adds it. The local clock may be wrong, so the peers that
   * this device connects to decide whether an invite has expired.
   *
   * @throws NotAllowedException if the log does not allow the entry
   */
  public void addLocalEntry(Block entry) {
    Optional<String> refusal = log().refusal(entry);
    if (refusal.isEmpty() && log.isLateJoin(entry, Long.MIN_VALUE)) {
      refusal = Optional.of("another device has used the invite; ask for a new one");
    }
    if (refusal.isPresent()) {
      join.onRefused(refusal.get());
      throw new NotAllowedException(refusal.get());
    }
    add(entry);
  }

  /**
   * Returns the entry that must be added to the log before this device writes anything else. The
   * entry either binds the author key to this device or introduces a new content key.
   */
  Optional<byte[]> pendingEntry() {
    return pendingAuthorEntry().or(this::pendingKeyEntry);
  }

  /**
   * Returns the entry that binds a new author key to this device, if this device is a member and
   * the key is not bound yet.
   */
  public Optional<byte[]> pendingAuthorEntry() {
    return role().isPresent() && state().role(author.get()).isEmpty()
        ? Optional.of(entries().author())
        : Optional.empty();
  }

  /** Returns the entry for a new content key, if a key is needed and this device can create it. */
  public Optional<byte[]> pendingKeyEntry() {
    Optional<byte[]> entry =
        state().needsKey() ? entries().newKey(currentState, millis()) : Optional.empty();
    // An entry that shares keys is validated against its links, so heads are merged until the entry
    // can link to all of them.
    return entry.isPresent()
            && currentState.hasKeyPerCollection()
            && heads().size() == Block.LINKS_MAX
        ? Optional.of(entries().author())
        : entry;
  }

  /**
   * Returns the content key for new blocks of a scope.
   *
   * @throws NotAllowedException if this device does not have the key
   */
  ContentKey currentKey(ScopeId scope) {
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
  Block decrypt(ScopeId scope, Block block) {
    if (block.isOpened() || ContentKey.idOf(block).isEmpty()) {
      return block;
    }
    refresh();
    Optional<Block> decrypted = keys.open(scope, block).map(block::opened);
    if (decrypted.isEmpty() && undecrypted.size() < MAX_UNDECRYPTED_DOCUMENTS) {
      keyCountAtFailure = Math.min(keyCountAtFailure, keys.keyCount());
      undecrypted
          .computeIfAbsent(block.document(), _ -> new TreeSet<>())
          .add(ContentKey.idOf(block).getAsInt());
    }
    return decrypted.orElse(block);
  }

  /**
   * Returns and clears the documents that could not be decrypted, with the ids of the missing keys.
   * Returns an empty map until a key has arrived, which never happens on a relay.
   */
  public Map<DocumentId, Set<Integer>> drainUndecrypted() {
    if (keys().keyCount() <= keyCountAtFailure) {
      return Map.of();
    }
    keyCountAtFailure = Integer.MAX_VALUE;
    Map<DocumentId, Set<Integer>> documents = new TreeMap<>(undecrypted);
    undecrypted.clear();
    return Collections.unmodifiableMap(documents);
  }
}
