package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests for which collections the received part of a transaction waits. */
@Tag("long")
class TransactionCollectionsTest {
  /** Moves 1 from the till into a collection, which is created if necessary. */
  private static void moveInto(Team team, String collection) {
    Database database = team.database(team.ann);
    database.createCollection(collection);
    database.runInTransaction(
        tx -> {
          tx.collection("till").updateOne(Filter.eq("_id", "x"), Update.inc("sum", -1));
          tx.collection(collection).insertOne(Document.of("sum", 1));
        });
  }

  private static long total(Team team, TestDevice device) {
    return team.database(device).localCollections().stream()
        .flatMap(name -> team.collection(device, name).find().toList().stream())
        .mapToLong(account -> account.int64("sum").orElseThrow())
        .sum();
  }

  private static void awaitTill(Team team, TestDevice device, long sum) {
    for (int steps = 0; team.sum(device, "till") != sum; steps++) {
      assertThat(steps).isLessThan(20_000);
      team.network.pass(Duration.ofMillis(5));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void newCollection_withInterruptionsAndRestarts_isAwaited(boolean isPrivate) {
    try (Team team = new Team(isPrivate)) {
      TestDevice bob = team.join("bob");
      for (int month = 1; month <= 4; month++) {
        moveInto(team, "month" + month);
        for (int frames = 4; team.sum(bob, "till") != 100 - month; frames += 2) {
          assertThat(frames).isLessThan(200);
          team.network.meet(team.ann, bob, frames);
          bob.restart();
          team.network.pass(Duration.ofMinutes(1));
          assertThat(total(team, bob)).isEqualTo(100);
        }
      }
    }
  }

  @Test
  void senderWithOneCollection_whileTheAuthorIsConnected_revealsNoPart() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      TestDevice phone = team.join("phone", Role.WRITE, "till");
      team.connect();
      team.network.await(bob.pleach().replica().connect(phone.address()));
      team.network.settle();
      team.network.setFrameLoss(0.3);
      team.network.setFrameDelay(Duration.ofMillis(1), Duration.ofMillis(400));
      for (int i = 1; i <= 20; i++) {
        moveInto(team, "bank");
        awaitTill(team, bob, 100 - i);
        assertThat(total(team, bob)).isEqualTo(100);
        team.network.pass(Duration.ofSeconds(2));
      }
    }
  }

  @Test
  void oneTimeSync_withASenderOfOneCollection_endsWithThePartVisible() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      TestDevice phone = team.join("phone", Role.WRITE, "till");
      moveInto(team, "march");
      team.network.meet(team.ann, phone);
      team.network.heal();
      team.ann.stop();
      bob.restart(); // Ends the dials that began while the devices were disconnected.
      team.network.await(bob.pleach().replica().connect(phone.address()));

      bob.pleach().sync(Duration.ofSeconds(30));

      assertThat(team.sum(bob, "till")).isEqualTo(99);
    }
  }

  @Test
  void newCollection_throughAFolder_isAwaitedOnlyIfSelected() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      TestDevice phone = team.join("phone", Role.WRITE, "till");
      moveInto(team, "march");
      team.ann.pleach().syncThrough("folder:shared");
      team.network.settle();

      bob.pleach().syncThrough("folder:shared");
      awaitTill(team, bob, 99);
      assertThat(total(team, bob)).isEqualTo(100);
      phone.pleach().syncThrough("folder:shared");
      phone.pleach().sync(Duration.ofSeconds(30));
      assertThat(team.sum(phone, "till")).isEqualTo(99);
    }
  }

  /** A relay never reports a document as visible, so only the catalogue can end the wait. */
  @ParameterizedTest
  @ValueSource(strings = {"unselected", "dropped", "erased"})
  @Tag("extended")
  void collectionThatWillNotBeSynced_behindARelay_isNotAwaited(String reason) {
    try (Team team = new Team(true)) {
      TestDevice relay = team.join("relay", Role.RELAY, "*");
      TestDevice bob = team.join("bob", Role.WRITE, reason.equals("unselected") ? "till" : "*");
      moveInto(team, "march");
      if (reason.equals("dropped")) {
        team.database(team.ann).dropCollectionEverywhere("march");
      } else if (reason.equals("erased")) {
        team.database(team.ann).eraseCollection("march");
      }

      team.network.meet(team.ann, relay);
      team.network.meet(relay, bob);

      assertThat(team.sum(bob, "till")).isEqualTo(99);
    }
  }

  @ParameterizedTest
  @CsvSource({"bank,true", "march,true", "bank,false"})
  void senderWithOneCollection_afterARestart_isNotAwaited(String collection, boolean returns) {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      TestDevice phone = team.join("phone", Role.WRITE, "till");
      moveInto(team, collection);
      team.network.meet(team.ann, phone);
      team.ann.stop();
      team.meetUntilWaiting(phone, bob);

      bob.restart();
      if (returns) {
        team.network.meet(phone, bob);
      } else {
        team.network.pass(Duration.ofMinutes(3));
      }

      assertThat(team.sum(bob, "till")).isEqualTo(99);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"bank", "march"})
  void disconnectedFullSender_whilePeersWithOneCollectionAreInSync_isAwaited(String collection) {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      List<TestDevice> phones =
          List.of(
              team.join("till", Role.WRITE, "till"), team.join("other", Role.WRITE, collection));
      moveInto(team, collection);
      team.meetUntilWaiting(team.ann, bob);

      bob.restart();
      phones.forEach(phone -> team.network.meet(phone, bob));
      team.network.pass(Duration.ofMinutes(5));

      assertThat(total(team, bob)).isEqualTo(100);
    }
  }
}
