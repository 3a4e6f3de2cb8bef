package dev.pleach.dag.member.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;

/**
 * Tests the invariants of the member log over random histories, in which members invite, join,
 * change roles, create keys, and occasionally sync.
 */
@PropertyDefaults(tries = 15, shrinking = ShrinkingMode.OFF)
class MemberHistoryTest {
  private static final ScopeId NOTES = TestDevice.scope("notes");
  private static final Role[] ROLES = Role.values();

  /**
   * A random history and its devices. The founder, who created the database, is the most senior
   * member and is never removed.
   */
  private static final class History {
    final Random random;
    final TestDevice founder = TestDevice.founder("founder");
    final List<TestDevice> devices = new ArrayList<>(List.of(founder));

    History(long seed, int steps) {
      random = new Random(seed);
      for (int i = 0; i < steps; i++) {
        TestDevice device = randomDevice();
        try {
          step(device, i);
        } catch (IllegalStateException notAllowed) {
          assertThat(notAllowed).hasMessageNotContaining("locally written bytes");
        }
      }
    }

    TestDevice randomDevice() {
      return devices.get(random.nextInt(devices.size()));
    }

    private void step(TestDevice device, int number) {
      switch (random.nextInt(8)) {
        case 0, 1 -> devices.add(device.invite("guest " + number, randomRole()));
        case 2 -> devices.add(device.inviteOwnDevice("device " + number));
        case 3 -> decide(device);
        case 4 -> removeDevice(device);
        case 5 -> device.entries.newKey(device.state(), TestDevice.NOW).ifPresent(device::write);
        default -> device.syncWith(randomDevice(), randomDevice());
      }
    }

    private Role randomRole() {
      return ROLES[random.nextInt(ROLES.length)];
    }

    private void decide(TestDevice device) {
      List<Member> members = device.state().members();
      Member member = members.get(random.nextInt(members.size()));
      if (!member.id().equals(founder.member().id())) {
        Optional<Role> role = random.nextBoolean() ? Optional.empty() : Optional.of(randomRole());
        device
            .entries
            .decide(device.state(), member.id(), role, Set.of(), Map.of())
            .forEach(device::write);
      }
    }

    private void removeDevice(TestDevice device) {
      TestDevice other = randomDevice();
      if (other != founder) {
        device
            .entries
            .removeDevice(device.state(), other.peerKey.publicKey(), Map.of())
            .forEach(device::write);
      }
    }

    void syncAll() {
      founder.syncWith(devices.toArray(TestDevice[]::new));
    }
  }

  private static List<Object> snapshot(MemberState state) {
    return List.of(
        state.members(), state.key(), state.needsKey(), state.scopes(), state.ownerDevices());
  }

  @Property
  @Tag("long")
  void sameEntries_inAnyOrder_giveTheSameState(
      @ForAll long seed, @ForAll @IntRange(min = 1, max = 60) int steps) {
    History history = new History(seed, steps);
    List<List<Cid>> earlier = history.devices.stream().map(device -> device.log.heads()).toList();
    List<List<Object>> earlierStates =
        history.devices.stream()
            .map(device -> snapshot(device.log.at(device.log.heads())))
            .toList();
    history.syncAll();
    MemberLog shuffled = shuffled(history.founder, history.random);
    for (TestDevice device : history.devices) {
      assertThat(snapshot(device.state())).isEqualTo(snapshot(shuffled.now()));
    }
    for (int i = 0; i < earlier.size(); i++) {
      assertThat(snapshot(shuffled.at(earlier.get(i)))).isEqualTo(earlierStates.get(i));
    }
    assertThat(shuffled.now().ownerDevices()).isNotEmpty();
  }

  private static MemberLog shuffled(TestDevice device, Random random) {
    MemberLog log = new MemberLog(device.log.database());
    List<Block> remaining = device.blocks();
    while (!remaining.isEmpty()) {
      Collections.shuffle(remaining, random);
      for (Block block : List.copyOf(remaining)) {
        if (log.knows(block.links())) {
          assertThat(log.refusal(block)).isEmpty();
          log.add(block);
          log.add(block);
          remaining.remove(block);
        }
      }
    }
    return log;
  }

