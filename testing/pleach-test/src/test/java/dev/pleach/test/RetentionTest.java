package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Position;
import dev.pleach.replica.Replica;
import dev.pleach.replica.Retention;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the retention of a collection in virtual time. */
@Tag("long")
class RetentionTest {
  private static final Retention MONTH = Retention.of(Duration.ofDays(30));
  private static final Retention HALF_HOUR = Retention.of(Duration.ofMinutes(30));

  private final Random random = new Random(1);
  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice ann = network.device("ann");
  private final TestDevice bob = network.device("bob");

  @AfterEach
  void close() {
    network.close();
  }

  private void share() {
    Database database = ApiBridge.createPrivateDatabase(ann.pleach(), "ann");
    database.createCollection("notes");
    bob.pleach().join(database.members().invite(InviteTerms.of(Role.WRITE).withName("bob")));
    network.settle();
    network.disconnectAll();
  }

  private static Collection notes(TestDevice device) {
    return device.pleach().databases().get(0).collection("notes");
  }

  private static void save(TestDevice device, String id, Object value) {
    notes(device)
        .updateOne(Filter.eq("_id", id), Update.set("value", value), UpdateOptions.upsert());
  }

  private static List<Boolean> purged(TestDevice device, String id) {
    return notes(device).history(id).stream().map(Revision::isPurged).toList();
  }

