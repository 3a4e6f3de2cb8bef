package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.port.Store;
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

/** Tests requests with so many edits that their new documents are not cached. */
class ManyAtOnceTest {
  private static final Path COUNT = Path.of("count");

  private final Store store = InMemStore.create();
  private final OneReplica one = new OneReplica(store);

  private static DocumentEdit counting(int document) {
    return new DocumentEdit(
        Histories.name("d" + document),
        (editor, now) -> editor.set(COUNT, Value.of(count(now) + 1)));
  }

  private static long count(DocumentSnapshot state) {
    return state.get(COUNT).map(value -> ((Value.Int) value).int64()).orElse(0L);
  }

  @Example
  void editMany_ofNewDocuments_signsEachAndLeavesTheOthersInMemory() {
    one.set("in use", "title", "x");

    List<List<Cid>> commits =
        one.await(
            one.replica()
                .editMany(IntStream.range(0, 200).mapToObj(ManyAtOnceTest::counting).toList()));

    assertThat(one.await(one.replica().status()).documentsHot()).isEqualTo(1);
    assertThat(commits)
        .hasSize(200)
        .allMatch(own -> store.blocks().get(own.get(0)).orElseThrow().isVerified());
  }

  @Property(tries = 10, shrinking = ShrinkingMode.OFF)
  void requestsOfOneBatch_thatEditTheSameNewDocuments_areSeenAlikeByAll(@ForAll long seed) {
    new ManyAtOnceTest().tellAStory(new Random(seed));
  }

  private void tellAStory(Random random) {
    Map<DocumentId, Long> expected = new HashMap<>();
    Map<DocumentId, Long> told = new HashMap<>();
    Map<DocumentId, Long> viewed = new HashMap<>();
    DocumentListener listener =
        change ->
            told.merge(
                change.document(), count(change.after()) - count(change.before()), Long::sum);
    one.await(one.replica().subscribe(OneReplica.ID, listener));
    ViewFunction counts =
        (document, state, rows) -> rows.put(new byte[] {(byte) count(state)}, new byte[0]);
    View view = one.await(one.replica().openView(OneReplica.ID, "counts", 1, counts));

    List<CompletionStage<?>> requests = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      List<DocumentEdit> edits =
          random
              .ints(random.nextBoolean() ? 100 : 5, 0, 150)
              .mapToObj(ManyAtOnceTest::counting)
              .toList();
      edits.forEach(edit -> expected.merge(edit.name().documentId(), 1L, Long::sum));
      requests.add(one.replica().editMany(edits));
    }
    requests.forEach(one::await);

    view.scan(
        new byte[0], new byte[0], row -> viewed.put(row.document(), (long) row.key()[0]) == null);
    assertThat(told).isEqualTo(expected);
    assertThat(viewed).isEqualTo(expected);
    expected.forEach(
        (id, count) ->
            assertThat(count(one.await(one.replica().read(id)).orElseThrow())).isEqualTo(count));
  }
}
