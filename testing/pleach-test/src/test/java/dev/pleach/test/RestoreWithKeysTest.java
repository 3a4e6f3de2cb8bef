package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.RecoverableDatabase;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores an archive into an empty store with the former keys, while no other member runs. */
class RestoreWithKeysTest extends MemberFixture {
  private final TestDevice node = network.device("node");
  private final DeviceSnapshot keys = node.snapshot();
  private final RecoverableDatabase created = owner.pleach().createRecoverableDatabase("owner");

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
  @ValueSource(strings = {"none", "used before", "used after", "new after"})
  void restore_writerWithAnyLink_keepsMemberLog(String link) throws IOException {
    Invite used = invite("bob", Role.WRITE);
    join(node, used);
    Invite unused = invite("carol", Role.WRITE);
    ByteArrayInputStream archive = backUpAndLoseStore();

    if (link.equals("used before")) {
      join(node, used);
    }
    node.pleach().restore(archive);
    if (link.endsWith("after")) {
      join(node, link.startsWith("used") ? used : unused);
      join(node, used);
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
}
