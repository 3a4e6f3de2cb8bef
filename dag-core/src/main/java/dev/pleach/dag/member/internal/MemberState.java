package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The members, devices, invites and keys of a private database at one point in its member log.
 * Immutable and thread-safe.
 */
public final class MemberState {
  static final MemberState EMPTY =
      new MemberState(
          null,
          PersistentHashMap.empty(),
          PersistentHashMap.empty(),
          PersistentHashMap.empty(),
          PersistentHashMap.empty(),
          KeyHistory.EMPTY,
          CollectionKeyState.SINGLE_KEY,
          AdminRecords.EMPTY,
          Rejoins.NONE,
          Optional.empty(),
          null);

  private final PersistentHashMap<AuthorId, PublicKey> authors;
  private final PersistentHashMap<PublicKey, DeviceRecord> devices;
  private final PersistentHashMap<Cid, DeviceRecord> invites;
  private final PersistentHashMap<Cid, MemberRecord> members;
  private final KeyHistory keys;
  private final CollectionKeyState collectionKeys;
  private final AdminRecords adminRecords;
  private final Rejoins rejoins;
  private final Optional<Recovery> recovery;
  private final @Nullable PublishedScopes scopes;
  private final MemberIndex index;

  /** Computed lazily. Threads that race compute the same value. */
  private @Nullable KeyDistributionProblems keyProblems;

  /** A linked list of the scope secrets that were published for relays, latest first. */
  record PublishedScopes(ScopeSecret secret, @Nullable PublishedScopes previous) {}

  MemberState(
      @Nullable MemberState before,
      PersistentHashMap<AuthorId, PublicKey> authors,
      PersistentHashMap<PublicKey, DeviceRecord> devices,
      PersistentHashMap<Cid, DeviceRecord> invites,
      PersistentHashMap<Cid, MemberRecord> members,
      KeyHistory keys,
      CollectionKeyState collectionKeys,
      AdminRecords adminRecords,
      Rejoins rejoins,
      Optional<Recovery> recovery,
      @Nullable PublishedScopes scopes) {
    this.authors = authors;
    this.devices = devices;
    this.invites = invites;
    this.members = members;
    this.keys = keys;
    this.adminRecords = adminRecords;
    this.rejoins = rejoins;
    this.recovery = recovery;
    this.collectionKeys = collectionKeys;
    this.scopes = scopes;
    this.index =
        before == null
            ? MemberIndex.EMPTY
            : new MemberIndex(before, devices, invites, members, rejoins);
  }

  /** Returns the role of the member whose device signs with this key, or empty if there is none. */
  public Optional<Role> role(AuthorId author) {
    PublicKey device = authors.get(author);
    return device == null ? Optional.empty() : role(device);
  }

  /**
   * Returns the role of the member who owns the device with this peer key. Returns empty if there
   * is no such member, or if the device or the member was removed.
   */
  public Optional<Role> role(PublicKey device) {
    DeviceRecord row = devices.get(device);
    return row == null || !row.isActive() ? Optional.empty() : requireMember(row.member()).role();
  }

  /**
   * Returns true if each collection is encrypted with its own key. The genesis entry determines
   * this setting.
   */
  public boolean hasKeyPerCollection() {
    return collectionKeys.hasKeyPerCollection();
  }

  /**
   * Returns the collections that a device is limited to reading. Returns an empty set unless the
   * device belongs to a limited reader, which is a reader of only some collections.
   */
  public Set<ScopeId> readsOnly(PublicKey device) {
    DeviceRecord row = devices.get(device);
    return row != null && isLimited(row)
        ? Collections.unmodifiableSet(requireMember(row.member()).scopes())
        : Set.of();
  }

  private boolean isLimited(DeviceRecord row) {
    return row.isActive() && requireMember(row.member()).isLimitedReader();
  }

