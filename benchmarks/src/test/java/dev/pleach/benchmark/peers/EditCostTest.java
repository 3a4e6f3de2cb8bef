package dev.pleach.benchmark.peers;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.LocalDocument;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Value;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that an edit allocates less than twice as much in a container that is 30 times as large.
 */
@Tag("long")
class EditCostTest {
  private static final Path AT = Path.of("at");
  private static final Path CARDS = Path.parse("at.0.cards");
  private static final Value.MapValue FIELDS = (Value.MapValue) Value.of(Map.of("n", Value.of(1)));
  private static final int SMALL = 100;
  private static final int EDITS = 50;

  enum Shape {
    MAP,
    TEXT,
    STRING,
    CURSOR,
    MARKED_TEXT,
    REPEATED_MARK,
    LIST,
    NESTED_LIST,
    SET,
    FLAT_TREE
  }

  private static void grow(Shape shape, DocumentEditor editor, int i) {
    if (i == 0 && shape == Shape.STRING) {
      editor.set(AT, Value.of("start"));
    } else if (i == 0 && shape == Shape.NESTED_LIST) {
      editor.push(AT, List.of(FIELDS));
    }
    switch (shape) {
      case MAP -> editor.set(AT.key("k" + i), Value.of(i));
      case TEXT, STRING, CURSOR -> editor.insertText(AT, 0, "it’s a 🌳 ".repeat(10));
      case MARKED_TEXT ->
          editor.insertText(AT, 0, "word word ").markText(AT, 0, 4, "comment:" + i, Value.of(i));
      case REPEATED_MARK ->
          editor
              .insertText(AT, 0, i == 0 ? "twenty letters of it" : "")
              .markText(AT, 0, 9, "bold", Value.of(i));
      case LIST -> editor.push(AT, List.of(FIELDS));
      case NESTED_LIST -> editor.push(CARDS, List.of(FIELDS));
      case SET -> editor.addToSet(AT, Value.of(i));
      case FLAT_TREE -> editor.addNode(AT, "n" + i, FIELDS, TreePlace.top());
    }
  }

  private static void change(Shape shape, DocumentEditor editor, int i) {
    switch (shape) {
      case MAP -> editor.set(AT.key("k1"), Value.of(i));
      case TEXT, STRING, MARKED_TEXT -> editor.insertText(AT, 9 + i, "xy").deleteText(AT, 5 + i, 1);
      case CURSOR -> assertThat(editor.indexOf(AT, editor.cursor(AT, i))).hasValue(i);
      case REPEATED_MARK -> editor.markText(AT, 3, 9, "bold", Value.of(i));
      case LIST ->
          editor
              .set(AT.index(i).key("n"), Value.of(i))
              .push(AT, List.of(FIELDS))
              .move(AT, 1, 7)
              .removeAt(AT, 3, 1);
      case NESTED_LIST -> editor.set(CARDS.index(i).key("n"), Value.of(i));
      case SET -> editor.addToSet(AT, Value.of(-1 - i)).removeFromSet(AT, Value.of(i));
      case FLAT_TREE ->
          editor
              .addNode(AT, "new" + i, FIELDS, TreePlace.top())
              .moveNode(AT, "new" + i, TreePlace.after("n1"))
              .set(AT.key("n1").key("n"), Value.of(i));
    }
  }

  @ParameterizedTest
  @EnumSource
  void edit_ofALargeContainer_allocatesLittleMore(Shape shape) {
    assertThat(allocatedBytes(shape, 30)).isLessThan(2 * allocatedBytes(shape, 1));
  }

  private static long allocatedBytes(Shape shape, int parts) {
    LocalDocument document = LocalDocument.create("measured", new Random(1)::nextBytes);
    IntStream.range(0, parts)
        .forEach(
            part ->
                document.edit(
                    editor ->
                        IntStream.range(part * SMALL, (part + 1) * SMALL)
                            .forEach(i -> grow(shape, editor, i))));
    return medianBytes(i -> document.edit(editor -> change(shape, editor, i)));
  }

  @Test
  void patches_ofDistantChanges_allocateLittleMore() {
    assertThat(bytesOfDistantChanges(30 * SMALL)).isLessThan(2 * bytesOfDistantChanges(SMALL));
  }

