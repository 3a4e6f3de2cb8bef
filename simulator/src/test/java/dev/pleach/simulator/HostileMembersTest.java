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
import dev.pleach.dag.member.ContentKey;
import dev.pleach.dag.member.MemberLog;
import dev.pleach.dag.member.MemberState;
import dev.pleach.dag.member.Role;
import dev.pleach.port.PeerId;
import dev.pleach.replica.MembersHandle;
import dev.pleach.replica.Offender;
import dev.pleach.replica.ScopeMembership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a private database withstands devices whose software ignores the rules. Alice is the
 * owner. Every device that she invites is honest until the device is compromised.
 */
class HostileMembersTest {
  private static final Duration A_WHILE = Duration.ofSeconds(30);

  private final SimulatedWorld world =
      new SimulatedWorld(1, NetworkConditions.ideal(Duration.ofMillis(40)));
  private final ClosedPeer.Home home = new ClosedPeer.Home();
  private final List<SimulatedHost> hosts = new ArrayList<>();
  private final Set<PeerId> turned = new HashSet<>();
  private final SimulatedHost alice = host("alice");
  private int invites;

  private SimulatedHost host(String name) {
    SimulatedHost host = world.host(name, home.engine());
    hosts.forEach(host::follow);
    hosts.add(host);
    return host;
  }

  @BeforeEach
  void found() {
    alice.start();
    world.await(peer(alice).found(home));
    world.runFor(Duration.ofSeconds(1));
  }

  private static ClosedPeer peer(SimulatedHost host) {
    return (ClosedPeer) host.peer();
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
    world.runFor(A_WHILE);
  }

  private SimulatedHost member(String name, Role role) {
    SimulatedHost host = host(name);
    host.start();
    accept(host, invite(role, OptionalLong.empty()));
    assertThat(role(alice, host)).contains(role);
    return host;
  }

  private MemberState state(SimulatedHost at) {
    return world.await(peer(at).members(MembersHandle::state));
  }

  private static PublicKey key(SimulatedHost host) {
    return host.peerId().key();
  }

  private Optional<Role> role(SimulatedHost at, SimulatedHost whose) {
    return state(at).role(key(whose));
  }

  private void revoke(SimulatedHost whom) {
    Cid member = state(alice).member(key(whom)).orElseThrow().id();
    world.await(peer(alice).members(members -> members.decide(member, Optional.empty(), Set.of())));
  }

  private ScopeMembership todos() {
    return peer(alice).collection("a").orElseThrow();
  }

  private DocumentName todo(String name) {
    return todos().document(name);
  }

  private void write(SimulatedHost who, String document, String key) {
    world.await(
        peer(who)
            .replica()
            .edit(todo(document), (editor, now) -> editor.set(Path.of(key), Value.of(true))));
  }

  private Set<String> keys(SimulatedHost at, String document) {
    return world
        .await(peer(at).replica().read(todo(document).documentId()))
        .map(found -> ((Value.MapValue) found.toValue()).entries().keySet())
        .map(Set::copyOf)
        .orElse(Set.of());
  }

  private boolean holds(SimulatedHost host, SignedBlock block) {
    return host.disk().blocks().containsKey(block.block().cid());
  }

  /** Stops the device and hands its current keys and data to an attacker. */
  private TurnedDevice turn(SimulatedHost host) {
    host.stop();
    hosts.remove(host);
    turned.add(host.peerId());
    return new TurnedDevice(world, home.database(), host.keys(), host.disk());
  }

  private void part(SimulatedHost one, SimulatedHost other) {
    world.network().separate(one.peerId(), other.peerId());
  }

  private void meet() {
    world.network().heal();
    world.runFor(Duration.ofMinutes(3));
  }

  /**
   * Asserts that the honest devices see the same data, can continue to write, and are not reported
   * as misbehaving.
   */
  private void honestGoOn(SimulatedHost... readers) {
    write(alice, "after", "on");
    world.runFor(A_WHILE);
    PeerRoots roots = world.await(alice.peer().roots());
    for (SimulatedHost reader : readers) {
      assertThat(keys(reader, "after")).as("%s", reader).containsExactly("on");
      assertThat(world.await(reader.peer().roots())).as("%s", reader).isEqualTo(roots);
    }
    for (SimulatedHost host : hosts) {
      assertThat(offenders(host)).as("misbehaving peers reported by %s", host).isSubsetOf(turned);
    }
  }

