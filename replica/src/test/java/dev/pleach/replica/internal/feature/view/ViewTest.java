package dev.pleach.replica.internal.feature.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.port.Store;
import dev.pleach.replica.Histories;
import dev.pleach.replica.StandaloneReplica;
import dev.pleach.replica.View;
import dev.pleach.replica.ViewFunction;
import dev.pleach.replica.ViewRow;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/**
 * Tests that a {@link View} is built, updated, scanned and dropped consistently with its documents.
 */
class ViewTest {
  private static final List<String> DOCUMENTS = List.of("a", "b", "c", "d", "e", "f", "g");

  private final Store store = InMemStore.create();
  private final StandaloneReplica device = new StandaloneReplica(store);

  /**
   * Emits one row for each document, with the title as the key and the field {@code n} as the
   * value.
   */
  private static void byTitle(DocumentId document, DocumentSnapshot state, ViewFunction.Rows rows) {
    rows.put(bytes(stringField(state, "title")), bytes(stringField(state, "n")));
  }

  private static String stringField(DocumentSnapshot state, String field) {
    return state
        .get(Path.of(field))
        .filter(Value.Text.class::isInstance)
        .map(value -> ((Value.Text) value).value())
        .orElse("");
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String formatRow(byte[] key, DocumentId document, byte[] value) {
    return new String(key, StandardCharsets.UTF_8)
        + "="
        + new String(value, StandardCharsets.UTF_8)
        + " of "
        + document.hex();
  }

  private View open(int version) {
    return device.await(
        device.replica().openView(StandaloneReplica.ID, "titles", version, ViewTest::byTitle));
  }

  private static List<String> rows(View view) {
    List<String> rows = new ArrayList<>();
    view.scan(
        new byte[0],
        new byte[0],
        row -> rows.add(formatRow(row.key(), row.document(), row.value())));
    return rows;
  }

  /** Computes the expected rows of the view directly from the documents. */
  private List<String> expected() {
    List<ViewRow> rows = new ArrayList<>();
    for (String name : DOCUMENTS) {
      DocumentId id = Histories.name(name).documentId();
      device
          .await(device.replica().read(id))
          .filter(DocumentSnapshot::exists)
          .ifPresent(
              state -> byTitle(id, state, (key, value) -> rows.add(new ViewRow(key, id, value))));
    }
    rows.sort(
        Comparator.comparing(ViewRow::key, Arrays::compareUnsigned)
            .thenComparing(ViewRow::document));
    return rows.stream().map(row -> formatRow(row.key(), row.document(), row.value())).toList();
  }

  private static void assertNoRows(Store store) {
    for (String table : List.of("view", "viewed")) {
      store
          .indexes()
          .scan(
              table,
              new byte[0],
              new byte[0],
              (key, value) -> {
                throw new AssertionError("a row is left in " + table);
              });
    }
    store
        .states()
        .forEach(
            "view/",
            (name, value) -> {
              throw new AssertionError(name + " is left");
            });
  }

  @Test
  void edit_completed_isInTheView() {
    device.set("a", "title", "before");
    View view = open(1);
    assertThat(rows(view)).hasSize(1);

    device.set("a", "title", "x");
    device.set("b", "title", "x");
    assertThat(view.get(bytes("x"))).hasSize(2);
    assertThat(view.get(bytes("before"))).isEmpty();

    device.unset("a", "title");
    assertThat(view.get(bytes("x"))).hasSize(1);
    assertThat(rows(view)).hasSize(1);
  }

  @Test
  void scan_arbitraryKeyBytes_returnsRowsInKeyOrder() {
    List<byte[]> keys =
        List.of(
            new byte[] {},
            new byte[] {0},
            new byte[] {0, 0},
            new byte[] {0, 1},
            new byte[] {1},
            new byte[] {1, 0},
            new byte[] {1, 0, (byte) 0xff},
            new byte[] {1, 1},
            new byte[] {(byte) 0xff});
    View view =
        device.await(
            device
                .replica()
                .openView(
                    StandaloneReplica.ID,
                    "keys",
                    1,
                    (document, state, rows) -> keys.forEach(key -> rows.put(key, key))));
    device.set("a", "n", "1");
    device.set("b", "n", "1");

    List<byte[]> found = new ArrayList<>();
    view.scan(new byte[0], new byte[0], row -> found.add(row.key()));
    assertThat(found).hasSize(2 * keys.size());
    for (int i = 0; i < found.size(); i++) {
      assertThat(found.get(i)).isEqualTo(keys.get(i / 2));
    }

    found.clear();
    view.scan(new byte[] {1}, new byte[] {1, 0, 1}, row -> found.add(row.key()));
    assertThat(found).hasSize(4);
    assertThat(view.get(new byte[] {1})).hasSize(2);
  }

  @Test
  void viewFunction_throws_omitsOnlyThatDocument() {
    View view =
        device.await(
            device
                .replica()
                .openView(
                    StandaloneReplica.ID,
                    "lengths",
                    1,
                    (document, state, rows) ->
                        rows.put(new byte[stringField(state, "title").length()], new byte[0])));
    device.set("a", "title", "short");
    device.set("b", "title", "short");
    device.set("a", "title", "long".repeat(500));

    assertThat(device.await(device.replica().read(Histories.name("a").documentId()))).isPresent();
    assertThat(rows(view)).hasSize(1);
  }

  @Test
  void openView_twice_isRefused() {
    open(1);

    assertThatThrownBy(() -> open(1)).hasMessageContaining("'titles' is open already");
    assertThatThrownBy(
            () ->
                device.await(
                    device.replica().openView(StandaloneReplica.ID, "", 1, ViewTest::byTitle)))
        .hasMessageContaining("1 to 256 characters");
  }

  @Test
  void dropView_deletesAllRows_andAllowsReopening() {
    DOCUMENTS.forEach(name -> device.set(name, "title", name));
    open(1);

    device.await(device.replica().dropView(StandaloneReplica.ID, "titles"));
    device.await(device.replica().dropView(StandaloneReplica.ID, "titles"));
    device.set("a", "title", "later");

    assertNoRows(store);
    assertThat(rows(open(1))).hasSize(DOCUMENTS.size()).isEqualTo(expected());
  }

  @Test
  void dropView_supersededByAnOpening_endsWithAnExpectedFailure() {
    DOCUMENTS.forEach(name -> device.set(name, "title", name));
    open(1);

    var dropping = device.replica().dropView(StandaloneReplica.ID, "titles").toCompletableFuture();
    View reopened = open(1);

    assertThat(rows(reopened)).isEqualTo(expected());
    assertThatThrownBy(dropping::join).hasCauseInstanceOf(ViewClosedException.class);
  }

  @Test
  void dropView_interruptedByCrash_isCompletedAtNextStart() {
    DOCUMENTS.forEach(name -> device.set(name, "title", name));
    open(1);

    var _ = device.replica().dropView(StandaloneReplica.ID, "titles");
    device.scheduler().runTasks(1);
    device.crash();

    assertNoRows(store);
  }

  @Test
  void openView_whileBuilding_doesNotBlockEngineThread() {
    for (int i = 0; i < 200; i++) {
      device.set("d" + i, "title", "x");
    }
    CompletableFuture<View> opening =
        device
            .replica()
            .openView(
                StandaloneReplica.ID,
                "slow",
                1,
                (document, state, rows) -> {
                  device.scheduler().simulateWork(Duration.ofMillis(1));
                  byTitle(document, state, rows);
                })
            .toCompletableFuture();
    device.scheduler().runUntilIdle();
    device.set("a", "title", "x");

    assertThat(opening).isNotDone();
    device.scheduler().advance(Duration.ofSeconds(1));
    assertThat(opening.join().get(bytes("x"))).hasSize(201);
  }

  /** The rows of a view match the documents, regardless of where a crash interrupts the work. */
  @Property(tries = 40)
  void view_afterCrashesAndVersionChanges_matchesDocuments(@ForAll long seed) {
    new ViewTest().runScenario(new Random(seed));
  }

  private void runScenario(Random random) {
    int version = 1;
    for (int round = 0; round < 6; round++) {
      version += random.nextInt(3) / 2;
      CompletableFuture<View> opening =
          device
              .replica()
              .openView(StandaloneReplica.ID, "titles", version, ViewTest::byTitle)
              .toCompletableFuture();
      device.scheduler().runTasks(random.nextInt(4));
      for (int i = random.nextInt(8); i > 0; i--) {
        edit(random);
      }
      if (random.nextBoolean()) {
        device.scheduler().runUntilIdle();
        assertThat(rows(opening.join())).isEqualTo(expected());
        edit(random);
        assertThat(rows(opening.join())).isEqualTo(expected());
      }
      device.crash();
      for (int i = random.nextInt(3); i > 0; i--) {
        edit(random); // The view is not open.
      }
    }
    assertThat(rows(open(version))).isEqualTo(expected());
  }

  private void edit(Random random) {
    String document = DOCUMENTS.get(random.nextInt(DOCUMENTS.size()));
    if (random.nextInt(4) == 0) {
      device.unset(document, "title");
    } else {
      device.set(document, random.nextBoolean() ? "title" : "n", "v" + random.nextInt(3));
    }
  }
}
