package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.Path;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.ContentKey;
import dev.pleach.dag.member.internal.MemberLog;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Offender;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.MembersHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a private database withstands devices whose software ignores the rules. Alice is the
 * owner. Every device that she invites is honest until the device is compromised.
 */
@Tag("long")
class HostileMembersTest {
  private static final Duration SYNC_TIME = Duration.ofSeconds(30);

  private final SimulatedWorld world =
      new SimulatedWorld(1, NetworkConditions.ideal(Duration.ofMillis(40)));
  private final PrivateDatabasePeer.ScenarioContext context =
      new PrivateDatabasePeer.ScenarioContext();
  private final List<SimulatedHost> hosts = new ArrayList<>();
  private final Set<PeerId> compromised = new HashSet<>();
  private final SimulatedHost alice = host("alice");
  private int invites;

  private SimulatedHost host(String name) {
    SimulatedHost host = world.host(name, context.engine());
    hosts.forEach(host::follow);
    hosts.add(host);
    return host;
  }

  @BeforeEach
  void createDatabase() {
    alice.start();
    world.await(peer(alice).createDatabase(context));
    world.runFor(Duration.ofSeconds(1));
  }

  private static PrivateDatabasePeer peer(SimulatedHost host) {
    return (PrivateDatabasePeer) host.peer();
  }

  private byte[] secret() {
    byte[] secret = new byte[32];
    world.chance("secrets").split(invites++).fill(secret);
    return secret;
  }

  private byte[] invite(Role role, OptionalLong expires) {
    byte[] secret = secret();
    world.await(
        peer(alice)
            .members(
                members ->
                    members.write(
                        (entries, now) ->
                            List.of(entries.invite(now, role, Set.of(), expires, "x", secret)))));
    return secret;
  }

  private void accept(SimulatedHost host, byte[] secret) {
    world.await(peer(host).members(members -> members.accept(secret, host.name())));
    world.runFor(SYNC_TIME);
  }

  private SimulatedHost member(String name, Role role) {
    SimulatedHost host = host(name);
    host.start();
    accept(host, invite(role, OptionalLong.empty()));
    assertThat(role(alice, host)).contains(role);
    return host;
  }

  private MemberState state(SimulatedHost observer) {
    return world.await(peer(observer).members(MembersHandle::state));
  }

  private static PublicKey key(SimulatedHost host) {
    return host.peerId().key();
  }

  private Optional<Role> role(SimulatedHost observer, SimulatedHost subject) {
    return state(observer).role(key(subject));
  }

  private void revoke(SimulatedHost target) {
    Cid member = state(alice).member(key(target)).orElseThrow().id();
    world.await(peer(alice).members(members -> members.decide(member, Optional.empty(), Set.of())));
  }

  private ScopeMembership todos() {
    return peer(alice).collection("a").orElseThrow();
  }

  private DocumentName todo(String name) {
    return todos().document(name);
  }

  private void write(SimulatedHost writer, String document, String key) {
    world.await(
        peer(writer)
            .replica()
            .edit(todo(document), (editor, now) -> editor.set(Path.of(key), Value.of(true))));
  }

  private Set<String> keys(SimulatedHost observer, String document) {
    return world
        .await(peer(observer).replica().read(todo(document).documentId()))
        .map(snapshot -> ((Value.MapValue) snapshot.toValue()).entries().keySet())
        .map(Set::copyOf)
        .orElse(Set.of());
  }

  private boolean hasBlock(SimulatedHost host, SignedBlock block) {
    return host.disk().blocks().containsKey(block.block().cid());
  }

  /** Stops the device and hands its current keys and data to an attacker. */
  private CompromisedDevice compromise(SimulatedHost host) {
    host.stop();
    hosts.remove(host);
    compromised.add(host.peerId());
    return new CompromisedDevice(world, context.database(), host.keys(), host.disk());
  }

  private void partition(SimulatedHost one, SimulatedHost other) {
    world.network().separate(one.peerId(), other.peerId());
  }

  private void healAndSync() {
    world.network().heal();
    world.runFor(Duration.ofMinutes(3));
  }

