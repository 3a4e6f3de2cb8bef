package dev.pleach.docdb.internal.watch;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.filter.Projection;
import dev.pleach.docdb.internal.value.Counts;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The first documents that match a query, in its order: those that are skipped, those that are
 * shown, and some to spare, so that not every document that leaves costs a query. For one thread at
 * a time.
 */
public final class ResultWindow {
  private static final int SPARE_MIN = 32;

  /**
   * A document of the window.
   *
   * @param shown what the projection leaves of it
   */
  public record Row(Value id, Document document, Document shown) {}

  private final Comparator<Document> order;
  private final Projection projection;
  private final long skip;
  private final long needed;
  private final long room;
  private final TreeSet<Row> rows;
  private final Map<Value, Row> byId = new HashMap<>();

  /** All that matches is here. */
  private boolean isWhole;

  /** Else all is here that matches and does not sort behind this; empty if nothing is known. */
  private Optional<Document> bound = Optional.empty();

  public ResultWindow(Sort sort, long skip, long limit, Projection projection) {
    this.order = ApiBridge.order(sort).comparator();
    this.projection = projection;
    this.skip = skip;
    this.needed = Counts.saturatedAdd(skip, limit);
    this.room = Counts.saturatedAdd(needed, Math.max(SPARE_MIN, limit));
    this.rows = new TreeSet<>(Comparator.comparing(Row::document, order));
  }

  /** Returns how many documents it holds at most. */
  public long room() {
    return room;
  }

  /** Returns true if documents that are not here may belong to the result. */
  public boolean isShort() {
    return !isWhole && rows.size() < needed;
  }

  /**
   * Begins anew with what a query has found. Commits went on beside it, so it is believed only in
   * the documents that they have not touched.
   *
   * @param isAll whether it has come to the end
   * @param changes as for {@link #apply}, all from before the query until after it
   */
  public void fill(List<Document> found, boolean isAll, Map<Value, Optional<Document>> changes) {
    rows.clear();
    byId.clear();
    for (Document document : found) {
      if (!changes.containsKey(document.id().orElseThrow())) {
        add(document);
      }
    }
    isWhole = isAll;
    bound = rows.isEmpty() ? Optional.empty() : Optional.of(rows.last().document());
    apply(changes);
  }

  /** Takes what documents are now, by their {@code _id}: empty if they do not match. */
  public void apply(Map<Value, Optional<Document>> changes) {
    changes.forEach(
        (id, now) -> {
          Optional.ofNullable(byId.remove(id)).ifPresent(rows::remove);
          now.filter(this::isWithin).ifPresent(this::add);
        });
    while (rows.size() > room) {
      Row last = rows.last();
      rows.remove(last);
      byId.remove(last.id());
      isWhole = false;
      bound = Optional.of(rows.last().document());
    }
  }

  private boolean isWithin(Document document) {
    return isWhole || bound.filter(last -> order.compare(document, last) <= 0).isPresent();
  }

  private void add(Document document) {
    Row row = new Row(document.id().orElseThrow(), document, projection.of(document));
    byId.put(row.id(), row);
    rows.add(row);
  }

  /** Returns the result, unless it {@link #isShort}. */
  public List<Row> shown() {
    return rows.stream().limit(needed).skip(skip).toList();
  }
}
