package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.UndoResult;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WriteResult;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.NotAllowedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the undo or revert of a delete restores the original document. */
@Tag("long")
class UndoneDeleteTest {
  private static final Filter X = Filter.eq("_id", "x");
  private static final Filter TWINS = Filter.in("_id", "deleted", "twin");

  /**
   * Only one author inserts into a sequence, because the order of concurrent insertions is
   * arbitrary.
   */
  private static final List<String> UPDATES =
      List.of(
          "{'$set': {'state': 's#'}}",
          "{'$unset': {'state': ''}}",
          "{'$inc': {'n': #}}",
          "{'$set': {'n': #}}",
          "{'$inc': {'d': {'$numberDecimal': '#.50'}}}",
          "{'$set': {'o.a': #}}",
          "{'$set': {'o': {'b': #}}}",
          "{'$push': {'log@': #}}",
          "{'$pop': {'logann': -1}}",
          "{'$inc': {'items.0.q': 1}}",
          "{'$editText': {'text@': 'Dear #'}}",
          "{'$max': {'top': #}}");

  private final Team team = new Team(true);
  private final TestDevice ann = team.ann;
  private final TestDevice bob = team.join("bob");
  private final Collection till = team.collection(ann, "till");

  @AfterEach
  void close() {
    team.close();
  }

  private static Document json(String text) {
    return Document.parse(text.replace('\'', '"'));
  }

  @Test
  void undoneDeletes_amongEditsRevertsAndRevocations_leaveNoTrace() {
    for (int seed = 0; seed < Integer.getInteger("pleach.test.twins", 6); seed++) {
      try (Team authors = new Team(seed % 2 == 0)) {
        List.of("bob", "eve").subList(0, seed % 3).forEach(authors::join);
        authors
            .collection(authors.ann, "till")
            .insertMany(
                Stream.of("deleted", "twin")
                    .map(
                        id ->
                            json("{'n': 1, 'items': [{'q': 1}], 'logann': [1, 2], 'textbob': 'Dear'}")
                                .with("_id", id))
                    .toList());
        authors.connect();
        authors.network.disconnectAll();
        editTwins(authors, seed);
      }
    }
  }

  private static void editTwins(Team authors, int seed) {
    Random random = new Random(seed);
    List<TestDevice> devices = authors.network.devices();
    Map<TestDevice, List<WriteResult>> writes = new HashMap<>();
    for (int step = 1; step <= 30; step++) {
      authors.network.pass(Duration.ofSeconds(61));
      TestDevice device = devices.get(random.nextInt(devices.size()));
      TestDevice other = devices.get(random.nextInt(devices.size()));
      List<WriteResult> own = writes.computeIfAbsent(device, any -> new ArrayList<>());
      int kind = random.nextInt(10);
      if (kind < 2) {
        deleteAndRestore(authors.database(device), "deleted", kind == 0);
      } else if (kind < 4 && !other.equals(device)) {
        authors.network.meet(device, other);
      } else if (kind == 4 && !own.isEmpty()) {
        authors.database(device).revert(own.remove(random.nextInt(own.size())));
      } else {
        String update = UPDATES.get(random.nextInt(UPDATES.size()));
        Optional.of(
                authors
                    .collection(device, "till")
                    .updateMany(
                        TWINS, json(update.replace("#", "" + step).replace("@", device.name()))))
            .filter(write -> !write.commits().isEmpty())
            .ifPresent(own::add);
      }
      assertEqualTwins(authors.collection(device, "till"), seed);
    }
    if (authors.id.isPrivate() && devices.size() > 1) {
      authors.database(authors.ann).members().grant("bob", Role.READ, List.of());
    }
    authors.connect();
    for (TestDevice device : devices) {
      device.restart();
      assertEqualTwins(authors.collection(device, "till"), seed);
      assertThat(authors.network.await(device.pleach().replica().convictions())).isEmpty();
    }
  }

  private static void deleteAndRestore(Database database, String id, boolean reverts) {
    try (UndoManager undo = database.undoManager()) {
      WriteResult delete = database.collection("till").deleteOne(Filter.eq("_id", id));
      assertThat(reverts ? database.revert(delete).outcome() : undo.undoStep())
          .isEqualTo(UndoResult.REVERTED);
    }
  }

  private static void assertEqualTwins(Collection twins, int seed) {
    Document twin = twins.findById("twin").orElseThrow().without("_id");
    assertThat(twins.findById("deleted")).as("seed %d", seed).contains(twin.with("_id", "deleted"));
    for (String field : twin.fields().keySet()) {
      assertThat(twins.conflicts("deleted", field))
          .as("seed %d", seed)
          .isEqualTo(twins.conflicts("twin", field));
    }
  }