  /**
   * Asserts that the honest devices see the same data, can continue to write, and are not reported
   * as misbehaving.
   */
  private void assertHonestDevicesUnaffected(SimulatedHost... readers) {
    write(alice, "after", "on");
    world.runFor(SYNC_TIME);
    PeerRoots roots = world.await(alice.peer().roots());
    for (SimulatedHost reader : readers) {
      assertThat(keys(reader, "after")).as("%s", reader).containsExactly("on");
      assertThat(world.await(reader.peer().roots())).as("%s", reader).isEqualTo(roots);
    }
    for (SimulatedHost host : hosts) {
      assertThat(misbehavingPeers(host))
          .as("misbehaving peers reported by %s", host)
          .isSubsetOf(compromised);
    }
  }

  private Set<PeerId> misbehavingPeers(SimulatedHost host) {
    Set<PeerId> reported = new HashSet<>();
    world.await(peer(host).replica().status()).offenders().stream()
        .map(Offender::peer)
        .forEach(reported::add);
    return reported;
  }

  private List<Block> blocks(SimulatedHost host, List<Cid> cids) {
    return cids.stream().map(cid -> host.disk().blocks().get(cid).block()).toList();
  }

  @Test
  void writeBackdatedBeforeRevocation_hasNoEffectEvenIfForwarded() {
    SimulatedHost bob = member("bob", Role.WRITE);
    SimulatedHost carol = member("carol", Role.WRITE);
    write(bob, "seen", "by bob");
    world.runFor(SYNC_TIME);
    CompromisedDevice thief = compromise(bob);
    partition(alice, carol);
    revoke(bob);
    SignedBlock late = thief.write(todo("late"), "evil", thief.log().heads());
    thief.push(carol, todos(), todo("late"), List.of(late));
    assertThat(keys(carol, "late")).containsExactly("evil"); // not yet aware of the revocation
    thief.push(alice, todos(), todo("late"), List.of(late));
    assertThat(keys(alice, "late")).isEmpty();
    healAndSync();
    assertThat(keys(carol, "late")).isEmpty();
    assertThat(keys(alice, "late")).isEmpty();
    assertThat(keys(carol, "seen")).containsExactly("by bob");
    assertHonestDevicesUnaffected(carol);
  }

  @Test
  void blockWithMissingOrInsufficientAuthority_isRejectedByAllPeers() {
    SimulatedHost relay = member("relay", Role.RELAY);
    List<Cid> beforeBob = logHeads(alice);
    SimulatedHost bob = member("bob", Role.WRITE);
    CompromisedDevice thief = compromise(bob);
    SignedBlock withoutAuthority = thief.write(todo("nothing"), "evil", List.of());
    SignedBlock early = thief.write(todo("early"), "evil", beforeBob);
    SignedBlock valid = thief.write(todo("right"), "good", thief.log().heads());
    for (SimulatedHost host : List.of(alice, relay)) {
      thief.push(host, todos(), todo("nothing"), List.of(withoutAuthority));
      thief.push(host, todos(), todo("early"), List.of(early));
      assertThat(misbehavingPeers(host)).containsExactly(bob.peerId());
    }
    thief.push(relay, todos(), todo("right"), List.of(valid));
    healAndSync();
    for (SimulatedHost host : List.of(alice, relay)) {
      assertThat(hasBlock(host, withoutAuthority)).isFalse();
      assertThat(hasBlock(host, early)).isFalse();
      assertThat(hasBlock(host, valid)).isTrue();
    }
    assertHonestDevicesUnaffected();
  }

  private List<Cid> logHeads(SimulatedHost host) {
    DocumentId log = ScopeMembership.memberLog(context.database()).memberLogName().documentId();
    return world.await(peer(host).replica().heads(log)).heads();
  }

  @Test
  void readerWrites_isRejectedAndReportedByAllPeers() {
    SimulatedHost carol = member("carol", Role.WRITE);
    SimulatedHost reader = member("reader", Role.READ);
    CompromisedDevice thief = compromise(reader);
    SignedBlock written = thief.write(todo("x"), "evil", thief.log().heads());
    for (SimulatedHost host : List.of(alice, carol)) {
      thief.push(host, todos(), todo("x"), List.of(written));
      assertThat(hasBlock(host, written)).isFalse();
      assertThat(misbehavingPeers(host)).containsExactly(reader.peerId());
    }
    assertHonestDevicesUnaffected(carol);
  }

