package dev.pleach.docdb.internal.query;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.internal.Backports;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.replica.ViewRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Runs a plan once. Its sources return null after their last element. Not thread-safe. */
final class PlanExecutor {
  private static final int FIRST_PAGE_ROWS = 64;

  /** Further rows of a first page, which complete the last group of equal values. */
  private static final int SPARE_ROWS = 3;

  private static final int KEPT_RESULTS_MAX = 128;

  private final Plan plan;
  private final QueryExecution query;
  private final long limit;
  private final List<KeyCursor> cursors = new ArrayList<>();
  private boolean isPrefetched;
  private @Nullable List<Document> trialResults;
  private long examined;
  private long matched;

  private record FoundRow(IndexSegment segment, ViewRow row) {}

  PlanExecutor(Plan plan, QueryExecution query, long limit) {
    this.plan = plan;
    this.query = query;
    this.limit = limit;
    for (OrderedScan scan : plan.scans()) {
      cursors.add(
          new KeyCursor(
              scan,
              (int) Math.min(limit, FIRST_PAGE_ROWS) / plan.scans().size() + SPARE_ROWS,
              query.statistics()));
    }
  }

  Plan plan() {
    return plan;
  }

  /** Reads up to about the given number of keys in total. Returns true if the plan has no more. */
  boolean prefetch(long keysMax) {
    long remaining = keysMax;
    for (KeyCursor cursor : cursors) {
      if (!cursor.prefetch(remaining)) {
        return false;
      }
      remaining -= cursor.cost();
    }
    isPrefetched = true;
    return true;
  }

  /**
   * Returns an executor for the results if the plan reaches its limit or its end within some
   * documents.
   */
  Optional<PlanExecutor> tryWithin(long documents) {
    return query
        .statistics()
        .trial(
            documents + cursors.size(),
            () -> {
              Source<Document> results = inOrder();
              List<Document> kept = new ArrayList<>();
              for (long count = 0; count < limit; count++) {
                Document next = results.poll();
                if (next == null) {
                  break;
                }
                if (count < KEPT_RESULTS_MAX) {
                  kept.add(next);
                }
              }
              trialResults = kept;
              return kept.size() < KEPT_RESULTS_MAX ? this : new PlanExecutor(plan, query, limit);
            });
  }

  /**
   * Returns the matching documents in sort order: all of them, or at least as many as the limit.
   */
  Source<Document> inOrder() {
    if (trialResults != null) {
      return Source.of(trialResults);
    }
    if (isPrefetched && query.sort().isById() && !plan.isInOrder()) {
      return sortById(distinctRows(cursors));
    }
    if (cursors.size() == 1) {
      return inOrder(cursors.get(0)).limit(limit);
    }
    SortedMerge merge = new SortedMerge(query.sort());
    List<KeyCursor> unordered = new ArrayList<>();
    for (KeyCursor cursor : cursors) {
      Optional<Value> start = cursor.order().start(query.sort());
      if (start.isPresent()) {
        merge.addFrom(start.get(), Source.concat(Source.of(List.of(cursor)).map(this::inOrder)));
      } else if (cursor.order().hasOrder()) {
        merge.add(inOrder(cursor));
      } else {
        unordered.add(cursor);
      }
    }
    if (unordered.size() == cursors.size()) {
      return sort(distinctRows(unordered)).limit(limit);
    }
    if (!unordered.isEmpty()) {
      merge.add(sort(distinctRows(unordered)));
    }
    return merge.limit(limit);
  }

  private Source<Document> inOrder(KeyCursor cursor) {
    return cursor.order().hasOrder()
        ? Source.concat(() -> nextGroup(cursor))
        : sort(distinctRows(List.of(cursor)));
  }

  /** Returns the documents of all scans, including those that do not match. */
  Source<Document> candidates() {
    return distinctRows(cursors).map(found -> query.read(found.segment, found.row));
  }

  Source<Document> inAnyOrder() {
    return distinctRows(cursors).map(this::readIfMatching);
  }

  long count() {
    if (plan.hasDuplicates()) {
      return plan.isExact() ? distinctRows(cursors).count() : inAnyOrder().count();
    }
    long count = 0;
    for (KeyCursor cursor : cursors) {
      count +=
          cursor.order().scan().isExact()
              ? cursor.count()
              : distinctRows(List.of(cursor)).map(this::readIfMatching).count();
    }
    return count;
  }

