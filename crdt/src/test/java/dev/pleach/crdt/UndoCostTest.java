package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.pleach.dag.Value;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a small step and its undo allocate about as much in a document of ten times the size.
 */
class UndoCostTest {
  private static final Path TEXT = Path.of("text");

  @Test
  @Tag("long")
  void undo_ofABackspace_doesNotGrowWithTheHistory() {
    assertNoGrowth(UndoCostTest::typed, e -> e.deleteText(TEXT, 3, 1));
  }

  @Test
  void undo_ofALetter_doesNotGrowWithOtherFields() {
    assertNoGrowth(UndoCostTest::rows, e -> e.insertText(TEXT, 0, "x"));
  }

  @Test
  @Tag("long")
  void undo_ofACell_doesNotGrowWithTheRows() {
    assertNoGrowth(UndoCostTest::rows, e -> e.set(Path.parse("rows.7.x"), Value.of(2)));
  }

  @Test
  @Tag("long")
  void undo_ofAPush_doesNotGrowWithRedoneRows() {
    Consumer<DocumentEditor> push = e -> e.push(Path.of("rows"), List.of(Value.of(1)));
    assertNoGrowth(
        count -> {
          LocalDocument document = rows(1);
          UndoHistory history = document.enableUndo(100);
          for (int i = 0; i < count; i++) {
            document.edit(push);
            assertThat(history.undo() && history.redo()).isTrue();
          }
          return document;
        },
        push);
  }

  private static void assertNoGrowth(
      IntFunction<LocalDocument> ofSize, Consumer<DocumentEditor> step) {
    long small = allocated(ofSize.apply(300), step);
    assertThat(allocated(ofSize.apply(3000), step)).isLessThan(3 * small);
  }

  /** Returns the median of five runs, which excludes class loading and the growth of arrays. */
  private static long allocated(LocalDocument document, Consumer<DocumentEditor> step) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    UndoHistory history = document.enableUndo(100);
    long[] bytes = new long[5];
    for (int i = 0; i < bytes.length; i++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      document.edit(step);
      assertThat(history.undo()).isTrue();
      bytes[i] = threads.getCurrentThreadAllocatedBytes() - before;
    }
    Arrays.sort(bytes);
    return bytes[2];
  }

  private static LocalDocument typed(int letters) {
    LocalDocument document = rows(0);
    document.enableUndo(100);
    for (int i = 0; i < letters; i++) {
      document.edit(e -> e.insertText(TEXT, 5, "x"));
      document.edit(e -> e.deleteText(TEXT, 5, 1));
    }
    return document;
  }

  private static LocalDocument rows(int count) {
    LocalDocument document = LocalDocument.create("d", new Random(1)::nextBytes);
    for (int i = 0; i < count; i++) {
      document.edit(e -> e.push(Path.of("rows"), List.of(Value.of(Map.of("x", Value.of(1))))));
    }
    document.edit(e -> e.insertText(TEXT, 0, "0123456789"));
    return document;
  }
}