  /** Returns true if the author may write documents of this collection. */
  public boolean mayWrite(AuthorId author, ScopeId scope) {
    PublicKey device = authors.get(author);
    DeviceRecord row = device == null ? null : devices.get(device);
    return row != null && row.isActive() && requireMember(row.member()).mayWrite(scope);
  }

  /**
   * Returns which blocks of the author take effect when a document of this collection is merged. If
   * the author may write to the collection, or if the collection is undecided, all blocks take
   * effect. Otherwise, only the blocks take effect that an admin has listed.
   */
  public Seen counting(AuthorId author, ScopeId scope) {
    return rights(author, scope).writes();
  }

  /** Returns which acts of an author count in a collection. */
  public AuthorRights rights(AuthorId author, ScopeId scope) {
    return new AuthorRights(this, author, scope);
  }

  /**
   * Returns the extensions of a type that are in effect, in the order of the log. Amendments and
   * expiries are not retained.
   */
  public List<Extension> extensions(Extension.Type type) {
    return adminRecords.extensions().values().stream().filter(one -> one.type() == type).toList();
  }

  /** Returns the expiry time of each open invite that has one, in milliseconds since 1970. */
  public SortedMap<Cid, Long> expiringInvites() {
    SortedMap<Cid, Long> found = new TreeMap<>();
    index
        .activeInvites()
        .forEach(
            row -> {
              if (isOpen(row)) {
                row.expiresMillis()
                    .ifPresent(time -> found.put(row.effectiveChange().node().cid(), time));
              }
            });
    return found;
  }

  boolean isOpen(DeviceRecord invite) {
    return !invite.isSpent() && invite.isActive() && !hasExpired(invite);
  }

  /** Returns true if an admin has recorded the expiry of an invite. */
  boolean hasExpired(DeviceRecord row) {
    return row.isInvite()
        && row.expiresMillis().isPresent()
        && adminRecords.expiredInvites().containsKey(row.effectiveChange().node().cid());
  }

  /** Returns true if the database has a recovery key. */
  public boolean hasRecoveryKey() {
    return recovery.isPresent();
  }

  /**
   * Returns true if a device may read all collections, and nobody could do so after its loss. The
   * other holders of the key are the recovery link, an archive, and every other active device that
   * may read all collections. An ordinary invite is no holder, because its link may never have been
   * stored, and because a running member must accept the join.
   *
   * @param countsArchives false if an archive whose invite is in the log may not exist
   */
  public boolean isOnlyKeyHolder(PublicKey device, boolean countsArchives) {
    DeviceRecord own = devices.get(device);
    if (recovery.isPresent() || own == null || !mayRead(own)) {
      return false;
    }
    boolean[] hasOther = {false};
    forEachActive(
        row ->
            hasOther[0] =
                hasOther[0]
                    || ((row.isInvite()
                            ? countsArchives && row.isReusable()
                            : !row.key().equals(device))
                        && mayRead(row)));
    return !hasOther[0];
  }

  Optional<Recovery> recovery() {
    return recovery;
  }

  MemberState withRecovery(Optional<Recovery> next) {
    return new MemberState(
        this,
        authors,
        devices,
        invites,
        members,
        keys,
        collectionKeys,
        adminRecords,
        rejoins,
        next,
        scopes);
  }

  Rejoins rejoins() {
    return rejoins;
  }

  AdminRecords adminRecords() {
    return adminRecords;
  }

  /**
   * Returns the peer key of the device that signs with this key, even if the device was removed.
   * Returns empty once a removed device has joined again with another key.
   */
  public Optional<PublicKey> device(AuthorId author) {
    return rejoins.retiredAuthors().containsKey(author)
        ? Optional.empty()
        : Optional.ofNullable(authors.get(author));
  }

  /**
   * Returns the id of the member whose device signs with this key, even if the device was removed.
   * All devices of an account have the same id.
   */
  public Optional<Cid> memberId(AuthorId author) {
    return memberOf(author).map(id -> requireMember(id).origin().account().orElse(id));
  }

