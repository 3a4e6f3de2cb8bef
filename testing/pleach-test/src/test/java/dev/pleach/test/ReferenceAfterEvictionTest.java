package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.UnsentChanges;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests an own attachment that a document references again after the eviction of its document. */
class ReferenceAfterEvictionTest {
  @Test
  void syncState_peerCopiesTheReferenceOfAnEvictedDocument_isSavedWithoutAReconnection()
      throws IOException {
    try (Team team = new Team(true)) {
      TestDevice bob = team.join("bob");
      Attachment receipt =
          bob.pleach().attachments().put(new ByteArrayInputStream(new byte[20_000]), "image/png");
      team.collection(bob, "till").insertOne(Document.of("receipt", receipt));
      team.connect();
      team.database(bob).evictCollection("till", UnsentChanges.KEEP);
      team.network.pass(Duration.ofSeconds(20));
      assertThat(bob.pleach().pendingRemovals()).isEmpty();
      assertThat(bob.pleach().attachments().isLocal(receipt)).isTrue();

      team.collection(team.ann, "bank").insertOne(Document.of("approved", receipt));
      team.network.pass(Duration.ofSeconds(20));

      assertThat(team.collection(bob, "bank").countDocuments()).isEqualTo(2);
      assertThat(team.database(bob).syncState().isSaved()).isTrue();
    }
  }
}
