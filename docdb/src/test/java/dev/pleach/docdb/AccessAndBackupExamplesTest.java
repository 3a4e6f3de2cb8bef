package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.member.Role;
import dev.pleach.port.KeyStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the examples in docs/how-to/access-control.md and docs/how-to/backup.md. */
@Tag("long")
class AccessAndBackupExamplesTest {
  private final InMemNetwork network = InMemNetwork.create();
  private String linkForPaper = "";

  @Test
  void revoke_afterTheOwnerReceivedAWrite_removesTheMemberAndKeepsTheWrite() {
    try (Pleach alice = open();
        Pleach bob = open()) {
      // Alice creates the database, becomes its owner, and invites Bob as a writer.
      DatabaseOptions options =
          DatabaseOptions.defaults().withMemberName("Alice").withRecoveryLink(this::showToUser);
      Database garden = alice.privateDatabase("garden", options);
      garden.createCollection("plans");
      Members members = garden.members();
      String link = members.invite(InviteTerms.of(Role.WRITE).withName("Bob")).link();

      // Bob joins, writes, and waits until Alice has the write.
      Database joined = bob.join(link).setName("garden");
      Collection plans = joined.awaitCollection("plans", Duration.ofSeconds(30));
      WriteResult write = plans.insertOne(Document.of("_id", "gate"));
      boolean isDelivered = joined.awaitPeers(write, 1, Duration.ofSeconds(30));

      // Alice makes Bob a reader. The empty list means all collections.
      members.grant("Bob", Role.READ, List.of());

      // Alice removes Bob. The document "gate" stays.
      members.revoke("Bob");

      assertThat(Invite.parse(linkForPaper).database()).isEqualTo(garden.id());
      assertThat(isDelivered).isTrue();
      assertThat(garden.collection("plans").findById("gate")).isPresent();
      assertThat(members.list())
          .extracting(Member::role)
          .containsExactlyInAnyOrder(Optional.of(Role.OWNER), Optional.empty());
    }
  }

  @Test
  void restore_onANewDevice_restoresTheNameAndTheDocuments(@TempDir Path folder)
      throws IOException {
    try (Pleach pleach = open();
        Pleach replacement = open()) {
      pleach
          .publicDatabase("garden")
          .createCollection("todos")
          .insertOne(Document.of("_id", "hedge"));

      Path file = folder.resolve("garden.car");
      BackupResult backup = pleach.findDatabase("garden").orElseThrow().backup(file);
      backup.warnings().forEach(System.err::println);

      RestoreResult restored = replacement.restore(file);
      restored.warnings().forEach(System.err::println);
      Database garden = restored.databases().get(0);
      List<Document> todos = garden.collection("todos").find().toList();

      assertThat(todos).containsExactly(Document.of("_id", "hedge"));
      assertThat(replacement.findDatabase("garden").orElseThrow().id()).isEqualTo(garden.id());
    }
  }

  private Pleach open() {
    KeyStore keys = InMemKeyStore.create();
    return Pleach.open(
        PleachOptions.builder(InMemStore.create(), keys)
            .transport(network.transport(keys.peerKey()))
            .build());
  }

  private void showToUser(String recoveryLink) {
    linkForPaper = recoveryLink;
  }
}
