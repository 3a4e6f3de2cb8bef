package dev.pleach.dag.member;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.SigningKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the member log says at some place of it. Immutable, for any thread. */
public final class MemberState {
  static final MemberState EMPTY =
      new MemberState(
          SharedMap.empty(),
          SharedMap.empty(),
          SharedMap.empty(),
          SharedMap.empty(),
          KeyHistory.EMPTY,
          CollectionKeys.UNUSED,
          null);

  private final SharedMap<AuthorId, PublicKey> authors;
  private final SharedMap<PublicKey, DeviceRow> devices;
  private final SharedMap<Cid, DeviceRow> invites;
  private final SharedMap<Cid, MemberRow> members;
  private final KeyHistory keys;
  private final CollectionKeys collectionKeys;
  private final @Nullable Told scopes;

  /** Found when it is first asked for; another thread may find the same. */
  private @Nullable KeyNeeds needs;

  /** The secret of a collection; those told before follow. */
  record Told(ScopeSecret secret, @Nullable Told before) {}

  MemberState(
      SharedMap<AuthorId, PublicKey> authors,
      SharedMap<PublicKey, DeviceRow> devices,
      SharedMap<Cid, DeviceRow> invites,
      SharedMap<Cid, MemberRow> members,
      KeyHistory keys,
      CollectionKeys collectionKeys,
      @Nullable Told scopes) {
    this.authors = authors;
    this.devices = devices;
    this.invites = invites;
    this.members = members;
    this.keys = keys;
    this.collectionKeys = collectionKeys;
    this.scopes = scopes;
  }

  /** Returns the role of the member whose device signs by this key; empty if there is none. */
  public Optional<Role> role(AuthorId author) {
    PublicKey device = authors.get(author);
    return device == null ? Optional.empty() : role(device);
  }

  /**
   * Returns the role of the member who has the device with this peer key; empty if there is none,
   * or if the device or the member was taken out.
   */
  public Optional<Role> role(PublicKey device) {
    DeviceRow row = devices.get(device);
    return row == null || !row.isIn() ? Optional.empty() : row(row.member()).role();
  }

  /** Returns true if each collection is sealed under a key of its own; the first entry says so. */
  public boolean hasKeyPerCollection() {
    return collectionKeys.isUsed();
  }

  /**
   * Returns the collections that a device reads alone; none unless it is one of a limited reader.
   */
  public Set<ScopeId> readsOnly(PublicKey device) {
    DeviceRow row = devices.get(device);
    return row != null && isLimited(row)
        ? Collections.unmodifiableSet(row(row.member()).only())
        : Set.of();
  }

  private boolean isLimited(DeviceRow row) {
    return row.isIn() && row(row.member()).isLimitedReader();
  }

  /** Returns true if the author may write documents of this collection. */
  public boolean mayWrite(AuthorId author, ScopeId scope) {
    PublicKey device = authors.get(author);
    DeviceRow row = device == null ? null : devices.get(device);
    return row != null && row.isIn() && row(row.member()).mayWrite(scope);
  }

  /**
   * Returns which of the author's blocks count when a document of this collection is merged: all if
   * the author may write there; else what those had seen who took the right away. A collection that
   * none of them had is not limited.
   */
  public Seen counting(AuthorId author, ScopeId scope) {
    PublicKey device = authors.get(author);
    DeviceRow row = device == null ? null : devices.get(device);
    if (row == null || !row.wasIn()) {
      return Seen.NONE;
    }
    MemberRow member = row(row.member());
    if (!member.hadRole()) {
      return Seen.NONE;
    }
    if (row.isIn() && member.mayWrite(scope)) {
      return Seen.ALL;
    }
    List<byte[]> names = new ArrayList<>();
    member.seen().forEach(seen -> seen.in(scope).ifPresent(names::add));
    row.seen().forEach(seen -> seen.in(scope).ifPresent(names::add));
    return names.isEmpty() ? Seen.ALL : Seen.of(names);
  }

  /** Returns the peer key of the device that signs by this key, also if it is out. */
  public Optional<PublicKey> device(AuthorId author) {
    return Optional.ofNullable(authors.get(author));
  }

  /** Returns the id of the member whose device signs by this key, also if it is out. */
  public Optional<Cid> memberId(AuthorId author) {
    PublicKey key = authors.get(author);
    DeviceRow device = key == null ? null : devices.get(key);
    return device == null ? Optional.empty() : Optional.of(device.member());
  }

