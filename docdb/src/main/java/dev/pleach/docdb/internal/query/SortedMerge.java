package dev.pleach.docdb.internal.query;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.expression.BufferedRow;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.SortBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** Merges sorted sources of documents, and omits the duplicates. Not thread-safe. */
final class SortedMerge implements Source<Document> {
  private record Head(Document document, BufferedRow keys, Source<Document> rest) {}

  private final SortOrder order;
  private final PriorityQueue<Head> heads;

  /** The sources whose next document is not read yet. */
  private final List<Source<Document>> waiting;

  SortedMerge(List<Source<Document>> sources, SortOrder order) {
    this.order = order;
    this.waiting = new ArrayList<>(sources);
    this.heads = new PriorityQueue<>(sources.size() + 1, this::compare);
  }

  /** Reads a source completely, and returns its first documents in sort order. */
  static Source<Document> sort(Source<Document> documents, SortOrder order, long limit) {
    SortBuffer<BufferedRow> buffer = order.buffer(limit, false);
    for (Document next = documents.poll(); next != null; next = documents.poll()) {
      buffer.add(order.keysOf(next));
    }
    Source<BufferedRow> sorted = Source.of(buffer.sorted());
    return () -> {
      BufferedRow next = sorted.poll();
      if (next == null) {
        buffer.close(); // One query may sort many groups of ties.
        return null;
      }
      return next.row().toDocument();
    };
  }

  private int compare(Head left, Head right) {
    int byKeys = order.compareKeys(left.keys.keys(), right.keys.keys());
    return byKeys != 0
        ? byKeys
        : DocumentOrder.INSTANCE.compare(
            left.document.id().orElseThrow(), right.document.id().orElseThrow());
  }

  @Override
  public @Nullable Document poll() {
    for (Source<Document> source : waiting) {
      Document next = source.poll();
      if (next != null) {
        heads.add(new Head(next, order.keysOf(next), source));
      }
    }
    waiting.clear();
    Head first = heads.poll();
    if (first == null) {
      return null;
    }
    waiting.add(first.rest);
    while (!heads.isEmpty() && compare(first, heads.element()) == 0) {
      waiting.add(heads.remove().rest);
    }
    return first.document;
  }
}
