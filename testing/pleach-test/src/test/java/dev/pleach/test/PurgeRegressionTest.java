package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests combinations of purges that the model-based tester reaches only rarely. */
@Tag("long")
@Tag("extended")
class PurgeRegressionTest {
  private static final Filter NOTE = Filter.eq("_id", "note");

  private static Collection notes(TestDevice device) {
    return device.pleach().databases().get(0).collection("notes");
  }

  private static void purgeAfter(TestDevice device, Update update) {
    notes(device).updateOne(NOTE, update);
    notes(device).purgeHistory(Filter.all());
  }

  @Test
  void secondPurge_ofDocumentThatLacksValue_keepsTheProblem() {
    TestNetwork.run(
        1,
        network -> {
          TestDevice ann = network.device("ann");
          TestDevice bob = network.device("bob");
          Database database = ApiBridge.createDatabase(ann.pleach());
          database
              .createCollection("notes")
              .insertOne(Document.of("_id", "note", "text", "old", "rank", 0));
          bob.pleach().join(database.invite(), "bob", List.of("*"));
          network.settle();
          network.disconnectAll();
          purgeAfter(ann, Update.set("text", "new"));
          notes(bob).updateOne(NOTE, Update.editText("text", 0, 0, "very "));
          network.meet(ann, bob);

          purgeAfter(ann, Update.set("rank", 1));
          network.meet(ann, bob);

          assertThat(ann.waitingFor()).contains("1 document(s) lack a purged value");
          assertThat(bob.waitingFor()).contains("1 document(s) lack a purged value");
        });
  }

  @Test
  void missingValue_withCrashBeforeTheDelayedCheck_isReportedUntilOverwritten() {
    TestNetwork.run(
        1,
        network -> {
          TestDevice ann = network.device("ann");
          TestDevice bob = network.device("bob");
          Database database = ApiBridge.createDatabase(ann.pleach());
          database.createCollection("notes").insertOne(Document.of("_id", "note", "text", "old"));
          bob.pleach().join(database.invite(), "bob", List.of("*"));
          network.settle();
          network.disconnectAll();
          purgeAfter(ann, Update.set("text", "new"));
          notes(bob).updateOne(NOTE, Update.editText("text", 0, 0, "very "));
          network.meet(ann, bob);

          ann.crash();
          ann.restart();
          assertThat(ann.waitingFor()).contains("1 document(s) lack a purged value");

          notes(ann).updateOne(NOTE, Update.set("text", "newer"));
          ann.crash();
          ann.restart();
          assertThat(ann.waitingFor()).doesNotContain("1 document(s) lack a purged value");
        });
  }

  @Test
  void purgedDocument_syncedThroughFolder_reachesNewDevice() {
    TestNetwork.run(
        1,
        network -> {
          TestDevice ann = network.device("ann");
          TestDevice bob = network.device("bob");
          network.disconnectAll();
          Database database = ApiBridge.createDatabase(ann.pleach());
          database.createCollection("notes").insertOne(Document.of("_id", "note", "text", "old"));
          ann.pleach().syncThrough("folder:shared");
          network.settle();
          purgeAfter(ann, Update.set("text", "new"));
          network.settle();

          bob.pleach().join(database.invite(), "bob", List.of("*"));
          bob.pleach().syncThrough("folder:shared");
          network.settle();

          assertThat(notes(bob).findById("note"))
              .contains(Document.of("_id", "note", "text", "new"));
        });
  }

  @Test
  void purge_ofDocumentInTransaction_reachesFullHost() {
    TestNetwork.run(
        1,
        network -> {
          TestDevice ann = network.device("ann");
          HostTerms terms =
              new HostTerms(
                  (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), 4_000, 1);
          TestDevice host = network.device("host").onStart(pleach -> pleach.hostFor(terms));
          Database database = ApiBridge.createDatabase(ann.pleach());
          database
              .createCollection("notes")
              .insertOne(Document.of("_id", "note", "pin", "first pin"));
          database.hostAt(host.address().text(), "ann");
          network.settle();
          assertThat(host.diskContains("first pin")).isTrue();

          network.disconnectAll();
          database.runInTransaction(
              tx -> {
                tx.collection("notes").updateOne(NOTE, Update.set("pin", "second pin"));
                tx.collection("notes")
                    .insertOne(Document.of("_id", "large", "text", "x".repeat(5_000)));
              });
          notes(ann).purgeHistory(Filter.all());
          network.heal();
          network.settle();

          assertThat(host.diskContains("first pin")).isFalse();
        });
  }

  @Test
  void secondPurge_ofTheSameCommit_reachesFullHost() {
    TestNetwork.run(
        1,
        network -> {
          TestDevice ann = network.device("ann");
          HostTerms terms =
              new HostTerms(
                  (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), 4_000, 1);
          TestDevice host = network.device("host").onStart(pleach -> pleach.hostFor(terms));
          Database database = ApiBridge.createDatabase(ann.pleach());
          database
              .createCollection("notes")
              .insertOne(Document.of("_id", "note", "pin", "first pin", "rank", 0));
          database.hostAt(host.address().text(), "ann");
          purgeAfter(ann, Update.set("rank", 1));
          network.settle();

          network.disconnectAll();
          purgeAfter(ann, Update.set("pin", "x".repeat(5_000)));
          network.heal();
          network.settle();

          assertThat(host.waitingFor()).isEmpty();
          assertThat(notes(host).findById("note")).isEqualTo(notes(ann).findById("note"));
        });
  }

  @Test
  void awaitPeers_forPurgedCommit_isConfirmed() {
    TestNetwork.run(
        1,
        network -> {
          TestDevice ann = network.device("ann");
          Database database = ApiBridge.createDatabase(ann.pleach());
          database.createCollection("notes").insertOne(Document.of("_id", "note", "text", "old"));
          network.device("bob").pleach().join(database.invite(), "bob", List.of("*"));
          Replica replica = ann.pleach().replica();
          List<Cid> insert = network.await(replica.heads(notes(ann).documentId("note"))).heads();
          purgeAfter(ann, Update.set("text", "new"));

          assertThat(network.await(replica.awaitPeers(insert, 1, Duration.ofMinutes(1)))).isTrue();
        });
  }

  @Test
  void purge_supersededByRevokedPurge_staysInEffect() {
    TestNetwork.run(
        1,
        network -> {
          TestDevice ann = network.device("ann");
          TestDevice bob = network.device("bob");
          TestDevice cat = network.device("cat");
          TestDevice dan = network.device("dan");
          Database database = ApiBridge.createPrivateDatabase(ann.pleach(), "ann");
          database
              .createCollection("notes")
              .insertOne(Document.of("_id", "note", "pin", "first", "rank", 0));
          for (TestDevice device : List.of(bob, cat, dan)) {
            InviteTerms terms = InviteTerms.of(Role.ADMIN).withName(device.name());
            device.pleach().join(database.members().invite(terms), device.name(), List.of("*"));
          }
          network.settle();
          network.disconnectAll();
          purgeAfter(cat, Update.set("pin", "second"));
          network.meet(cat, bob);
          purgeAfter(bob, Update.set("rank", 1));
          network.meet(cat, bob);

          database.members().revoke("bob");
          network.heal();
          network.settle();

          for (TestDevice device : List.of(ann, cat, dan)) {
            List<Block> history =
                network.await(device.pleach().replica().history(notes(device).documentId("note")));
            assertThat(history.get(0).isStub())
                .as("the first commit on %s is a stub", device)
                .isTrue();
          }
        });
  }
}
