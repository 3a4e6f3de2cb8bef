package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.PendingRemoval;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UnsentChanges;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that evicting and leaving keep the changes that exist only on one device. */
@Tag("long")
class UnsentChangesTest {
  private static Document visit(String id) {
    return Document.of("_id", id, "note", "visit of " + id);
  }

  @Test
  void evictCollection_offline_keepsTheChangesUntilAPeerHasThem() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      team.collection(bob, "bank").insertOne(visit("bob"));

      assertThat(team.database(bob).evictCollection("bank", UnsentChanges.KEEP)).isFalse();
      bob.restart();

      assertThat(team.database(bob).localCollections()).containsExactly("till");
      assertThat(bob.pleach().pendingRemovals())
          .containsExactly(new PendingRemoval(team.id, Optional.of("bank")));
      team.network.meet(team.ann, bob);
      assertThat(team.collection(team.ann, "bank").findById("bob")).isPresent();
      assertThat(bob.pleach().pendingRemovals()).isEmpty();
      assertThat(bob.diskContains("visit of bob")).isFalse();
    }
  }

  @Test
  void evictCollection_offlineAfterEverythingWasSent_waitsForAnAcceptance() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      team.collection(bob, "bank").insertOne(visit("bob"));
      team.network.meet(team.ann, bob);
      bob.restart();

      assertThat(team.database(bob).evictCollection("bank", UnsentChanges.KEEP)).isFalse();
      assertThat(bob.diskContains("visit of bob")).isTrue();
      team.network.meet(team.ann, bob);
      assertThat(bob.diskContains("visit of bob")).isFalse();
    }
  }

  @Test
  void evictCollection_onTwoDevicesThatMeet_bothKeepTheChanges() {
    try (Team team = new Team(false)) {
      List<TestDevice> phones = List.of(team.join("bob"), team.join("cat"));
      for (TestDevice phone : phones) {
        team.collection(phone, "bank").insertOne(visit(phone.name()));
        team.database(phone).evictCollection("bank");
      }

      team.network.meet(phones.get(0), phones.get(1));
      team.network.meet(team.ann, phones.get(0));

      assertThat(team.collection(team.ann, "bank").countDocuments()).isEqualTo(3);
    }
  }

  @Test
  void evictCollection_onTheOnlyPeerThatGotTheChanges_keepsThem() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      TestDevice cat = team.join("cat");
      team.collection(bob, "bank").insertOne(visit("bob"));
      team.database(bob).evictCollection("bank");
      team.network.meet(bob, cat);
      assertThat(bob.pleach().pendingRemovals()).isEmpty();

      assertThat(team.database(cat).evictCollection("bank", UnsentChanges.KEEP)).isFalse();
      team.network.meet(team.ann, cat);

      assertThat(team.collection(team.ann, "bank").findById("bob")).isPresent();
    }
  }

  @Test
  void evictCollection_withASyncFolder_deletesAfterTheUpload() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      team.collection(bob, "bank").insertOne(visit("bob"));
      team.database(bob).evictCollection("bank");

      bob.pleach().syncThrough("folder:shared");
      team.ann.pleach().syncThrough("folder:shared");
      team.network.settle();

      assertThat(bob.pleach().pendingRemovals()).isEmpty();
      assertThat(team.collection(team.ann, "bank").findById("bob")).isPresent();
    }
  }

  @Test
  void pendingEviction_endsByDiscardingOrByCreatingTheCollection() {
    try (Team team = new Team(false)) {
      Database database = team.database(team.ann);
      List.of("till", "bank").forEach(database::evictCollection);

      assertThat(database.evictCollection("till", UnsentChanges.DISCARD)).isTrue();

      assertThat(database.createCollection("till").countDocuments()).isZero();
      assertThat(database.createCollection("bank").countDocuments()).isOne();
      assertThat(database.collectionState("till")).isEqualTo(CollectionState.ARRIVING);
      assertThat(database.collectionState("bank")).isEqualTo(CollectionState.HERE);
      assertThat(team.ann.pleach().pendingRemovals()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leaveDatabase_offline_sendsTheChangesAfterARestart(boolean isPrivate) {
    try (Team team = new Team(isPrivate)) {
      TestDevice bob = team.join("bob");
      team.database(bob).createCollection("visits").insertOne(visit("bob"));

      assertThat(bob.pleach().leaveDatabase(team.id, UnsentChanges.KEEP)).isFalse();
      bob.restart();
      team.network.meet(team.ann, bob);

      assertThat(team.collection(team.ann, "visits").findById("bob")).isPresent();
      assertThat(bob.pleach().pendingRemovals()).isEmpty();
      assertThat(team.network.await(bob.pleach().replica().scopes())).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void leaveDatabase_repeatedWithDiscard_stopsSyncing(boolean isPrivate) {
    try (Team team = new Team(isPrivate)) {
      Pleach pleach = team.ann.pleach();
      pleach.leaveDatabase(team.id);

      assertThat(pleach.leaveDatabase(team.id, UnsentChanges.DISCARD)).isTrue();
      assertThat(team.network.await(pleach.replica().scopes())).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void evict_attachmentExistsOnlyHere_handsItOverUnlessDiscarding(UnsentChanges unsent)
      throws IOException {
    try (Team shop = new Team(false)) {
      TestDevice peer = shop.join("peer");
      Attachment photo =
          shop.ann
              .pleach()
              .attachments()
              .put(new ByteArrayInputStream(new byte[100_000]), "image/png");
      shop.collection(shop.ann, "till").insertOne(Document.of("_id", "receipt", "photo", photo));
      shop.network.heal();
      shop.network.settle();

      assertThat(shop.database(shop.ann).evictCollection("till", unsent)).isTrue();
      shop.ann.restart();
      shop.ann.pleach().compact();

      assertThat(shop.ann.pleach().usage().attachments()).isZero();
      assertThat(peer.pleach().attachments().isLocal(photo))
          .isEqualTo(unsent == UnsentChanges.KEEP);
    }
  }
}