  private Set<PeerId> offenders(SimulatedHost host) {
    Set<PeerId> named = new HashSet<>();
    world.await(peer(host).replica().status()).offenders().stream()
        .map(Offender::peer)
        .forEach(named::add);
    return named;
  }

  private List<Block> blocks(SimulatedHost host, List<Cid> cids) {
    return cids.stream().map(cid -> host.disk().blocks().get(cid).block()).toList();
  }

  @Test
  void writesBackDatedToBeforeTheRevocation_doNotCount_whoeverPassesThemOn() {
    SimulatedHost bob = member("bob", Role.WRITE);
    SimulatedHost carol = member("carol", Role.WRITE);
    write(bob, "seen", "by bob");
    world.runFor(A_WHILE);
    TurnedDevice thief = turn(bob);
    part(alice, carol);
    revoke(bob);
    SignedBlock late = thief.write(todo("late"), "evil", thief.log().heads());
    thief.push(carol, todos(), todo("late"), List.of(late));
    assertThat(keys(carol, "late")).containsExactly("evil"); // not yet aware of the revocation
    thief.push(alice, todos(), todo("late"), List.of(late));
    assertThat(keys(alice, "late")).isEmpty();
    meet();
    assertThat(keys(carol, "late")).isEmpty();
    assertThat(keys(alice, "late")).isEmpty();
    assertThat(keys(carol, "seen")).containsExactly("by bob");
    honestGoOn(carol);
  }

  @Test
  void blocksUnderNoState_orOneWhereTheAuthorHadNoRight_areRefusedByEverybody() {
    SimulatedHost relay = member("relay", Role.RELAY);
    List<Cid> beforeBob = logHeads(alice);
    SimulatedHost bob = member("bob", Role.WRITE);
    TurnedDevice thief = turn(bob);
    SignedBlock under = thief.write(todo("nothing"), "evil", List.of());
    SignedBlock early = thief.write(todo("early"), "evil", beforeBob);
    SignedBlock right = thief.write(todo("right"), "good", thief.log().heads());
    for (SimulatedHost host : List.of(alice, relay)) {
      thief.push(host, todos(), todo("nothing"), List.of(under));
      thief.push(host, todos(), todo("early"), List.of(early));
      assertThat(offenders(host)).containsExactly(bob.peerId());
    }
    thief.push(relay, todos(), todo("right"), List.of(right));
    meet();
    for (SimulatedHost host : List.of(alice, relay)) {
      assertThat(holds(host, under)).isFalse();
      assertThat(holds(host, early)).isFalse();
      assertThat(holds(host, right)).isTrue();
    }
    honestGoOn();
  }

  private List<Cid> logHeads(SimulatedHost host) {
    DocumentId log = ScopeMembership.memberLog(home.database()).memberLogName().documentId();
    return world.await(peer(host).replica().heads(log)).heads();
  }

  @Test
  void readerWhoseSoftwareWritesAllTheSame_isRefusedByEverybody_andNamed() {
    SimulatedHost carol = member("carol", Role.WRITE);
    SimulatedHost reader = member("reader", Role.READ);
    TurnedDevice thief = turn(reader);
    SignedBlock written = thief.write(todo("x"), "evil", thief.log().heads());
    for (SimulatedHost host : List.of(alice, carol)) {
      thief.push(host, todos(), todo("x"), List.of(written));
      assertThat(holds(host, written)).isFalse();
      assertThat(offenders(host)).containsExactly(reader.peerId());
    }
    honestGoOn(carol);
  }

