package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the thief of the first phone cannot take a database over that began without a link.
 */
@Tag("long")
class OneTimeKeyTest extends MemberFixture {
  private TestDevice createWithWriter(boolean hasKeyPerCollection) {
    DatabaseOptions options =
        DatabaseOptions.defaults().withMemberName("Ann").withKeyPerCollection(hasKeyPerCollection);
    fill(owner.pleach().privateDatabase("db", options));
    return add("writer", Role.WRITE);
  }

  private static Invite addLink(TestDevice device) {
    List<String> links = new ArrayList<>();
    members(device).addRecoveryLink(links::add);
    return Invite.parse(links.getFirst());
  }

  private String recordName() {
    return StoreSchema.Records.ONE_TIME_KEYS
        + ScopeMembership.memberLog(database(owner).id()).scopeId().hex();
  }

  private Optional<byte[]> oneTimeKeyOn(TestDevice device) {
    return network.await(device.pleach().replica().state(recordName()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"inviteOwnDevice", "inviteDevice", "invite", "grant"})
  void secondOwnerDevice_beforeTheLink_isRefusedWithTheRemedy(String call) {
    createWithWriter(false);
    owner.crash();
    owner.start();
    Members members = members(owner);
    Runnable addOwnerDevice =
        switch (call) {
          case "inviteOwnDevice" -> () -> members.inviteOwnDevice(Optional.empty());
          case "inviteDevice" -> () -> members.inviteDevice("Ann", Optional.empty());
          case "invite" -> () -> invite("partner", Role.OWNER);
          default -> () -> members.grant("writer", Role.OWNER, List.of());
        };

    assertThatThrownBy(addOwnerDevice::run)
        .isInstanceOf(NotAllowedException.class)
        .hasMessageContaining("addRecoveryLink");

    addLink(owner);
    assertThat(oneTimeKeyOn(owner)).isEmpty();
    addOwnerDevice.run();
  }

  @Test
  void invites_noOwnerDevice_needNoLink() {
    TestDevice writer = createWithWriter(false);

    join(network.device("own"), members(writer).inviteOwnDevice(Optional.empty()));
    join(network.device("added"), members(owner).inviteDevice("writer", Optional.empty()));
    add("admin", Role.ADMIN);

    assertThat(activeDevices(writer)).contains("own", "added", "admin");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removeDevice_thiefOfFirstPhoneBackdatesLink_isFinal(boolean hasKeyPerCollection) {
    TestDevice writer = createWithWriter(hasKeyPerCollection);
    DeviceSnapshot beforeLink = owner.snapshot();
    TestDevice replacement = join(network.device("replacement"), addLink(owner));
    network.partition(owner);
    assertThat(members(replacement).removeDevice(owner.peerId(), Duration.ZERO).isFinal()).isTrue();

    // A modified program can ignore the later entries, but the stolen phone lacks the erased key.
    owner.restore(beforeLink);
    network.await(owner.pleach().replica().putState(StateRecord.delete(recordName())));
    join(owner, addLink(owner));
    members(owner).revoke("writer", Duration.ZERO);
    heal();
    insert(writer, "later");
    network.settle();

    assertThat(activeDevices(writer)).containsExactly("replacement", "writer");
    assertNotes(replacement, "first", "later");
    assertNotes(owner, "first");
  }

  @Test
  void addRecoveryLink_handlerThrows_keepsTheKey() {
    createWithWriter(false);

    assertThatThrownBy(
            () ->
                members(owner)
                    .addRecoveryLink(
                        _ -> {
                          throw new IllegalStateException("cancelled");
                        }))
        .hasMessage("cancelled");

    assertThat(oneTimeKeyOn(owner)).isPresent();
  }

  @Test
  void deleteDatabase_firstPhoneJoinsAgain_keepsTheKeyWithTheMembership() {
    TestDevice writer = createWithWriter(false);
    Invite address = database(writer).invite();

    owner.pleach().deleteDatabase(address.database(), UnsentChanges.DISCARD);
    owner.pleach().join(address).setName("db");
    network.settle();

    TestDevice replacement = join(network.device("replacement"), addLink(owner));
    assertThat(members(replacement).removeDevice(owner.peerId(), Duration.ZERO).isFinal()).isTrue();
  }

  @Test
  void restore_backupOfFirstPhone_lacksTheKey() throws IOException {
    createWithWriter(false);
    ByteArrayOutputStream backup = new ByteArrayOutputStream();
    database(owner).backup(backup);
    TestDevice restored = network.device("restored");

    restored.pleach().restore(new ByteArrayInputStream(backup.toByteArray()));
    restored.pleach().database(database(owner).id()).setName("db");
    network.settle();

    assertThat(oneTimeKeyOn(restored)).isEmpty();
    assertThat(join(network.device("laptop"), members(restored).inviteOwnDevice(Optional.empty())))
        .satisfies(laptop -> assertThat(self(laptop).role()).contains(Role.OWNER));
  }
}