  @Test
  void removedAdminUsesOldHeads_cannotAddMembersOrShareKeys() {
    SimulatedHost carol = member("carol", Role.WRITE);
    SimulatedHost admin = member("admin", Role.ADMIN);
    CompromisedDevice thief = compromise(admin);
    partition(alice, carol);
    revoke(admin);
    List<Cid> old = thief.log().heads();
    byte[] secret = secret();
    MemberState oldState = thief.log().now();
    SignedBlock invite =
        thief.logEntry(
            blocks(admin, old),
            thief
                .entries()
                .invite(oldState, Role.ADMIN, Set.of(), OptionalLong.empty(), "Eve", secret));
    SignedBlock grant =
        thief.logEntry(
            blocks(admin, old),
            thief
                .entries()
                .decide(
                    oldState,
                    oldState.member(key(carol)).orElseThrow().id(),
                    Optional.empty(),
                    Set.of(),
                    Map.of())
                .get(0));
    thief.pushEntries(carol, List.of(invite));
    assertThat(hasBlock(carol, invite)).isTrue();
    SimulatedHost eve = host("eve");
    eve.start();
    partition(eve, alice);
    accept(eve, secret);
    assertThat(role(carol, eve)).contains(Role.ADMIN);
    thief.pushEntries(carol, List.of(grant));
    assertThat(hasBlock(carol, grant)).isTrue();
    healAndSync();
    for (SimulatedHost host : List.of(alice, carol, eve)) {
      assertThat(role(host, eve)).as("%s", host).isEmpty();
      assertThat(role(host, carol)).as("%s", host).contains(Role.WRITE);
    }
    write(alice, "secret", "s");
    world.runFor(SYNC_TIME);
    assertThat(keys(eve, "secret")).isEmpty();
    hosts.remove(eve);
    compromised.add(eve.peerId());
    assertHonestDevicesUnaffected(carol);
  }

  @Test
  void stolenInvite_usedAfterHonestDevice_addsNoMember() {
    byte[] secret = invite(Role.WRITE, OptionalLong.empty());
    SimulatedHost bob = host("bob");
    bob.start();
    accept(bob, secret);
    assertThat(role(alice, bob)).contains(Role.WRITE);
    SimulatedHost eve = host("eve");
    eve.start();
    accept(eve, secret);
    assertThat(role(alice, eve)).isEmpty();
    assertThat(role(eve, eve)).isEmpty();
    assertThat(world.await(peer(eve).members(MembersHandle::trouble)))
        .hasValueSatisfying(reason -> assertThat(reason).contains("another device has used"));
    write(alice, "secret", "s");
    world.runFor(SYNC_TIME);
    assertThat(keys(eve, "secret")).isEmpty();
    hosts.remove(eve);
    assertHonestDevicesUnaffected(bob);
  }

  @Test
  void stolenInvite_usedFirst_isReportedToHonestDeviceAndCanBeRevoked() {
    byte[] secret = invite(Role.WRITE, OptionalLong.empty());
    SimulatedHost eve = host("eve");
    eve.start();
    accept(eve, secret);
    SimulatedHost bob = host("bob");
    bob.start();
    accept(bob, secret);
    assertThat(role(alice, bob)).isEmpty();
    assertThat(world.await(peer(bob).members(MembersHandle::trouble)))
        .hasValueSatisfying(reason -> assertThat(reason).contains("another device has used"));
    revoke(eve);
    accept(bob, invite(Role.WRITE, OptionalLong.empty()));
    write(alice, "secret", "s");
    world.runFor(SYNC_TIME);
    assertThat(keys(eve, "secret")).isEmpty();
    hosts.remove(eve);
    assertHonestDevicesUnaffected(bob);
  }

