package dev.pleach.docdb.internal.store;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.ViewRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;

/**
 * Documents in the order of a view's keys, upwards or downwards, read page by page as they are
 * asked for. Those that are equal by the parts that matter come in the order of their {@code _id}
 * either way. For one thread.
 */
public final class RowCursor implements Iterator<Document> {
  private static final int FIRST_PAGE = 32;
  private static final int LAST_PAGE = 1_024;

  /**
   * How a view is walked through.
   *
   * @param view its keys are made of parts of {@link OrderedKey}, the last one that of the {@code
   *     _id}, behind so many bytes
   * @param bytesBefore what stands before the first part
   * @param document returns the document of a row, unless it is gone
   */
  public record Rows(
      CollectionView view, int bytesBefore, Function<ViewRow, Optional<Document>> document) {}

  /** What is left to do: a range upwards, or downwards from before a key. */
  private record Step(KeyRange range, Optional<byte[]> before) {}

  private final Rows rows;
  private final Comparator<Document> order;
  private final Deque<Step> steps = new ArrayDeque<>();
  private final Deque<Document> ready = new ArrayDeque<>();
  private final int partsDown;
  private int page = FIRST_PAGE;

  private RowCursor(Rows rows, int partsDown, Comparator<Document> order) {
    this.rows = rows;
    this.partsDown = partsDown;
    this.order = order;
  }

  /**
   * Returns the documents of ranges that ascend.
   *
   * @param order how documents are ordered whose keys are equal and cut
   */
  public static RowCursor up(Rows rows, List<KeyRange> ranges, Comparator<Document> order) {
    RowCursor walk = new RowCursor(rows, 0, order);
    ranges.forEach(range -> walk.steps.addLast(new Step(range, Optional.empty())));
    return walk;
  }

  /**
   * Returns the documents of ranges that ascend, the last first.
   *
   * @param parts by how many parts the greatest come first
   * @param order how documents are ordered whose keys are equal and cut
   */
  public static RowCursor down(
      Rows rows, List<KeyRange> ranges, int parts, Comparator<Document> order) {
    RowCursor walk = new RowCursor(rows, parts, order);
    ranges.forEach(
        range -> walk.steps.addFirst(new Step(range, Optional.of(OrderedKey.behind(range.to())))));
    return walk;
  }

  @Override
  public boolean hasNext() {
    while (ready.isEmpty() && !steps.isEmpty()) {
      Step next = steps.remove();
      try {
        next.before()
            .ifPresentOrElse(key -> readDown(next.range(), key), () -> readUp(next.range()));
      } catch (CorruptDataException e) {
        steps.addFirst(next); // to be read again once the rows are whole
        throw e;
      }
    }
    return !ready.isEmpty();
  }

  @Override
  public Document next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return ready.remove();
  }

  /** Says how many documents will do, so that no more are read at first. */
  public RowCursor expecting(long count) {
    page = (int) Math.max(1, Math.min(page, count));
    return this;
  }

  /** Returns the documents that are read at once; none at the end. */
  public List<Document> nextPage() {
    List<Document> all = hasNext() ? List.copyOf(ready) : List.of();
    ready.clear();
    return all;
  }

  /** True once nothing more will be read, whatever is written from now on. */
  public boolean isOver() {
    return ready.isEmpty() && steps.isEmpty();
  }

  /** Reads a page; what is left of the range comes next. */
  private void readUp(KeyRange range) {
    List<ViewRow> found = new ArrayList<>();
    rows.view()
        .scan(
            range.from(),
            row ->
                !range.isBefore(row.key())
                    && (found.size() < page || isNext(found, row))
                    && found.add(row));
    if (found.size() >= page) {
      byte[] last = found.get(found.size() - 1).key();
      steps.addFirst(new Step(new KeyRange(OrderedKey.next(last), range.to()), Optional.empty()));
    }
    page = Math.min(LAST_PAGE, 4 * page);
    take(found);
  }

  /** Finds the greatest rows that are equal by the parts that matter; they come upwards. */
  private void readDown(KeyRange range, byte[] before) {
    Optional<ViewRow> last = rows.view().last(before);
    if (last.isEmpty() || Arrays.compareUnsigned(last.get().key(), range.from()) < 0) {
      return;
    }
    byte[] key = last.get().key();
    byte[] group = Arrays.copyOf(key, OrderedKey.end(key, rows.bytesBefore(), partsDown));
    steps.addFirst(new Step(range, Optional.of(group)));
    if (group.length == key.length && !OrderedKey.isCut(key)) {
      take(List.of(last.get()));
    } else {
      steps.addFirst(new Step(KeyRange.of(group), Optional.empty()));
    }
  }

  /** Rows with one key stay together, since they may have to be sorted. */
  private static boolean isNext(List<ViewRow> found, ViewRow row) {
    return Arrays.equals(found.get(found.size() - 1).key(), row.key());
  }

  private void take(List<ViewRow> found) {
    List<Document> equal = new ArrayList<>();
    int from = 0;
    while (from < found.size()) {
      int to = from + 1;
      byte[] key = found.get(from).key();
      while (to < found.size() && Arrays.equals(found.get(to).key(), key)) {
        to++;
      }
      java.util.Collection<Document> into = to - from == 1 ? ready : equal;
      for (int i = from; i < to; i++) {
        Optional<Document> document = rows.document().apply(found.get(i));
        if (document.isPresent()) {
          into.add(document.get());
        }
      }
      if (!equal.isEmpty()) {
        equal.sort(order);
        ready.addAll(equal);
        equal.clear();
      }
      from = to;
    }
  }
}
