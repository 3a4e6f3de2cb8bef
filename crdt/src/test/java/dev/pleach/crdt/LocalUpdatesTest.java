package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.history.internal.DocumentUpdates;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Tests {@link LocalDocument#observeLocalUpdates}. */
class LocalUpdatesTest {
  private static final Path TEXT = Path.of("text");

  private final Random keys = new Random(1);
  private final LocalDocument ann = create();
  private final LocalDocument bob = create();
  private final List<byte[]> sent = new ArrayList<>();

  private LocalDocument create() {
    return LocalDocument.create("note", keys::nextBytes);
  }

  private static void type(LocalDocument document, String letters) {
    document.edit(editor -> editor.insertText(TEXT, 0, letters));
  }

  @Property(tries = 10)
  void listener_randomChanges_reportsEachLocalCommitOnce(@ForAll long seed) {
    Random random = new Random(seed);
    LocalDocument author = create();
    LocalDocument colleague = create();
    LocalDocument copy = create();
    UndoHistory undo = author.enableUndo(10);
    author.observeLocalUpdates(
        update -> {
          int count = copy.history().size();
          assertThat(copy.apply(update)).isTrue();
          assertThat(DocumentUpdates.decode(update).value().orElseThrow().blocks().size())
              .isPositive()
              .isEqualTo(copy.history().size() - count);
        });
    for (int i = 0; i < 40; i++) {
      switch (random.nextInt(12)) {
        case 0, 1 -> undo.undo();
        case 2 -> undo.redo();
        case 3 -> undo.beginStep();
        case 4 -> author.edit(DocumentEditor::clear);
        case 5 -> author.signWith(SigningKey.ofSeed(new byte[32]));
        case 6 -> {
          colleague.apply(author.save());
          LocalDocumentLawsTest.edit(colleague, random);
          copy.apply(colleague.save());
          author.apply(colleague.save());
        }
        default -> LocalDocumentLawsTest.edit(author, random);
      }
      assertThat(copy.read().contentHash()).isEqualTo(author.read().contentHash());
    }
    assertThat(copy.version()).isEqualTo(author.version());
  }

  @Test
  void listener_appliedUpdatesAndFailedOrEmptyEdits_areNotReported() {
    type(bob, "a");
    ann.observeLocalUpdates(sent::add);

    ann.apply(bob.save());
    type(bob, "b");
    ann.applyAll(List.of(bob.save()));
    ann.edit(editor -> {});
    assertThatThrownBy(
            () ->
                ann.edit(
                    editor ->
                        editor.insertText(TEXT, 0, "x".repeat(300_000)).insertText(TEXT, -1, "y")))
        .isInstanceOf(EditException.class);

    assertThat(sent).isEmpty();
    ann.edit("a message", editor -> editor.insertText(TEXT, 0, "x".repeat(300_000)));
    assertThat(sent).hasSize(1);
    bob.apply(sent.get(0));
    assertThat(bob.version()).isEqualTo(ann.version());
  }

  @Test
  void listener_newDocumentIsSavedOrForked_getsTheCommitWithTheId() {
    List<Consumer<LocalDocument>> exports =
        List.of(
            LocalDocument::save,
            LocalDocument::saveCheckpoint,
            LocalDocument::fork,
            document -> document.forkAt(document.version()));
    for (Consumer<LocalDocument> export : exports) {
      LocalDocument author = create();
      LocalDocument copy = create();
      List<Patch> patches = new ArrayList<>();
      author.observeLocalUpdates(copy::apply);
      author.observe(patches::addAll);

      export.accept(author);

      assertThat(copy.history()).hasSize(1).isEqualTo(author.history());
      assertThat(patches).isEmpty();
    }
  }

  @Test
  void listener_addedAndRemovedBetweenKeystrokes_getsOnlyTheKeystrokesInBetween() {
    type(ann, "a");
    Runnable remove = ann.observeLocalUpdates(sent::add);
    type(ann, "b");
    remove.run();
    type(ann, "c");

    assertThat(sent).hasSize(1);
    assertThat(bob.apply(sent.get(0))).isFalse();
    bob.apply(ann.forkAt(ann.history().get(1).version()).save());
    assertThat(bob.read().get(TEXT)).contains(Value.of("ba"));
  }

  @Test
  void listener_otherListenersEditThrowOrChangeTheBytes_getsEachUpdateInOrder() {
    ann.observeText(
        TEXT,
        splice -> {
          if (splice.inserted().equals("a")) {
            type(ann, "b");
          }
        });
    ann.observeLocalUpdates(
        update -> {
          Arrays.fill(update, (byte) 0);
          throw new IllegalStateException("the connection is closed");
        });
    ann.observeLocalUpdates(sent::add);

    assertThatThrownBy(() -> type(ann, "a")).hasMessage("the connection is closed");

    assertThat(sent).map(bob::apply).containsExactly(true, true);
    assertThat(bob.read().get(TEXT)).contains(Value.of("ba"));
  }

  @Test
  void listener_editsOfOneUndoStep_areReportedSinglyAndUndoneTogether() {
    ann.observeLocalUpdates(bob::apply);
    type(ann, "a");
    UndoHistory undo = ann.enableUndo(5);
    undo.beginStep();
    type(ann, "b");
    type(ann, "c");
    assertThat(bob.read().get(TEXT)).contains(Value.of("cba"));

    undo.undo();

    assertThat(bob.read().get(TEXT)).contains(Value.of("a"));
  }
}
