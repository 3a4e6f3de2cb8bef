package dev.pleach.test.theft;

import static dev.pleach.test.theft.Theft.Misuse.INVITE_AND_REMOVE;
import static dev.pleach.test.theft.Theft.database;
import static dev.pleach.test.theft.Theft.has;
import static dev.pleach.test.theft.Theft.members;
import static dev.pleach.test.theft.Theft.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.RevocationResult;
import dev.pleach.test.TestDevice;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a removal that is not final says so, and that each named remedy works. */
@Tag("long")
class RemovalLimitsTest {
  private static void assertNotFinal(RevocationResult result, String... words) {
    assertThat(result.isFinal()).isFalse();
    assertThat(result.warnings()).singleElement().asString().contains("not final").contains(words);
  }

  private static void assertFinal(RevocationResult result) {
    assertThat(result.warnings()).isEmpty();
    assertThat(result.isFinal()).isTrue();
  }

  @Test
  void removeDevice_byAWriter_asksForAnAdmin() {
    try (Theft theft = new Theft(Role.WRITE)) {
      assertNotFinal(theft.remove(theft.bob, theft.lost), "ask an admin");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removeDevice_phoneIsSenior_isFinalOnlyOnAMoreSeniorDevice(boolean memberRemovesFirst) {
    try (Theft theft = new Theft(Role.ADMIN)) {
      TestDevice eve = theft.addAdmin();
      if (memberRemovesFirst) {
        assertNotFinal(theft.remove(theft.bob, theft.lost), "senior");
      }
      assertNotFinal(theft.remove(eve, theft.lost), "more senior device", "recovery link");

      assertFinal(theft.remove(theft.ann, theft.lost));
      theft.assertFinalAgainst(INVITE_AND_REMOVE, theft.ann);
    }
  }

  @Test
  void revoke_memberIsSenior_isFinalOnlyOnAMoreSeniorDevice() {
    try (Theft theft = new Theft(Role.ADMIN)) {
      TestDevice eve = theft.addAdmin();
      theft.sync(theft.lost);
      assertFinal(members(eve).revoke("carl", Duration.ZERO));
      assertNotFinal(members(eve).grant("bob", Role.READ, List.of(), Duration.ZERO), "senior");
      assertNotFinal(members(eve).revoke("bob", Duration.ZERO), "senior");
      theft.sync(eve, theft.ann);

      assertFinal(members(theft.ann).revoke("bob", Duration.ZERO));
      members(theft.lost).revoke("eve", Duration.ZERO);
      theft.sync(theft.ann, theft.lost, eve);
      assertThat(members(eve).self().orElseThrow().role()).contains(Role.ADMIN);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"earlier admin", "later admin", "recovery"})
  void removeDevice_afterTheRemovalByTheMember_isFinalOnEachAdminDevice(String kind) {
    try (Theft theft = new Theft(Role.WRITE)) {
      theft.remove(theft.bob, theft.lost);
      theft.sync(theft.ann);
      TestDevice caller =
          switch (kind) {
            case "earlier admin" -> theft.ann;
            case "recovery" -> theft.join("recovered", theft.host, theft.recoveryLink());
            default -> theft.addAdmin();
          };

      assertFinal(theft.remove(caller, theft.lost));
      theft.assertFinalAgainst(INVITE_AND_REMOVE, caller);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"before the removal", "on the same phone", "on a new phone"})
  void removeDevice_firstPhoneOfTheFounder_isFinalWithTheRecoveryLink(String recovery) {
    try (Theft theft = new Theft(Role.WRITE)) {
      TestDevice stolen = theft.ann;
      TestDevice second = theft.addOwnDevice("ann's second", stolen);
      TestDevice caller = second;
      theft.sync(second, stolen, theft.carl);
      if (recovery.equals("before the removal")) {
        second.pleach().join(theft.recoveryLink());
        assertNotFinal(theft.remove(second, stolen), "sync now");
        theft.sync(second);
      } else {
        assertNotFinal(theft.remove(second, stolen), "senior", "recovery link");
        write(second, "between");
        theft.sync(second);
        if (recovery.equals("on the same phone")) {
          second.pleach().join(theft.recoveryLink());
        } else {
          caller = theft.join("ann's third", theft.host, theft.recoveryLink());
        }
        assertThat(has(caller, "between")).isTrue();
      }

      assertFinal(theft.remove(caller, stolen));

      TestDevice added = theft.addThief(stolen, members(stolen).inviteOwnDevice(Optional.empty()));
      members(stolen).removeDevice(second.peerId(), Duration.ZERO);
      members(stolen).revoke("bob", Duration.ZERO);
      theft.network.meet(stolen, theft.carl);
      theft.continueWork(caller);
      assertThat(List.of(stolen, added))
          .noneMatch(one -> theft.isMember(one) || has(one, "later of the admin"));
      assertThat(List.of(second, caller, theft.bob))
          .allMatch(one -> theft.isMember(one) && has(one, "later of the admin"));
      assertThat(has(caller, "bad of " + added.name())).isFalse();
    }
  }

  @Test
  void join_recoveryAfterTheRemovalOfTheFounder_doesNotReinstateTheFounder() {
    try (Theft theft = new Theft(Role.OWNER)) {
      theft.signOutAndRollBack(theft.carl);
      theft.sync(theft.bob);
      String founder = members(theft.ann).self().orElseThrow().id();
      members(theft.bob).revoke(founder, Duration.ZERO);
      theft.remove(theft.bob, theft.lost);

      TestDevice recovered = theft.join("recovered", theft.host, theft.recoveryLink());

      assertThat(members(recovered).list())
          .filteredOn(member -> member.id().equals(founder))
          .allMatch(member -> member.role().isEmpty());
      assertFinal(theft.remove(recovered, theft.lost));
    }
  }

  @Test
  void removeDevice_phoneOfAnAdminWhoHasLeft_isFinalWithTheRecoveryLink() {
    try (Theft theft = new Theft(Role.ADMIN)) {
      assertNotFinal(theft.remove(theft.bob, theft.lost), "senior");
      members(theft.bob).revoke("bob", Duration.ZERO);
      theft.sync(theft.bob);

      TestDevice recovered = theft.join("recovered", theft.host, theft.recoveryLink());

      assertFinal(theft.remove(recovered, theft.lost));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removeDevice_backupOfThePhone_addsNoDevice(boolean wasRestored) throws IOException {
    try (Theft theft = new Theft(Role.WRITE)) {
      ByteArrayOutputStream backup = new ByteArrayOutputStream();
      database(theft.lost).backup(backup);
      if (wasRestored) {
        restore(theft, "tablet", backup);
      }
      theft.sync(theft.lost);
      assertFinal(theft.remove(theft.ann, theft.lost));

      // These entries put the thief's join after the removal in the order of the log.
      for (int i = 0; i < 8; i++) {
        members(theft.lost).inviteOwnDevice(Optional.empty());
      }
      TestDevice restored = restore(theft, "restored", backup);
      theft.thieves.add(restored);
      write(restored, "bad of restored");
      theft.addThief(restored, members(restored).inviteOwnDevice(Optional.empty()));
      theft.network.meet(restored, theft.lost);
      theft.assertFinalAgainst(INVITE_AND_REMOVE, theft.ann);
    }
  }

  private static TestDevice restore(Theft theft, String name, ByteArrayOutputStream backup)
      throws IOException {
    TestDevice device = theft.network.device(name);
    device.pleach().restore(new ByteArrayInputStream(backup.toByteArray()));
    device.pleach().database(database(theft.lost).id()).setName("chat");
    theft.network.meet(device, theft.lost);
    return device;
  }
}
