package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Multibase;
import dev.pleach.dag.member.InviteSecret;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.ApiBridge.RecoverableDatabase;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.RevocationResult;
import dev.pleach.port.PeerId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the removals by a device that has used the recovery link are final. */
@Tag("long")
class RecoveryLinkTest extends MemberFixture {
  private final Invite recovery = Invite.parse(create(owner.pleach()));
  private final TestDevice reader = add("reader", Role.READ);
  private final TestDevice replacement = network.device("replacement");

  private static String create(Pleach pleach) {
    RecoverableDatabase created = ApiBridge.createRecoverableDatabase(pleach, "Alice");
    Database database = created.database();
    String recoveryLink = created.recoveryInvite().link();
    fill(database);
    return recoveryLink;
  }

  private Database recover(Pleach pleach, String recoveryLink, PeerId lostDevice) {
    Database database = pleach.join(Invite.parse(recoveryLink), "replacement");
    database.awaitCollection("notes", Duration.ofMinutes(1));
    RevocationResult result = database.members().removeDevice(lostDevice, Duration.ofMinutes(1));
    result.warnings().forEach(this::showToUser);
    return database;
  }

  private void showToUser(String warning) {
    throw new AssertionError("unexpected warning: " + warning);
  }

  @Test
  void removeDevice_firstDeviceActsOffline_isFinal() throws IOException {
    ByteArrayOutputStream backup = new ByteArrayOutputStream();
    database(owner).backup(backup);
    TestDevice restored = network.device("restored");
    TestDevice other = network.device("other");
    network.settle();
    network.partition(owner, restored, other);
    recover(replacement.pleach(), recovery.link(), owner.peerId()).setName("db");
    insert(replacement, "later");

    restored.pleach().restore(new ByteArrayInputStream(backup.toByteArray()));
    restored.pleach().database(recovery.database()).setName("db");
    network.settle();
    join(other, members(restored).invite(InviteTerms.of(Role.OWNER)));

    members(owner).revoke("reader");
    insert(other, "void");
    members(other).revoke("Alice");
    heal();

    assertThat(activeDevices(reader)).containsExactly("replacement", "reader");
    assertNotes(reader, "first", "later");
  }

  @ParameterizedTest
  @ValueSource(strings = {"removes successor", "cancels invite", "leaves earlier"})
  void revoke_founderStartsFromOlderCopy_isFinal(String action) {
    DeviceSnapshot beforeInvite = owner.snapshot();
    Invite invite = invite("successor", Role.OWNER);
    DeviceSnapshot beforeJoin = owner.snapshot();
    join(replacement, invite);
    DeviceSnapshot afterJoin = owner.snapshot();
    members(join(replacement, recovery)).revoke("Alice");
    insert(replacement, "later");
    TestDevice other = network.device("other");
    network.settle();

    network.partition(owner, other);
    if (action.equals("leaves earlier")) {
      owner.restore(beforeInvite);
      join(other, invite("other", Role.OWNER));
      members(owner).revoke("Alice");
    } else {
      owner.restore(action.equals("cancels invite") ? beforeJoin : afterJoin);
      members(owner).revoke("successor");
    }
    heal();

    assertThat(activeDevices(reader)).containsExactly("reader", "replacement");
    assertThat(self(replacement).name()).isEqualTo("successor");
    assertNotes(reader, "first", "later");
  }

  @Test
  void join_founderWasRemoved_addsOwnerWithHighestRank() {
    TestDevice other = add("other", Role.OWNER);
    members(other).revoke("Alice");
    insert(other, "rotated");
    network.settle();
    join(replacement, recovery).restart();

    assertNotes(replacement, "first", "rotated");
    assertThatThrownBy(() -> members(other).revoke("replacement")).hasMessageContaining("outranks");
    members(replacement).revoke("other");
    network.settle();
    assertThat(activeDevices(reader)).containsExactly("reader", "replacement");
  }

  @Test
  void join_secondRecovery_outranksFirstRecovery() {
    join(replacement, recovery);
    TestDevice second = join(network.device("second"), recovery);
    assertThatThrownBy(() -> members(replacement).removeDevice(second.peerId()))
        .hasMessageContaining("outranks");
    members(second).removeDevice(replacement.peerId());
    insert(second, "later");
    network.settle();
    replacement.restart();
    network.settle();
    assertThat(activeDevices(reader)).containsExactly("Alice", "second", "reader");
    assertNotes(replacement, "first");

    assertNotes(join(replacement, recovery), "first", "later");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void join_afterAnExpiredInvite_replacesTheRefusedJoin(boolean isOwnDevice) {
    Invite expired =
        isOwnDevice
            ? members(owner).inviteOwnDevice(Optional.of(Duration.ofDays(1)))
            : invite("late", Role.READ);
    List<TestDevice> devices = List.of(owner, reader, replacement);
    devices.forEach(TestDevice::stop);
    network.pass(Duration.ofDays(8));
    devices.forEach(TestDevice::start);
    join(replacement, expired);
    assertThat(members(replacement).joinFailure().orElseThrow()).contains("expired");

    join(replacement, recovery);

    assertThat(members(replacement).joinFailure()).isEmpty();
    insert(replacement, "later");
    network.settle();
    assertNotes(replacement, "first", "later");
    assertNotes(reader, "first", "later");
    assertThat(activeDevices(reader)).containsExactly("Alice", "replacement", "reader");
    assertThatThrownBy(() -> members(owner).removeDevice(replacement.peerId()))
        .hasMessageContaining("outranks");
  }

  @Test
  void join_wrongSecretOrDeviceOfReader_isRefused() {
    assertThatThrownBy(() -> reader.pleach().join(recovery)).hasMessageContaining("no owner");
    String text = "0123456789abcdefghijklmnopqrstuv";
    InviteSecret wrong = InviteSecret.of(text.getBytes(StandardCharsets.US_ASCII));
    join(replacement, recovery.withSecret(wrong.withKind(InviteSecret.Kind.RECOVERY)));

    assertThat(members(replacement).joinFailure().orElseThrow()).contains("recovery key");
    assertThat(replacement.diskContains(text)).isFalse();
    assertThat(activeDevices(reader)).containsExactly("Alice", "reader");
  }

  @Test
  void link_recoverableDatabase_hasVersion2AndItsOwnFormats() {
    assertThat(List.of(invite("bob", Role.READ), recovery))
        .extracting(one -> (int) Multibase.parseBase32(one.link().substring("pleach:".length()))[0])
        .containsExactly(0x24, 0x25);
  }

  @Test
  void joinFailure_restartBeforeAMemberIsReached_asksForTheLinkAgain() {
    network.partition(replacement);
    replacement.pleach().join(recovery).setName("db");
    replacement.restart();
    assertThat(members(replacement).joinFailure().orElseThrow()).contains("recovery link");
    network.heal();
    network.pass(Duration.ofMinutes(1));
    assertThat(members(replacement).joinFailure().orElseThrow()).contains("recovery link");

    replacement.pleach().join(recovery);
    network.settle();
    assertThat(members(replacement).joinFailure()).isEmpty();
    assertThat(members(replacement).self().flatMap(Member::role)).contains(Role.OWNER);
  }
}
