package dev.pleach.docdb.internal.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Eventually;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how a purge affects the quota and the attachments of a hosted database. */
@Tag("long")
class PurgeOnHostTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int QUOTA_BYTES = 1_000_000;
  private static final Filter DIARY = Filter.eq("_id", "diary");

  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final Node host = new Node(network).restartStoringAttachments();
  private final Node phone = new Node(network);
  private final Database database = ApiBridge.createDatabase(phone.pleach());
  private final Collection notes = database.createCollection("notes");

  PurgeOnHostTest() {
    host.pleach()
        .hostFor(
            new HostTerms(
                (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)),
                QUOTA_BYTES,
                1));
    database.hostAt(host.pleach().replica().listenAddresses().get(0).text(), "ann");
  }

  @AfterEach
  void close() {
    phone.close();
    host.close();
    networkExecutor.shutdown();
  }

  private HostedUser usage() {
    return host.pleach().hostedUsers().get(0);
  }

  private void save(String field, Object value) {
    notes.updateOne(DIARY, Update.set(field, value), UpdateOptions.upsert());
  }

  private void awaitHost() {
    assertThat(notes.awaitPeers("diary", 1, TIMEOUT)).as(() -> usage().toString()).isTrue();
  }

  private Attachment photo(int length) throws IOException {
    return phone
        .pleach()
        .attachments()
        .put(new ByteArrayInputStream(new byte[length]), "image/jpeg");
  }

  private void purgeAndEdit() {
    notes.purgeHistory(DIARY);
    save("title", "later");
    awaitHost();
    Collection hosted = host.database(database.id()).collection("notes");
    Eventually.contains(hosted, notes.findById("diary").orElseThrow());
    await().until(() -> hosted.history("diary").get(0).isPurged());
  }

  @Test
  void purge_onFullAccount_freesQuotaAndLaterEditsSync() {
    for (int i = 0; i < 40; i++) {
      save("text", String.valueOf((char) ('A' + i)).repeat(30_000));
      if (i < 32) {
        awaitHost();
      }
    }
    await().until(() -> usage().isFull());

    purgeAndEdit();

    await().untilAsserted(() -> assertThat(usage().bytes()).isBetween(30_000L, 60_000L));
    assertThat(usage().isFull()).isFalse();
  }

  @Test
  void purge_ofCommitWithLivePhoto_countsThePhotoOnce() throws IOException {
    Attachment photo = photo(600_000);
    notes.insertOne(Document.of("_id", "diary", "title", "a name", "photo", photo));
    save("title", "hedge");
    awaitHost();

    purgeAndEdit();

    await().untilAsserted(() -> assertThat(usage().bytes()).isBetween(600_000L, 610_000L));
  }

  @Test
  void purge_deletesOnlyTheAttachmentsOfPurgedValues() throws IOException {
    Attachment former = photo(300_000);
    Attachment live = photo(200_000);
    notes.insertOne(Document.of("_id", "diary", "former", former, "live", live));
    await()
        .until(
            () ->
                host.pleach().attachments().isLocal(former)
                    && host.pleach().attachments().isLocal(live));
    notes.updateOne(DIARY, Update.unset("former"));

    purgeAndEdit();

    await().untilAsserted(() -> assertThat(usage().bytes()).isBetween(200_000L, 210_000L));
    for (Node node : List.of(phone, host)) {
      node.pleach().compact();
      assertThat(node.pleach().attachments().isLocal(former)).isFalse();
      assertThat(node.pleach().attachments().isLocal(live)).isTrue();
    }
  }

  @Test
  void purge_ofRejectedAttachment_letsTheDocumentSyncAgain() throws IOException {
    save("title", "a name");
    awaitHost();
    save("video", photo(2 * QUOTA_BYTES));
    await().until(() -> usage().isFull());
    notes.updateOne(DIARY, Update.combine(Update.unset("video"), Update.set("title", "hedge")));

    purgeAndEdit();
  }
}
