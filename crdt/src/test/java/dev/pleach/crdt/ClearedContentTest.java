package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that cleared content returns only through a concurrent author who has seen the content. */
class ClearedContentTest {
  private static final Path OTHER = Path.of("other");

  @Property(tries = 500)
  @Tag("long")
  void replicaThatNeverEdited_changesNothing(@ForAll long seed) {
    Random random = new Random(seed);
    LocalDocument first = create(random);
    List<LocalDocument> replicas = List.of(first, first.fork());
    for (int step = 0; step < 12; step++) {
      LocalDocument document = replicas.get(random.nextInt(2));
      switch (random.nextInt(7)) {
        case 0 -> document.apply(replicas.get(random.nextInt(2)).save());
        case 1, 2 -> edit(document, random, DocumentEditor::clear);
        case 3 ->
            edit(document, random, editor -> editor.clear().set(Path.of("_id"), Value.of("x")));
        default -> edit(document, random, editor -> {});
      }
      if (step % 4 == 3) {
        Value before = document.read().toValue();
        document.apply(create(random).save());
        assertThat(document.read().toValue()).isEqualTo(before);
      }
    }
  }

  @Property(tries = 500)
  void overriddenDelete_showsNoWriteOfItsOwnEdit(@ForAll long seed) {
    Random random = new Random(seed);
    LocalDocument ann = create(random);
    for (int left = random.nextInt(20); left > 0; left--) {
      edit(ann, random, editor -> {});
    }
    LocalDocument bob = random.nextBoolean() ? ann.fork() : create(random);
    bob.edit(editor -> editor.set(OTHER, Value.of(1)));
    edit(ann, random, DocumentEditor::clear);
    ann.apply(bob.save());
    assertThat(ann.read().toValue()).isEqualTo(bob.read().toValue());
  }

  @Test
  void clear_afterWritesInSeveralBlocks_staysClearedAndKeepsItsMessage() {
    Random random = new Random(1);
    LocalDocument document = create(random).useClock(() -> 9_000);
    document.edit("why", editor -> editor.insertText(OTHER, 0, "x".repeat(70_000)).clear());
    DocumentCommit delete = document.history().get(document.history().size() - 1);
    document.apply(create(random).save());
    assertThat(document.read().exists()).isFalse();
    assertThat(delete.message()).contains("why");
  }

  private static LocalDocument create(Random random) {
    return LocalDocument.create("x", random::nextBytes);
  }

  /** Makes one edit that consists of a random write and an ending. */
  private static void edit(LocalDocument document, Random random, Consumer<DocumentEditor> ending) {
    try {
      document.edit(
          editor -> {
            new RandomEdits(random).edit(editor, Path.ROOT, document.read().root());
            ending.accept(editor);
          });
    } catch (EditException invalidWrite) {
      document.edit(ending);
    }
  }
}
