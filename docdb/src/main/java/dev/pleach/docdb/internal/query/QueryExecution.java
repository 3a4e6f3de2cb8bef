package dev.pleach.docdb.internal.query;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.replica.ViewRow;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state that all plans of one run of a query share. Not thread-safe.
 *
 * @param onLargeScan is called when a plan has examined many documents for few results
 */
record QueryExecution(
    CollectionScope scope,
    Predicate<Document> filter,
    SortOrder sort,
    QueryStatistics statistics,
    Runnable onLargeScan) {
  /** Returns the document of a row, or null if the document was deleted after the row was read. */
  @Nullable Document read(IndexSegment segment, ViewRow row) {
    statistics.documents++;
    return (row.value().length == 0
            ? scope.read(segment.idPart(row.key()), row.document())
            : scope.read(row))
        .orElse(null);
  }
}
