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

/** Tests {@link ViewOfView}, a view that is populated from the rows of another view. */
class ViewOfViewTest {
  private static final int DOCUMENTS = 400;

  /**
   * For titles with this prefix, the test's view treats the source row as insufficient and requires
   * the document.
   */
  private static final String LONG = "7";

  private final OneReplica one = new OneReplica(InMemStore.create());
  private int merged;

  /** A view with one row for each document, keyed by the reversed title. */
  private final class Backwards implements ViewOfView {
    @Override
    public String source() {
      return "titles";
    }

    @Override
    public boolean deriveFrom(ViewRow source, Rows rows) {
      String title = new String(source.key(), StandardCharsets.UTF_8);
      if (!title.startsWith(LONG)) {
        put(title, rows);
      }
      return !title.startsWith(LONG);
    }

    @Override
    public void derive(DocumentId document, DocumentSnapshot state, Rows rows) {
      merged++;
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

  private static DocumentEdit titled(int document, int title) {
    return new DocumentEdit(
        Histories.name("d" + document),
        (editor, now) -> editor.set(Path.of("title"), Value.of(String.valueOf(title))));
  }

  private void begin() {
    ViewFunction titles = (document, state, rows) -> rows.put(bytes(title(state)), new byte[0]);
    one.await(one.replica().openView(OneReplica.ID, "titles", 1, titles));
    one.await(
        one.replica()
            .editMany(IntStream.range(0, DOCUMENTS).mapToObj(i -> titled(i, i % 50)).toList()));
  }

  private CompletionStage<View> open(String name, ViewFunction function) {
    return one.replica().openView(OneReplica.ID, name, 1, function);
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
    return rows(one.await(open("by merging", new Backwards()::derive)));
  }

  @Example
  void openView_besideItsSource_mergesOnlyWhatRowsDoNotSay() {
    begin();

    View view = one.await(open("backwards", new Backwards()));

    assertThat(merged).isEqualTo(DOCUMENTS / 50);
    assertThat(rows(view)).hasSize(DOCUMENTS).isEqualTo(rowsByMerging());
  }

  @Property(tries = 15, shrinking = ShrinkingMode.OFF)
  void view_whateverHappensWhileItIsFilled_isWhatDocumentsSay(@ForAll long seed) {
    new ViewOfViewTest().tellAStory(new Random(seed));
  }

  private void tellAStory(Random random) {
    begin();
    CompletionStage<View> view = open("backwards", new Backwards());
    for (int step = 0; step < 6; step++) {
      one.lane().turnSome(1 + random.nextInt(3));
      int document = random.nextInt(DOCUMENTS + 20);
      CompletionStage<?> unused =
          switch (random.nextInt(10)) {
            case 0 -> one.replica().dropView(OneReplica.ID, "titles");
            case 1, 2 -> one.replica().edit(Histories.name("d" + document), (e, now) -> e.clear());
            case 3, 4 ->
                one.replica()
                    .erasures()
                    .erase(
                        OneReplica.ID, OneReplica.SCOPE, List.of(Histories.name("d" + document)));
            default -> one.replica().editMany(List.of(titled(document, random.nextInt(100))));
          };
    }
    if (random.nextInt(4) == 0) {
      one.crash();
      view = open("backwards", new Backwards());
    }

    assertThat(rows(one.await(view))).isEqualTo(rowsByMerging());
  }
}
