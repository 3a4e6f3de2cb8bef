package dev.pleach.docdb.internal.watch;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.value.Counts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Caches the first documents that match a query, in sort order. The window contains the skipped
 * documents, the documents of the result, and some spare documents, so that not every removal
 * requires a new query. Not thread-safe.
 */
public final class ResultWindow {
  private static final int SPARE_MIN = 32;

  /**
   * A document in the window.
   *
   * @param projected the document after the projection is applied
   */
  public record Row(Value id, Document document, Document projected) {}

  private final Predicate<Document> isIncluded;
  private final Comparator<Document> order;
  private final UnaryOperator<Document> projection;
  private final long skip;
  private final long needed;
  private final long capacity;
  private final TreeSet<Row> rows;
  private final Map<Value, Row> byId = new HashMap<>();

  /** True if the window contains all matching documents. */
  private boolean isComplete;

  /**
   * If the window is not complete, it contains all matching documents that do not sort after this
   * document. Empty if no such bound is known.
   */
  private Optional<Document> bound = Optional.empty();

  /**
   * Creates an empty window.
   *
   * @param isIncluded returns false for a matching document that the result must omit
   */
  public ResultWindow(
      Predicate<Document> isIncluded,
      Sort sort,
      long skip,
      long limit,
      UnaryOperator<Document> projection) {
    this.isIncluded = isIncluded;
    this.order = ApiBridge.order(sort).comparator();
    this.projection = projection;
    this.skip = skip;
    this.needed = Counts.saturatedAdd(skip, limit);
    this.capacity = Counts.saturatedAdd(needed, Math.max(SPARE_MIN, limit));
    this.rows = new TreeSet<>(Comparator.comparing(Row::document, order));
  }

  /** Returns the maximum number of documents in the window. */
  public long capacity() {
    return capacity;
  }

  /** Returns true if documents outside the window may belong to the result. */
  public boolean needsRefill() {
    return !isComplete && rows.size() < needed;
  }

  /**
   * Replaces the content of the window with the result of a query. Commits ran concurrently with
   * the query, so the result is trusted only for documents that these commits did not change.
   *
   * @param isExhaustive whether the query returned all matching documents
   * @param changes all changes from before the start of the query until after its end, in the form
   *     that {@link #apply} accepts
   */
  public void fill(
      List<Document> found, boolean isExhaustive, Map<Value, Optional<Document>> changes) {
    rows.clear();
    byId.clear();
    for (Document document : found) {
      if (!changes.containsKey(document.id().orElseThrow())) {
        add(document);
      }
    }
    isComplete = isExhaustive;
    bound = rows.isEmpty() ? Optional.empty() : Optional.of(rows.last().document());
    apply(changes);
  }

  /**
   * Applies the current states of changed documents, by {@code _id}. An empty state means that the
   * document does not match.
   */
  public void apply(Map<Value, Optional<Document>> changes) {
    changes.forEach(
        (id, current) -> {
          Optional.ofNullable(byId.remove(id)).ifPresent(rows::remove);
          current.filter(this::isWithin).ifPresent(this::add);
        });
    while (rows.size() > capacity) {
      Row last = rows.last();
      rows.remove(last);
      byId.remove(last.id());
      isComplete = false;
      bound = Optional.of(rows.last().document());
    }
  }

  private boolean isWithin(Document document) {
    return isComplete || bound.filter(last -> order.compare(document, last) <= 0).isPresent();
  }

  private void add(Document document) {
    if (isIncluded.test(document)) {
      Row row = new Row(document.id().orElseThrow(), document, projection.apply(document));
      byId.put(row.id(), row);
      rows.add(row);
    }
  }

  /**
   * Returns the result of the query. The result is valid only if {@link #needsRefill} returns
   * false.
   */
  public List<Row> result() {
    List<Row> all = new ArrayList<>(rows);
    return all.subList((int) Math.min(skip, all.size()), (int) Math.min(needed, all.size()));
  }
}
