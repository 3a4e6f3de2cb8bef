package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.SyncState;
import dev.pleach.replica.SyncReason;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the listeners of a device with several databases, which get only their own events. */
class StatusListenersTest {
  /** Ends before the periodic comparison, which would correct an outdated state. */
  private static final Duration MOMENT = Duration.ofSeconds(1);

  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice ann = network.device("ann");
  private final TestDevice bob = network.device("bob");
  private final List<Database> databases = new ArrayList<>();
  private final Map<DatabaseId, SyncState> shown = new HashMap<>();

  @AfterEach
  void closeNetwork() {
    network.close();
  }

  private Database watch(Database database) {
    databases.add(database);
    var _ = database.watchSyncState(state -> shown.put(database.id(), state));
    return database;
  }

  private Database create(boolean isPrivate) {
    Database database =
        isPrivate
            ? ApiBridge.createPrivateDatabase(ann.pleach(), "ann")
            : ApiBridge.createDatabase(ann.pleach());
    database.createCollection("messages").insertOne(Document.of("text", "hello"));
    return watch(database);
  }

  private void share(Database database) {
    bob.pleach()
        .join(
            database.isPrivate()
                ? database.members().invite(InviteTerms.of(Role.WRITE).withName("bob"))
                : database.invite());
    network.settle();
  }

  private SyncState stateOf(Database database) {
    network.pass(MOMENT);
    databases.forEach(one -> assertThat(shown.get(one.id())).isEqualTo(one.syncState()));
    return shown.get(database.id());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void watchSyncState_besideOtherDatabases_showsEachChange(boolean isPrivate) {
    share(create(true));
    share(create(false));
    Database chat = create(isPrivate);
    assertThat(stateOf(chat).reason()).contains(SyncReason.NO_ROUTE);

    share(chat);
    assertThat(stateOf(chat).isSaved()).isTrue();

    ann.pleach().setOnline(false);
    chat.createCollection("photos").insertOne(Document.of("text", "a new collection"));
    assertThat(stateOf(chat).unsentDocuments()).isEqualTo(1);

    ann.pleach().setOnline(true);
    network.settle();
    chat.collection("photos").insertOne(Document.of("text", "while connected"));
    assertThat(stateOf(chat).isSaved()).isTrue();
  }

  @Test
  void watchSyncState_unsentPhotoIsErased_noLongerCountsThePhoto() throws IOException {
    Database chat = create(true);
    Attachment photo =
        ann.pleach().attachments().put(new ByteArrayInputStream(new byte[70_000]), "image/png");
    chat.collection("messages").insertOne(Document.of("photo", photo));
    assertThat(stateOf(chat).unsentAttachments()).isEqualTo(1);

    ann.pleach().attachments().erase(photo);

    assertThat(stateOf(chat).unsentAttachments()).isZero();
  }

  @Test
  void watchSyncState_onlyPeerWasRemovedButSharesAnotherDatabase_reportsNoRoute() {
    Database other = create(true);
    Database chat = create(true);
    share(other);
    share(chat);

    chat.members().revoke("bob");
    chat.collection("messages").insertOne(Document.of("text", "alone"));

    assertThat(stateOf(chat).reason()).contains(SyncReason.NO_ROUTE);
    assertThat(stateOf(other).reason()).isEmpty();
  }
}
