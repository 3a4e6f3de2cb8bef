package dev.pleach.docdb;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A description of how a run of a query has found and ordered its documents.
 *
 * @param index the first of {@code indexes}, or empty if the query reads only the documents, in
 *     {@code _id} order
 * @param isNarrow whether the filter lets the query read only part of the indexes or of the
 *     documents
 * @param isInOrder whether the documents are read in the requested order; if false, the query has
 *     to sort at least some documents
 * @param indexes the indexes that the query reads; each alternative of {@code $or} can use another
 *     index
 * @param keysExamined the number of index keys that were read, including the trials of other plans
 * @param documentsExamined the number of documents that were decoded, including the trials of other
 *     plans
 */
public record QueryPlan(
    Optional<Index> index,
    boolean isNarrow,
    boolean isInOrder,
    List<Index> indexes,
    long keysExamined,
    long documentsExamined) {
  /** Copies the list of indexes. */
  public QueryPlan {
    indexes = List.copyOf(indexes);
  }

  /** Creates a plan with at most one index, and with counts of zero. */
  public QueryPlan(Optional<Index> index, boolean isNarrow, boolean isInOrder) {
    this(index, isNarrow, isInOrder, index.map(List::of).orElse(List.of()), 0, 0);
  }

  /** Compares the plans without their counts, which differ between runs. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof QueryPlan that
        && indexes.equals(that.indexes)
        && isNarrow == that.isNarrow
        && isInOrder == that.isInOrder;
  }

  @Override
  public int hashCode() {
    return Objects.hash(indexes, isNarrow, isInOrder);
  }

  /**
   * Returns a readable description without the counts, such as {@code reads part of the index on
   * city, age, then sorts}.
   */
  @Override
  public String toString() {
    return (isNarrow ? "reads part of " : "reads all of ")
        + (indexes.isEmpty()
            ? "the documents"
            : String.join(" and ", indexes.stream().map(used -> "the index on " + used).toList()))
        + (isInOrder ? ", in order" : ", then sorts");
  }
}
