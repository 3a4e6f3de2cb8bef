package dev.pleach.dag.member.internal;

import static dev.pleach.dag.member.internal.TestDevice.digest;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.pleach.dag.member.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that long histories, in which each entry also links to its author's previous entry, keep
 * the roles and keys that commit 63308449c gives them. Never update the hash to make this test
 * pass.
 */
@Tag("long")
class RandomHistoryRolesTest {
  private static final int HISTORIES = 40;
  private static final int STEPS = 120;
  private static final int DEVICES_MAX = 8;
  private static final List<Role> ROLES = List.of(Role.READ, Role.WRITE, Role.ADMIN, Role.OWNER);

  private final Random random = new Random(1);
  private final List<TestDevice> devices = new ArrayList<>();

  @Test
  void randomHistories_keepTheRecordedRolesAndKeys() {
    Hasher hasher = Hashing.sha256().newHasher();
    for (int history = 0; history < HISTORIES; history++) {
      devices.clear();
      devices.add(TestDevice.founder("founder"));
      for (int step = 0; step < STEPS; step++) {
        TestDevice device = pick(devices);
        try {
          act(device);
        } catch (IllegalStateException e) {
          hasher.putUnencodedChars("not allowed");
        }
        for (TestDevice other : devices) {
          hasher.putUnencodedChars(device.role(other).map(Role::word).orElse("none"));
        }
        hasher.putInt(device.state().key().orElseThrow()).putBoolean(device.state().needsKey());
      }
    }

    assertThat(hasher.hash().toString())
        .isEqualTo("cdecceeb2a8998a3f7b6124883c082ce37586d8a7c0b3f347c027ebb78beeadd");
  }

  private void act(TestDevice device) {
    MemberState state = device.state();
    RevocationEntries decisions = device.entries.revocations(state);
    TestDevice other = pick(devices);
    switch (random.nextInt(12)) {
      case 0, 1 -> addDevice(device);
      case 2 ->
          decisions
              .assign(
                  pick(state.members()).id(),
                  Optional.of(pick(ROLES)).filter(any -> random.nextInt(4) > 0),
                  Set.of(),
                  () -> ReceivedBlocks.UNDECIDED)
              .forEach(device::writeInChain);
      case 3 -> removeAsThatCommit(device, other, random.nextBoolean());
      case 4 -> device.entries.newKey(state, TestDevice.NOW).ifPresent(device::writeInChain);
      case 5 -> device.role(device).ifPresent(any -> device.writeInChain(device.entries.author()));
      case 6, 7 -> device.syncWith(devices.toArray(TestDevice[]::new));
      default -> device.syncWith(other);
    }
  }

  /** Writes a removal without the markers that later releases have added. */
  private static void removeAsThatCommit(TestDevice author, TestDevice device, boolean isDecision) {
    RevocationCutoff cutoff =
        isDecision
            ? CutoffEncoder.encode(ReceivedBlocks.UNDECIDED, _ -> false).get(0)
            : RevocationEntries.VOLUNTARY;
    author.writeInChain(
        author.entries.validateAndEncode(
            author.state(), new Entry.RemoveDevice(device.peerKey.publicKey(), cutoff)));
  }

  private void addDevice(TestDevice inviter) {
    if (devices.size() < DEVICES_MAX) {
      String name = "device " + devices.size();
      OptionalLong never = OptionalLong.empty();
      inviter.writeInChain(
          random.nextBoolean()
              ? inviter.entries.inviteOwnDevice(inviter.state(), never, digest(name))
              : inviter.entries.invite(
                  inviter.state(), pick(ROLES), Set.of(), never, name, digest(name)));
      TestDevice device = inviter.newNonMember(name);
      device.writeInChain(device.entries.join(device.log, digest(name), name));
      devices.add(device);
    }
  }

  private <T> T pick(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }
}
