package dev.pleach.docdb.internal.query;

import dev.pleach.dag.Value;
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
  /** The next document of a source. Without a document, the only key is the source's start. */
  private record Head(@Nullable Document document, List<Value> keys, Source<Document> rest) {}

  private final SortOrder order;
  private final PriorityQueue<Head> heads;

  /** The sources whose next document is not read yet. */
  private final List<Source<Document>> waiting = new ArrayList<>();

  SortedMerge(SortOrder order) {
    this.order = order;
    this.heads = new PriorityQueue<>(1, this::compare);
  }

  void add(Source<Document> source) {
    waiting.add(source);
  }

  /** Adds a source that is not read until the first sort key of the results reaches a value. */
  void addFrom(Value start, Source<Document> source) {
    heads.add(new Head(null, List.of(start), source));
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
    if (left.document == null || right.document == null) {
      int byStart = order.values().compare(left.keys.get(0), right.keys.get(0));
      return byStart == 0
          ? Boolean.compare(left.document != null, right.document != null)
          : order.keys().get(0).isAscending() ? byStart : -byStart;
    }
    int byKeys = order.compareKeys(left.keys, right.keys);
    return byKeys != 0
        ? byKeys
        : DocumentOrder.INSTANCE.compare(
            left.document.id().orElseThrow(), right.document.id().orElseThrow());
  }

  @Override
  public @Nullable Document poll() {
    Head first;
    do {
      for (Source<Document> source : waiting) {
        Document next = source.poll();
        if (next != null) {
          heads.add(new Head(next, order.keysOf(next).keys(), source));
        }
      }
      waiting.clear();
      first = heads.poll();
      if (first == null) {
        return null;
      }
      waiting.add(first.rest);
    } while (first.document == null);
    while (!heads.isEmpty() && compare(first, heads.element()) == 0) {
      waiting.add(heads.remove().rest);
    }
    return first.document;
  }
}
