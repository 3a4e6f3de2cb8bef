package dev.pleach.test;

import static dev.pleach.test.ShopApp.SPADE;
import static dev.pleach.test.ShopApp.add;
import static dev.pleach.test.ShopApp.count;
import static dev.pleach.test.ShopApp.shop;
import static dev.pleach.test.ShopApp.stock;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateResult;
import dev.pleach.docdb.WatchStart;
import dev.pleach.replica.Problem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that ordinary blocking application code runs on one thread in virtual time. */
class ApplicationCodeTest {
  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice ann = network.device("ann");
  private final TestDevice bob = network.device("bob");

  @AfterEach
  void close() {
    network.close();
  }

  @Test
  void transactionAndUndo_takeNoTime_andReachThePeer() {
    add(ann, 10);
    shop(bob);
    UndoManager undo = shop(ann).undoManager();
    shop(ann)
        .runInTransaction(tx -> tx.collection("stock").updateOne(SPADE, Update.inc("count", -3)));
    assertThat(count(ann)).isEqualTo(7);
    assertThat(undo.undo()).isTrue();
    assertThat(network.elapsed()).isZero();

    network.assertConverged();
    assertThat(count(bob)).isEqualTo(10);
  }

  @Test
  void listeners_runOnTheTestThread_andMayBlock() {
    List<Thread> threads = new ArrayList<>();
    shop(bob).createCollection("replies");
    stock(bob)
        .watch(
            Filter.all(),
            WatchStart.EXISTING,
            event -> {
              threads.add(Thread.currentThread());
              var reply =
                  shop(bob)
                      .runInTransaction(
                          tx -> tx.collection("replies").insertOne(Document.of("_id", 1)));
              assertThat(shop(bob).awaitPeers(reply, 1, Duration.ofSeconds(5))).isTrue();
            });
    add(ann, 1);

    network.assertConverged();

    assertThat(threads).containsExactly(Thread.currentThread());
    assertThat(shop(ann).collection("replies").countDocuments()).isEqualTo(1);
  }

  @Test
  void listenerThatCommits_doesNotRunInsideAnotherTransaction() {
    List<Long> counts = new ArrayList<>();
    stock(ann).watch(event -> shop(ann).runInTransaction(tx -> counts.add(count(ann))));
    add(ann, 1);
    shop(ann)
        .runInTransaction(tx -> tx.collection("stock").updateOne(SPADE, Update.inc("count", 1)));

    network.settle();

    assertThat(counts).containsExactly(2L, 2L);
  }

  @Test
  void liveQuery_followsThePeer() {
    List<List<Document>> results = new ArrayList<>();
    stock(bob).find(Filter.gt("count", 1)).watch((documents, changes) -> results.add(documents));
    add(ann, 2);

    network.settle();

    assertThat(results).last().isEqualTo(List.of(Document.of("_id", "spade", "count", 2)));
  }

  @Test
  void watchAndLiveQuery_documentIsTooLargeForItsRow_returnTheDocument() {
    Document large = Document.of("_id", "scan", "bytes", new byte[200_000]);
    stock(ann).insertOne(large);
    List<Document> seen = new ArrayList<>();

    stock(ann)
        .watch(Filter.all(), WatchStart.EXISTING, event -> seen.add(event.after().orElseThrow()));
    stock(ann).find().watch((documents, changes) -> seen.addAll(documents));
    network.pass(Duration.ZERO);

    assertThat(seen).containsExactly(large, large);
  }

