package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Member;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Update;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples in the class comments of the entry classes. */
@Tag("long")
class JavadocExamplesTest {
  @TempDir private Path folder;
  private final List<String> shown = new ArrayList<>();

  private void showToUser(String link) {
    shown.add(link);
  }

  @Test
  void pleachExample_twoRuns_showsOneLinkAndKeepsBothDocuments() {
    for (int run = 0; run < 2; run++) {
      // Example: node
      try (Pleach pleach = Pleach.open(folder)) {
        DatabaseOptions options =
            DatabaseOptions.defaults().withMemberName("Alice").withRecoveryLink(this::showToUser);
        Database garden = pleach.privateDatabase("garden", options);
        garden.createCollection("todos").insertOne(Document.of("title", "water the hedge"));
      }
      // Example ends
    }
    try (Pleach pleach = Pleach.open(folder)) {
      assertThat(pleach.findDatabase("garden").orElseThrow().collection("todos").countDocuments())
          .isEqualTo(2);
      assertThat(shown).hasSize(1);
    }
  }

  @Test
  void databaseExample_withoutPeers_commitsBothWritesAndIsNotSaved() {
    try (Pleach pleach = Pleach.open(folder)) {
      Database database = pleach.privateDatabase("shop");
      // Example: database
      Collection stock = database.createCollection("stock");
      database.createCollection("orders");
      stock.insertOne(Document.of("_id", "spade", "count", 5));
      database.runInTransaction(
          tx -> {
            tx.collection("stock").updateOne(Filter.eq("_id", "spade"), Update.inc("count", -1));
            tx.collection("orders").insertOne(Document.of("item", "spade"));
          });
      boolean isSaved = database.syncState().isSaved(); // False until a peer has the writes.
      // Example ends
      assertThat(stock.find().toList()).containsExactly(Document.of("_id", "spade", "count", 4));
      assertThat(database.collection("orders").countDocuments()).isOne();
      assertThat(isSaved).isFalse();
    }
  }

  @Test
  void collectionExample_query_findsTheUpdatedDocument() {
    try (Pleach pleach = Pleach.open(folder)) {
      Database database = pleach.privateDatabase("garden");
      // Example: collection
      Collection todos = database.createCollection("todos");
      todos.insertOne(Document.of("_id", "hedge", "hours", 3));
      todos.insertOne(Document.of("_id", "lawn", "hours", 1));
      todos.updateOne(Filter.eq("_id", "lawn"), Update.inc("hours", 1));
      List<Document> quick = todos.find(Filter.lt("hours", 3)).toList(); // Finds the lawn.
      // Example ends
      assertThat(quick).containsExactly(Document.of("_id", "lawn", "hours", 2));
    }
  }

  @Test
  void membersExample_invitedWriter_becomesAReader() {
    try (Pleach alice = Pleach.open(folder.resolve("alice"));
        Pleach bob = Pleach.open(folder.resolve("bob"))) {
      Database garden = alice.privateDatabase("garden");
      garden.createCollection("todos");
      // Example: members
      Members members = garden.members();
      String link = members.invite(InviteTerms.of(Role.WRITE).withName("Bob")).link();

      // Bob's device joins with the link.
      bob.join(link).awaitCollection("todos", Duration.ofMinutes(1));

      // Bob may only read from now on.
      members.grant("Bob", Role.READ, List.of());
      // Example ends
      assertThat(members.list())
          .extracting(Member::role)
          .containsExactlyInAnyOrder(Optional.of(Role.OWNER), Optional.of(Role.READ));
    }
  }
}
