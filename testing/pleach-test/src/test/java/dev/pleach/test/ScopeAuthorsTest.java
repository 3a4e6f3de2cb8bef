package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.Problem;
import dev.pleach.replica.internal.StoreCheck;
import dev.pleach.replica.internal.kernel.store.ScopeAuthors;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the stored authors of a collection, and their cached scan results, never change what a
 * removal keeps or what an admin is told.
 */
@Tag("long")
class ScopeAuthorsTest {
  private static final String TABLE = StoreSchema.Tables.SCOPE_AUTHORS;
  private static final String SEQUENCE = StoreSchema.Tables.COMMIT_SEQUENCE;
  private static final byte[] ALL = {};

  private final Team team = new Team(true);
  private final TestNetwork network = team.network;
  private final TestDevice ann = team.ann;
  private final TestDevice cat = team.join("cat", Role.ADMIN, "*");
  private final TestDevice bob = team.join("bob", Role.ADMIN, "*");

  @AfterEach
  void close() {
    team.close();
  }

  private Members members(TestDevice device) {
    return team.database(device).members();
  }

  private Collection till(TestDevice device) {
    return team.collection(device, "till");
  }

  /** Lets Bob write, and syncs all devices except the given ones. */
  private void writeWithout(String id, TestDevice... offline) {
    network.heal();
    List.of(offline).forEach(network::partition);
    till(bob).insertOne(Document.of("_id", id));
    network.settle();
    network.disconnectAll();
  }

  private List<String> reportedToAnn() {
    List<String> messages = new ArrayList<>();
    try (var _ =
        ann.pleach()
            .watchProblems(
                problem -> {
                  if (problem.kind() == Problem.Kind.MEMBER_WRITES_REVOKED) {
                    messages.add(problem.message());
                  }
                })) {
      network.pass(Duration.ofSeconds(1));
    }
    return messages;
  }

  /** Removes Bob, whose last write only Cat has. Ann caches that no write is revoked. */
  private void removeBobBeforeHisLastWriteArrives() {
    writeWithout("early");
    writeWithout("late", ann);
    members(ann).revoke("bob");
    assertThat(reportedToAnn()).isEmpty();
  }

  private static List<IndexRow> authorRows(Store store) {
    List<IndexRow> rows = new ArrayList<>();
    store
        .indexes()
        .scan(TABLE, ALL, ALL, (key, value) -> rows.add(IndexRow.put(TABLE, key, value)));
    return rows;
  }

  private static List<IndexRow> authorRows(TestDevice device) {
    return authorRows(device.disk().copy().open());
  }

  private static void commit(Store store, List<IndexRow> rows) {
    var _ = store.commit(new Batch(List.of(), List.of(), rows, List.of()));
  }

  private static void deleteAuthors(Store store) {
    commit(
        store, authorRows(store).stream().map(row -> IndexRow.delete(TABLE, row.key())).toList());
  }

  private static void changeStore(TestDevice device, Consumer<Store> change) {
    device.stop();
    try (Store store = device.disk().open()) {
      change.accept(store);
    }
    device.start();
  }

  /** Leaves the store as if an earlier release had written everything after the given rows. */
  private static void simulateEarlierRelease(TestDevice device, List<IndexRow> authors) {
    changeStore(
        device,
        store -> {
          deleteAuthors(store);
          commit(store, authors);
          byte[] key = {0};
          byte[] value = Arrays.copyOf(store.indexes().get(SEQUENCE, key).orElseThrow(), 16);
          commit(store, List.of(IndexRow.put(SEQUENCE, key, value)));
          store.commit(Batch.ofStates(List.of(StateRecord.delete(StoreFormat.RECORD))));
        });
  }

  private static List<String> findings(TestDevice device) {
    return StoreCheck.run(device.disk().copy().open(), blocks -> {}).findings();
  }

  @Test
  void watchProblems_revokedWriteArrivesAfterAScanWithoutFindings_reportsTheWriteAtEachStart() {
    writeWithout("earlier");
    removeBobBeforeHisLastWriteArrives();
    team.connect();

    for (int start = 0; start < 2; start++) {
      ann.restart();
      assertThat(reportedToAnn()).singleElement().asString().contains("late");
    }
    members(ann).acceptWrites("bob");
    ann.restart();
    assertThat(reportedToAnn()).isEmpty();
  }