  /** Returns the primary or linked member that an author key belongs to. */
  Optional<Cid> memberOf(AuthorId author) {
    Rejoins.RetiredAuthor retired = rejoins.retiredAuthors().get(author);
    return retired != null
        ? Optional.of(retired.member())
        : device(author).map(devices::get).map(DeviceRecord::member);
  }

  /**
   * Returns all members, including invited members who have not joined, in the order in which they
   * were added.
   */
  public List<Member> members() {
    List<MemberRecord> rows = new ArrayList<>();
    members.forEach(rows::add);
    rows.sort(Comparator.comparing(MemberRecord::origin));
    return rows.stream().map(this::member).toList();
  }

  /** Returns a member by its id. */
  public Optional<Member> member(Cid id) {
    return Optional.ofNullable(members.get(id)).map(this::member);
  }

  /** Returns the member who owns the device with this peer key, even if the device was removed. */
  public Optional<Member> member(PublicKey device) {
    DeviceRecord row = devices.get(device);
    return row == null ? Optional.empty() : member(row.member());
  }

  private void forEachActive(Consumer<DeviceRecord> action) {
    index.activeDevices().forEach(action);
    index.activeInvites().forEach(action);
  }

  private List<DeviceRecord> devicesAndInvitesOf(Cid member) {
    List<DeviceRecord> own = new ArrayList<>();
    index.devicesOf(member).forEach(key -> own.add(Objects.requireNonNull(devices.get(key))));
    own.removeIf(device -> !device.member().equals(member));
    index.invitesOf(member).forEach(id -> own.add(requireInvite(id)));
    return own;
  }

  private Member member(MemberRecord row) {
    List<DeviceRecord> sorted = devicesAndInvitesOf(row.origin().cid());
    sorted.sort(Comparator.comparing(device -> device.effectiveChange().node()));
    List<Device> devices = rejoins.formerDevices(this, row.origin().cid());
    List<Cid> invites = new ArrayList<>();
    OptionalLong expires = OptionalLong.empty();
    for (DeviceRecord device : sorted) {
      if (!device.isInvite()) {
        devices.add(new Device(device.key(), device.authors(), device.name(), !device.isActive()));
      } else if (!device.isSpent() && device.isActive()) {
        EntryNode invite = device.effectiveChange().node();
        if (isOpen(device)) {
          invites.add(invite.cid());
        }
        expires = invite.equals(row.origin()) ? device.expiresMillis() : expires;
      }
    }
    return new Member(
        row.origin().cid(),
        row.name(),
        row.role(),
        row.scopes(),
        devices,
        expires,
        row.invitedBy(),
        invites);
  }

  /**
   * Returns true if the device joined with an invite that expires or can be used only once. Other
   * peers may have rejected such a join as too late.
   */
  public boolean mayHaveComeTooLate(PublicKey device) {
    boolean[] found = {false};
    invites.forEach(
        row ->
            found[0] |= row.isUsedBy(device) && (row.isSpent() || row.expiresMillis().isPresent()));
    return found[0];
  }

  /**
   * Returns the scope secrets that were published for relays, in the order in which they were
   * added.
   */
  public List<ScopeSecret> scopes() {
    List<ScopeSecret> latestFirst = new ArrayList<>();
    for (PublishedScopes published = scopes; published != null; published = published.previous) {
      latestFirst.add(published.secret);
    }
    Collections.reverse(latestFirst);
    return List.copyOf(new LinkedHashSet<>(latestFirst));
  }

  /**
   * Returns the secrets that were added to {@link #scopes} since an earlier state, in time
   * proportional to their number. Returns empty if this state was not derived from the earlier
   * state.
   */
  @SuppressWarnings("ReferenceEquality") // states share their common list nodes
  public Optional<List<ScopeSecret>> scopesAfter(MemberState earlier) {
    List<ScopeSecret> more = new ArrayList<>();
    for (PublishedScopes published = scopes;
        published != earlier.scopes;
        published = published.previous) {
      if (published == null) {
        return Optional.empty();
      }
      more.add(published.secret);
    }
    return Optional.of(more);
  }

