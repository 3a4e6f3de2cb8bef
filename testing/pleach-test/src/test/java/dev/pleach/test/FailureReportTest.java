package dev.pleach.test;

import static dev.pleach.test.ShopApp.SPADE;
import static dev.pleach.test.ShopApp.add;
import static dev.pleach.test.ShopApp.shop;
import static dev.pleach.test.ShopApp.stock;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Update;
import dev.pleach.simulator.CrashPoint;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Assume;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

/** Tests the messages with which a simulation reports failures. */
class FailureReportTest {
  private static void assertFails(String message, TestNetwork.Test test) {
    assertThatThrownBy(() -> TestNetwork.run(7, test))
        .isInstanceOf(ScenarioFailure.class)
        .hasMessageContaining(message);
  }

  @Test
  void assertConverged_namesTheField_theReasons_theSeedAndTheSteps() {
    assertFails(
        """
        the devices have not converged: collection 'stock', document "spade", field 'size.cm' \
        is 90 on ann and 80 on bob
          ann: cannot reach bob
          bob: cannot reach ann
        Seed: 7
        Steps:
           1. settle
           2. disconnect [bob] from the other devices""",
        network -> {
          TestDevice ann = network.device("ann");
          TestDevice bob = network.device("bob");
          stock(ann).insertOne(Document.of("_id", "spade", "size", Document.of("cm", 80)));
          shop(bob);
          network.settle();
          network.partition(bob);
          stock(ann).updateOne(SPADE, Update.set("size.cm", 90));
          network.assertConverged();
        });
  }

  @Test
  void assertConverged_subscribersDifferInADocumentThatTheFirstLacks_fails() {
    assertFails(
        "field 'count' is 2 on carol and 1 on dave",
        network -> {
          TestDevice ann = network.device("ann");
          Database database = ApiBridge.createDatabase(ann.pleach());
          database.createCollection("stock").insertOne(Document.of("_id", "spade", "count", 1));
          for (String name : List.of("bob", "carol", "dave")) {
            network
                .device(name)
                .pleach()
                .join(database.invite(), name, List.of())
                .subscriptions("stock")
                .subscribe("one", name.equals("bob") ? Filter.eq("_id", "rake") : SPADE);
          }
          network.settle();
          network.disconnectAll();
          TestDevice carol = network.device("carol");
          carol
              .pleach()
              .databases()
              .get(0)
              .collection("stock")
              .updateOne(SPADE, Update.inc("count", 1));
          network.assertConverged(network.device("bob"), carol, network.device("dave"));
        });
  }

  @Test
  void assertConverged_withAMissingCollection_fails() {
    assertFails(
        "the collection 'stock' is on ann but not on bob",
        network -> {
          network.disconnectAll();
          add(network.device("ann"), 1);
          shop(network.device("bob"));
          network.assertConverged();
        });
  }

  @Test
  void assertConverged_withoutASharedDatabase_fails() {
    assertFails(
        "ann has no database in common with another device",
        network -> {
          network.device("ann").pleach().publicDatabase("shop");
          network.device("bob").pleach().publicDatabase("shop");
          network.assertConverged();
        });
  }

  @Test
  void assertConverged_withADroppedCollection_passes() {
    TestNetwork.run(
        7,
        network -> {
          add(network.device("ann"), 1);
          shop(network.device("bob"));
          network.settle();
          shop(network.device("bob")).evictCollection("stock");
          add(network.device("ann"), 1);
          network.assertConverged();
        });
  }

  @Test
  void assertConverged_withAnIncompleteTransaction_namesTheWait() {
    assertFails(
        "' wait for the rest of a transaction",
        network -> {
          TestDevice ann = network.device("ann");
          TestDevice bob = network.device("bob");
          add(ann, 1);
          shop(ann).createCollection("orders");
          shop(bob);
          network.settle();
          network.disconnectAll();
          byte[] scan = new byte[200_000]; // The order takes several frames.
          new Random(1).nextBytes(scan);
          shop(ann)
              .runInTransaction(
                  tx -> {
                    tx.collection("stock").updateOne(SPADE, Update.inc("count", -1));
                    tx.collection("orders").insertOne(Document.of("scan", scan));
                  });
          for (int frames = 1; frames < 30; frames++) {
            DeviceSnapshot before = bob.snapshot();
            network.meet(ann, bob, frames);
            if (String.join("", bob.waitingFor()).contains("transaction")) {
              network.assertConverged();
            }
            bob.restore(before);
          }
        });
  }

  @Test
  void assertionInAListener_failsTheTest() {
    assertFails(
        "a background task of ann threw java.lang.AssertionError: wrong",
        network -> {
          stock(network.device("ann"))
              .watch(
                  event -> {
                    throw new AssertionError("wrong");
                  });
          add(network.device("ann"), 1);
        });
  }

  @Test
  @Tag("long")
  void settle_withAnApplicationThatNeverStops_fails() {
    assertFails(
        "the network does not settle: ann still writes after one virtual day",
        network -> {
          TestDevice ann = network.device("ann");
          stock(ann)
              .watch(
                  event -> {
                    var _ = stock(ann).awaitPeers("spade", 1, Duration.ofMinutes(10));
                    add(ann, 1);
                  });
          add(ann, 1);
          network.settle();
        });
  }

  @Test
  void assertConverged_withOneDeviceOutsideTheDatabase_namesTheDevice() {
    assertFails(
        "Ann has no database in common",
        network -> {
          add(network.device("ann"), 1);
          shop(network.device("bob"));
          network.partition(network.device("Ann"));
          network.assertConverged();
        });
  }

  @Test
  void assertConverged_withAUsedInvite_namesTheReason() {
    assertFails(
        "cat: is not a member of a private database: another device has used this invite",
        network -> {
          Database annDatabase =
              ApiBridge.createPrivateDatabase(network.device("ann").pleach(), "ann");
          annDatabase.createCollection("jobs");
          Invite invite = annDatabase.members().invite(InviteTerms.of(Role.WRITE));
          network.device("bob").pleach().join(invite);
          network.settle();
          network.device("cat").pleach().join(invite);
          network.assertConverged();
        });
  }

  @Test
  void run_failedAssumption_abortsInsteadOfFailing() {
    assertThatThrownBy(() -> TestNetwork.run(7, network -> Assume.that(false)))
        .isInstanceOf(TestAbortedException.class);
  }

  @Test
  void perform_withACollectionFromBeforeARestart_fails() {
    assertFails(
        "get its Pleach, databases and collections again",
        network -> {
          Collection stale = stock(network.device("ann"));
          network.perform(
              List.of(
                  Step.of("ann crashes", on -> on.device("ann").crash()),
                  Step.of("ann writes", on -> stale.insertOne(Document.EMPTY))));
        });
  }

  @Test
  void perform_logsAnInjectedCrash_andContinues() {
    Step sell = Step.of("ann sells", network -> add(network.device("ann"), -1));
    Step crash =
        Step.of("power fails", on -> on.device("ann").crashAtWrite(1, CrashPoint.BEFORE_COMMIT));
    Step broken = Step.of("ann divides", network -> Math.floorDiv(1, 0));

    assertFails(
        """
        Steps:
           1. power fails
           2. ann sells
              (ann crashed)
              (the step was not completed: the device crashed)
           3. ann starts
           4. ann sells
           5. ann divides""",
        network -> {
          add(network.device("ann"), 1);
          network.perform(List.of(crash, sell, sell, broken));
        });
  }
}