  @Property
  void currentKey_isKnownToExactlyTheDevicesThatMayRead(
      @ForAll long seed, @ForAll @IntRange(min = 1, max = 60) int steps) {
    History history = new History(seed, steps);
    history.syncAll();
    TestDevice founder = history.founder;
    Optional<byte[]> entry = founder.entries.newKey(founder.state(), TestDevice.NOW);
    while (entry.isPresent()) {
      founder.write(entry.get());
      entry = founder.entries.newKey(founder.state(), TestDevice.NOW);
    }
    history.syncAll();
    for (TestDevice device : history.devices) {
      boolean mayRead = device.role(device).map(Role::mayRead).orElse(false);
      assertThat(device.keys.current(device.state()).isPresent()).isEqualTo(mayRead);
      assertThat(!mayRead || device.keys.names().equals(founder.keys.names())).isTrue();
    }
    assertThat(founder.state().needsKey()).isFalse();
  }

  /**
   * A member whom the founder removed continues concurrently on its old heads, together with
   * devices that it invites.
   */
  @Property
  void removedMember_cannotGainAccessForItselfOrItsInvitees(
      @ForAll long seed, @ForAll @IntRange(min = 2, max = 40) int steps) {
    History history = new History(seed, steps);
    history.syncAll();
    TestDevice founder = history.founder;
    TestDevice removed = history.randomDevice();
    if (founder.role(removed).isEmpty() || removed.member().equals(founder.member())) {
      return;
    }
    Cid tip = Cid.ofDagCbor(new byte[] {7});
    founder
        .entries
        .decide(
            founder.state(),
            removed.member().id(),
            Optional.empty(),
            Set.of(),
            Map.of(NOTES, List.of(tip)))
        .forEach(founder::write);
    Set<PublicKey> before = activeDevices(founder);
    List<Optional<Role>> roles = founder.state().members().stream().map(Member::role).toList();
    int known = roles.size();
    continueConcurrently(removed, history.random);
    founder.receiveFrom(removed);
    assertThat(activeDevices(founder)).isEqualTo(before);
    assertThat(
            founder.state().members().stream().filter(member -> member.role().isPresent()).count())
        .isEqualTo(roles.stream().filter(Optional::isPresent).count());
    assertThat(founder.state().members()).hasSizeGreaterThanOrEqualTo(known);
    assertThat(founder.state().counting(removed.author, NOTES).names(Cid.ofDagCbor(new byte[] {8})))
        .isFalse();
    assertThat(founder.state().counting(removed.author, NOTES).names(tip)).isTrue();
  }

  private static Set<PublicKey> activeDevices(TestDevice device) {
    Set<PublicKey> active = new TreeSet<>();
    for (Member member : device.state().members()) {
      if (member.role().isPresent()) {
        member.devices().stream().filter(own -> !own.isOut()).forEach(own -> active.add(own.key()));
      }
    }
    return new HashSet<>(active);
  }

  private static void continueConcurrently(TestDevice removed, Random random) {
    TestDevice friend = removed;
    for (int i = 0; i < 12; i++) {
      try {
        switch (random.nextInt(4)) {
          case 0 -> friend = friend.invite("friend " + i, ROLES[random.nextInt(ROLES.length)]);
          case 1 -> friend = friend.inviteOwnDevice("friend " + i);
          case 2 -> {
            List<Member> members = friend.state().members();
            Cid member = members.get(random.nextInt(members.size())).id();
            Optional<Role> role = Optional.of(ROLES[random.nextInt(ROLES.length)]);
            friend
                .entries
                .decide(friend.state(), member, role, Set.of(), Map.of())
                .forEach(friend::write);
          }
          default ->
              friend.write(
                  friend.entries.invite(
                      friend.state(),
                      Role.OWNER,
                      Set.of(),
                      OptionalLong.empty(),
                      "",
                      TestDevice.digest("open " + i)));
        }
      } catch (IllegalStateException notAllowed) {
        assertThat(notAllowed).isNotNull();
      }
    }
    removed.receiveFrom(friend);
  }
}
