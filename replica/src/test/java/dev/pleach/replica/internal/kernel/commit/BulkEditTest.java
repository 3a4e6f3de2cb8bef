package dev.pleach.replica.internal.kernel.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.port.Store;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.DocumentListener;
import dev.pleach.replica.Histories;
import dev.pleach.replica.StandaloneReplica;
import dev.pleach.replica.View;
import dev.pleach.replica.ViewFunction;
import dev.pleach.replica.internal.StoredMarks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** Tests requests with so many edits that their new documents are not cached. */
class BulkEditTest {
  private static final Path COUNT = Path.of("count");

  private final Store store = InMemStore.create();
  private final StandaloneReplica device = new StandaloneReplica(store);

  private static DocumentEdit incrementEdit(int document) {
    return new DocumentEdit(
        Histories.name("d" + document),
        (editor, now) -> editor.set(COUNT, Value.of(count(now) + 1)));
  }

  private static long count(DocumentSnapshot state) {
    return state.get(COUNT).map(value -> ((Value.Int) value).int64()).orElse(0L);
  }

  @Example
  @Tag("long")
  void editMany_newDocuments_signsEachAndEvictsNoCachedDocument() {
    device.set("in use", "title", "x");

    List<List<Cid>> commits =
        device.await(
            device
                .replica()
                .internal()
                .editMany(IntStream.range(0, 200).mapToObj(BulkEditTest::incrementEdit).toList()));

    assertThat(device.await(device.replica().status()).documentsHot()).isEqualTo(1);
    assertThat(commits)
        .hasSize(200)
        .allMatch(
            documentCommits ->
                StoredMarks.logicalView(store)
                    .blocks()
                    .get(documentCommits.get(0))
                    .orElseThrow()
                    .isVerified());
  }

  @Property(tries = 10, shrinking = ShrinkingMode.OFF)
  @Tag("long")
  void editMany_batchEditsSameNewDocuments_listenersViewsAndReadsAgree(@ForAll long seed) {
    new BulkEditTest().runScenario(new Random(seed));
  }

  private void runScenario(Random random) {
    Map<DocumentId, Long> expected = new HashMap<>();
    Map<DocumentId, Long> notified = new HashMap<>();
    Map<DocumentId, Long> viewed = new HashMap<>();
    DocumentListener listener =
        change ->
            notified.merge(
                change.document(), count(change.after()) - count(change.before()), Long::sum);
    device.await(device.replica().subscribe(StandaloneReplica.ID, listener));
    ViewFunction counts =
        (document, state, rows) -> rows.put(new byte[] {(byte) count(state)}, new byte[0]);
    View view = device.await(device.replica().openView(StandaloneReplica.ID, "counts", 1, counts));

    List<CompletionStage<?>> requests = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      List<DocumentEdit> edits =
          random
              .ints(random.nextBoolean() ? 100 : 5, 0, 150)
              .mapToObj(BulkEditTest::incrementEdit)
              .toList();
      edits.forEach(edit -> expected.merge(edit.name().documentId(), 1L, Long::sum));
      requests.add(device.replica().internal().editMany(edits));
    }
    requests.forEach(device::await);

    view.scan(
        new byte[0], new byte[0], row -> viewed.put(row.document(), (long) row.key()[0]) == null);
    assertThat(notified).isEqualTo(expected);
    assertThat(viewed).isEqualTo(expected);
    expected.forEach(
        (id, count) ->
            assertThat(count(device.await(device.replica().read(id)).orElseThrow()))
                .isEqualTo(count));
  }

  private static List<DocumentEdit> increments() {
    return IntStream.range(0, 100).mapToObj(BulkEditTest::incrementEdit).toList();
  }

  private static void byCount(DocumentId document, DocumentSnapshot state, ViewFunction.Rows rows) {
    rows.put(new byte[] {(byte) count(state)}, new byte[0]);
  }

  @Example
  void editInSteps_uncachedDocuments_derivesEachOnceBeforeTheFinalCommit() {
    List<DocumentId> derived = new ArrayList<>();
    ViewFunction counts =
        (document, state, rows) -> {
          derived.add(document);
          byCount(document, state, rows);
        };
    View view = device.await(device.replica().openView(StandaloneReplica.ID, "counts", 1, counts));
    device.await(device.replica().internal().editInSteps(increments()));
    derived.clear();
    List<DocumentEdit> edits = new ArrayList<>(increments());
    edits.add(
        new DocumentEdit(
            Histories.name("last"), (editor, now) -> assertThat(derived).hasSize(100)));

    device.await(device.replica().internal().editInSteps(edits));

    assertThat(derived).hasSize(100);
    assertThat(view.get(new byte[] {1})).isEmpty();
    assertThat(view.get(new byte[] {2})).hasSize(100);
  }

  @Example
  void editInSteps_viewOpensDuringTheRequest_viewContainsAllDocuments() {
    device.await(
        device.replica().openView(StandaloneReplica.ID, "first", 1, BulkEditTest::byCount));
    List<CompletionStage<View>> opened = new ArrayList<>();
    List<DocumentEdit> edits = new ArrayList<>(increments());
    edits.add(
        1,
        new DocumentEdit(
            Histories.name("early"),
            (editor, now) ->
                opened.add(
                    device
                        .replica()
                        .openView(StandaloneReplica.ID, "second", 1, BulkEditTest::byCount))));
    edits.add(
        new DocumentEdit(
            Histories.name("last"), (editor, now) -> assertThat(opened.get(0)).isCompleted()));

    device.await(device.replica().internal().editInSteps(edits));

    assertThat(device.await(opened.get(0)).get(new byte[] {1})).hasSize(100);
  }
}
