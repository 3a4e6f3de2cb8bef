package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Invite;
import dev.pleach.replica.SyncReason;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a guest who has opened an expired invite, which the owner then cancels. */
class CancelledInviteTest extends HostFixture {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusedGuest_hasReceivedTheCancellation_isToldOfTheExpiry(boolean isExpiryRecorded) {
    TestDevice guest = refuseAndCancel(isExpiryRecorded);

    assertThat(database(guest).syncState().reason()).contains(SyncReason.INVITE_EXPIRED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusedGuest_hasReceivedTheCancellation_joinsWithANewInvite(boolean isExpiryRecorded) {
    TestDevice guest = refuseAndCancel(isExpiryRecorded);
    Invite second = invite("guest", Role.WRITE);
    network.meet(owner, host);

    guest.pleach().join(second);
    network.meet(guest, host);

    assertThat(members(guest).joinFailure()).isEmpty();
    assertNotes(guest, "first");
  }

  /** The owner's device records the expiry within an hour, but the host learns of that later. */
  private TestDevice refuseAndCancel(boolean isExpiryRecorded) {
    hostAt(database(owner), host);
    Invite first = invite("guest", Role.WRITE);
    network.settle();
    network.disconnectAll();
    TestDevice guest = network.device("guest");
    network.devices().forEach(device -> device.setClockOffset(Duration.ofDays(8)));
    guest.pleach().join(first).setName("db");
    network.meet(guest, host);
    if (isExpiryRecorded) {
      network.pass(Duration.ofHours(2));
    }
    members(owner).revoke("guest");
    network.meet(owner, host);
    network.meet(guest, host);
    return guest;
  }
}
