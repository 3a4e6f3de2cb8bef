package dev.pleach.docdb.internal.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.View;
import dev.pleach.replica.ViewRow;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rows that follow from the documents of a collection, for any thread. Where the disk has damaged
 * some, readers wait until all are made anew; on the engine's lane, which makes them, they fail.
 */
public final class CollectionView {
  private final EngineLane lane;
  private final View view;

  CollectionView(EngineLane lane, View view) {
    this.lane = lane;
    this.view = view;
  }

  /** Completes once the rows can be read, after a read on the lane has failed. */
  public CompletionStage<Void> whole() {
    return view.whole();
  }

  /** Returns the value that a document has under a key. */
  Optional<byte[]> get(byte[] key, DocumentId document) {
    return patiently(() -> view.get(key, document));
  }

  /** Returns the rows of a key. */
  List<ViewRow> get(byte[] key) {
    return patiently(() -> view.get(key));
  }

  /** Returns the last row whose key is less than another. */
  Optional<ViewRow> last(byte[] before) {
    return patiently(() -> view.last(before));
  }

  /** Visits rows in ascending order, from a key on, until the visitor returns false. */
  public void scan(byte[] from, Predicate<ViewRow> visitor) {
    Scan scan = new Scan(from, visitor);
    patiently(
        () -> {
          view.scan(new byte[0], scan.from(), scan::visit);
          return true;
        });
  }

  /** Goes on behind the last row that was visited. */
  private static final class Scan {
    private final byte[] begin;
    private final Predicate<ViewRow> visitor;
    private @Nullable ViewRow last;

    Scan(byte[] begin, Predicate<ViewRow> visitor) {
      this.begin = begin;
      this.visitor = visitor;
    }

    byte[] from() {
      return last == null ? begin : last.key();
    }

    boolean visit(ViewRow row) {
      ViewRow before = last;
      boolean isKnown =
          before != null
              && Arrays.equals(row.key(), before.key())
              && row.document().compareTo(before.document()) <= 0;
      if (isKnown) {
        return true;
      }
      last = row;
      return visitor.test(row);
    }
  }

  private <T> T patiently(Supplier<T> reading) {
    while (true) {
      try {
        return reading.get();
      } catch (CorruptDataException e) {
        if (lane.isCurrent()) {
          throw e;
        }
        lane.await(view::whole);
      }
    }
  }
}
