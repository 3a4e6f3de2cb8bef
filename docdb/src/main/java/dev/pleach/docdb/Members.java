package dev.pleach.docdb;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Device;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.dag.member.MemberEntries;
import dev.pleach.dag.member.MemberState;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.internal.catalog.Catalogue;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.history.MemberNames;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.docdb.internal.network.HostRequest;
import dev.pleach.docdb.internal.network.Reach;
import dev.pleach.docdb.internal.store.Naming;
import dev.pleach.docdb.internal.store.Records;
import dev.pleach.docdb.internal.store.Secrets;
import dev.pleach.port.Entropy;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.WallClock;
import dev.pleach.replica.MembersHandle;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaStatus;
import dev.pleach.replica.ScopeMembership;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Who may do what in a closed database. What is decided here is written into a log that all members
 * have, so it holds everywhere, in the end also where somebody has decided otherwise at the same
 * time ({@code docs/MEMBERS.md}).
 *
 * <p>Taking a right away protects the future: what somebody has read they have, and what they have
 * written until then stays.
 *
 * <p>Safe for use by many threads; calls wait until the change is durable, throw {@link
 * NotAllowedException} if this device may not decide that, and {@link IllegalStateException} on the
 * engine's thread.
 */
public final class Members {
  private static final int ID_CHARS_MIN = 4;

  private final Replica replica;
  private final EngineLane lane;
  private final Executor events;
  private final Entropy entropy;
  private final WallClock clock;
  private final JoinedDatabase database;
  private final MembersHandle members;

  Members(
      Replica replica,
      EngineLane lane,
      Executor events,
      Entropy entropy,
      WallClock clock,
      JoinedDatabase database) {
    this.replica = replica;
    this.lane = lane;
    this.events = events;
    this.entropy = entropy;
    this.clock = clock;
    this.database = database;
    this.members = database.members().orElseThrow();
  }

  private <T> T await(Supplier<CompletionStage<T>> work) {
    return lane.await(work);
  }

  /** Returns the members and open invites, in the order in which they came. */
  public List<Member> list() {
    MemberState state = await(members::state);
    Map<ScopeId, String> collections = collections();
    List<Member> found = new ArrayList<>();
    for (dev.pleach.dag.member.Member member : state.members()) {
      found.add(shown(member, collections));
    }
    return found;
  }

  private Member shown(dev.pleach.dag.member.Member member, Map<ScopeId, String> collections) {
    PeerId self = replica.peerId();
    List<Member.Device> devices = new ArrayList<>();
    for (Device device : member.devices()) {
      PeerId peer = new PeerId(device.key());
      String name = await(() -> members.nameOf(device)).orElse("");
      devices.add(new Member.Device(peer, device.isOut(), peer.equals(self), name));
    }
    return new Member(
        id(member.id()),
        name(member),
        member.role(),
        member.only().stream().map(scope -> collections.getOrDefault(scope, "?")).sorted().toList(),
        devices,
        member.expiresMillis().isPresent()
            ? Optional.of(Instant.ofEpochMilli(member.expiresMillis().getAsLong()))
            : Optional.empty(),
        devices.stream().anyMatch(Member.Device::isThis),
        member.invites().stream()
            .filter(invite -> !invite.equals(member.id()))
            .map(Members::id)
            .toList());
  }

  private String name(dev.pleach.dag.member.Member member) {
    return await(() -> MemberNames.of(members, member));
  }

  static String id(Cid member) {
    return member.digest().hex().substring(0, 16);
  }

  /** Returns the names of collections by their scopes, as far as they are known here. */
  private Map<ScopeId, String> collections() {
    Map<ScopeId, String> known = new TreeMap<>();
    database
        .readable()
        .ifPresent(
            all ->
                all.names()
                    .forEach(name -> known.put(all.secrets().membership(name).scopeId(), name)));
    return known;
  }

  /** Returns true if readers can be limited to collections; false until a member was met. */
  public boolean hasKeyPerCollection() {
    return await(members::state).hasKeyPerCollection();
  }

  /** Returns this device's member, if it is one. */
  public Optional<Member> self() {
    return list().stream().filter(Member::isSelf).findFirst();
  }

  /**
   * Returns why this device has not joined yet although it has accepted an invite: perhaps it has
   * not met a member yet. Empty if it has joined.
   */
  public Optional<String> trouble() {
    return await(members::trouble);
  }

