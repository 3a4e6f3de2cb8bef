package dev.pleach.replica.internal.kernel.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.DocumentEdit;
import dev.pleach.replica.Histories;
import dev.pleach.replica.StandaloneReplica;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Tests insertions into and deletions from a text that are too large for one block. */
class LongTextTest {
  private static final Path BOOK = Path.of("book");

  private StandaloneReplica device = new StandaloneReplica(InMemStore.create());

  private void edit(DocumentEdit.Edit edit) {
    device.await(device.replica().edit(Histories.name("shelf"), edit));
  }

  private String text() {
    return device
        .await(device.replica().read(Histories.name("shelf").documentId()))
        .flatMap(snapshot -> snapshot.text(BOOK))
        .orElse("");
  }

  @Property(tries = 12)
  void edit_randomLargeInsertsAndDeletes_matchesStringBuilder(
      @ForAll @Size(max = 4) List<@IntRange(min = -140_000, max = 140_000) Integer> sizes) {
    device = new StandaloneReplica(InMemStore.create());
    StringBuilder expected = new StringBuilder();
    edit(
        (editor, now) -> {
          editor.set(Path.of("title"), Value.of("Hedges"));
          for (int size : sizes) {
            insertOrDelete(editor, expected, size);
          }
          editor.set(Path.of("read"), Value.of(true));
        });
    assertThat(text()).isEqualTo(expected.toString());
    device.crash();
    assertThat(text()).isEqualTo(expected.toString());
  }

  /**
   * Inserts about {@code size} characters in the middle of the text. A negative size deletes up to
   * that many characters, starting in the middle.
   */
  private static void insertOrDelete(DocumentEditor editor, StringBuilder expected, int size) {
    int length = expected.codePointCount(0, expected.length());
    int middle = length / 2;
    int at = expected.offsetByCodePoints(0, middle);
    if (size >= 0) {
      String inserted = "h\uD83C\uDF3F".repeat(size / 2); // The emoji takes four bytes.
      editor.insertText(BOOK, middle, inserted);
      expected.insert(at, inserted);
    } else {
      int count = Math.min(-size, length - middle);
      editor.deleteText(BOOK, middle, count);
      expected.delete(at, expected.offsetByCodePoints(at, count));
    }
  }

  @Test
  void edit_opAfterDeleteThatFillsBlock_succeeds() {
    edit((editor, now) -> editor.insertText(BOOK, 0, "h".repeat(2 * Block.OPS_MAX)));
    edit(
        (editor, now) ->
            editor.deleteText(BOOK, 0, Block.OPS_MAX).set(Path.of("read"), Value.of(true)));
    assertThat(text()).hasSize(Block.OPS_MAX);
  }

  @Test
  void insertText_doesNotFitInCurrentBlock_usesNextBlock() {
    edit(
        (editor, now) ->
            editor.insertText(BOOK, 0, "h".repeat(60_000)).insertText(BOOK, 0, "e".repeat(10_000)));
    assertThat(text()).hasSize(70_000);
  }

  @Test
  void edit_failsAfterLongInsert_changesNothing() {
    edit((editor, now) -> editor.insertText(BOOK, 0, "old"));
    assertThatThrownBy(
            () ->
                edit(
                    (editor, now) ->
                        editor
                            .insertText(BOOK, 0, "h".repeat(200_000))
                            .insertText(BOOK, 999_999, "x")))
        .hasMessageContaining("999999");
    assertThat(text()).isEqualTo("old");
    edit((editor, now) -> editor.insertText(BOOK, 3, "er"));
    assertThat(text()).isEqualTo("older");
  }
}