  @Test
  void adminTakenOut_whoGoesOnUnderOldHeads_bringsNobodyIn_andHandsNoKeyOn() {
    SimulatedHost carol = member("carol", Role.WRITE);
    SimulatedHost admin = member("admin", Role.ADMIN);
    TurnedDevice thief = turn(admin);
    part(alice, carol);
    revoke(admin);
    List<Cid> old = thief.log().heads();
    byte[] secret = secret();
    MemberState then = thief.log().now();
    SignedBlock invite =
        thief.enter(
            blocks(admin, old),
            thief
                .entries()
                .invite(then, Role.ADMIN, Set.of(), OptionalLong.empty(), "Eve", secret));
    SignedBlock grant =
        thief.enter(
            blocks(admin, old),
            thief
                .entries()
                .decide(
                    then,
                    then.member(key(carol)).orElseThrow().id(),
                    Optional.empty(),
                    Set.of(),
                    Map.of())
                .get(0));
    thief.pushEntries(carol, List.of(invite, grant));
    assertThat(holds(carol, invite)).isTrue();
    SimulatedHost eve = host("eve");
    eve.start();
    part(eve, alice);
    accept(eve, secret);
    assertThat(role(carol, eve)).contains(Role.ADMIN);
    meet();
    for (SimulatedHost host : List.of(alice, carol, eve)) {
      assertThat(role(host, eve)).as("%s", host).isEmpty();
      assertThat(role(host, carol)).as("%s", host).contains(Role.WRITE);
    }
    write(alice, "secret", "s");
    world.runFor(A_WHILE);
    assertThat(keys(eve, "secret")).isEmpty();
    hosts.remove(eve);
    turned.add(eve.peerId());
    honestGoOn(carol);
  }

  @Test
  void inviteStolen_andUsedAfterTheHonestDevice_bringsNobodyIn() {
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
        .hasValueSatisfying(why -> assertThat(why).contains("another device has used"));
    write(alice, "secret", "s");
    world.runFor(A_WHILE);
    assertThat(keys(eve, "secret")).isEmpty();
    hosts.remove(eve);
    honestGoOn(bob);
  }

  @Test
  void inviteStolen_andUsedBefore_isToldToTheHonestDevice_andTakenBack() {
    byte[] secret = invite(Role.WRITE, OptionalLong.empty());
    SimulatedHost eve = host("eve");
    eve.start();
    accept(eve, secret);
    SimulatedHost bob = host("bob");
    bob.start();
    accept(bob, secret);
    assertThat(role(alice, bob)).isEmpty();
    assertThat(world.await(peer(bob).members(MembersHandle::trouble)))
        .hasValueSatisfying(why -> assertThat(why).contains("another device has used"));
    revoke(eve);
    accept(bob, invite(Role.WRITE, OptionalLong.empty()));
    write(alice, "secret", "s");
    world.runFor(A_WHILE);
    assertThat(keys(eve, "secret")).isEmpty();
    hosts.remove(eve);
    honestGoOn(bob);
  }

  @Test
  void joinAfterTheExpiry_isTakenByNobody() {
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
    world.runFor(A_WHILE);
    assertThat(keys(eve, "secret")).isEmpty();
    hosts.remove(eve);
    turned.add(eve.peerId());
    honestGoOn();
  }

  @Test
  void joinReplayedAfterTheRevocation_bringsNobodyBack() {
    SimulatedHost carol = member("carol", Role.WRITE);
    SimulatedHost bob = host("bob");
    bob.start();
    byte[] secret = invite(Role.WRITE, OptionalLong.empty());
    List<Cid> invited = logHeads(alice);
    accept(bob, secret);
    TurnedDevice thief = turn(bob);
    revoke(bob);
    world.runFor(A_WHILE);
    List<Cid> now = logHeads(alice);
    byte[] join =
        bob.disk().blocks().values().stream()
            .map(SignedBlock::block)
            .filter(block -> block.payloadType() == Block.TYPE_MEMBERS)
            .filter(block -> block.author().equals(AuthorId.of(bob.keys().authorKey().publicKey())))
            .min(Block.TOPOLOGICAL)
            .orElseThrow()
            .payload();
    SignedBlock again = thief.enter(blocks(alice, now), join);
    SignedBlock backDated = thief.enter(blocks(alice, invited), join);
    for (SimulatedHost host : List.of(alice, carol)) {
      thief.pushEntries(host, List.of(again));
      thief.pushEntries(host, List.of(backDated));
    }
    meet();
    for (SimulatedHost host : List.of(alice, carol)) {
      assertThat(holds(host, again)).isFalse();
      assertThat(role(host, bob)).isEmpty();
    }
    honestGoOn(carol);
  }