  /**
   * Returns the {@code _id} of each document that holds changes of this device which count for
   * nobody else, by collection: it was taken out, or may not write any more, before others had
   * them. This device goes on showing them, and they count again if it gets the right back.
   */
  public Map<String, List<Value>> ownUncounted() {
    Map<ScopeId, List<DocumentId>> found = await(members::ownUncounted);
    Map<String, List<Value>> named = new TreeMap<>();
    collections()
        .forEach(
            (scope, collection) -> {
              List<Value> ids = ids(collection, found.getOrDefault(scope, List.of()));
              if (!ids.isEmpty()) {
                named.put(collection, ids);
              }
            });
    return named;
  }

  private List<Value> ids(String collection, List<DocumentId> documents) {
    Secrets secrets = database.require().secrets();
    Naming naming =
        new Naming(
            secrets.documents(collection),
            secrets.membership(collection).scopeId(),
            replica.erasures());
    List<Value> ids = new ArrayList<>();
    for (DocumentId document : documents) {
      await(() -> replica.history(document).thenApply(all -> naming.inHistory(document, all)))
          .ifPresent(ids::add);
    }
    return ids;
  }

  /**
   * Invites somebody: one device joins by the link, and more of the same person by {@link
   * #inviteOwnDevice}. The link is as secret as what it gives.
   */
  public Invite invite(InviteTerms terms) {
    InviteSecret secret = newSecret();
    Set<ScopeId> only = scopes(terms.collections());
    OptionalLong expires = expires(terms.expires());
    await(
        () ->
            members.write(
                (entries, state) -> {
                  byte[] invite =
                      entries.invite(
                          state, terms.role(), only, expires, terms.name(), secret.bytes());
                  List<byte[]> all = labels(entries, state, terms.role(), terms.collections());
                  all.add(invite);
                  return all;
                }));
    return link(secret, false);
  }

  /** Returns the entries that tell a limited reader what its collections are called. */
  private List<byte[]> labels(
      MemberEntries entries, MemberState state, Role role, List<String> collections) {
    Secrets secrets = database.require().secrets();
    List<byte[]> labels = new ArrayList<>();
    for (String name : role == Role.READ ? collections : List.<String>of()) {
      labels.add(entries.label(state, secrets.membership(name).scopeId(), secrets.of(name)));
    }
    return labels;
  }

  /** Invites a further device of this device's own member, for so long; empty for ever. */
  public Invite inviteOwnDevice(Optional<Duration> expires) {
    InviteSecret secret = newSecret();
    await(
        () ->
            members.write(
                (entries, state) ->
                    List.of(entries.inviteOwnDevice(state, expires(expires), secret.bytes()))));
    return link(secret, true);
  }

  /**
   * Returns the secret that goes into archives of the database: whoever restores one becomes a
   * further device of this device's member, as often as it is restored. It is the same each time.
   */
  public InviteSecret archiveSecret() {
    String record = Records.archived(database.id());
    Optional<byte[]> known = await(() -> replica.state(record));
    if (known.isPresent()) {
      return InviteSecret.of(known.get());
    }
    InviteSecret secret = newSecret();
    await(
        () ->
            members.write(
                (entries, state) -> List.of(entries.inviteByArchive(state, secret.bytes()))));
    await(() -> replica.putState(StateRecord.put(record, secret.bytes())));
    return secret;
  }

  private InviteSecret newSecret() {
    byte[] bytes = new byte[InviteSecret.BYTES];
    entropy.fill(bytes);
    return InviteSecret.of(bytes);
  }

  private OptionalLong expires(Optional<Duration> terms) {
    return terms
        .map(
            time -> OptionalLong.of(Instant.ofEpochMilli(clock.millis()).plus(time).toEpochMilli()))
        .orElse(OptionalLong.empty());
  }

  private Invite link(InviteSecret secret, boolean isForLater) {
    ReplicaStatus status = await(() -> replica.status());
    List<PeerAddress> own = replica.listenAddresses();
    List<PeerAddress> peers =
        isForLater
            ? Reach.alsoWithoutUs(database.commonScope(), own, status)
            : Reach.of(database.commonScope(), own, status);
    return new Invite(
        database.id(),
        Reach.withHosts(peers, HostRequest.hosts(replica, lane, database.id()), status),
        List.of(),
        Optional.empty(),
        Optional.of(secret));
  }

  private Set<ScopeId> scopes(List<String> collections) {
    Catalogue known = database.require();
    return collections.stream()
        .map(
            name -> {
              if (!known.isListed(name)) {
                throw new UnknownCollectionException(name);
              }
              return known.secrets().membership(name).scopeId();
            })
        .collect(Collectors.toSet());
  }