  /** Returns all members and open invites, in the order in which they came. */
  public List<Member> members() {
    Map<Cid, List<DeviceRow>> byMember = new HashMap<>();
    forEachDeviceAndInvite(
        row -> byMember.computeIfAbsent(row.member(), member -> new ArrayList<>()).add(row));
    List<MemberRow> rows = new ArrayList<>();
    members.forEach(rows::add);
    rows.sort(Comparator.comparing(MemberRow::origin));
    return rows.stream()
        .map(row -> member(row, byMember.getOrDefault(row.origin().cid(), List.of())))
        .toList();
  }

  /** Returns a member by its id. */
  public Optional<Member> member(Cid id) {
    MemberRow row = members.get(id);
    if (row == null) {
      return Optional.empty();
    }
    List<DeviceRow> own = new ArrayList<>();
    forEachDeviceAndInvite(
        device -> {
          if (device.member().equals(id)) {
            own.add(device);
          }
        });
    return Optional.of(member(row, own));
  }

  /** Returns the member that the device with this peer key belongs to, also if it is out. */
  public Optional<Member> member(PublicKey device) {
    DeviceRow row = devices.get(device);
    return row == null ? Optional.empty() : member(row.member());
  }

  private void forEachDeviceAndInvite(Consumer<DeviceRow> action) {
    devices.forEach(action);
    invites.forEach(action);
  }

  private static Member member(MemberRow row, List<DeviceRow> own) {
    List<DeviceRow> sorted = new ArrayList<>(own);
    sorted.sort(Comparator.comparing(device -> device.stands().place()));
    List<Device> devices = new ArrayList<>();
    List<Cid> invites = new ArrayList<>();
    OptionalLong expires = OptionalLong.empty();
    for (DeviceRow device : sorted) {
      if (!device.isInvite()) {
        devices.add(new Device(device.key(), device.authors(), device.name(), !device.isIn()));
      } else if (!device.isSpent() && device.isIn()) {
        PlacedEntry invite = device.stands().place();
        invites.add(invite.cid());
        expires = invite.equals(row.origin()) ? device.expiresMillis() : expires;
      }
    }
    return new Member(
        row.origin().cid(),
        row.name(),
        row.role(),
        row.only(),
        devices,
        expires,
        row.invitedBy(),
        invites);
  }

  /**
   * Returns true if a device came by an invite that ends, or serves once: others may not have taken
   * its join.
   */
  public boolean mayHaveComeTooLate(PublicKey device) {
    boolean[] found = {false};
    invites.forEach(
        row ->
            found[0] |=
                row.used().contains(device) && (row.isSpent() || row.expiresMillis().isPresent()));
    return found[0];
  }

  /** Returns the secrets of collections that relays were told, in the order in which they came. */
  public List<ScopeSecret> scopes() {
    List<ScopeSecret> latestFirst = new ArrayList<>();
    for (Told told = scopes; told != null; told = told.before) {
      latestFirst.add(told.secret);
    }
    Collections.reverse(latestFirst);
    return List.copyOf(new LinkedHashSet<>(latestFirst));
  }

  /**
   * Returns what {@link #scopes} has more than in an earlier state, in time that follows their
   * number; empty if this state was not made by going on from that one.
   */
  @SuppressWarnings("ReferenceEquality") // states share what they have in common
  public Optional<List<ScopeSecret>> scopesAfter(MemberState earlier) {
    List<ScopeSecret> more = new ArrayList<>();
    for (Told told = scopes; told != earlier.scopes; told = told.before) {
      if (told == null) {
        return Optional.empty();
      }
      more.add(told.secret);
    }
    return Optional.of(more);
  }

  /** Returns the id of the content key that writers use; empty before the log has begun. */
  public OptionalInt key() {
    return keys.current();
  }

  /**
   * Returns true if somebody holds the content key who may not read, or lacks it who may, or if
   * there are two that were made apart; or if a limited reader lacks keys. Whoever writes next and
   * sees this calls {@link MemberEntries#newKey} first.
   */
  public boolean needsKey() {
    return needs().isAny();
  }

  KeyNeeds needs() {
    KeyNeeds found = needs;
    if (found == null) {
      found = findNeeds();
      needs = found;
    }
    return found;
  }

