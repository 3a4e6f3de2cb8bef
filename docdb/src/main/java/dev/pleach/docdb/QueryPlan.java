package dev.pleach.docdb;

import java.util.Optional;

/**
 * A description of how a query finds and orders its documents.
 *
 * @param index the index that the query reads, or empty if the query scans the documents in {@code
 *     _id} order
 * @param isNarrow whether the filter lets the query read only part of the index or of the documents
 * @param isInOrder whether the documents are read in the requested order; if false, the query has
 *     to sort them
 */
public record QueryPlan(Optional<Index> index, boolean isNarrow, boolean isInOrder) {
  /**
   * Returns a readable description, such as {@code reads part of the index on city, age, then
   * sorts}.
   */
  @Override
  public String toString() {
    return (isNarrow ? "reads part of " : "reads all of ")
        + index.map(usedIndex -> "the index on " + usedIndex).orElse("the documents")
        + (isInOrder ? ", in order" : ", then sorts");
  }
}
