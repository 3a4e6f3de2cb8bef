package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.ApiBridge.RecoverableDatabase;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restores an archive into an empty store with the former keys, while no other member is reachable.
 */
class RestoreWithKeysTest extends MemberFixture {
  private final TestDevice node = network.device("node");
  private final DeviceSnapshot keys = node.snapshot();
  private final RecoverableDatabase created =
      ApiBridge.createRecoverableDatabase(owner.pleach(), "owner");

  @BeforeEach
  void fillDatabase() {
    fill(created.database());
  }

  private ByteArrayInputStream backUpAndLoseStore() throws IOException {
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    database(node).backup(archive);
    network.partition(node);
    node.restore(keys);
    return new ByteArrayInputStream(archive.toByteArray());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"restore", "restore new used", "used restore new", "restore used restart new"})
  @Tag("long")
  void restore_writerWithAnyLink_keepsMemberLog(String steps) throws IOException {
    Invite used = invite("bob", Role.WRITE);
    join(node, used);
    Invite unused = invite("carol", Role.WRITE);
    ByteArrayInputStream archive = backUpAndLoseStore();

    for (String step : steps.split(" ")) {
      switch (step) {
        case "restore" -> node.pleach().restore(archive);
        case "restart" -> node.restart();
        default -> join(node, step.equals("used") ? used : unused);
      }
    }
    node.restart();

    assertThat(self(node).name()).isEqualTo("bob");
    assertNotes(node, "first");
    heal();
    join(node, used);
    insert(node, "second");
    network.settle();
    assertNotes(owner, "first", "second");
  }

  @Test
  void restore_host_servesRecoveryLink() throws IOException {
    join(node, invite("host", Role.RELAY));
    owner.stop();
    ByteArrayInputStream archive = backUpAndLoseStore();

    node.pleach().restore(archive);
    heal();

    assertNotes(join(network.device("replacement"), created.recoveryInvite()), "first");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void restore_afterRefusedJoin_letsDeviceJoinAgain(boolean isOwnArchive) throws IOException {
    InviteTerms expired = InviteTerms.of(Role.WRITE).withExpires(Optional.of(Duration.ofMillis(1)));
    node.pleach().join(members(owner).invite(expired)).setName("db");
    network.pass(Duration.ofSeconds(10));
    assertThat(members(node).joinFailure().orElseThrow()).contains("waiting for a member");

    if (isOwnArchive) {
      ByteArrayInputStream archive = backUpAndLoseStore();
      node.pleach().restore(archive);
      network.heal();
      node.pleach().join(invite("bob", Role.WRITE));
    } else {
      ByteArrayOutputStream archive = new ByteArrayOutputStream();
      database(owner).backup(archive);
      node.pleach().restore(new ByteArrayInputStream(archive.toByteArray()));
    }
    network.pass(Duration.ofMinutes(3));

    insert(node, "second");
    network.settle();
    assertNotes(owner, "first", "second");
  }
}
