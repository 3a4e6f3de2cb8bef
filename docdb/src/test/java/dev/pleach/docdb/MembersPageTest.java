package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.member.Role;
import dev.pleach.port.KeyStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the Java calls that invite and remove the members of a private database. */
@Tag("integration")
class MembersPageTest {
  @Test
  void invitedDevice_writes_andTheOwnerReadsIt() throws Exception {
    InMemNetwork network = InMemNetwork.create();
    try (Pleach alice = open(network);
        Pleach bob = open(network)) {
      Database garden = ApiBridge.createPrivateDatabase(alice, "Alice");
      garden.createCollection("plans").insertOne(Document.of("_id", "hedge"));
      String link = garden.members().invite(InviteTerms.of(Role.WRITE).withName("Bob")).link();

      Database his = bob.join(Invite.parse(link)); // on Bob's device
      Collection plans = his.awaitCollection("plans", Duration.ofSeconds(30));
      plans.insertOne(Document.of("_id", "gate"));

      CompletableFuture<Document> arrived = new CompletableFuture<>();
      garden
          .collection("plans")
          .watch(
              Filter.eq("_id", "gate"),
              WatchStart.EXISTING,
              event -> event.after().ifPresent(arrived::complete));
      assertThat(arrived.get(1, TimeUnit.MINUTES)).isEqualTo(Document.of("_id", "gate"));
    }
  }

  private static Pleach open(InMemNetwork network) {
    KeyStore keys = InMemKeyStore.create();
    return Pleach.open(
        PleachOptions.builder(InMemStore.create(), keys)
            .transport(network.transport(keys.peerKey()))
            .build());
  }
}
