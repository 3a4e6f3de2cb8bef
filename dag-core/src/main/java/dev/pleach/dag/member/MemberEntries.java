package dev.pleach.dag.member;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.SigningKey;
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
  private static final int SEEN_BYTES_MAX = 200_000;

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
   * Creates the genesis entry of a private database whose only member is an owner with this device.
   *
   * @param name the member's name, at most {@link SealedName#NAME_BYTES_MAX} bytes
   * @param random fills an array with cryptographically secure random bytes
   */
  public static Founding found(
      SigningKey peerKey, AuthorId author, String name, Consumer<byte[]> random) {
    return found(peerKey, author, name, false, random);
  }

  /**
   * Creates the genesis entry of a private database, optionally with a key per collection.
   * Otherwise behaves like {@link #found(SigningKey, AuthorId, String, Consumer)}.
   *
   * @param hasKeyPerCollection whether each collection is encrypted with its own key; this cannot
   *     be changed later
   */
  public static Founding found(
      SigningKey peerKey,
      AuthorId author,
      String name,
      boolean hasKeyPerCollection,
      Consumer<byte[]> random) {
    ContentKey key = newContentKey(random);
    Card card = Card.sign(Card.NO_DATABASE, peerKey, author);
    byte[] entry =
        EntryCodec.encode(
            new Entry.Begin(
                hasKeyPerCollection,
                card,
                SealedName.seal(key, card.device(), name),
                HandedKey.seal(Card.NO_DATABASE, key, List.of(card.point()), random)));
    return new Founding(MemberLog.founded(entry), entry);
  }

  /**
   * Creates an entry that invites a new member. Call {@link #newKey} afterwards.
   *
   * @param only the collections that a writer may write or a reader may read; empty means all
   *     collections. A reader needs a {@link #label} for each collection.
   * @param expiresMillis the expiry time of the invite, in milliseconds since 1970; empty if the
   *     invite never expires
   * @param inviteSeed 32 random bytes, which are stored only in the invite link
   */
  public byte[] invite(
      MemberState now,
      Role role,
      Set<ScopeId> only,
      OptionalLong expiresMillis,
      String name,
      byte[] inviteSeed) {
    boolean readsAll = role.mayWrite() || role.mayRead() && only.isEmpty();
    PublicKey key = SigningKey.ofSeed(inviteSeed).publicKey();
    byte[] point = AgreementKey.ofSeed(inviteSeed).point();
    return checked(
        now,
        new Entry.Invite(
            role,
            new TreeSet<>(only),
            expiresMillis,
            key,
            point,
            sealedName(now, key, name),
            readsAll ? handed(now, point) : HandedKey.NONE));
  }

  /** Creates an entry that invites another device of this device's member. */
  public byte[] inviteOwnDevice(MemberState now, OptionalLong expiresMillis, byte[] inviteSeed) {
    return inviteDevice(now, false, expiresMillis, inviteSeed);
  }

  /**
   * Creates a reusable invite that adds every device with the seed to this device's member, until
   * the invite is revoked. The seed is stored in archives, which may be restored more than once.
   */
  public byte[] inviteByArchive(MemberState now, byte[] inviteSeed) {
    return inviteDevice(now, true, OptionalLong.empty(), inviteSeed);
  }

  private byte[] inviteDevice(
      MemberState now, boolean isLasting, OptionalLong expiresMillis, byte[] inviteSeed) {
    byte[] point = AgreementKey.ofSeed(inviteSeed).point();
    return checked(
        now,
        new Entry.InviteDevice(
            isLasting,
            expiresMillis,
            SigningKey.ofSeed(inviteSeed).publicKey(),
            point,
            handed(now, point)));
  }

  /**
   * Creates the entry with which this device joins by an invite. The entry also wraps the content
   * key for this device.
   *
   * @param name the name that the device gives itself
   * @throws IllegalStateException if the invite is not in the log, was already used, or was revoked
   */
  public byte[] join(MemberLog log, byte[] inviteSeed, String name) {
    keys.addInvite(inviteSeed);
    keys.read(log);
    MemberState now = log.now();
    SigningKey key = SigningKey.ofSeed(inviteSeed);
    Card card = Card.sign(database, peerKey, author);
    byte[] proven = Card.signedBytes("pleach join 1", database, card.device().bytes());
    SealedName sealedName = sealedName(now, card.device(), name);
    HandedKey handed = handed(now, card.point());
    EntryRules door = new EntryRules(database, now, author);
    Optional<String> refusal = Optional.empty();
    for (Cid invite : now.invitesWith(key.publicKey())) {
      Entry join = new Entry.Join(invite, key.sign(proven), card, sealedName, handed);
      refusal = door.refusal(join);
      if (refusal.isEmpty()) {
        return EntryCodec.encode(join);
      }
    }
    throw new IllegalStateException(
        refusal.orElse("the log has no such invite here yet; wait for it, or ask for a new one"));
  }

  /**
   * Creates an entry that binds a new author key to this device. If the key is already bound, the
   * entry is harmless and merges up to 16 heads into one.
   */
  public byte[] author() {
    return EntryCodec.encode(new Entry.Author(Card.sign(database, peerKey, author)));
  }

  /**
   * Creates the entries that change the role of a member or remove the member. Call {@link #newKey}
   * afterwards.
   *
   * @param role the new role, or empty to remove the member
   * @param only the same as for {@link #invite}
   * @param tips for each local collection, the newest blocks of the member's authors, or an empty
   *     list if there are none. Later blocks of these authors in that collection have no effect
   *     while the member may not write. A collection that is not in the map is not restricted.
   * @return the entries, which must be written in order and in one batch
   */
  public List<byte[]> decide(
      MemberState now,
      Cid member,
      Optional<Role> role,
      Set<ScopeId> only,
      Map<ScopeId, List<Cid>> tips) {
    return parts(
        now, member, tips, seen -> new Entry.Decide(member, role, new TreeSet<>(only), seen));
  }

  /**
   * Creates the entries that remove a device. Any member may remove its own devices, and an admin
   * may remove the devices of other members. Otherwise behaves like {@link #decide}.
   */
  public List<byte[]> removeDevice(
      MemberState now, PublicKey device, Map<ScopeId, List<Cid>> tips) {
    DeviceRow row = now.devices().get(device);
    if (row == null) {
      throw new IllegalStateException("no member has a device " + device.hex());
    }
    return parts(now, row.member(), tips, seen -> new Entry.Out(device, seen));
  }

  /**
   * Creates an entry that revokes an unused invite. Any member may revoke its own invites, and an
   * admin may revoke those of other members. A device that uses the invite concurrently is removed.
   *
   * @param invite one of {@link Member#invites()}
   * @param scopes all local collections; in these collections, no block of such a device takes
   *     effect
   */
  public byte[] takeBack(MemberState now, Cid invite, Set<ScopeId> scopes) {
    Map<ScopeId, List<Cid>> none = new HashMap<>();
    scopes.forEach(scope -> none.put(scope, List.of()));
    return checked(now, new Entry.TakeBack(invite, SeenBlocks.of(none, Integer.MAX_VALUE).get(0)));
  }

  /**
   * Splits a cutoff that does not fit into one block. The excess is written first, in role
   * assignments that do not change the role.
   */
  private List<byte[]> parts(
      MemberState now, Cid member, Map<ScopeId, List<Cid>> tips, Function<SeenBlocks, Entry> last) {
    List<SeenBlocks> parts = SeenBlocks.of(tips, SEEN_BYTES_MAX);
    List<byte[]> entries = new ArrayList<>();
    for (SeenBlocks seen : parts.subList(0, parts.size() - 1)) {
      MemberRow row = now.rows().get(member);
      entries.add(
          checked(
              now,
              new Entry.Decide(
                  member,
                  row == null ? Optional.empty() : row.role(),
                  new TreeSet<>(row == null ? Set.of() : row.only()),
                  seen)));
    }
    entries.add(checked(now, last.apply(parts.get(parts.size() - 1))));
    return List.copyOf(entries);
  }

  /**
   * Creates an entry that fixes a problem that {@link MemberState#needsKey()} reports. The entry
   * introduces a new content key, wraps the current key for recipients that do not have it, or
   * shares collection keys with limited readers. Returns empty if this device cannot fix any
   * problem. One entry may not be enough, so add the entry to the log and call this method again.
   *
   * @param millis the current time, in milliseconds since 1970; expired invites receive no key
   */
  public Optional<byte[]> newKey(MemberState now, long millis) {
    if (!now.needsKey() || now.role(author).isEmpty()) {
      return Optional.empty();
    }
    boolean mayWrite = now.role(author).orElseThrow().mayWrite();
    Optional<byte[]> key =
        mayWrite && now.needs().isAboutContentKey() ? contentKey(now, millis) : Optional.empty();
    return key.or(() -> share(now, mayWrite, millis));
  }

  private Optional<byte[]> contentKey(MemberState now, long millis) {
    KeyNeeds needs = now.needs();
    Optional<ContentKey> current = keys.current(now);
    if (current.isEmpty() || needs.isKnownTooWidely()) {
      ContentKey key = newContentKey(random);
      Set<Integer> former = new HashSet<>(needs.apart());
      now.key().ifPresent(former::add);
      return Optional.of(keyEntry(now, key, open(now.readers(), millis), former));
    }
    List<DeviceRow> lacking = new ArrayList<>(needs.lacking());
    lacking.addAll(needs.lackingInvites());
    boolean canJoin = needs.apart().stream().anyMatch(id -> keys.key(id).isPresent());
    return needs.lacking().isEmpty() && !canJoin
        ? Optional.empty()
        : Optional.of(keyEntry(now, current.get(), open(lacking, millis), needs.apart()));
  }

  private static List<DeviceRow> open(List<DeviceRow> readers, long millis) {
    return readers.stream()
        .filter(reader -> holds(reader, millis))
        .limit(HandedKey.RECIPIENTS_MAX)
        .toList();
  }

  private static boolean holds(DeviceRow reader, long millis) {
    return reader.expiresMillis().orElse(Long.MAX_VALUE) >= millis;
  }

  /**
   * Creates a share entry for the first limited reader that is missing keys that this device has,
   * and for all readers that are missing the same keys.
   */
  private Optional<byte[]> share(MemberState now, boolean isForAll, long millis) {
    Optional<Cid> own = now.memberId(author);
    List<CollectionKeys.Lack> lacks =
        now.needs().unshared().stream()
            .filter(lack -> holds(lack.reader(), millis))
            .filter(lack -> isForAll || own.equals(Optional.of(lack.reader().member())))
            .toList();
    for (CollectionKeys.Lack lack : lacks) {
      List<ContentKey> here =
          lack.keys().stream()
              .flatMap(id -> keys.keys(lack.scope(), id).stream())
              .limit(SHARED_MAX)
              .toList();
      if (!here.isEmpty()) {
        List<byte[]> points =
            lacks.stream()
                .filter(
                    other -> other.scope().equals(lack.scope()) && other.keys().equals(lack.keys()))
                .limit(SHARED_MAX)
                .map(other -> other.reader().point())
                .toList();
        return Optional.of(checked(now, share(lack.scope(), here, points)));
      }
    }
    return Optional.empty();
  }

  /**
   * Creates a share entry with a single-use key. If the keys were encrypted under a key of the
   * collection, anyone who ever had that key could decrypt them.
   */
  private Entry share(ScopeId scope, List<ContentKey> shared, List<byte[]> points) {
    ContentKey once = newContentKey(random);
    return new Entry.Share(
        scope,
        HandedKey.seal(database, once, points, random),
        shared.stream().map(key -> Keyring.under(once, key)).toList());
  }

  /**
   * Creates an entry that gives the name and the secret of a collection to its current and future
   * limited readers.
   *
   * @param scope the id of the scope whose secret is {@link CollectionSecret#scope}
   */
  public byte[] label(MemberState now, ScopeId scope, CollectionSecret collection) {
    ContentKey key =
        keys.current(now, scope)
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "this device does not have the database's key; only an admin with the key"
                            + " can decide who reads"));
    return checked(now, new Entry.Label(scope, collection.seal(key, scope)));
  }

  private byte[] keyEntry(
      MemberState now, ContentKey key, List<DeviceRow> readers, Set<Integer> former) {
    List<byte[]> points = readers.stream().map(DeviceRow::point).toList();
    List<Entry.FormerKey> below =
        former.stream()
            .sorted()
            .flatMap(id -> keys.key(id).stream())
            .map(old -> Keyring.under(key, old))
            .toList();
    return checked(now, new Entry.Key(HandedKey.seal(database, key, points, random), below));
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
    return member.name().open(keys);
  }

  /**
   * Returns the name that a device gave itself, or empty if this device cannot decrypt the name.
   */
  public Optional<String> nameOf(Device device) {
    return device.name().open(keys);
  }

  private byte[] checked(MemberState now, Entry entry) {
    new EntryRules(database, now, author)
        .refusal(entry)
        .ifPresent(
            reason -> {
              throw new IllegalStateException(reason);
            });
    return EntryCodec.encode(entry);
  }

  private SealedName sealedName(MemberState now, PublicKey subject, String name) {
    return keys.current(now)
        .map(key -> SealedName.seal(key, subject, name))
        .orElseGet(() -> new SealedName(subject, new byte[0]));
  }

  private HandedKey handed(MemberState now, byte[] point) {
    return keys.current(now)
        .map(key -> HandedKey.seal(database, key, List.of(point), random))
        .orElse(HandedKey.NONE);
  }

  private static ContentKey newContentKey(Consumer<byte[]> random) {
    byte[] secret = new byte[ContentKey.BYTES];
    random.accept(secret);
    return new ContentKey(secret);
  }
}