  @Test
  void awaitPeers_timesOutInVirtualTime_andSucceedsAfterHealing() {
    shop(bob);
    network.disconnectAll();
    UpdateResult write = add(ann, 1);

    assertThat(shop(ann).awaitPeers(write, 1, Duration.ofHours(1))).isFalse();
    assertThat(network.elapsed()).isEqualTo(Duration.ofHours(1));
    network.heal();
    assertThat(shop(ann).awaitPeers(write, 1, Duration.ofSeconds(5))).isTrue();
    assertThat(count(bob)).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void blockingCall_thatNeverReturns_failsAfterAVirtualDay() {
    UpdateResult write = add(ann, 1);

    assertThatThrownBy(() -> shop(ann).awaitPeers(write, 5, Duration.ofDays(100_000)))
        .hasMessageContaining("a blocking call on ann has not returned after one virtual day");
    assertThatThrownBy(() -> network.await(new CompletableFuture<>()))
        .hasMessageContaining("has not completed after one virtual day");
  }

  @Test
  void members_joinByInvite_andARemovedMemberIsNotCompared() {
    Database annDatabase = ApiBridge.createPrivateDatabase(ann.pleach(), "ann");
    annDatabase.createCollection("jobs").insertOne(Document.of("_id", 1));
    network.disconnectAll();
    Database bobDatabase =
        bob.pleach().join(annDatabase.members().invite(InviteTerms.of(Role.WRITE).withName("bob")));

    assertThatThrownBy(() -> bobDatabase.awaitCollection("jobs", Duration.ofHours(1)))
        .isInstanceOf(UnknownCollectionException.class);
    assertThatThrownBy(network::assertConverged).hasMessageContaining("'jobs' is on ann but not");
    network.heal();
    bobDatabase.awaitCollection("jobs", Duration.ofSeconds(30)).insertOne(Document.of("_id", 2));
    network.assertConverged();
    annDatabase.members().revoke("bob");
    annDatabase.collection("jobs").insertOne(Document.of("_id", 3));
    network.assertConverged();
    assertThat(bobDatabase.collection("jobs").countDocuments()).isEqualTo(2);
  }

  @Test
  void attachments_areReadOnDemand_orFetchedInTheBackground() throws IOException {
    TestDevice archive = network.device("archive", options -> options.keepsAttachments(true));
    byte[] photo = new byte[600_000];
    new Random(1).nextBytes(photo);
    Attachment stored =
        ann.pleach().attachments().put(new ByteArrayInputStream(photo), "image/png");
    stock(ann).insertOne(Document.of("photo", stored));
    shop(bob);
    shop(archive);

    network.settle();

    assertThat(archive.pleach().attachments().isLocal(stored)).isTrue();
    assertThat(bob.pleach().attachments().isLocal(stored)).isFalse();
    try (InputStream in = bob.pleach().attachments().open(stored)) {
      assertThat(in.readAllBytes()).isEqualTo(photo);
    }
  }

  @Test
  void syncFolder_devicesNeverRunTogether_transfersEdits() {
    network.disconnectAll();
    ann.onStart(pleach -> pleach.syncThrough("folder:/home/ann/Dropbox"));
    add(ann, 3);
    ann.stop();
    bob.onStart(pleach -> pleach.syncThrough("folder:/home/ann/Dropbox"));
    shop(bob);

    network.settle();

    assertThat(count(bob)).isEqualTo(3);
  }

  @Test
  void topicMessages_reachOnlyConnectedDevices() {
    List<Integer> lengths = new ArrayList<>();
    shop(bob).topic("chat").subscribe((from, message) -> lengths.add(message.length));
    shop(ann);
    network.settle();

    shop(ann).topic("chat").publish("hello");
    network.settle();
    network.partition(bob);
    shop(ann).topic("chat").publish("lost");
    network.settle();

    assertThat(lengths).containsExactly(5);
  }

  @Test
  void admissionCheckAndProblemListener_runInVirtualTime() {
    TestDevice guard =
        network.device(
            "guard", options -> options.admits(peer -> CompletableFuture.completedFuture(false)));
    List<Problem.Kind> problems = new ArrayList<>();
    guard.pleach().watchProblems(problem -> problems.add(problem.kind()));
    add(ann, 1);
    assertThat(count(guard)).isZero();
    network.settle();
    assertThat(count(guard)).isZero();

    guard.fillDisk();
    assertThatThrownBy(() -> add(guard, 1)).hasMessageContaining("disk is full");
    network.settle();

    assertThat(problems).contains(Problem.Kind.STORE_FAILED);
  }
}