  @Test
  void watchProblems_earlierReleaseHasStoredTheRevokedWrite_reportsTheWrite() {
    removeBobBeforeHisLastWriteArrives();
    List<IndexRow> before = authorRows(ann);
    team.connect();
    simulateEarlierRelease(ann, before);

    assertThat(reportedToAnn()).singleElement().asString().contains("late");
  }

  @Test
  void watchProblems_laterDecisionRevokesACheckedWrite_reportsTheWrite() {
    members(ann).grant("bob", Role.WRITE, List.of());
    team.connect();
    writeWithout("unseen", cat);
    assertThat(reportedToAnn()).isEmpty();
    members(cat).revoke("bob");
    team.connect();
    ann.restart();

    assertThat(reportedToAnn()).singleElement().asString().contains("unseen");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void watchProblems_resultCannotBeStored_reportsTheWrite(boolean isDiskFull) {
    removeBobBeforeHisLastWriteArrives();
    team.connect();
    network.pass(Duration.ofMinutes(1));
    if (isDiskFull) {
      ann.fillDisk();
    } else {
      ann.failAfterNextWrite();
    }
    assertThat(reportedToAnn()).hasSize(1);
    ann.freeDisk();
    ann.restart();
    assertThat(reportedToAnn()).hasSize(1);
  }

  @Test
  void watchProblems_cachedResultIsCorrupt_reportsTheWrite() {
    removeBobBeforeHisLastWriteArrives();
    team.connect();
    assertThat(reportedToAnn()).hasSize(1);
    changeStore(
        ann,
        store -> {
          List<IndexRow> rows = authorRows(store);
          rows.stream()
              .map(row -> row.value().orElseThrow())
              .filter(value -> value.length > 64)
              .forEach(value -> value[value.length - 8] ^= 1);
          commit(store, rows);
        });

    assertThat(reportedToAnn()).hasSize(1);
  }

  @Test
  @Tag("extended")
  void revokedWrites_moreDocumentsThanARowHolds_listsAll() {
    int count = ScopeAuthors.RESULT_DOCUMENTS_MAX + 1;
    members(ann).revoke("bob");
    till(bob).insertMany(Collections.nCopies(count - 1, Document.of("n", 1)));
    writeWithout("late", ann);
    team.connect();

    for (int start = 0; start < 2; start++) {
      ann.restart();
      assertThat(members(ann).revokedWrites("bob").get("till")).hasSize(count);
    }
  }

  @Test
  void revoke_storesOfAnEarlierRelease_keepsOnlyTheReceivedWritesAndStoresTheAuthors() {
    writeWithout("early");
    writeWithout("late", ann);
    for (TestDevice device : List.of(ann, cat)) {
      simulateEarlierRelease(device, List.of());
      till(device).insertOne(Document.of("_id", device.name()));
    }
    assertThat(till(cat).findById("late")).isPresent();
    network.disconnectAll();
    members(ann).revoke("bob");
    team.connect();

    for (TestDevice device : List.of(ann, cat)) {
      assertThat(till(device).find().toList())
          .extracting(document -> document.text("_id").orElseThrow())
          .containsExactlyInAnyOrder("x", "early", "ann", "cat");
      assertThat(authorRows(device)).anyMatch(row -> row.key().length == 32);
      assertThat(findings(device)).isEmpty();
    }
  }

  @Test
  void verify_missingAuthor_isReported() {
    assertThat(findings(ann)).isEmpty();
    changeStore(ann, ScopeAuthorsTest::deleteAuthors);
    assertThat(findings(ann)).isNotEmpty().allMatch(finding -> finding.contains("author"));
  }

  @Test
  void delete_database_deletesTheAuthors() {
    removeBobBeforeHisLastWriteArrives();
    team.connect();
    assertThat(authorRows(ann)).isNotEmpty();
    ann.pleach().deleteDatabase(team.id, UnsentChanges.DISCARD);
    network.settle();
    assertThat(authorRows(ann)).isEmpty();
  }
}
