package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Subscriptions;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.PeerId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the recipes of the guides that select, sync, evict and delete data. */
@Tag("long")
class SyncRecipesTest {
  private static final Document NEAR = Document.of("_id", 1, "region", 1);
  private static final Document FAR = Document.of("_id", 2, "region", 2);
  private static final Document UNSENT = Document.of("_id", 3, "region", 1);

  private final Duration timeout = Duration.ofSeconds(30);
  private final Team team = new Team(true);
  private final TestNetwork network = team.network;
  private final TestDevice ann = team.ann;

  @BeforeEach
  void insertOrders() {
    team.database(ann).createCollection("orders").insertMany(List.of(NEAR, FAR));
  }

  @AfterEach
  void close() {
    team.close();
  }

  private List<Document> orders(TestDevice device) {
    return team.collection(device, "orders").find().toList();
  }

  private TestDevice offlinePhoneWithUnsentOrder() {
    TestDevice phone = team.join("phone");
    network.disconnectAll();
    team.collection(phone, "orders").insertOne(UNSENT);
    return phone;
  }

  private TestDevice subscriber() {
    TestDevice phone = team.join("phone", Role.WRITE, "none");
    team.database(phone).subscriptions("orders").subscribe("my region", Filter.eq("region", 1));
    connectAll();
    assertThat(orders(phone)).containsExactly(NEAR);
    return phone;
  }

  private void connectAll() {
    network.heal();
    network.settle();
  }

  @Test
  void setSyncedCollections_afterJoining_downloadsOnlyMatchingCollections() {
    for (String name : List.of("jobs", "house-5/rooms", "house-6/rooms")) {
      team.database(ann).createCollection(name).insertOne(NEAR);
    }
    Invite invite = team.database(ann).members().invite(InviteTerms.of(Role.WRITE));
    Pleach pleach = network.device("phone").pleach();

    Database database = pleach.join(invite, "phone", List.of());
    database.setSyncedCollections(List.of("house-5/*", "jobs"));
    Collection jobs = database.awaitCollection("jobs", timeout);
    boolean hasArrived = database.awaitInitialSync("jobs", timeout);

    assertThat(hasArrived).isTrue();
    assertThat(jobs.find().toList()).containsExactly(NEAR);
    network.settle();
    assertThat(database.localCollections()).containsExactlyInAnyOrder("house-5/rooms", "jobs");
  }

  @Test
  void evictCollection_offline_deliversTheUnsentOrderFirst() {
    TestDevice phone = offlinePhoneWithUnsentOrder();
    Database database = team.database(phone);

    database.evictCollection("orders");

    assertThat(phone.pleach().pendingRemovals()).hasSize(1);
    connectAll();
    assertThat(phone.pleach().pendingRemovals()).isEmpty();
    assertThat(database.localCollections()).doesNotContain("orders");
    assertThat(orders(ann)).containsExactly(NEAR, FAR, UNSENT);
  }

  @Test
  void deleteDatabase_connectedToTheOwner_deletesOnlyTheLocalCopy() {
    TestDevice phone = offlinePhoneWithUnsentOrder();
    Pleach pleach = phone.pleach();
    Database database = team.database(phone);
    connectAll();

    boolean isDeleted = pleach.deleteDatabase(database.id(), UnsentChanges.KEEP);
    pleach.compact();

    assertThat(isDeleted).isTrue();
    assertThat(pleach.databases()).isEmpty();
    network.settle();
    assertThat(orders(ann)).containsExactly(NEAR, FAR, UNSENT);
  }

  @Test
  void unsubscribe_thenSyncAll_evictsAndThenDownloadsEverything() {
    TestDevice phone = subscriber();
    Subscriptions subscriptions = team.database(phone).subscriptions("orders");

    subscriptions.unsubscribe("my region"); // evicts its documents
    network.settle();
    assertThat(orders(phone)).isEmpty();

    subscriptions.syncAll(); // downloads the whole collection
    network.settle();
    assertThat(orders(phone)).containsExactly(NEAR, FAR);
  }

  @Test
  void declareComplete_completeCopyIsLost_endsTheInitialSync() {
    TestDevice phone = subscriber();
    ann.stop();
    Database database = team.database(phone);
    database.subscriptions("orders").syncAll();
    assertThat(database.awaitInitialSync("orders", timeout)).isFalse();

    database.declareComplete("orders");

    assertThat(database.collectionState("orders")).isEqualTo(CollectionState.HERE);
    assertThat(orders(phone)).containsExactly(NEAR);
  }

  @Test
  void setPeerFilter_beforeThePeerConnects_sendsOnlyMatchingDocuments() {
    TestDevice phone = network.device("phone");
    PeerId peerId = phone.peerId();
    Database database = team.database(ann);

    database.subscriptions("orders").setPeerFilter(peerId, Filter.eq("region", 1));

    phone.pleach().join(database.members().invite(InviteTerms.of(Role.WRITE)));
    connectAll();
    assertThat(orders(phone)).containsExactly(NEAR);
    assertThat(orders(ann)).containsExactly(NEAR, FAR);
  }

  @Test
  void syncThrough_disconnectedDevices_deliversTheUnsentOrder() {
    for (TestDevice device : List.of(offlinePhoneWithUnsentOrder(), ann)) {
      Pleach pleach = device.pleach();
      pleach.syncThrough("folder:/home/ann/Dropbox/notes");
      pleach.sync(timeout);
    }

    assertThat(orders(ann)).containsExactly(NEAR, FAR, UNSENT);
  }
}
