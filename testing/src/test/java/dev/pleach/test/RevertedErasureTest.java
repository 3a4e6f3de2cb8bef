package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.UnsentChanges;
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
  void revoke_afterAGrant_onADeviceWithoutTheCollection_keepsTheWrites() {
    team.database(team.ann).members().grant("cat", Role.ADMIN, List.of());
    team.collection(cat, "bank").insertOne(Document.of("_id", "y"));
    team.network.meet(bob, cat);
    team.database(team.ann).evictCollection("bank", UnsentChanges.DISCARD);

    team.database(team.ann).members().revoke("cat");
    team.network.meet(team.ann, bob);

    assertThat(team.collection(bob, "bank").findById("y")).isPresent();
  }
}
