package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Creates member log entries on behalf of one device. Each entry is the payload of a block of type
 * {@link dev.pleach.dag.block.Block#TYPE_MEMBERS} with one op. The given author signs the block,
 * and its parents are the heads of the state that the entry was created for. Not thread-safe.
 *
 * <p>All methods that take a state throw an {@link IllegalStateException} with the reason if this
 * device is not allowed to perform the operation.
 */
public final class MemberEntries {
  /**
   * The maximum size of the cutoff in one entry, which leaves space for the rest of a role
   * assignment in the block.
   */
  private static final int CUTOFF_BYTES_MAX = 200_000;

  /** The number of keys, and the number of recipients, that together fit into one share entry. */
  private static final int SHARED_MAX = 1_500;

  private final DatabaseId database;
  private final SigningKey peerKey;
  private final AuthorId author;
  private final Keyring keys;
  private final Consumer<byte[]> random;

  /**
   * Creates an instance for one device.
   *
   * @param author the key that will sign the blocks
   * @param random fills an array with cryptographically secure random bytes
   */
  public MemberEntries(
      DatabaseId database,
      SigningKey peerKey,
      AuthorId author,
      Keyring keys,
      Consumer<byte[]> random) {
    this.database = database;
    this.peerKey = peerKey;
    this.author = author;
    this.keys = keys;
    this.random = random;
  }

  /**
   * Creates the entry that adds a recovery key. Call {@link #newKey} afterwards.
   *
   * @param oneTimeSeed the seed of the one-time key, which then signs the entry
   */
  public byte[] addRecoveryKey(
      MemberState state, byte[] recoverySeed, Optional<byte[]> oneTimeSeed) {
    Entry.RecoveryKey key = Entry.RecoveryKey.ofSeed(recoverySeed);
    byte[] message = AddedRecoveryKeys.signedBytes(database, key);
    return validateAndEncode(
        state,
        new Entry.AddRecoveryKey(
            key, oneTimeSeed.map(seed -> SigningKey.ofSeed(seed).sign(message))));
  }

  /**
   * Creates an entry that invites a new member. Call {@link #newKey} afterwards.
   *
   * @param allowedScopes the collections that a writer may write or a reader may read; empty means
   *     all collections. A reader needs a {@link #label} for each collection.
   * @param expiresMillis the expiry time of the invite, in milliseconds since 1970; empty if the
   *     invite never expires
   * @param inviteSeed 32 random bytes, which are stored only in the invite link
   */
  public byte[] invite(
      MemberState state,
      Role role,
      Set<ScopeId> allowedScopes,
      OptionalLong expiresMillis,
      String name,
      byte[] inviteSeed) {
    return inviteEntry(
        state,
        role,
        allowedScopes,
        expiresMillis,
        key -> encryptName(state, key, name),
        inviteSeed);
  }

  /**
   * Creates an entry with which an admin invites a device to the account of a member. Call {@link
   * #newKey} afterwards.
   */
  public byte[] inviteToAccount(
      MemberState state, Cid member, OptionalLong expiresMillis, byte[] inviteSeed) {
    Cid account = new Accounts(state).idOf(member);
    MemberRecord row = state.memberRecords().get(account);
    if (row == null || row.role().isEmpty()) {
      throw new IllegalStateException(
          "the member was removed; grant a role first, or invite a new member");
    }
    return inviteEntry(
        state,
        row.role().orElseThrow(),
        row.scopes(),
        expiresMillis,
        key -> AccountLink.encode(key, account),
        inviteSeed);
  }

  private byte[] inviteEntry(
      MemberState state,
      Role role,
      Set<ScopeId> allowedScopes,
      OptionalLong expiresMillis,
      Function<PublicKey, SealedName> name,
      byte[] inviteSeed) {
    boolean readsAll = role.mayWrite() || role.mayRead() && allowedScopes.isEmpty();
    PublicKey key = SigningKey.ofSeed(inviteSeed).publicKey();
    byte[] point = AgreementKey.ofSeed(inviteSeed).point();
    return validateAndEncode(
        state,
        new Entry.Invite(
            role,
            new TreeSet<>(allowedScopes),
            expiresMillis,
            key,
            point,
            name.apply(key),
            readsAll ? wrapCurrentKey(state, point) : WrappedKey.NONE));
  }

  /** Creates an entry that invites another device of this device's member. */
  public byte[] inviteOwnDevice(MemberState state, OptionalLong expiresMillis, byte[] inviteSeed) {
    return inviteDevice(state, false, expiresMillis, inviteSeed);
  }

  /**
   * Creates a reusable invite that adds every device with the seed to this device's member, until
   * the invite is revoked. The seed is stored in archives, which may be restored more than once.
   */
  public byte[] inviteByArchive(MemberState state, byte[] inviteSeed) {
    return inviteDevice(state, true, OptionalLong.empty(), inviteSeed);
  }

  private byte[] inviteDevice(
      MemberState state, boolean isReusable, OptionalLong expiresMillis, byte[] inviteSeed) {
    byte[] point = AgreementKey.ofSeed(inviteSeed).point();
    return validateAndEncode(
        state,
        new Entry.InviteDevice(
            isReusable,
            expiresMillis,
            SigningKey.ofSeed(inviteSeed).publicKey(),
            point,
            wrapCurrentKey(state, point)));
  }

  /**
   * Creates the entry with which this device joins by an invite. The entry also wraps the content
   * key for this device.
   *
   * @param name the name that the device gives itself
   * @throws IllegalStateException if the invite is not in the log, was already used, or was revoked
   */
  public byte[] join(MemberLog log, byte[] inviteSeed, String name) {
    return join(log, inviteSeed, name, List.of());
  }

  /**
   * Creates a join that wins against the first joins that this device has discarded. A device that
   * the log already lists ends its earlier sign-in instead, if the device has a new author key.
   */
  public byte[] join(MemberLog log, byte[] inviteSeed, String name, List<Cid> discarded) {
    keys.addInvite(inviteSeed);
    keys.read(log);
    MemberState state = log.now();
    SigningKey key = SigningKey.ofSeed(inviteSeed);
    DeviceCertificate certificate = DeviceCertificate.sign(database, peerKey, author);
    byte[] signedMessage =
        DeviceCertificate.signedBytes("pleach join 1", database, certificate.device().bytes());
    SealedName encryptedName = encryptName(state, certificate.device(), name);
    WrappedKey wrappedKey = wrapCurrentKey(state, certificate.point());
    EntryValidator validator = new EntryValidator(database, state, author);
    Optional<String> rejection = Optional.empty();
    boolean isKnown = state.devices().containsKey(certificate.device());
    boolean isRepeated = isKnown && !state.authors().containsKey(author);
    for (Cid invite : state.invitesWith(key.publicKey())) {
      Entry join =
          new Entry.Join(
              isRepeated,
              isKnown ? List.of() : discarded,
              invite,
              key.sign(signedMessage),
              certificate,
              encryptedName,
              wrappedKey);
      rejection =
          validator
              .validate(join)
              .or(
                  () ->
                      Optional.ofNullable(state.invites().get(invite))
                          .filter(state::hasExpired)
                          .map(_ -> "the invite has expired; ask for a new one"));
      if (rejection.isEmpty()) {
        return EntryCodec.encode(join);
      }
    }
    throw new IllegalStateException(
        rejection.orElse("the log has no such invite here yet; wait for it, or ask for a new one"));
  }

  /**
   * Creates the entry that makes this device the owner device with the highest rank.
   *
   * @throws IllegalStateException if the seed is not the recovery key of the database, or if this
   *     device belongs to a member who is no owner
   */
  public byte[] recover(MemberLog log, MemberState state, byte[] recoverySeed, String name) {
    Recovery recovery =
        state
            .recovery()
            .orElseThrow(() -> new IllegalStateException("the database has no recovery key"));
    keys.addInvite(recoverySeed);
    keys.read(log);
    DeviceCertificate certificate = DeviceCertificate.sign(database, peerKey, author);
    PublicKey device = certificate.device();
    Optional<Cid> member = recovery.memberFor(state, device);
    return validateAndEncode(
        state,
        new Entry.Recover(
            recovery.generation() + 1,
            member,
            SigningKey.ofSeed(recoverySeed)
                .sign(recovery.signedBytes(database, device, author, member)),
            certificate,
            encryptName(state, device, name),
            wrapCurrentKey(state, certificate.point())));
  }

  /**
   * Creates an entry that binds a new author key to this device. If the key is already bound, the
   * entry is harmless and merges up to 16 heads into one.
   */
  public byte[] author() {
    return EntryCodec.encode(new Entry.Author(DeviceCertificate.sign(database, peerKey, author)));
  }

  /**
   * Creates the entries that change the role of a member or remove the member. Call {@link #newKey}
   * afterwards.
   *
   * @param role the new role, or empty to remove the member
   * @param allowedScopes the same as for {@link #invite}
   * @param tips for each local collection, the newest blocks of the member's authors, or an empty
   *     list if there are none. Later blocks of these authors in that collection have no effect
   *     while the member may not write. A collection that is not in the map is not restricted.
   * @return the entries, which must be written in order and in one batch
   */
  public List<byte[]> decide(
      MemberState state,
      Cid member,
      Optional<Role> role,
      Set<ScopeId> allowedScopes,
      Map<ScopeId, List<Cid>> tips) {
    // A cutoff outlives its entry. In a collection that stays writable, the cutoff would revoke all
    // later writes if the member were then removed on a device that lacks the collection.
    Map<ScopeId, List<Cid>> restricted = new HashMap<>(tips);
    if (role.filter(Role::mayWrite).isPresent()) {
      restricted
          .keySet()
          .removeIf(scope -> allowedScopes.isEmpty() || allowedScopes.contains(scope));
    }
    return splitIntoEntries(
        state,
        member,
        restricted,
        cutoff -> new Entry.AssignRole(member, role, new TreeSet<>(allowedScopes), cutoff));
  }

  /**
   * Creates the entries that remove a device. Any member may remove its own devices, and an admin
   * may remove the devices of other members. Otherwise behaves like {@link #decide}.
   */
  public List<byte[]> removeDevice(
      MemberState state, PublicKey device, Map<ScopeId, List<Cid>> tips) {
    DeviceRecord row = state.devices().get(device);
    if (row == null) {
      throw new IllegalStateException("no member has a device " + device.hex());
    }
    return splitIntoEntries(
        state, row.member(), tips, cutoff -> new Entry.RemoveDevice(device, cutoff));
  }

  /**
   * Creates an entry that revokes an unused invite. Any member may revoke its own invites, and an
   * admin may revoke those of other members. A device that uses the invite concurrently is removed.
   *
   * @param invite one of {@link Member#invites()}
   * @param scopes all local collections; in these collections, no block of such a device takes
   *     effect
   */
  public byte[] takeBack(MemberState state, Cid invite, Set<ScopeId> scopes) {
    Map<ScopeId, List<Cid>> none = new HashMap<>();
    scopes.forEach(scope -> none.put(scope, List.of()));
    return validateAndEncode(
        state, new Entry.RevokeInvite(invite, RevocationCutoff.of(none, Integer.MAX_VALUE).get(0)));
  }

  /**
   * Splits a cutoff that does not fit into one block. The excess is written first, in role
   * assignments that do not change the role.
   */
  private List<byte[]> splitIntoEntries(
      MemberState state,
      Cid member,
      Map<ScopeId, List<Cid>> tips,
      Function<RevocationCutoff, Entry> lastEntry) {
    return inParts(state, member, RevocationCutoff.of(tips, CUTOFF_BYTES_MAX), lastEntry);
  }

  /**
   * Returns the factory for decisions under the current revocation rule. {@link #decide} and {@link
   * #removeDevice} create the entries of earlier releases.
   */
  public RevocationEntries revocations(MemberState state) {
    return new RevocationEntries(this, state, author, random);
  }

  List<byte[]> inParts(
      MemberState state,
      Cid member,
      List<RevocationCutoff> parts,
      Function<RevocationCutoff, Entry> lastEntry) {
    List<byte[]> entries = new ArrayList<>();
    for (RevocationCutoff cutoff : parts.subList(0, parts.size() - 1)) {
      MemberRecord row = state.memberRecords().get(member);
      entries.add(
          validateAndEncode(
              state,
              new Entry.AssignRole(
                  member,
                  row == null ? Optional.empty() : row.role(),
                  new TreeSet<>(row == null ? Set.of() : row.scopes()),
                  cutoff)));
    }
    entries.add(validateAndEncode(state, lastEntry.apply(parts.get(parts.size() - 1))));
    return List.copyOf(entries);
  }

  /**
   * Creates an entry that fixes a problem that {@link MemberState#needsKey()} reports. The entry
   * introduces a new content key, wraps the current key for recipients that do not have it, or
   * shares collection keys with limited readers. Returns empty if this device cannot fix any
   * problem. One entry may not be enough, so add the entry to the log and call this method again.
   *
   * @param nowMillis the current time, in milliseconds since 1970; expired invites receive no key
   */
  public Optional<byte[]> newKey(MemberState state, long nowMillis) {
    if (!state.needsKey() || state.role(author).isEmpty()) {
      return Optional.empty();
    }
    boolean mayWrite = state.role(author).orElseThrow().mayWrite();
    Optional<byte[]> key =
        mayWrite && state.keyProblems().affectsContentKey()
            ? contentKeyEntry(state, nowMillis)
            : Optional.empty();
    return key.or(() -> share(state, mayWrite, nowMillis));
  }

  private Optional<byte[]> contentKeyEntry(MemberState state, long nowMillis) {
    KeyDistributionProblems problems = state.keyProblems();
    Optional<ContentKey> current = keys.current(state);
    if (current.isEmpty() || problems.needsRotation()) {
      ContentKey key = newContentKey(random);
      Set<Integer> formerKeyIds = new HashSet<>(problems.unreachableKeys());
      state.key().ifPresent(formerKeyIds::add);
      return Optional.of(
          keyEntry(state, key, unexpiredRecipients(state.readers(), nowMillis), formerKeyIds));
    }
    List<DeviceRecord> recipients = new ArrayList<>(problems.devicesWithoutKey());
    recipients.addAll(problems.invitesWithoutKey());
    boolean canLinkKeys =
        problems.unreachableKeys().stream().anyMatch(id -> keys.key(id).isPresent());
    List<DeviceRecord> unexpired = unexpiredRecipients(recipients, nowMillis);
    return unexpired.isEmpty() && !canLinkKeys
        ? Optional.empty()
        : Optional.of(keyEntry(state, current.get(), unexpired, problems.unreachableKeys()));
  }

  private static List<DeviceRecord> unexpiredRecipients(
      List<DeviceRecord> readers, long nowMillis) {
    return readers.stream()
        .filter(reader -> isUnexpired(reader, nowMillis))
        .limit(WrappedKey.RECIPIENTS_MAX)
        .toList();
  }

  private static boolean isUnexpired(DeviceRecord reader, long nowMillis) {
    return reader.expiresMillis().orElse(Long.MAX_VALUE) >= nowMillis;
  }

  /**
   * Creates a share entry for the first limited reader that is missing keys that this device has,
   * and for all readers that are missing the same keys.
   */
  private Optional<byte[]> share(MemberState state, boolean isForAll, long nowMillis) {
    Optional<Cid> own = state.memberOf(author);
    List<CollectionKeyState.MissingKeys> allMissing =
        state.keyProblems().missingCollectionKeys().stream()
            .filter(missing -> isUnexpired(missing.reader(), nowMillis))
            .filter(missing -> isForAll || own.equals(Optional.of(missing.reader().member())))
            .toList();
    for (CollectionKeyState.MissingKeys missing : allMissing) {
      List<ContentKey> available =
          missing.keys().stream()
              .flatMap(id -> keys.keys(missing.scope(), id).stream())
              .limit(SHARED_MAX)
              .toList();
      if (!available.isEmpty()) {
        List<byte[]> points =
            allMissing.stream()
                .filter(
                    other ->
                        other.scope().equals(missing.scope())
                            && other.keys().equals(missing.keys()))
                .limit(SHARED_MAX)
                .map(other -> other.reader().point())
                .toList();
        return Optional.of(validateAndEncode(state, share(missing.scope(), available, points)));
      }
    }
    return Optional.empty();
  }

  /**
   * Creates a share entry with a single-use key. If the keys were encrypted under a key of the
   * collection, anyone who ever had that key could decrypt them.
   */
  private Entry share(ScopeId scope, List<ContentKey> shared, List<byte[]> points) {
    ContentKey singleUseKey = newContentKey(random);
    return new Entry.Share(
        scope,
        WrappedKey.wrap(database, singleUseKey, points, random),
        shared.stream().map(key -> Keyring.encryptFormerKey(singleUseKey, key)).toList());
  }

  /**
   * Creates an entry that gives the name and the secret of a collection to its current and future
   * limited readers.
   *
   * @param scope the id of the scope whose secret is {@link CollectionSecret#scope}
   */
  public byte[] label(MemberState state, ScopeId scope, CollectionSecret collection) {
    ContentKey key =
        keys.current(state, scope)
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "this device does not have the database's key; only an admin with the key"
                            + " can decide who reads"));
    return validateAndEncode(state, new Entry.Label(scope, collection.encrypt(key, scope)));
  }

  private byte[] keyEntry(
      MemberState state, ContentKey key, List<DeviceRecord> readers, Set<Integer> formerKeyIds) {
    List<byte[]> points = readers.stream().map(DeviceRecord::point).toList();
    List<Entry.FormerKey> formerKeys =
        formerKeyIds.stream()
            .sorted()
            .flatMap(id -> keys.key(id).stream())
            .map(old -> Keyring.encryptFormerKey(key, old))
            .toList();
    return validateAndEncode(
        state, new Entry.Key(WrappedKey.wrap(database, key, points, random), formerKeys));
  }

  /**
   * Creates an entry that gives relays the scope secret of a collection, so that they can store the
   * collection.
   */
  public byte[] scope(ScopeSecret secret) {
    return EntryCodec.encode(new Entry.Scope(secret));
  }

  /**
   * Returns the name that the inviter gave to a member, or empty if this device cannot decrypt the
   * name.
   */
  public Optional<String> nameOf(Member member) {
    return member.name().decrypt(keys);
  }

  /**
   * Returns the name that a device gave itself, or empty if this device cannot decrypt the name.
   */
  public Optional<String> nameOf(Device device) {
    return device.name().decrypt(keys);
  }

  byte[] validateAndEncode(MemberState state, Entry entry) {
    new EntryValidator(database, state, author)
        .validate(entry)
        .ifPresent(
            reason -> {
              throw new IllegalStateException(reason);
            });
    return EntryCodec.encode(entry);
  }

  private SealedName encryptName(MemberState state, PublicKey subject, String name) {
    return keys.current(state)
        .map(key -> SealedName.encrypt(key, subject, name))
        .orElseGet(() -> new SealedName(subject, new byte[0]));
  }

  private WrappedKey wrapCurrentKey(MemberState state, byte[] point) {
    return keys.current(state)
        .map(key -> WrappedKey.wrap(database, key, List.of(point), random))
        .orElse(WrappedKey.NONE);
  }

  static ContentKey newContentKey(Consumer<byte[]> random) {
    byte[] secret = new byte[ContentKey.BYTES];
    random.accept(secret);
    return new ContentKey(secret);
  }
}
