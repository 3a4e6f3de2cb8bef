package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.member.MemberState;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.MembersHandle;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the removal of a member does not cost other members their edits. */
class RevertedErasureTest {
  private final Team team = new Team(true);
  private final TestDevice bob = team.join("bob", Role.ADMIN, "*");
  private final TestDevice cat = team.join("cat");

  @AfterEach
  void close() {
    team.close();
  }

  private void removeBob() {
    team.database(team.ann).members().revoke("bob");
    team.network.meet(team.ann, cat);
  }

  @Test
  void eraseCollection_ofRemovedAdmin_keepsOldAndNewDocuments() {
    team.database(bob).eraseCollection("till");
    team.network.meet(bob, cat);
    team.database(cat).createCollection("till").insertOne(Document.of("_id", "new"));

    removeBob();
    cat.restart();
    team.network.meet(team.ann, cat);

    assertThat(team.collection(team.ann, "till").countDocuments()).isEqualTo(2);
    assertThat(team.collection(team.ann, "till").history("new")).hasSize(1);
    team.network.assertConverged(team.ann, cat);
  }

  @Test
  void eraseById_ofRemovedAdmin_mergesTheNewDocumentIntoTheOldOne() {
    team.collection(bob, "till").eraseById("x");
    team.network.meet(bob, cat);
    team.collection(cat, "till").insertOne(Document.of("_id", "x", "owner", "cat"));

    removeBob();

    assertThat(team.collection(team.ann, "till").findById("x"))
        .contains(Document.of("_id", "x", "sum", 100, "owner", "cat"));
    team.network.assertConverged(team.ann, cat);
  }

  @Test
  void eraseById_twiceByARemovedAdmin_keepsTheLaterInsert() {
    team.collection(bob, "till").eraseById("x");
    team.collection(bob, "till").insertOne(Document.of("_id", "x"));
    team.collection(bob, "till").eraseById("x");
    team.network.meet(bob, cat);
    team.collection(cat, "till").insertOne(Document.of("_id", "x", "owner", "cat"));

    removeBob();

    assertThat(team.collection(team.ann, "till").findById("x"))
        .contains(Document.of("_id", "x", "sum", 100, "owner", "cat"));
    team.network.assertConverged(team.ann, cat);
  }

  @Test
  void revoke_afterAGrant_onADeviceWithoutTheCollection_keepsTheWrites() {
    team.database(team.ann).members().grant("cat", Role.ADMIN, List.of());
    team.collection(cat, "bank").insertOne(Document.of("_id", "y"));
    team.network.meet(bob, cat);
    team.database(team.ann).evictCollection("bank", UnsentChanges.DISCARD);

    team.database(team.ann).members().revoke("cat");
    team.network.meet(team.ann, bob);

    assertThat(team.collection(bob, "bank").findById("y")).isPresent();
  }

  @Test
  void eraseById_afterARevertedErasure_erasesTheHiddenDocumentToo() {
    team.collection(bob, "till").eraseById("x");
    team.network.meet(bob, cat);
    team.collection(cat, "till").insertOne(Document.of("_id", "x", "owner", "cat"));
    removeBob();

    team.collection(team.ann, "till").eraseById("x");
    team.network.meet(team.ann, cat);

    assertThat(team.collection(team.ann, "till").findById("x")).isEmpty();
    assertThat(team.collection(cat, "till").findById("x")).isEmpty();
  }

  @Test
  void eraseCollection_afterARevertedErasure_erasesTheHiddenCollectionToo() {
    team.database(bob).eraseCollection("till");
    team.network.meet(bob, cat);
    team.database(cat).createCollection("till").insertOne(Document.of("_id", "new"));
    DocumentId hidden = team.collection(cat, "till").documentId("new");
    removeBob();

    team.database(team.ann).eraseCollection("till");
    team.network.meet(team.ann, cat);

    assertThat(team.database(team.ann).collectionNames()).containsExactly("bank");
    assertThat(team.network.await(cat.pleach().replica().heads(hidden)).isEmpty()).isTrue();
  }

  @Test
  void revoke_afterADemotion_doesNotReviveRevokedWrites() {
    team.database(team.ann).members().grant("cat", Role.READ, List.of());
    team.collection(cat, "bank").insertOne(Document.of("_id", "late"));
    team.network.meet(team.ann, cat);

    team.database(team.ann).members().revoke("cat");

    assertThat(team.collection(team.ann, "bank").findById("late")).isEmpty();
  }

  @Test
  void revoke_repeatedOnADeviceWithTheCollection_limitsTheWritesThere() {
    team.database(team.ann).evictCollection("bank", UnsentChanges.DISCARD);
    team.database(team.ann).members().revoke("cat");
    assertThat(team.database(team.ann).members().unprotectedCollections()).containsExactly("bank");

    team.network.meet(team.ann, bob);

    team.database(bob).members().revoke("cat");

    assertThat(team.database(bob).members().unprotectedCollections()).isEmpty();
    MemberState members =
        team.network.await(
            bob.pleach().replica().members(team.id).thenCompose(MembersHandle::state));
    AuthorId author = cat.pleach().replica().authorId();
    assertThat(members.counting(author, team.database(bob).scope("bank").scopeId()).isAll())
        .isFalse();
  }

  @Test
  void revoke_whileACollectionIsArriving_keepsTheEarlierWrites() {
    team.collection(cat, "bank").insertOne(Document.of("_id", "y"));
    team.network.meet(bob, cat);
    team.database(team.ann).evictCollection("bank", UnsentChanges.DISCARD);
    team.database(team.ann).createCollection("bank");

    team.database(team.ann).members().revoke("cat");

    assertThat(team.database(team.ann).members().unprotectedCollections()).containsExactly("bank");
    team.network.meet(team.ann, bob);
    assertThat(team.collection(bob, "bank").findById("y")).isPresent();
  }

  @Test
  void revoke_afterAnEarlierDemotion_onADeviceWithoutTheCollection_keepsTheLaterWrites() {
    Members members = team.database(team.ann).members();
    members.grant("cat", Role.READ, List.of());
    members.grant("cat", Role.WRITE, List.of());
    team.network.heal();
    team.network.settle();
    team.collection(cat, "bank").insertOne(Document.of("_id", "later"));
    team.network.settle();
    team.database(team.ann).evictCollection("bank", UnsentChanges.DISCARD);

    members.revoke("cat");
    team.network.settle();

    assertThat(team.collection(bob, "bank").findById("later")).isPresent();
  }
}