  /** Returns the id of the content key that writers use, or empty if the log has no entries. */
  public OptionalInt key() {
    return keys.current();
  }

  /**
   * Returns true if keys must be rotated or distributed. This is the case if a recipient who may
   * not read has the content key, if a recipient who may read does not have it, if two keys were
   * created concurrently, or if a limited reader is missing keys. The next writer must then call
   * {@link MemberEntries#newKey} before it writes.
   */
  public boolean needsKey() {
    return keyProblems().hasAny();
  }

  KeyDistributionProblems keyProblems() {
    KeyDistributionProblems found = keyProblems;
    if (found == null) {
      found = findKeyProblems();
      keyProblems = found;
    }
    return found;
  }

  private KeyDistributionProblems findKeyProblems() {
    Set<Long> holders = keys.holders();
    Set<Long> unauthorizedHolders = new HashSet<>(holders);
    List<DeviceRecord> devicesWithoutKey = new ArrayList<>();
    List<DeviceRecord> invitesWithoutKey = new ArrayList<>();
    List<DeviceRecord> limited = new ArrayList<>();
    forEachActive(
        row -> {
          long recipientId = AgreementKey.recipientId(row.point());
          if (isLimited(row) && !row.isSpent() && !hasExpired(row)) {
            limited.add(row);
          }
          if (!mayRead(row)) {
            return;
          }
          unauthorizedHolders.remove(recipientId);
          if (!holders.contains(recipientId) && !row.isSpent()) {
            (row.isInvite() ? invitesWithoutKey : devicesWithoutKey).add(row);
          }
        });
    recovery.ifPresent(
        one -> {
          long recipientId = AgreementKey.recipientId(one.key().point());
          unauthorizedHolders.remove(recipientId);
          if (!holders.contains(recipientId)) {
            devicesWithoutKey.add(one.key());
          }
        });
    // A spent invite that was revoked may read again after its device has joined again.
    unauthorizedHolders.removeIf(
        id -> index.invitesWith(id).stream().map(this::requireInvite).anyMatch(this::mayRead));
    limited.sort(Comparator.comparing(row -> row.effectiveChange().node()));
    return new KeyDistributionProblems(
        !unauthorizedHolders.isEmpty() || collectionKeys.isKeyOutdated(),
        devicesWithoutKey,
        invitesWithoutKey,
        keys.unreachableKeys(),
        limited.isEmpty()
            ? List.of()
            : collectionKeys.findMissingKeys(limited, members, keys.all()));
  }

  /**
   * Returns true if the device or invite may read all collections. A spent invite may read if one
   * of the devices that used it may read.
   */
  private boolean mayRead(DeviceRecord row) {
    if (row.isSpent()) {
      return row.usedBy().stream()
          .map(devices::get)
          .anyMatch(device -> device != null && mayRead(device));
    }
    return row.isActive()
        && !isLimited(row)
        && !hasExpired(row)
        && requireMember(row.member()).role().map(Role::mayRead).orElse(false);
  }

  /**
   * Returns all recipients of a new content key: the devices of readers, and their unused invites.
   */
  List<DeviceRecord> readers() {
    List<DeviceRecord> readers = new ArrayList<>();
    forEachActive(
        row -> {
          if (!row.isSpent() && mayRead(row)) {
            readers.add(row);
          }
        });
    recovery.ifPresent(one -> readers.add(one.key()));
    readers.sort(Comparator.comparing(row -> row.effectiveChange().node()));
    return readers;
  }

  /**
   * Returns the expiry time of an invite, in milliseconds since 1970, which members compare with
   * their own clocks. Returns empty if the invite never expires or is unknown.
   *
   * @param inviteSeed the secret of the invite
   */
  public OptionalLong expiry(byte[] inviteSeed) {
    return invitesWith(InviteKeys.of(inviteSeed)).stream()
        .map(invite -> requireInvite(invite).expiresMillis())
        .flatMapToLong(OptionalLong::stream)
        .max();
  }

