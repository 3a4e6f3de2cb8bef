package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Invite;
import dev.pleach.port.PeerId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows "Databases without a recovery link" in docs/how-to/accounts.md. */
@Tag("long")
class RecoveryWithoutLinkTest extends MemberFixture {
  private final PeerId lostDevice = owner.peerId();
  private TestDevice writer;

  @BeforeEach
  void createDatabase() {
    fill(EarlierDatabases.create(network, owner, "Alice", false));
    writer = add("writer", Role.WRITE);
  }

  @Test
  void restore_onlyOwnerDeviceIsLost_replacesTheDevice() throws IOException {
    ByteArrayOutputStream backup = new ByteArrayOutputStream();
    database(owner).backup(backup);
    TestDevice replacement = loseOwnerDevice();

    replacement.pleach().restore(new ByteArrayInputStream(backup.toByteArray()));

    removeLostDevice(replacement);
  }

  @Test
  void join_onlyOwnerDeviceIsLost_replacesTheDevice() {
    Invite ownDevice = members(owner).inviteOwnDevice(Optional.empty());
    TestDevice replacement = loseOwnerDevice();

    replacement.pleach().join(ownDevice.link());

    removeLostDevice(replacement);
  }

  private TestDevice loseOwnerDevice() {
    insert(owner, "after the backup");
    network.settle();
    owner.stop();
    return network.device("replacement");
  }

  private void removeLostDevice(TestDevice replacement) {
    replacement.pleach().join(database(writer).invite().link()).setName("db");
    assertThat(replacement.pleach().sync(Duration.ofMinutes(1)).isComplete()).isTrue();
    members(replacement).removeDevice(lostDevice);
    insert(replacement, "after the removal");
    network.settle();

    owner.start();
    network.settle();
    assertThat(self(replacement).role()).contains(Role.OWNER);
    assertNotes(replacement, "first", "after the backup", "after the removal");
    assertNotes(writer, "first", "after the backup", "after the removal");
    assertNotes(owner, "first", "after the backup");
  }
}