  private static long bytesOfDistantChanges(int rows) {
    LocalDocument document = LocalDocument.create("measured", new Random(1)::nextBytes);
    document.edit(editor -> editor.push(AT, Collections.nCopies(rows, FIELDS)));
    Runnable _ = document.observe(patches -> assertThat(patches).hasSize(2));
    return medianBytes(
        i ->
            document.edit(
                editor ->
                    editor
                        .set(AT.index(0).key("n"), Value.of(-i))
                        .set(AT.index(rows - 1).key("n"), Value.of(-i))));
  }

  /** A version has 68 bytes per author. */
  @Test
  void sentKeystroke_perFormerAuthor_allocatesLittleMoreThanTheVersion() {
    assertThat(
            bytesOfSentKeystroke(2 * SMALL, LocalDocument::version)
                - bytesOfSentKeystroke(SMALL, LocalDocument::version))
        .isLessThan(2L * 68 * SMALL);
  }

  @Test
  void sentKeystroke_sinceTheHeads_doesNotDependOnFormerAuthors() {
    assertThat(bytesOfSentKeystroke(10 * SMALL, LocalDocument::heads))
        .isLessThan(2 * bytesOfSentKeystroke(1, LocalDocument::heads));
  }

  @Test
  void openEditDiffAndSave_ofALongerHistory_allocateLittleMore() {
    assertThat(bytesOfAutosave(50 << 10)).isLessThan(2 * bytesOfAutosave(10 << 10));
  }

  @Test
  void load_linksAlternateBetweenOldSegments_allocatesLittleMore() {
    LocalDocument interleaved = LocalDocument.create("measured", new Random(1)::nextBytes);
    LocalDocument sequential = interleaved.fork();
    List<LocalDocument> writers = IntStream.range(0, 10).mapToObj(i -> interleaved.fork()).toList();
    for (int round = 0; round < 40; round++) {
      for (LocalDocument writer : writers) {
        byte[] sent = writer.heads();
        for (int i = 0; i < 26; i++) {
          writer.edit(editor -> editor.addToCounter(AT, 1));
          writer.heads();
        }
        interleaved.apply(writer.updatesSince(sent));
        interleaved.edit(editor -> editor.addToCounter(AT, 1));
      }
    }
    writers.forEach(writer -> sequential.apply(writer.save()));
    sequential.apply(interleaved.save());
    assertThat(bytesOfLoad(sequential.save())).isLessThan(3 * bytesOfLoad(interleaved.save()));
  }

  private static long bytesOfLoad(byte[] saved) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    LocalDocument.load(saved, bytes -> {});
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  private static long bytesOfAutosave(int commits) {
    LocalDocument typed = LocalDocument.create("measured", new Random(1)::nextBytes);
    for (int i = 0; i < commits + 500; i++) {
      typed.edit(editor -> editor.insertText(AT, 0, "xy").deleteText(AT, 0, 2));
      typed.heads();
    }
    byte[] checkpoint = typed.saveCheckpoint();
    return medianBytes(
        i -> {
          LocalDocument document = LocalDocument.loadTrusted(checkpoint, new Random(2)::nextBytes);
          byte[] before = document.heads();
          document.edit(editor -> editor.insertText(AT, 0, "x"));
          assertThat(document.diff(before, document.heads())).hasSize(1);
          document.saveCheckpoint();
        });
  }

  private static long bytesOfSentKeystroke(int authors, Function<LocalDocument, byte[]> version) {
    LocalDocument former = LocalDocument.create("measured", new Random(1)::nextBytes);
    for (int i = 0; i < authors; i++) {
      former.edit(editor -> editor.insertText(AT, 0, "x"));
      former = former.fork();
    }
    LocalDocument document = former;
    return medianBytes(
        i -> {
          byte[] sent = version.apply(document);
          document.edit(editor -> editor.insertText(AT, 0, "x"));
          assertThat(document.updatesSince(sent)).hasSizeLessThan(500);
        });
  }

  private static long medianBytes(IntConsumer step) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    // The median omits the edits that double an array.
    return IntStream.range(0, EDITS)
        .mapToLong(
            i -> {
              long before = threads.getCurrentThreadAllocatedBytes();
              step.accept(i);
              return threads.getCurrentThreadAllocatedBytes() - before;
            })
        .sorted()
        .toArray()[EDITS / 2];
  }
}
