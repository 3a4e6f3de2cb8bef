package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WatchStart;
import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a change of rights gives the same events with a warm and with an empty document cache.
 */
class CacheIndependenceTest extends MemberFixture {
  private static final Filter APPROVED = Filter.eq("approved", true);

  /** The number of documents for which a reevaluation needs several tasks. */
  private static final int MANY = 160;

  private final List<String> events = new ArrayList<>();

  /**
   * Lets Bob approve reports, of which an admin who removes Bob has not heard. The first reports
   * are too large for a row.
   */
  private void approveAndRemoveBob(int count, int largeCount) {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    notes(owner)
        .insertMany(
            IntStream.range(0, count)
                .mapToObj(
                    id ->
                        Document.of(
                            "_id",
                            id,
                            "approved",
                            false,
                            "text",
                            "x".repeat(id < largeCount ? 70_000 : 1)))
                .toList());
    TestDevice bob = add("bob", Role.WRITE);
    TestDevice admin = add("admin", Role.ADMIN);
    network.partition(admin);
    notes(bob).updateMany(Filter.eq("approved", false), Update.set("approved", true));
    network.settle();
    members(admin).revoke("bob");
  }

  private void emptyCacheAtEachCommit(TestDevice device, boolean isCold) {
    Replica replica = device.pleach().replica();
    if (isCold) {
      NetworkInspector.onCommit(network, (disk, batch) -> NetworkInspector.emptyCache(replica));
    }
  }

  /**
   * Returns a copy that a watch maintains, and adds a line to {@link #events} for each wrong
   * earlier state.
   */
  private Map<Value, Document> follow(TestDevice device) {
    Map<Value, Document> copy = new HashMap<>();
    notes(device)
        .watch(
            Filter.all(),
            WatchStart.EXISTING,
            event -> {
              if (!event.before().equals(Optional.ofNullable(copy.get(event.id())))) {
                events.add("wrong earlier state of " + event.id());
              }
              copy.compute(event.id(), (id, old) -> event.after().orElse(null));
            });
    return copy;
  }

  /**
   * Delivers the removal, and lets a commit of the reevaluation fail, which is repeated five
   * seconds later.
   */
  private void interruptReevaluation() {
    CompletableFuture<Void> started = new CompletableFuture<>();
    Replica replica = owner.pleach().replica();
    network.await(
        replica.subscribe(
            database(owner).scope("notes").scopeId(),
            change -> {
              if (started.complete(null)) {
                replica.scheduler().run(() -> NetworkInspector.failAfterNextWrite(owner));
              }
            }));
    network.heal();
    network.await(started);
    network.pass(Duration.ofSeconds(1));
    assertThat(notes(owner).countDocuments(APPROVED)).isBetween(1L, MANY - 1L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void watch_writeIsRevokedAndAccepted_reportsBothChanges(boolean isCold) {
    approveAndRemoveBob(1, 1);
    Map<Value, Document> copy = follow(owner);
    List<Integer> sizes = new ArrayList<>();
    notes(owner).watch(APPROVED, WatchStart.EXISTING, event -> events.add(event.kind().name()));
    notes(owner).find(APPROVED).watch((documents, changes) -> sizes.add(documents.size()));
    network.settle();
    emptyCacheAtEachCommit(owner, isCold);

    heal();
    members(owner).acceptWrites("bob");
    network.settle();

    assertThat(events).containsExactly("ADDED", "REMOVED", "ADDED");
    assertThat(sizes).containsExactly(1, 0, 1);
    assertThat(copy.values().stream().filter(APPROVED::matches).count()).isOne();
  }

  @Test
  void find_duringAReevaluation_isEqualWithAndWithoutTheIndex() {
    approveAndRemoveBob(3, 0);
    Collection notes = notes(owner);
    notes.createIndex(Index.ascending("approved"));
    Set<List<Long>> counts = new HashSet<>();
    NetworkInspector.onCommit(
        network,
        (disk, batch) ->
            counts.add(
                List.of(
                    notes.countDocuments(APPROVED),
                    notes.find().stream().filter(APPROVED::matches).count())));

    heal();

    assertThat(counts).containsExactlyInAnyOrder(List.of(3L, 3L), List.of(0L, 0L));
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void watch_editsAndErasuresDuringTheReevaluation_startFromTheReportedStates(boolean isCold) {
    approveAndRemoveBob(MANY, 12);
    Map<Value, Document> copy = follow(owner);
    emptyCacheAtEachCommit(owner, isCold);
    interruptReevaluation();

    Map<Value, Document> lateCopy = follow(owner);
    notes(owner).updateMany(Filter.lt("_id", 8), Update.set("seen", true));
    notes(owner).erase(Filter.in("_id", 8, 9, 10, 11));
    network.pass(Duration.ofSeconds(10));

    assertThat(lateCopy.equals(copy)).isTrue();
    assertThat(events).isEmpty();
    assertThat(copy.size()).isEqualTo(1 + MANY - 4);
    assertThat(copy.values().stream().filter(APPROVED::matches).count()).isZero();
    assertThat(copy.values().stream().filter(Filter.eq("seen", true)::matches).count())
        .isEqualTo(8);
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void watch_rightReturnsDuringTheReevaluation_endsWithAllWrites(boolean isCold) {
    approveAndRemoveBob(MANY, 12);
    Map<Value, Document> copy = follow(owner);
    emptyCacheAtEachCommit(owner, isCold);
    interruptReevaluation();

    members(owner).grant("bob", Role.WRITE, List.of());
    network.pass(Duration.ofSeconds(10));

    assertThat(events).isEmpty();
    assertThat(notes(owner).countDocuments(APPROVED)).isEqualTo(MANY);
    assertThat(copy.values().stream().filter(APPROVED::matches).count()).isEqualTo(MANY);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void watch_missingKeyArrives_reportsTheDecryptedEdit(boolean restarts) {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    notes(owner).insertOne(Document.of("_id", 0, "text", "x".repeat(70_000)));
    add("bob", Role.WRITE).stop();
    TestDevice admin = add("admin", Role.ADMIN);
    TestDevice relay = add("relay", Role.RELAY);
    // The reader joins while the admin replaces the key, and the relay cannot share the new key.
    network.await(relay.pleach().replica().addReplicator(admin.address()));
    network.partition(admin, relay);
    members(admin).revoke("bob");
    notes(admin).updateOne(Filter.eq("_id", 0), Update.set("approved", true));
    List<Cid> heads = notes(admin).heads(0);
    TestDevice reader = add("reader", Role.READ);
    owner.stop();
    admin.stop();
    network.heal();
    network.await(reader.pleach().replica().addReplicator(relay.address()));
    network.settle();
    assertThat(notes(reader).heads(0)).isEqualTo(heads);
    assertThat(notes(reader).countDocuments(APPROVED)).isZero();
    if (restarts) {
      reader.restart();
    }
    notes(reader)
        .watch(
            Filter.exists("text", true), WatchStart.NOW, event -> events.add(event.kind().name()));
    emptyCacheAtEachCommit(reader, true);

    owner.start();
    network.settle();

    assertThat(events).containsExactly("CHANGED");
  }
}
