package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the device of a removed member signs out and joins again. */
@Tag("long")
class RemovedMemberDeviceTest extends MemberFixture {
  @Test
  void join_whileSeveralAdminsAreConnected_takesEffect() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    add("bob", Role.ADMIN);
    add("dan", Role.ADMIN);
    TestDevice phone = add("cat", Role.WRITE);
    members(phone).revoke("cat");
    network.settle();

    join(phone, invite("eve", Role.WRITE));

    assertThat(members(phone).joinFailure()).isEmpty();
    assertThat(self(phone).name()).isEqualTo("eve");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void signOut_whileTheMemberIsRemoved_outlastsTheReinstatement(boolean knowsOfRemoval) {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice tablet = add("bob", Role.WRITE);
    if (!knowsOfRemoval) {
      network.partition(tablet);
    }
    members(owner).revoke("bob");
    network.settle();
    members(tablet).signOut();
    heal();
    assertThat(members(tablet).self()).isEmpty();
    tablet.restart();

    members(owner).grant("bob", Role.ADMIN, List.of());
    network.settle();

    assertThat(members(tablet).self()).isEmpty();
    assertThat(activeDevices(owner)).containsExactly("owner");
    join(tablet, members(owner).inviteDevice("bob", Optional.empty()));
    assertThat(self(tablet).name()).isEqualTo("bob");
  }

  @Test
  void join_afterVoidJoinAsAdmin_leavesItsErasureVoid() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice admin = add("admin", Role.ADMIN);
    network.partition(owner);
    TestDevice added =
        join(network.device("added"), members(admin).inviteOwnDevice(Optional.empty()));
    notes(added).eraseById("first");
    members(owner).revoke("admin");
    heal();

    join(added, invite("next", Role.WRITE));

    assertThat(notes(owner).findById("first")).isPresent();
    assertThat(notes(added).findById("first")).isPresent();
  }
}
