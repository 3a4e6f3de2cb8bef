package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which marks a removal affects while other authors type and mark. */
class MarkRemovalTest {
  private static final Path NOTE = Path.of("note");
  private static final Value YES = Value.of(true);

  private final Random keys = new Random(1);

  @Property(tries = 2_000)
  @Tag("long")
  void removal_keepsTheMarksOfOtherCharacters(@ForAll long seed) {
    Random random = new Random(seed);
    String name = List.of("bold", "list", "link").get(random.nextInt(3));
    List<Replica> replicas = List.of(Replica.map(1), Replica.map(2), Replica.map(3));
    Replica first = replicas.get(0);
    first.usesCurrentRules = random.nextInt(4) > 0;
    first.edit(
        editor ->
            (random.nextBoolean()
                    ? editor.set(NOTE, Value.of("012"))
                    : editor.insertText(NOTE, 0, "012"))
                .markText(NOTE, 0, 3, name, YES));
    replicas.forEach(one -> one.pull(first));
    Set<Integer> marked = new HashSet<>();
    Set<Integer> unmarked = new HashSet<>();
    for (int step = 0; step < 25; step++) {
      Replica replica = replicas.get(random.nextInt(3));
      replica.clock += random.nextInt(3);
      String text = text(replica.snapshot());
      int at = random.nextInt(text.length() + 1);
      int count = random.nextInt(text.length() - at + 1);
      String typed = Character.toString('a' + step);
      switch (random.nextInt(7)) {
        case 0 -> replica.pull(replicas.get(random.nextInt(3)));
        case 1 -> replica.edit(editor -> editor.deleteText(NOTE, at, Math.min(1, count)));
        case 2 -> replica.edit(editor -> editor.insertText(NOTE, at, typed));
        case 3, 4 -> {
          replica.edit(editor -> editor.markText(NOTE, at, count, name, Value.NULL));
          text.substring(at, at + count).chars().forEach(unmarked::add);
        }
        default -> {
          // A link around new characters is removed as a whole, which the next property tests.
          int length = 1 + (name.equals("link") ? 0 : count);
          replica.edit(
              editor -> editor.insertText(NOTE, at, typed).markText(NOTE, at, length, name, YES));
          text(replica.snapshot()).substring(at, at + length).chars().forEach(marked::add);
        }
      }
      assertThat(replica.snapshot().spans(NOTE)).isEqualTo(replica.replayed().spans(NOTE));
    }
    DocumentSnapshot merged = first.pull(replicas.get(1), replicas.get(2)).snapshot();
    assertThat(replicas.get(2).pull(first).snapshot().spans(NOTE)).isEqualTo(merged.spans(NOTE));
    marked.removeIf(
        character -> unmarked.contains(character) || text(merged).indexOf(character) < 0);
    assertThat(marked).allMatch(character -> markedText(merged).indexOf(character) >= 0);
  }

  @Property(tries = 500)
  void unlinkedWord_withConcurrentTyping_leavesNoPartialLink(@ForAll long seed) {
    Random random = new Random(seed);
    LocalDocument ann = create("01234");
    markInTwoParts(ann, random.nextInt(5), YES);
    LocalDocument bob = ann.fork();
    for (int i = 0; i < 4; i++) {
      int at = 1 + random.nextInt(4 + i);
      String typed = Character.toString('a' + i);
      bob.edit(
          random.nextBoolean()
              ? editor -> editor.insertText(NOTE, at, typed)
              : editor -> editor.insertText(NOTE, at, typed, Map.of("link", YES)));
    }
    boolean changesAddress = random.nextBoolean();
    if (changesAddress) {
      bob.edit(editor -> editor.markText(NOTE, 0, 9, "link", Value.of("/new")));
    }
    markInTwoParts(ann.useClock(() -> 9_000), changesAddress ? 0 : random.nextInt(5), Value.NULL);
    ann.apply(bob.save());
    assertThat(markedText(ann.read())).isEmpty();
  }

  private static void markInTwoParts(LocalDocument document, int split, Value value) {
    document.edit(
        editor ->
            editor
                .markText(NOTE, split, 5 - split, "link", value)
                .markText(NOTE, 0, split, "link", value));
  }

  @Test
  void undoOfAMark_keepsAConcurrentMarkAndTheTextThatInheritsIt() {
    LocalDocument ann = create("01");
    LocalDocument bob = ann.fork();
    bob.edit(editor -> editor.insertText(NOTE, 1, "a", Map.of("bold", YES)));
    bob.edit(editor -> editor.insertText(NOTE, 2, "b"));
    UndoHistory undo = ann.useClock(() -> 9_000).enableUndo(1);
    ann.edit(editor -> editor.markText(NOTE, 0, 2, "bold", YES));
    undo.undo();
    ann.apply(bob.save());
    assertThat(markedText(ann.read())).isEqualTo("ab");
  }

  @Test
  void newLine_insideOneLineMark_keepsItsFormat() {
    LocalDocument ann = create("\n\n");
    ann.edit(editor -> editor.markText(NOTE, 0, 2, "list", YES));
    LocalDocument bob = ann.fork();
    bob.edit(editor -> editor.insertText(NOTE, 1, "\n", Map.of("list", YES)));
    ann.useClock(() -> 9_000).edit(editor -> editor.markText(NOTE, 0, 1, "list", Value.NULL));
    ann.apply(bob.save());
    assertThat(markedText(ann.read())).isEqualTo("\n\n");
  }

  @Test
  void storedRemoval_withoutAKeepOp_hasItsFormerEffect() {
    LocalDocument ann = create("01");
    LocalDocument bob = ann.fork();
    bob.edit(editor -> editor.insertText(NOTE, 1, "a", Map.of("link", YES)));
    Op removal =
        Op.mark(ContainerRef.ROOT.child("note", ContainerType.TEXT), 0, 1, "link", Value.NULL);
    ann.useClock(() -> 9_000).edit(editor -> editor.block().emit(NOTE, removal));
    ann.apply(bob.save());
    assertThat(markedText(ann.read())).isEmpty();
  }

  private LocalDocument create(String text) {
    LocalDocument document = LocalDocument.create("x", keys::nextBytes);
    document.edit(editor -> editor.insertText(NOTE, 0, text));
    return document;
  }

  private static String text(DocumentSnapshot snapshot) {
    return ((Value.Text) snapshot.get(NOTE).orElseThrow()).value();
  }

  private static String markedText(DocumentSnapshot snapshot) {
    return snapshot.spans(NOTE).orElseThrow().stream()
        .map(span -> ((Value.MapValue) span).entries())
        .filter(span -> span.containsKey("attributes"))
        .map(span -> ((Value.Text) span.get("insert")).value())
        .collect(Collectors.joining());
  }
}