  /** A key that a removed member created must not encrypt later writes. */
  @Test
  void keyMadeUnderOldHeads_isReplacedBeforeAnythingIsWritten() {
    SimulatedHost carol = member("carol", Role.WRITE);
    SimulatedHost admin = member("admin", Role.ADMIN);
    TurnedDevice thief = turn(admin);
    revoke(admin);
    world.runFor(A_WHILE);
    MemberState then = thief.log().now();
    Cid hers = then.member(key(carol)).orElseThrow().id();
    SignedBlock grant =
        thief.enter(
            blocks(admin, thief.log().heads()),
            thief.entries().decide(then, hers, Optional.empty(), Set.of(), Map.of()).get(0));
    thief.log().add(grant.block());
    SignedBlock made =
        thief.enter(
            List.of(grant.block()),
            thief.entries().newKey(thief.log().now(), alice.clock().millis()).orElseThrow());
    thief.log().add(made.block());
    thief.pushEntries(carol, List.of(grant, made));
    world.runFor(A_WHILE);
    assertThat(holds(alice, made)).isTrue();
    write(carol, "secret", "s");
    world.runFor(A_WHILE);
    assertThat(keys(alice, "secret")).containsExactly("s");
    Block secret =
        alice.disk().blocks().values().stream()
            .map(SignedBlock::block)
            .filter(block -> block.document().equals(todo("secret").documentId()))
            .findFirst()
            .orElseThrow();
    int id = ContentKey.idOf(secret).orElseThrow();
    TurnedDevice later = new TurnedDevice(world, home.database(), admin.keys(), alice.disk());
    assertThat(later.keyring().key(id)).isEmpty();
    assertThat(thief.keyring().key(id)).isEmpty();
    honestGoOn(carol);
  }

  /** The stolen device still contains the secret of the invite with which the device joined. */
  @Test
  void stolenDevice_takenOut_bringsNoOtherInByItsOldInvite() {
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
    TurnedDevice thief = turn(phone);
    part(alice, carol);
    world.await(peer(alice).members(members -> members.removeDevice(key(phone))));

    SimulatedKeys fresh = SimulatedKeys.draw(world.chance("fresh"));
    SimulatedDisk old = phone.disk();
    TurnedDevice second = new TurnedDevice(world, home.database(), fresh, old);
    MemberLog before = new MemberLog(home.database());
    DocumentId log = ScopeMembership.memberLog(home.database()).memberLogName().documentId();
    old.blocks().values().stream()
        .map(SignedBlock::block)
        .filter(block -> block.document().equals(log))
        .sorted(Block.TOPOLOGICAL)
        .filter(block -> block.height() <= invited.get(0).height())
        .forEach(before::add);
    SignedBlock join = second.enter(invited, second.entries().join(before, secret, "second"));
    thief.pushEntries(carol, List.of(join));
    meet();
    for (SimulatedHost host : List.of(alice, carol)) {
      assertThat(state(host).role(fresh.peerKey().publicKey()))
          .as("the thief's second device at %s", host)
          .isEmpty();
    }
    honestGoOn(carol);
  }

  @Test
  void blockUnderAStateThatThereNeverWas_waitsForEver_andHindersNobody() {
    SimulatedHost carol = member("carol", Role.WRITE);
    SimulatedHost bob = member("bob", Role.WRITE);
    TurnedDevice thief = turn(bob);
    Cid nothing = Cid.ofBlock(Digest.of(secret()));
    SignedBlock written = thief.write(todo("x"), "evil", List.of(nothing));
    thief.push(alice, todos(), todo("x"), List.of(written));
    write(carol, "x", "good");
    world.runFor(A_WHILE);
    assertThat(holds(alice, written)).isFalse();
    assertThat(keys(alice, "x")).containsExactly("good");
    honestGoOn(carol);
  }

  /** No device is hostile in this test; one clock is slow. */
  @Test
  void joinThatCameTooLateByTheOthersClocks_isToldToTheDevice_andTheNextInviteWorks() {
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
    honestGoOn(bob, carol);
  }
}