  @Test
  void join_afterInviteExpired_isRejected() {
    byte[] secret =
        invite(
            Role.WRITE, OptionalLong.of(alice.clock().millis() + Duration.ofMinutes(1).toMillis()));
    world.runFor(Duration.ofMinutes(2));
    SimulatedHost eve = host("eve");
    eve.clock().setSkew(Duration.ofHours(-1)); // her clock is before the expiry
    eve.start();
    accept(eve, secret);
    assertThat(role(alice, eve)).isEmpty();
    write(alice, "secret", "s");
    world.runFor(SYNC_TIME);
    assertThat(keys(eve, "secret")).isEmpty();
    hosts.remove(eve);
    compromised.add(eve.peerId());
    assertHonestDevicesUnaffected();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void expiredJoin_beforeItsInviteAndWithAReceipt_countsOnlyIfAMemberHasSignedTheReceipt(
      boolean isSignedByMember) {
    SimulatedHost carol = member("carol", Role.READ);
    SimulatedHost guest = host("guest");
    guest.start();
    partition(alice, carol);
    partition(guest, carol);
    byte[] secret = invite(Role.ADMIN, OptionalLong.of(1));
    world.runFor(SYNC_TIME);
    Cid inviteEntry = state(alice).members().get(2).id();
    CompromisedDevice owner = compromise(alice);
    CompromisedDevice thief = compromise(guest);
    world.network().heal();
    MemberLog log = new MemberLog(context.database());
    guest.disk().blocks().values().stream()
        .map(SignedBlock::block)
        .filter(block -> block.height() <= blocks(guest, List.of(inviteEntry)).get(0).height())
        .sorted(Block.TOPOLOGICAL)
        .forEach(log::add);
    SignedBlock invite =
        SignedBlock.sign(blocks(guest, List.of(inviteEntry)).get(0), alice.keys().authorKey());
    SignedBlock join =
        thief.logEntry(List.of(invite.block()), thief.entries().join(log, secret, "guest"));
    SignedBlock receipt = owner.logEntry(List.of(join.block()), owner.entries().author());
    SignedBlock forged = new SignedBlock(receipt.block(), join.signature());

    thief.pushEntries(carol, List.of(join, invite, isSignedByMember ? receipt : forged));

    assertThat(hasBlock(carol, invite)).isTrue();
    assertThat(hasBlock(carol, join)).isEqualTo(isSignedByMember);
  }

  @Test
  void join_replayedAfterRevocation_doesNotRestoreMember() {
    SimulatedHost carol = member("carol", Role.WRITE);
    SimulatedHost bob = host("bob");
    bob.start();
    byte[] secret = invite(Role.WRITE, OptionalLong.empty());
    List<Cid> invited = logHeads(alice);
    accept(bob, secret);
    CompromisedDevice thief = compromise(bob);
    revoke(bob);
    world.runFor(SYNC_TIME);
    List<Cid> now = logHeads(alice);
    byte[] join =
        bob.disk().blocks().values().stream()
            .map(SignedBlock::block)
            .filter(block -> block.payloadType() == Block.TYPE_MEMBERS)
            .filter(block -> block.author().equals(AuthorId.of(bob.keys().authorKey().publicKey())))
            .min(Block.TOPOLOGICAL)
            .orElseThrow()
            .payload();
    SignedBlock replayed = thief.logEntry(blocks(alice, now), join);
    SignedBlock backDated = thief.logEntry(blocks(alice, invited), join);
    for (SimulatedHost host : List.of(alice, carol)) {
      thief.pushEntries(host, List.of(replayed));
      thief.pushEntries(host, List.of(backDated));
    }
    healAndSync();
    for (SimulatedHost host : List.of(alice, carol)) {
      assertThat(hasBlock(host, replayed)).isFalse();
      assertThat(role(host, bob)).isEmpty();
    }
    assertHonestDevicesUnaffected(carol);
  }

  /** A key that a removed member created must not encrypt later writes. */
  @Test
  void keyCreatedByRemovedAdmin_isReplacedBeforeNextWrite() {
    SimulatedHost carol = member("carol", Role.WRITE);
    SimulatedHost admin = member("admin", Role.ADMIN);
    CompromisedDevice thief = compromise(admin);
    revoke(admin);
    world.runFor(SYNC_TIME);
    MemberState oldState = thief.log().now();
    Cid carolId = oldState.member(key(carol)).orElseThrow().id();
    SignedBlock grant =
        thief.logEntry(
            blocks(admin, thief.log().heads()),
            thief.entries().decide(oldState, carolId, Optional.empty(), Set.of(), Map.of()).get(0));
    thief.log().add(grant.block());
    SignedBlock newKeyEntry =
        thief.logEntry(
            List.of(grant.block()),
            thief.entries().newKey(thief.log().now(), alice.clock().millis()).orElseThrow());
    thief.log().add(newKeyEntry.block());
    thief.pushEntries(carol, List.of(grant, newKeyEntry));
    world.runFor(SYNC_TIME);
    assertThat(hasBlock(alice, newKeyEntry)).isTrue();
    write(carol, "secret", "s");
    world.runFor(SYNC_TIME);
    assertThat(keys(alice, "secret")).containsExactly("s");
    Block secret =
        alice.disk().blocks().values().stream()
            .map(SignedBlock::block)
            .filter(block -> block.document().equals(todo("secret").documentId()))
            .findFirst()
            .orElseThrow();
    int id = ContentKey.idOf(secret).orElseThrow();
    CompromisedDevice later =
        new CompromisedDevice(world, context.database(), admin.keys(), alice.disk());
    assertThat(later.keyring().key(id)).isEmpty();
    assertThat(thief.keyring().key(id)).isEmpty();
    assertHonestDevicesUnaffected(carol);
  }

  /** The stolen device still contains the secret of the invite with which the device joined. */
  @Test
  void removedStolenDevice_cannotAddDeviceWithItsOldInvite() {
    SimulatedHost carol = member("carol", Role.WRITE);
    byte[] secret = secret();
    world.await(
        peer(alice)
            .members(
                members ->
                    members.write(
                        (entries, now) ->
                            List.of(entries.inviteOwnDevice(now, OptionalLong.empty(), secret)))));
    List<Block> invited = blocks(alice, logHeads(alice));
    SimulatedHost phone = host("phone");
    phone.start();
    accept(phone, secret);
    assertThat(role(carol, phone)).contains(Role.OWNER);
    CompromisedDevice thief = compromise(phone);
    partition(alice, carol);
    world.await(peer(alice).members(members -> members.removeDevice(key(phone))));

    SimulatedKeys fresh = SimulatedKeys.draw(world.chance("fresh"));
    SimulatedDisk old = phone.disk();
    CompromisedDevice second = new CompromisedDevice(world, context.database(), fresh, old);
    MemberLog before = new MemberLog(context.database());
    DocumentId log = ScopeMembership.memberLog(context.database()).memberLogName().documentId();
    old.blocks().values().stream()
        .map(SignedBlock::block)
        .filter(block -> block.document().equals(log))
        .sorted(Block.TOPOLOGICAL)
        .filter(block -> block.height() <= invited.get(0).height())
        .forEach(before::add);
    SignedBlock join = second.logEntry(invited, second.entries().join(before, secret, "second"));
    thief.pushEntries(carol, List.of(join));
    healAndSync();
    for (SimulatedHost host : List.of(alice, carol)) {
      assertThat(state(host).role(fresh.peerKey().publicKey()))
          .as("the thief's second device at %s", host)
          .isEmpty();
    }
    assertHonestDevicesUnaffected(carol);
  }

  @Test
  void blockWithNonexistentAuthority_staysPendingAndDoesNotBlockOthers() {
    SimulatedHost carol = member("carol", Role.WRITE);
    SimulatedHost bob = member("bob", Role.WRITE);
    CompromisedDevice thief = compromise(bob);
    Cid nothing = Cid.ofBlock(Digest.of(secret()));
    SignedBlock written = thief.write(todo("x"), "evil", List.of(nothing));
    thief.push(alice, todos(), todo("x"), List.of(written));
    write(carol, "x", "good");
    world.runFor(SYNC_TIME);
    assertThat(hasBlock(alice, written)).isFalse();
    assertThat(keys(alice, "x")).containsExactly("good");
    assertHonestDevicesUnaffected(carol);
  }

  /** No device is hostile in this test; one clock is slow. */
  @Test
  void join_expiredByOtherClocks_isReportedAndNextInviteWorks() {
    SimulatedHost carol = member("carol", Role.WRITE);
    byte[] secret =
        invite(
            Role.WRITE, OptionalLong.of(alice.clock().millis() + Duration.ofMinutes(1).toMillis()));
    world.runFor(Duration.ofMinutes(2));
    SimulatedHost bob = host("bob");
    bob.clock().setSkew(Duration.ofHours(-1));
    bob.start();
    accept(bob, secret);
    assertThat(role(alice, bob)).isEmpty();
    assertThat(world.await(peer(bob).members(MembersHandle::trouble))).as("trouble").isPresent();
    accept(bob, invite(Role.WRITE, OptionalLong.empty()));
    assertThat(role(alice, bob)).contains(Role.WRITE);
    assertHonestDevicesUnaffected(bob, carol);
  }
}
