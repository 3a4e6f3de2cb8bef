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
 * Writes entries: payloads of blocks of type {@link dev.pleach.dag.block.Block#TYPE_MEMBERS} with
 * one op, which the given author signs, on the heads of the state they are written at. For one
 * thread.
 *
 * <p>All methods that take a state throw an {@link IllegalStateException} with the reason if this
 * device may not do what is asked.
 */
public final class MemberEntries {
  /** Leaves room for the rest of a decision in its block. */
  private static final int SEEN_BYTES_MAX = 200_000;

  /** So many keys, and so many recipients, fit into one share together. */
  private static final int SHARED_MAX = 1_500;

  private final DatabaseId database;
  private final SigningKey peerKey;
  private final AuthorId author;
  private final Keyring keys;
  private final Consumer<byte[]> random;

  /**
   * Writes entries for one device.
   *
   * @param author the key that will sign the blocks
   * @param random fills an array with bytes that nobody can guess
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
   * Founds a closed database whose one member is an owner with this device.
   *
   * @param name the member's name, at most {@link SealedName#NAME_BYTES_MAX} bytes
   * @param random fills an array with bytes that nobody can guess
   */
  public static Founding found(
      SigningKey peerKey, AuthorId author, String name, Consumer<byte[]> random) {
    return found(peerKey, author, name, false, random);
  }

  /**
   * As the other.
   *
   * @param hasKeyPerCollection whether each collection is sealed under a key of its own, for ever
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
   * Invites a new member. Call {@link #newKey} afterwards.
   *
   * @param only the collections that a writer may write, or a reader read, who needs a {@link
   *     #label} of each; none if all
   * @param expiresMillis until when the invite holds, in milliseconds since 1970; empty for ever
   * @param inviteSeed 32 random bytes, which stand in the link and nowhere else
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

  /** Invites a further device of this device's member. */
  public byte[] inviteOwnDevice(MemberState now, OptionalLong expiresMillis, byte[] inviteSeed) {
    return inviteDevice(now, false, expiresMillis, inviteSeed);
  }

  /**
   * Invites all devices of this device's member that have the seed, until it is taken back: it goes
   * into archives, which may be restored more than once.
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
   * Joins by an invite, and hands the content key over to this device.
   *
   * @param name what the device calls itself
   * @throws IllegalStateException if the invite is not in the log, was used, or was taken back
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
   * Binds a fresh author key to this device. One that is bound already does no harm, and makes one
   * head of up to 16.
   */
  public byte[] author() {
    return EntryCodec.encode(new Entry.Author(Card.sign(database, peerKey, author)));
  }

  /**
   * Gives a member another role, or takes it out. Call {@link #newKey} afterwards.
   *
   * @param role empty to take it out
   * @param only as for {@link #invite}
   * @param tips for each collection that is here, the newest blocks of the member's authors; an
   *     empty list if there are none. Whatever else they write there does not count while the
   *     member may not; a collection that is not named is not limited
   * @return entries to be written one after the other, in one batch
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
   * Takes a device out, of this device's member or, for admins, of any; else as {@link #decide}.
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
   * Takes an invite back that nobody has used, one's own or, for admins, any; whoever uses it apart
   * from that is out.
   *
   * @param invite one of {@link Member#invites()}
   * @param scopes all collections that are here: in these nothing counts of what such a device
   *     writes
   */
  public byte[] takeBack(MemberState now, Cid invite, Set<ScopeId> scopes) {
    Map<ScopeId, List<Cid>> none = new HashMap<>();
    scopes.forEach(scope -> none.put(scope, List.of()));
    return checked(now, new Entry.TakeBack(invite, SeenBlocks.of(none, Integer.MAX_VALUE).get(0)));
  }

  /** What one block does not hold goes before, in decisions that leave everything as it is. */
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
   * Mends what {@link MemberState#needsKey()} finds: makes a new content key, or hands the one that
   * there is to those who lack it, or shares keys of a collection with limited readers. Empty if
   * this device can do nothing about it. One entry may not do: add it and call again.
   *
   * @param millis the time, in milliseconds since 1970: invites that have expired get no key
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

  /** Serves the first who lacks keys that are here, and with it all who lack the same. */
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

  /** Under a key of the collection they would be open to whoever has had that one. */
  private Entry share(ScopeId scope, List<ContentKey> shared, List<byte[]> points) {
    ContentKey once = newContentKey(random);
    return new Entry.Share(
        scope,
        HandedKey.seal(database, once, points, random),
        shared.stream().map(key -> Keyring.under(once, key)).toList());
  }

  /**
   * Tells the limited readers of a collection its name and secret, present and coming ones.
   *
   * @param scope the id of the scope with the secret {@link CollectionSecret#scope}
   */
  public byte[] label(MemberState now, ScopeId scope, CollectionSecret collection) {
    ContentKey key =
        keys.current(now, scope)
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "this device has not got the database's key; deciding who reads takes an"
                            + " admin that has"));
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

  /** Tells relays the secret of a collection, so that they can keep it. */
  public byte[] scope(ScopeSecret secret) {
    return EntryCodec.encode(new Entry.Scope(secret));
  }

  /** Returns a member's name, as whoever invited it gave it, if this device can read it. */
  public Optional<String> nameOf(Member member) {
    return member.name().open(keys);
  }

  /** Returns what a device calls itself, if this device can read it. */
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