  /**
   * Returns true if an invite gives a new device the current content key, and adds the new device
   * to the member who owns the given device. The expiry time of the invite is not checked. An
   * invite that was created concurrently with a key rotation lacks the key.
   */
  public boolean isUsableOwnInvite(byte[] inviteSeed, PublicKey device) {
    DeviceRecord own = devices.get(device);
    return own != null
        && role(device).isPresent()
        && invitesWith(InviteKeys.of(inviteSeed)).stream()
            .map(this::requireInvite)
            .filter(row -> row.isActive() && !row.isSpent() && row.member().equals(own.member()))
            .anyMatch(
                row ->
                    !mayRead(row)
                        || keys.holders().contains(AgreementKey.recipientId(row.point())));
  }

  /** Returns the recipient ids of a member's devices and invites. */
  Set<Long> recipientsOf(Cid member) {
    Set<Long> ids = new HashSet<>();
    devicesAndInvitesOf(member).forEach(row -> ids.add(AgreementKey.recipientId(row.point())));
    return ids;
  }

  /** Returns the invites with this key, in log order. */
  List<Cid> invitesWith(PublicKey key) {
    return index.invitesWith(key).stream()
        .map(id -> requireInvite(id).effectiveChange().invite().orElseThrow())
        .sorted()
        .map(EntryNode::cid)
        .toList();
  }

  /** Returns the devices of the owners. There is always at least one. */
  public Set<PublicKey> ownerDevices() {
    Set<PublicKey> owners = new HashSet<>();
    index
        .activeDevices()
        .forEach(
            row -> {
              if (role(row.key()).equals(Optional.of(Role.OWNER))) {
                owners.add(row.key());
              }
            });
    return owners;
  }

  /**
   * Returns true if a role assignment, device removal or invite revocation affects a member who is
   * an owner in this state.
   */
  boolean affectsOwner(Entry entry) {
    Optional<Role> role =
        switch (entry) {
          case Entry.AssignRole decide -> requireMember(decide.member()).role();
          case Entry.RemoveDevice removal -> role(removal.device());
          case Entry.RevokeInvite revocation ->
              Optional.ofNullable(invites.get(revocation.invite()))
                  .flatMap(invite -> requireMember(invite.member()).role());
          case Entry.Genesis _,
              Entry.Recover _,
              Entry.AddRecoveryKey _,
              Entry.Invite _,
              Entry.InviteDevice _,
              Entry.Join _,
              Entry.Author _,
              Entry.Key _,
              Entry.Scope _,
              Entry.Label _,
              Entry.Share _ ->
              Optional.empty();
        };
    return role.equals(Optional.of(Role.OWNER));
  }

  PersistentHashMap<AuthorId, PublicKey> authors() {
    return authors;
  }

  PersistentHashMap<PublicKey, DeviceRecord> devices() {
    return devices;
  }

  PersistentHashMap<Cid, DeviceRecord> invites() {
    return invites;
  }

  PersistentHashMap<Cid, MemberRecord> memberRecords() {
    return members;
  }

  MemberIndex index() {
    return index;
  }

  KeyHistory keys() {
    return keys;
  }

  CollectionKeyState collectionKeys() {
    return collectionKeys;
  }

  @Nullable PublishedScopes publishedScopes() {
    return scopes;
  }

  private DeviceRecord requireInvite(Cid id) {
    return Objects.requireNonNull(invites.get(id));
  }

  private MemberRecord requireMember(Cid member) {
    MemberRecord row = members.get(member);
    if (row == null) {
      throw new IllegalStateException("no member " + member);
    }
    return row;
  }

  /**
   * Returns true if the log contains the invite with a secret, even if the invite is used or
   * revoked.
   */
  public boolean hasInvite(byte[] secret) {
    return !invitesWith(InviteKeys.of(secret)).isEmpty();
  }
}
