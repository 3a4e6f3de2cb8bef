package dev.pleach.docdb;

import java.time.Duration;

/** Thrown when a query exceeds its time limit. */
public final class QueryTimeoutException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /** Creates an exception whose message states the time limit. */
  public QueryTimeoutException(Duration limit) {
    super(
        "the query exceeded its time limit of "
            + limit.toMillis()
            + " ms; create an index, narrow the filter or raise the limit");
  }
}