  private KeyNeeds findNeeds() {
    Set<Long> holders = keys.holders();
    Set<Long> others = new HashSet<>(holders);
    List<DeviceRow> lacking = new ArrayList<>();
    List<DeviceRow> lackingInvites = new ArrayList<>();
    List<DeviceRow> limited = new ArrayList<>();
    forEachDeviceAndInvite(
        row -> {
          long name = AgreementKey.nameOf(row.point());
          if (isLimited(row) && !row.isSpent()) {
            limited.add(row);
          }
          if (!mayRead(row)) {
            return;
          }
          others.remove(name);
          if (!holders.contains(name) && !row.isSpent()) {
            (row.isInvite() ? lackingInvites : lacking).add(row);
          }
        });
    limited.sort(Comparator.comparing(row -> row.stands().place()));
    return new KeyNeeds(
        !others.isEmpty() || collectionKeys.isKeyOutdated(),
        lacking,
        lackingInvites,
        keys.apart(),
        limited.isEmpty() ? List.of() : collectionKeys.lacks(limited, members, keys.all()));
  }

  /** Whether it reads all. An invite that was used is as good as the devices that used it. */
  private boolean mayRead(DeviceRow row) {
    if (row.isSpent()) {
      return row.used().stream()
          .map(devices::get)
          .anyMatch(device -> device != null && mayRead(device));
    }
    return row.isIn()
        && !isLimited(row)
        && row(row.member()).role().map(Role::mayRead).orElse(false);
  }

  /** Returns all that a new key is sealed to: devices of readers, and invites not used yet. */
  List<DeviceRow> readers() {
    List<DeviceRow> readers = new ArrayList<>();
    forEachDeviceAndInvite(
        row -> {
          if (!row.isSpent() && mayRead(row)) {
            readers.add(row);
          }
        });
    readers.sort(Comparator.comparing(row -> row.stands().place()));
    return readers;
  }

  /**
   * Returns until when an invite holds by the clocks of members, in milliseconds since 1970; empty
   * if it does for ever, or is not known here.
   *
   * @param inviteSeed the secret of the invite
   */
  public OptionalLong expiry(byte[] inviteSeed) {
    return invitesWith(SigningKey.ofSeed(inviteSeed).publicKey()).stream()
        .map(invite -> Objects.requireNonNull(invites().get(invite)).expiresMillis())
        .flatMapToLong(OptionalLong::stream)
        .max();
  }

  /** Returns the names by which keys are sealed to a member's devices and invites. */
  Set<Long> recipientsOf(Cid member) {
    Set<Long> names = new HashSet<>();
    forEachDeviceAndInvite(
        row -> {
          if (row.member().equals(member)) {
            names.add(AgreementKey.nameOf(row.point()));
          }
        });
    return names;
  }

  /** Returns the invites with this key, as they came. */
  List<Cid> invitesWith(PublicKey key) {
    List<PlacedEntry> found = new ArrayList<>();
    invites.forEach(
        row -> {
          if (row.key().equals(key)) {
            found.add(row.stands().invite().orElseThrow());
          }
        });
    return found.stream().sorted().map(PlacedEntry::cid).toList();
  }

  /** Returns the devices of owners; there is always one. */
  public Set<PublicKey> ownerDevices() {
    Set<PublicKey> owners = new HashSet<>();
    devices.forEach(
        row -> {
          if (role(row.key()).equals(Optional.of(Role.OWNER))) {
            owners.add(row.key());
          }
        });
    return owners;
  }

  /** Returns true if a decision or removal is about an owner as things stand. */
  boolean concernsOwner(Entry entry) {
    Optional<Role> role = Optional.empty();
    if (entry instanceof Entry.Decide decide) {
      role = row(decide.member()).role();
    } else if (entry instanceof Entry.Out out) {
      role = role(out.device());
    } else if (entry instanceof Entry.TakeBack back) {
      DeviceRow invite = invites.get(back.invite());
      role = invite == null ? role : row(invite.member()).role();
    }
    return role.equals(Optional.of(Role.OWNER));
  }

  SharedMap<AuthorId, PublicKey> authors() {
    return authors;
  }

  SharedMap<PublicKey, DeviceRow> devices() {
    return devices;
  }

  SharedMap<Cid, DeviceRow> invites() {
    return invites;
  }

  SharedMap<Cid, MemberRow> rows() {
    return members;
  }

  KeyHistory keys() {
    return keys;
  }

  CollectionKeys collectionKeys() {
    return collectionKeys;
  }

  @Nullable Told told() {
    return scopes;
  }

  private MemberRow row(Cid member) {
    MemberRow row = members.get(member);
    if (row == null) {
      throw new IllegalStateException("no member " + member);
    }
    return row;
  }
}
