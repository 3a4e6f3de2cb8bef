package dev.pleach.dag.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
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
        TestDevice device = any();
        try {
          step(device, i);
        } catch (IllegalStateException mayNot) {
          assertThat(mayNot).hasMessageNotContaining("locally written bytes");
        }
      }
    }

    TestDevice any() {
      return devices.get(random.nextInt(devices.size()));
    }

    private void step(TestDevice device, int number) {
      switch (random.nextInt(8)) {
        case 0, 1 -> devices.add(device.invite("guest " + number, anyRole()));
        case 2 -> devices.add(device.inviteOwnDevice("device " + number));
        case 3 -> decide(device);
        case 4 -> takeOutDevice(device);
        case 5 -> device.entries.newKey(device.now(), TestDevice.NOW).ifPresent(device::write);
        default -> device.agreeWith(any(), any());
      }
    }

    private Role anyRole() {
      return ROLES[random.nextInt(ROLES.length)];
    }

    private void decide(TestDevice device) {
      List<Member> members = device.now().members();
      Member member = members.get(random.nextInt(members.size()));
      if (!member.id().equals(founder.member().id())) {
        Optional<Role> role = random.nextBoolean() ? Optional.empty() : Optional.of(anyRole());
        device
            .entries
            .decide(device.now(), member.id(), role, Set.of(), Map.of())
            .forEach(device::write);
      }
    }

    private void takeOutDevice(TestDevice device) {
      TestDevice other = any();
      if (other != founder) {
        device
            .entries
            .removeDevice(device.now(), other.peerKey.publicKey(), Map.of())
            .forEach(device::write);
      }
    }

    void allMeet() {
      founder.agreeWith(devices.toArray(TestDevice[]::new));
    }
  }

  private static List<Object> all(MemberState state) {
    return List.of(
        state.members(), state.key(), state.needsKey(), state.scopes(), state.ownerDevices());
  }

  @Property
  void sameEntries_sayTheSameInWhateverOrderTheyCame(
      @ForAll long seed, @ForAll @IntRange(min = 1, max = 60) int steps) {
    History history = new History(seed, steps);
    List<List<Cid>> earlier = history.devices.stream().map(device -> device.log.heads()).toList();
    List<List<Object>> said =
        history.devices.stream().map(device -> all(device.log.at(device.log.heads()))).toList();
    history.allMeet();
    MemberLog shuffled = shuffled(history.founder, history.random);
    for (TestDevice device : history.devices) {
      assertThat(all(device.now())).isEqualTo(all(shuffled.now()));
    }
    for (int i = 0; i < earlier.size(); i++) {
      assertThat(all(shuffled.at(earlier.get(i)))).isEqualTo(said.get(i));
    }
    assertThat(shuffled.now().ownerDevices()).isNotEmpty();
  }

  private static MemberLog shuffled(TestDevice device, Random random) {
    MemberLog log = new MemberLog(device.log.database());
    List<Block> left = device.blocks();
    while (!left.isEmpty()) {
      Collections.shuffle(left, random);
      for (Block block : List.copyOf(left)) {
        if (log.knows(block.links())) {
          assertThat(log.refusal(block)).isEmpty();
          log.add(block);
          log.add(block);
          left.remove(block);
        }
      }
    }
    return log;
  }

  @Property
  void whoeverMayRead_hasTheKeyAndNobodyElse(
      @ForAll long seed, @ForAll @IntRange(min = 1, max = 60) int steps) {
    History history = new History(seed, steps);
    history.allMeet();
    TestDevice founder = history.founder;
    Optional<byte[]> entry = founder.entries.newKey(founder.now(), TestDevice.NOW);
    while (entry.isPresent()) {
      founder.write(entry.get());
      entry = founder.entries.newKey(founder.now(), TestDevice.NOW);
    }
    history.allMeet();
    for (TestDevice device : history.devices) {
      boolean mayRead = device.role(device).map(Role::mayRead).orElse(false);
      assertThat(device.keys.current(device.now()).isPresent()).isEqualTo(mayRead);
      assertThat(!mayRead || device.keys.names().equals(founder.keys.names())).isTrue();
    }
    assertThat(founder.now().needsKey()).isFalse();
  }

  /**
   * A member whom the founder removed continues concurrently on its old heads, together with
   * devices that it invites.
   */
  @Property
  void memberWhoWasTakenOut_gainsNothingForItselfOrFriends(
      @ForAll long seed, @ForAll @IntRange(min = 2, max = 40) int steps) {
    History history = new History(seed, steps);
    history.allMeet();
    TestDevice founder = history.founder;
    TestDevice out = history.any();
    if (founder.role(out).isEmpty() || out.member().equals(founder.member())) {
      return;
    }
    Cid tip = Cid.ofDagCbor(new byte[] {7});
    founder
        .entries
        .decide(
            founder.now(),
            out.member().id(),
            Optional.empty(),
            Set.of(),
            Map.of(NOTES, List.of(tip)))
        .forEach(founder::write);
    Set<PublicKey> before = devicesIn(founder);
    List<Optional<Role>> roles = founder.now().members().stream().map(Member::role).toList();
    int known = roles.size();
    goOnApart(out, history.random);
    founder.take(out);
    assertThat(devicesIn(founder)).isEqualTo(before);
    assertThat(founder.now().members().stream().filter(member -> member.role().isPresent()).count())
        .isEqualTo(roles.stream().filter(Optional::isPresent).count());
    assertThat(founder.now().members()).hasSizeGreaterThanOrEqualTo(known);
    assertThat(founder.now().counting(out.author, NOTES).names(Cid.ofDagCbor(new byte[] {8})))
        .isFalse();
    assertThat(founder.now().counting(out.author, NOTES).names(tip)).isTrue();
  }

  private static Set<PublicKey> devicesIn(TestDevice device) {
    Set<PublicKey> in = new TreeSet<>();
    for (Member member : device.now().members()) {
      if (member.role().isPresent()) {
        member.devices().stream().filter(own -> !own.isOut()).forEach(own -> in.add(own.key()));
      }
    }
    return new HashSet<>(in);
  }

  private static void goOnApart(TestDevice out, Random random) {
    TestDevice friend = out;
    for (int i = 0; i < 12; i++) {
      try {
        switch (random.nextInt(4)) {
          case 0 -> friend = friend.invite("friend " + i, ROLES[random.nextInt(ROLES.length)]);
          case 1 -> friend = friend.inviteOwnDevice("friend " + i);
          case 2 -> {
            List<Member> members = friend.now().members();
            Cid member = members.get(random.nextInt(members.size())).id();
            Optional<Role> role = Optional.of(ROLES[random.nextInt(ROLES.length)]);
            friend
                .entries
                .decide(friend.now(), member, role, Set.of(), Map.of())
                .forEach(friend::write);
          }
          default ->
              friend.write(
                  friend.entries.invite(
                      friend.now(),
                      Role.OWNER,
                      Set.of(),
                      OptionalLong.empty(),
                      "",
                      TestDevice.digest("open " + i)));
        }
      } catch (IllegalStateException mayNot) {
        assertThat(mayNot).isNotNull();
      }
    }
    out.take(friend);
  }
}