  private @Nullable Document readIfMatching(FoundRow found) {
    if (++examined == IndexAdvisor.DOCUMENTS_MIN
        && Math.min(matched, limit) < examined / IndexAdvisor.EXAMINED_PER_RESULT) {
      query.onLargeScan().run();
    }
    Document document = query.read(found.segment, found.row);
    if (document == null || !query.filter().test(document)) {
      return null;
    }
    matched++;
    return document;
  }

  private Source<FoundRow> distinctRows(List<KeyCursor> from) {
    return distinct(
        Source.concat(Source.of(from).map(cursor -> rowsWithPrefix(cursor, new byte[0]))));
  }

  private Source<FoundRow> distinct(Source<FoundRow> rows) {
    if (!plan.hasDuplicates()) {
      return rows;
    }
    Set<DocumentId> seen = new HashSet<>();
    return rows.map(found -> seen.add(found.row.document()) ? found : null);
  }

  private static Source<FoundRow> rowsWithPrefix(KeyCursor cursor, byte[] prefix) {
    return () -> {
      ViewRow row = cursor.peek();
      if (row == null || !OrderedKey.startsWith(row.key(), prefix)) {
        return null;
      }
      cursor.poll();
      return new FoundRow(cursor.order().scan().segment(), row);
    };
  }

  /** Returns the next documents in sort order, including all that a rounded part may make equal. */
  private @Nullable Source<Document> nextGroup(KeyCursor cursor) {
    OrderedScan order = cursor.order();
    ViewRow first = cursor.peek();
    if (first == null || order.rounded().isEmpty()) {
      return nextTies(cursor, new byte[0]);
    }
    IndexSegment segment = order.scan().segment();
    int part = order.rounded().get().index();
    byte[] group = Arrays.copyOf(first.key(), segment.endOfParts(first.key(), part + 1));
    if (order.tiePrefix(first.key()).filter(ties -> ties.length < group.length).isPresent()) {
      return nextTies(cursor, new byte[0]); // An earlier part is truncated.
    }
    byte[] next = cursor.keyAfter(group, part);
    if (next == null || !order.mayTie(group, next)) {
      return Source.concat(() -> nextTies(cursor, group));
    }
    byte[][] last = {group};
    return sort(
        distinct(
            () -> {
              ViewRow row = cursor.peek();
              if (row == null || !order.mayTie(last[0], row.key())) {
                return null;
              }
              cursor.poll();
              last[0] = row.key();
              return new FoundRow(segment, row);
            }));
  }

  /** Returns the next documents of a group whose order the keys do not determine. */
  private @Nullable Source<Document> nextTies(KeyCursor cursor, byte[] group) {
    ViewRow first = cursor.peek();
    if (first == null || !OrderedKey.startsWith(first.key(), group)) {
      return null;
    }
    Optional<byte[]> prefix = cursor.order().tiePrefix(first.key());
    if (prefix.isPresent()) {
      return sort(distinct(rowsWithPrefix(cursor, prefix.get())));
    }
    cursor.poll();
    return single(new FoundRow(cursor.order().scan().segment(), first));
  }

  private Source<Document> single(FoundRow row) {
    return Source.of(List.of(row)).map(this::readIfMatching);
  }

  private Source<Document> sort(Source<FoundRow> rows) {
    return SortedMerge.sort(rows.map(this::readIfMatching), query.sort(), limit);
  }

  /** Sorts by the last part of the keys, so that only the returned documents are decoded. */
  private Source<Document> sortById(Source<FoundRow> rows) {
    Map<byte[], List<FoundRow>> byId = new TreeMap<>(Backports::compareUnsigned);
    for (FoundRow found = rows.poll(); found != null; found = rows.poll()) {
      byId.computeIfAbsent(found.segment.idPart(found.row.key()), _ -> new ArrayList<>(1))
          .add(found);
    }
    return Source.concat(
        Source.of(byId.values())
            .map(ties -> ties.size() == 1 ? single(ties.get(0)) : sort(Source.of(ties))));
  }
}