  /**
   * Gives a member another role, also one that was taken out: all it has ever written counts then.
   *
   * @param member its id, the first letters of it, or its name
   * @param collections as {@link InviteTerms#collections}
   */
  public void grant(String member, Role role, List<String> collections) {
    Cid id = find(member);
    dev.pleach.dag.member.Member found = await(members::state).member(id).orElseThrow();
    if (!isReachable(found)) {
      throw new IllegalArgumentException(
          "no device of '"
              + member
              + "' is left, and no open invite: invite it anew; if a device that was taken out joins"
              + " by that, all it has written counts again");
    }
    Set<ScopeId> only = scopes(collections);
    if (role == Role.READ && !only.isEmpty()) {
      await(() -> members.write((entries, state) -> labels(entries, state, role, collections)));
    }
    await(() -> members.decide(id, Optional.of(role), only));
  }

  /**
   * Takes a member out, with all its devices; or takes back an invite. What has come here of what
   * it wrote stays; what it has written elsewhere meanwhile, or writes from now on, does not count.
   *
   * @param member as for {@link #grant}; or the id of an invite for a member's devices
   */
  public void revoke(String member) {
    Optional<Cid> invite = deviceInvite(member.strip());
    if (invite.isPresent()) {
      takeBack(invite.get());
      return;
    }
    Cid id = find(member);
    await(() -> members.decide(id, Optional.empty(), Set.of()));
    if (await(members::state).member(id).orElseThrow().invites().contains(id)) {
      takeBack(id); // or a role given again later would serve whoever has the link
    }
  }

  /** Takes a single device out, such as a lost one; its member stays. */
  public void removeDevice(PeerId device) {
    PublicKey key = device.key();
    dev.pleach.dag.member.Member member =
        await(members::state)
            .member(key)
            .orElseThrow(() -> new IllegalArgumentException("no member has a device " + device));
    if (member.devices().stream().anyMatch(one -> one.key().equals(key) && one.isOut())) {
      throw new IllegalArgumentException("device " + device + " was taken out already");
    }
    await(() -> members.removeDevice(key));
  }

  private void takeBack(Cid invite) {
    Set<ScopeId> scopes = Set.copyOf(scopes());
    await(
        () -> members.write((entries, state) -> List.of(entries.takeBack(state, invite, scopes))));
  }

  private Optional<Cid> deviceInvite(String id) {
    return await(members::state).members().stream()
        .flatMap(member -> member.invites().stream().filter(invite -> !invite.equals(member.id())))
        .filter(invite -> id(invite).equals(id))
        .findFirst();
  }

  /** Returns true if somebody has the member's role, or can get it. */
  private static boolean isReachable(dev.pleach.dag.member.Member member) {
    return !member.invites().isEmpty()
        || member.devices().stream().anyMatch(device -> !device.isOut());
  }

  private Cid find(String text) {
    MemberState state = await(members::state);
    String wanted = text.strip();
    List<dev.pleach.dag.member.Member> all = state.members();
    List<dev.pleach.dag.member.Member> found = new ArrayList<>();
    for (dev.pleach.dag.member.Member member : all) {
      if (wanted.equalsIgnoreCase(name(member))) {
        found.add(member);
      }
    }
    if (found.isEmpty() && wanted.length() >= ID_CHARS_MIN) {
      String letters = wanted.toLowerCase(Locale.ROOT);
      all.stream().filter(one -> one.id().digest().hex().startsWith(letters)).forEach(found::add);
    }
    if (found.stream().filter(Members::isReachable).count() == 1) {
      found.removeIf(member -> !isReachable(member)); // who lost all devices was invited anew
    }
    if (found.size() == 1) {
      return found.get(0).id();
    }
    if (found.isEmpty()) {
      throw new IllegalArgumentException(
          "no member is called '"
              + text
              + "' or has an id that begins so, by 4 letters at least; list them to see all");
    }
    throw new IllegalArgumentException(
        found.size()
            + " members are meant by '"
            + text
            + "': say which by its id, one of "
            + found.stream().map(one -> id(one.id())).collect(Collectors.joining(", ")));
  }

  /**
   * Calls a listener, on a thread of the application, each time something changes about members.
   */
  public Watch watch(Runnable listener) {
    dev.pleach.replica.Subscription subscription =
        await(() -> members.watch(state -> events.execute(listener)));
    return subscription::close;
  }

  /** Returns the scopes of all collections, as relays are told them. */
  List<ScopeId> scopes() {
    return await(members::state).scopes().stream()
        .map(secret -> ScopeMembership.closed(secret, database.id()).scopeId())
        .toList();
  }
}