  /** Increments and deletes the account of the till, and replaces the account of the bank. */
  private WriteResult closeAccounts(TestDevice device) {
    return team.database(device)
        .runInTransaction(
            tx -> {
              tx.collection("till").updateOne(X, Update.inc("sum", 7));
              tx.collection("till").deleteOne(X);
              tx.collection("bank").deleteOne(X);
              tx.collection("bank").insertOne(Document.of("_id", "x", "sum", 107));
            });
  }

  private List<Long> sums(TestDevice device) {
    return Stream.of("till", "bank")
        .map(
            name ->
                team.collection(device, name)
                    .findById("x")
                    .orElse(Document.EMPTY)
                    .int64("sum")
                    .orElse(-1L))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void transactionAroundDeletes_revertedThreeTimes_keepsAConcurrentTransfer(boolean reverts) {
    Database database = team.database(ann);
    team.transfer(bob);
    team.collection(bob, "till").updateOne(X, Update.set("sum", 61));
    team.network.pass(Duration.ofSeconds(5));
    try (UndoManager undo = database.undoManager()) {
      WriteResult last = closeAccounts(ann);
      for (boolean restores : List.of(true, false, true)) {
        if (reverts) {
          last = database.revert(last);
        } else {
          assertThat(restores ? undo.undo() : undo.redo()).isTrue();
        }
        assertThat(sums(ann)).isEqualTo(restores ? List.of(100L, 0L) : List.of(-1L, 107L));
      }
    }
    team.connect();

    assertThat(sums(ann)).isEqualTo(sums(bob)).containsExactly(61L, 40L);
  }

  @Test
  void revertedTransaction_interruptedSync_appearsAtomically() {
    WriteResult closed = closeAccounts(bob);
    team.network.meet(ann, bob);
    team.database(bob).revert(closed);

    for (int frames = 1; !sums(ann).equals(List.of(100L, 0L)); frames++) {
      assertThat(sums(ann)).containsExactly(-1L, 107L);
      assertThat(frames).isLessThan(100);
      team.network.meet(bob, ann, frames);
    }
  }

  @Test
  void revertedTransaction_authorDemotedDuringSync_hasNoEffect() {
    WriteResult closed = closeAccounts(bob);
    team.network.meet(ann, bob);
    team.database(bob).revert(closed);
    team.meetUntilWaiting(bob, ann);

    team.database(ann).members().grant("bob", Role.READ, List.of());
    team.connect();

    assertThat(sums(team.join("eve"))).isEqualTo(sums(ann)).containsExactly(-1L, 107L);
  }

  @Test
  void revert_ofInsertAfterUndoneDelete_deletesTheDocument() {
    WriteResult insert = till.insertOne(Document.of("_id", "y"));
    deleteAndRestore(team.database(ann), "y", false);

    team.database(ann).revert(insert);

    assertThat(till.findById("y")).isEmpty();
  }

  @Test
  void revert_afterColleagueEditedAndDeleted_keepsTheDocumentDeleted() {
    WriteResult delete = till.deleteOne(X);
    team.transfer(bob);
    team.connect();
    team.collection(bob, "till").deleteOne(X);
    team.connect();

    assertThat(team.database(ann).revert(delete).outcome()).isEqualTo(UndoResult.NOTHING_TO_REVERT);
  }

  @Test
  void revert_ofTransferAfterUndoneDelete_keepsTheTotal() {
    WriteResult transfer =
        team.database(ann)
            .runInTransaction(
                tx -> {
                  tx.collection("bank")
                      .updateOne(X, json("{'$inc': {'sum': -40}, '$push': {'log': 'out'}}"));
                  tx.collection("till")
                      .updateOne(X, json("{'$inc': {'sum': 40}, '$push': {'log': 'in'}}"));
                });
    till.updateOne(X, Update.inc("sum", 1));
    deleteAndRestore(team.database(ann), "x", false);

    team.database(ann).revert(transfer);

    assertThat(sums(ann)).containsExactly(101L, 0L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ann", "bob"})
  void undo_concurrentWithPurge_omitsAndReportsThePurgedValues(String inserter) {
    Collection own = team.collection(bob, "till");
    own.updateOne(
        X,
        json(
            "{'$set': {'o': {'a': null}, 'pin': 'secret'}, '$push': {'log': 1}, '$editText': {'t': 'Dear'}}"));
    own.updateOne(X, Update.unset("pin"));
    try (UndoManager undo = team.database(bob).undoManager()) {
      own.deleteOne(X);
      team.network.meet(ann, bob);
      (inserter.equals("ann") ? till : own).insertOne(Document.of("_id", "x"));
      if (inserter.equals("bob")) {
        team.network.meet(ann, bob);
        undo.undo();
      }
      assertThat(till.purgeHistory(X)).isEqualTo(1);
      undo.undo();
    }
    own.updateOne(X, Update.set("state", "new"));
    bob.restart();
    team.join("eve");

    for (TestDevice device : team.network.devices()) {
      Collection synced = team.collection(device, "till");
      assertThat(synced.findById("x").orElseThrow().toJson())
          .contains("new")
          .doesNotContain("100", "Dear", "secret");
      assertThat(synced.findById("x")).isEqualTo(till.findById("x"));
      assertThat(device.pleach().purgeWarnings()).hasSize(1);
    }
  }

  @Test
  void undo_ofADocumentThatLackedPurgedValues_isNotRefused() {
    Collection own = team.collection(bob, "till");
    own.updateOne(X, Update.inc("n", 1));
    till.deleteOne(X);
    till.insertOne(Document.of("_id", "x"));
    till.purgeHistory(X);
    team.network.meet(ann, bob);
    till.updateOne(X, Update.inc("n", 10));
    till.deleteOne(X);
    try (UndoManager undo = team.database(bob).undoManager()) {
      own.deleteOne(X);
      team.network.meet(ann, bob);
      assertThat(bob.pleach().purgeWarnings()).isEmpty();
      undo.undo();
    }

    assertThat(own.findById("x")).contains(json("{'_id': 'x', 'n': 11}"));
    assertThat(bob.pleach().purgeWarnings()).hasSize(1);
  }

  @Test
  void history_ofAField_listsEachDeleteAndItsUndo() {
    deleteAndRestore(team.database(ann), "x", false);
    deleteAndRestore(team.database(ann), "x", true);

    assertThat(till.history("x", "sum"))
        .map(revision -> revision.value().isPresent())
        .containsExactly(true, false, true, false, true);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void revert_ofEitherCommitOfAnUndo_deletesTheDocument(int commit) {
    WriteResult restore = team.database(ann).revert(till.deleteOne(X));

    team.database(ann).revert(List.of(restore.commits().get(commit)));

    assertThat(till.findById("x")).isEmpty();
  }

  @Test
  void undo_afterPurge_isRefusedAndKeepsTheEarlierSteps() {
    Database database = team.database(ann);
    try (UndoManager undo = database.undoManager()) {
      team.collection(ann, "bank").updateOne(X, Update.inc("sum", 5));
      WriteResult delete = till.deleteOne(X);
      till.insertOne(Document.of("_id", "x"));
      till.purgeHistory(X);
      undo.undo();
      List<Revision> history = till.history("x");

      assertThatThrownBy(undo::undo)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContainingAll("were purged", "skipUndo");
      assertThatThrownBy(() -> database.revert(delete))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("were purged");
      assertThat(till.history("x")).isEqualTo(history);
      assertThat(undo.skipUndo()).isTrue();
      assertThat(undo.undoStep()).isEqualTo(UndoResult.REVERTED);
    }
    team.connect();

    assertThat(sums(ann)).isEqualTo(sums(bob)).containsExactly(-1L, 0L);
  }

  @Test
  void revert_ofDeleteWithProtectedField_isRefusedForAWriter() {
    team.database(ann).setRules("till", CollectionRules.NONE.withField("sum", Role.ADMIN));
    WriteResult delete = till.deleteOne(X);
    team.connect();

    assertThatThrownBy(() -> team.database(bob).revert(delete))
        .isInstanceOf(NotAllowedException.class);
  }

  @Test
  void sync_afterManyUndos_needsNoMoreBytes() {
    for (TestDevice device : List.of(ann, bob)) {
      long early = bytesForOneUndoAfter(device, 2);

      assertThat(bytesForOneUndoAfter(device, 40)).isLessThan(early + 300);
    }
  }

  private long bytesForOneUndoAfter(TestDevice device, int undos) {
    for (int i = 0; i < undos; i++) {
      deleteAndRestore(team.database(device), "x", false);
    }
    team.network.meet(ann, bob);
    long before = team.network.bytesSent();
    deleteAndRestore(team.database(device), "x", false);
    team.network.meet(ann, bob);
    return team.network.bytesSent() - before;
  }
}
