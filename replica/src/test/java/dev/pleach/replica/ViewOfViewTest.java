package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** Tests {@link ViewOfView}, a view that is populated from the rows of another view. */
@Tag("long")
class ViewOfViewTest {
  private static final int DOCUMENTS = 400;

  /**
   * For titles with this prefix, the test's view treats the source row as insufficient and requires
   * the document.
   */
  private static final String UNDERIVABLE_PREFIX = "7";

  private final StandaloneReplica device = new StandaloneReplica(InMemStore.create());
  private int mergeCount;

  /** A view with one row for each document, keyed by the reversed title. */
  private final class ReversedTitleView implements ViewOfView {
    @Override
    public String source() {
      return "titles";
    }

    @Override
    public boolean deriveFrom(ViewRow source, Rows rows) {
      String title = new String(source.key(), StandardCharsets.UTF_8);
      if (!title.startsWith(UNDERIVABLE_PREFIX)) {
        put(title, rows);
      }
      return !title.startsWith(UNDERIVABLE_PREFIX);
    }

    @Override
    public void derive(DocumentId document, DocumentSnapshot state, Rows rows) {
      mergeCount++;
      put(title(state), rows);
    }

    private void put(String title, Rows rows) {
      rows.put(bytes(new StringBuilder(title).reverse().toString()), new byte[0]);
    }
  }

  private static String title(DocumentSnapshot state) {
    return ((Value.Text) state.get(Path.of("title")).orElseThrow()).value();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static DocumentEdit setTitleEdit(int document, int title) {
    return new DocumentEdit(
        Histories.name("d" + document),
        (editor, now) -> editor.set(Path.of("title"), Value.of(String.valueOf(title))));
  }

  private void createSourceViewAndDocuments() {
    ViewFunction titles = (document, state, rows) -> rows.put(bytes(title(state)), new byte[0]);
    device.await(device.replica().openView(StandaloneReplica.ID, "titles", 1, titles));
    device.await(
        device
            .replica()
            .internal()
            .editMany(
                IntStream.range(0, DOCUMENTS).mapToObj(i -> setTitleEdit(i, i % 50)).toList()));
  }

  private CompletionStage<View> open(String name, ViewFunction function) {
    return device.replica().openView(StandaloneReplica.ID, name, 1, function);
  }

  private static List<String> rows(View view) {
    List<String> rows = new ArrayList<>();
    view.scan(
        new byte[0],
        new byte[0],
        row -> rows.add(new String(row.key(), StandardCharsets.UTF_8) + " " + row.document()));
    return rows;
  }

  private List<String> rowsByMerging() {
    return rows(device.await(open("by merging", new ReversedTitleView()::derive)));
  }

  @Example
  void openView_sourceIsOpen_mergesOnlyDocumentsWithInsufficientRows() {
    createSourceViewAndDocuments();

    View view = device.await(open("backwards", new ReversedTitleView()));

    assertThat(mergeCount).isEqualTo(DOCUMENTS / 50);
    assertThat(rows(view)).hasSize(DOCUMENTS).isEqualTo(rowsByMerging());
  }

  @Property(tries = 15, shrinking = ShrinkingMode.OFF)
  void view_changesAndCrashesWhileBuilding_matchesDocuments(@ForAll long seed) {
    new ViewOfViewTest().runScenario(new Random(seed));
  }

  private void runScenario(Random random) {
    createSourceViewAndDocuments();
    CompletionStage<View> view = open("backwards", new ReversedTitleView());
    for (int step = 0; step < 6; step++) {
      device.scheduler().runTasks(1 + random.nextInt(3));
      int document = random.nextInt(DOCUMENTS + 20);
      CompletionStage<?> _ =
          switch (random.nextInt(10)) {
            case 0 -> device.replica().dropView(StandaloneReplica.ID, "titles");
            case 1, 2 ->
                device.replica().edit(Histories.name("d" + document), (e, now) -> e.clear());
            case 3, 4 ->
                device
                    .replica()
                    .erasures()
                    .erase(
                        StandaloneReplica.ID,
                        StandaloneReplica.SCOPE,
                        List.of(Histories.name("d" + document)));
            default ->
                device
                    .replica()
                    .internal()
                    .editMany(List.of(setTitleEdit(document, random.nextInt(100))));
          };
    }
    if (random.nextInt(4) == 0) {
      device.crash();
      view = open("backwards", new ReversedTitleView());
    }

    assertThat(rows(device.await(view))).isEqualTo(rowsByMerging());
  }
}
