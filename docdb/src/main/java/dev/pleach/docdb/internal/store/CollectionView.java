package dev.pleach.docdb.internal.store;

import dev.pleach.dag.DocumentId;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.limit.QuerySnapshot;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.View;
import dev.pleach.replica.ViewRow;
import dev.pleach.replica.internal.SnapshotExpiredException;
import dev.pleach.replica.internal.ViewSnapshot;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads rows that are derived from the documents of a collection, and waits for a rebuild if the
 * rows are corrupt. The engine thread performs the rebuild and cannot wait for it, so a read of
 * corrupt rows on that thread fails. Inside a query, the rows of the documents and of indexes are
 * read at the {@link QuerySnapshot}. Thread-safe.
 */
public final class CollectionView {
  private final EngineInvoker executor;
  private final View view;
  private final Optional<QuerySnapshot.Factory> snapshots;

  CollectionView(EngineInvoker executor, View view, Optional<QuerySnapshot.Factory> snapshots) {
    this.snapshots = snapshots;
    this.executor = executor;
    this.view = view;
  }

  private Optional<ViewSnapshot> snapshot() {
    return snapshots.flatMap(QuerySnapshot.Factory::current).map(QuerySnapshot::views);
  }

  private View rows() {
    return snapshot().map(view::at).orElse(view);
  }

  /** Returns false if the view was built after the snapshot that this thread reads. */
  public boolean isInSnapshot() {
    try {
      return snapshot().isEmpty() || read(rows -> rows.count(new byte[0], new byte[0])) == 0;
    } catch (SnapshotExpiredException _) {
      return false;
    }
  }

  /** Returns the version that this thread reads, which is the greatest number outside a query. */
  public long version() {
    return snapshot().map(ViewSnapshot::version).orElse(Long.MAX_VALUE);
  }

  /** Completes when the rows are readable again, after a read on the engine thread has failed. */
  public CompletionStage<Void> awaitReadable() {
    return view.whole();
  }

  /** Returns the value of a document's row with the given key. */
  Optional<byte[]> get(byte[] key, DocumentId document) {
    return retryAfterRebuild(() -> rows().get(key, document));
  }

  /** Returns the rows with the given key. */
  List<ViewRow> get(byte[] key) {
    return retryAfterRebuild(() -> rows().get(key));
  }

  /** Calls {@link View#replaceFormerValue}. */
  void replaceFormerValue(DocumentId document, UnaryOperator<byte[]> replacement) {
    view.replaceFormerValue(document, replacement);
  }

  /** Runs a read, which is repeated after a rebuild. */
  public <T> T read(Function<View, T> reader) {
    return retryAfterRebuild(() -> reader.apply(rows()));
  }

  /** Visits rows in ascending order, starting at a key, until the visitor returns false. */
  public void scan(byte[] from, Predicate<ViewRow> visitor) {
    Scan scan = new Scan(from, visitor);
    retryAfterRebuild(
        () -> {
          rows().scan(new byte[0], scan.from(), scan::visit);
          return true;
        });
  }

  /** The position of a scan, which lets a retry resume after the last visited row. */
  private static final class Scan {
    private final byte[] start;
    private final Predicate<ViewRow> visitor;
    private @Nullable ViewRow last;

    Scan(byte[] start, Predicate<ViewRow> visitor) {
      this.start = start;
      this.visitor = visitor;
    }

    byte[] from() {
      return last == null ? start : last.key();
    }

    boolean visit(ViewRow row) {
      ViewRow before = last;
      boolean wasVisited =
          before != null
              && Arrays.equals(row.key(), before.key())
              && row.document().compareTo(before.document()) <= 0;
      if (wasVisited) {
        return true;
      }
      last = row;
      return visitor.test(row);
    }
  }

  private <T> T retryAfterRebuild(Supplier<T> read) {
    while (true) {
      try {
        return read.get();
      } catch (CorruptDataException e) {
        if (executor.isOnEngineThread()) {
          throw e;
        }
        executor.await(view::whole);
      }
    }
  }
}