  private String randomText(int length) {
    return random
        .ints(length, '!', '~')
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  private void passMinutes(int minutes) {
    network.pass(Duration.ofMinutes(minutes));
  }

  /** The devices are switched off meanwhile, because simulating their timers for weeks is slow. */
  private void passDays(int days) {
    network.devices().forEach(TestDevice::stop);
    network.pass(Duration.ofDays(days));
    network.devices().forEach(TestDevice::start);
    passMinutes(1);
  }

  @Test
  void formerValue_isPurgedOnAllDevicesOnlyAfterThePeriodSinceItWasOverwritten() {
    share();
    Collection notes = notes(ann);
    notes.setRetention(Retention.of(Duration.ofDays(30)));
    save(ann, "a", randomText(2_000));
    passDays(20);
    save(ann, "a", randomText(2_000));
    passDays(20);
    save(ann, "a", "third");
    network.meet(ann, bob);

    passDays(9);
    assertThat(purged(ann, "a")).containsExactly(false, false, false);
    passDays(3);
    network.meet(ann, bob);
    assertThat(purged(bob, "a")).containsExactly(true, false, false);
    assertThat(notes(ann).retention()).contains(MONTH);
    assertThat(notes(bob).retention()).isEmpty();
    passDays(20);
    assertThat(purged(ann, "a")).containsExactly(true, true, false);
    assertThat(notes(ann).findById("a")).contains(Document.of("_id", "a", "value", "third"));
  }

  private void shareWithFirstValue() {
    share();
    notes(ann).setRetention(HALF_HOUR);
    save(ann, "a", "first value");
    network.meet(ann, bob);
  }

  private boolean hasFirstValue() {
    return notes(ann)
        .at("a", List.of(notes(ann).history("a").get(0).commit()))
        .toString()
        .contains("first value");
  }

  private void assertPurgedAfterOnePeriod() {
    passMinutes(28);
    assertThat(hasFirstValue()).isTrue();
    passMinutes(7);
    assertThat(hasFirstValue()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {-365, 0, 365})
  void offlineEdit_anyClockOfTheWriter_expiresOnePeriodAfterItsArrival(int days) {
    shareWithFirstValue();
    bob.setClockOffset(Duration.ofDays(days));
    bob.restart();
    save(bob, "a", "second");
    passMinutes(40);
    network.meet(ann, bob);
    assertPurgedAfterOnePeriod();
  }

  @ParameterizedTest
  @ValueSource(ints = {-365, 365})
  void ownClock_setWhileRunning_doesNotChangeTheAge(int days) {
    shareWithFirstValue();
    save(ann, "a", "second");
    passMinutes(1);
    ann.setClockOffset(Duration.ofDays(days));
    ann.restart();
    assertPurgedAfterOnePeriod();
  }

  @Test
  void deletedValue_restoredByAConcurrentEditAndReplaced_staysForAWholePeriod() {
    shareWithFirstValue();
    notes(ann).deleteOne(Filter.eq("_id", "a"));
    notes(bob).updateOne(Filter.eq("_id", "a"), Update.set("seen", true));
    passMinutes(20);
    network.meet(ann, bob);
    assertThat(notes(ann).findById("a").orElseThrow().text("value")).contains("first value");
    save(ann, "a", "second");
    assertPurgedAfterOnePeriod();
  }

  @Test
  void revokedEdit_takesEffectLater_expiresOnePeriodAfterThat() {
    shareWithFirstValue();
    save(bob, "a", "second");
    Database database = ann.pleach().databases().get(0);
    database.members().grant("bob", Role.READ, List.of());
    network.meet(ann, bob);
    passMinutes(20);
    assertThat(notes(ann).findById("a").orElseThrow().text("value")).contains("first value");
    database.members().grant("bob", Role.WRITE, List.of());
    assertPurgedAfterOnePeriod();
  }

  @Test
  void arrivalTimes_constantEdits_areBoundedAndEndWithTheDocumentOrRetention() {
    shareWithFirstValue();
    for (int i = 0; i < 40; i++) {
      save(ann, "a", i);
      save(ann, "b", i);
      passMinutes(3);
    }
    int count = countArrivalTimes();
    assertThat(count).isBetween(2, 24);
    assertThat(hasFirstValue()).isFalse();
    notes(ann).erase(Filter.eq("_id", "a"));
    assertThat(countArrivalTimes()).isEqualTo(count / 2);
    notes(ann).removeRetention();
    assertThat(countArrivalTimes()).isZero();
  }

  private int countArrivalTimes() {
    List<byte[]> keys = new ArrayList<>();
    NetworkInspector.disk(ann)
        .copy()
        .open()
        .indexes()
        .scan(
            StoreSchema.Tables.ARRIVAL_TIMES,
            new byte[0],
            new byte[0],
            (key, value) -> keys.add(key));
    return keys.size();
  }

  @Test
  void retention_peerErasesAndCreatesTheCollectionTwice_continuesUntilRemoved() {
    shareWithFirstValue();
    ann.pleach().databases().get(0).members().grant("bob", Role.ADMIN, List.of());
    network.meet(ann, bob);
    createAgain(bob);
    createAgain(bob);
    ann.restart();
    network.meet(ann, bob);
    save(ann, "a", "first value");
    save(ann, "a", "second");
    assertPurgedAfterOnePeriod();

    notes(ann).removeRetention();
    ann.restart();
    createAgain(ann);
    assertThat(notes(ann).retention()).isEmpty();
  }

  private static void createAgain(TestDevice device) {
    Database database = device.pleach().databases().get(0);
    database.eraseCollection("notes");
    database.createCollection("notes");
  }

  @Test
  void deleteDatabase_collectionIsErased_removesItsRetention() {
    Database database = ApiBridge.createDatabase(ann.pleach());
    database.createCollection("notes").setRetention(MONTH);
    database.eraseCollection("notes");
    ann.pleach().deleteDatabase(database.id(), UnsentChanges.DISCARD);
    assertThat(ann.pleach().joinDatabase(database.id()).createCollection("notes").retention())
        .isEmpty();
  }

  @Test
  void smallValues_stayOnlyIfTheyAreExcluded() {
    share();
    notes(ann).setRetention(HALF_HOUR.excludingSmallValues());
    for (int i = 0; i < 20; i++) {
      save(ann, "a", "state " + i);
    }
    passMinutes(35);
    assertThat(purged(ann, "a")).containsOnly(false);

    notes(ann).setRetention(HALF_HOUR);
    passMinutes(5);
    assertThat(purged(ann, "a").subList(0, 19)).containsOnly(true);
  }

  @Test
  void retentionWithoutSmallValues_makesNoDocumentLarger() {
    share();
    notes(ann).setRetention(HALF_HOUR.excludingSmallValues());
    for (int length : List.of(10, 100, 200, 300, 1_000, 2_000)) {
      for (int saves : List.of(2, 9, 10)) {
        String id = length + " characters saved " + saves + " times";
        for (int i = 0; i < saves; i++) {
          // Repeated characters are compressed in the stored block.
          save(ann, id, saves == 10 ? String.valueOf(i).repeat(length) : randomText(length));
        }
        long before = blockBytes();
        passMinutes(35);
        assertThat(blockBytes()).as(id).isLessThanOrEqualTo(before);
      }
    }
    assertThat(purged(ann, "2000 characters saved 2 times")).containsExactly(true, false);
  }

  /** Returns the size of the blocks of the collection, including its purge records. */
  private long blockBytes() {
    Replica replica = ann.pleach().replica();
    ScopeId scope = ann.pleach().databases().get(0).scope("notes").scopeId();
    return network
        .await(replica.changes(scope, Position.START, Changes.DOCUMENTS_MAX))
        .documents()
        .stream()
        .flatMap(document -> network.await(replica.history(document)).stream())
        .mapToLong(Block::length)
        .sum();
  }

  @Test
  void removedRetention_andRetentionOfAWriter_purgeNothingUntilTheWriterIsAnAdmin() {
    share();
    notes(ann).setRetention(HALF_HOUR);
    notes(ann).removeRetention();
    notes(bob).setRetention(HALF_HOUR);
    save(bob, "a", randomText(2_000));
    save(bob, "a", "second");
    network.meet(ann, bob);
    ann.restart();
    passMinutes(35);
    network.meet(ann, bob);
    assertThat(notes(ann).retention()).isEmpty();
    assertThat(purged(bob, "a")).containsOnly(false);

    Database database = ann.pleach().databases().get(0);
    database.members().grant("bob", Role.ADMIN, List.of());
    network.meet(ann, bob);
    passMinutes(5);
    assertThat(purged(bob, "a")).containsExactly(true, false);
  }
}
