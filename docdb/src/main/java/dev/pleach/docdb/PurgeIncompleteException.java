package dev.pleach.docdb;

import dev.pleach.dag.Value;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Thrown if {@link Collection#purgeHistory} had to leave the former values of some documents in
 * place. All other matching documents are purged, and the call may be repeated.
 */
public final class PurgeIncompleteException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int LISTED_MAX = 3;

  private final long purgedCount;
  private final transient Map<Value, String> skipped;

  /**
   * Creates the exception from the number of purged documents, and the reason for each other {@code
   * _id}.
   */
  public PurgeIncompleteException(long purgedCount, Map<Value, String> skipped) {
    super(
        "purged "
            + purgedCount
            + " documents and skipped "
            + skipped.size()
            + ": "
            + skipped.entrySet().stream()
                .limit(LISTED_MAX)
                .map(one -> one.getKey() + " (" + one.getValue() + ")")
                .collect(Collectors.joining(", "))
            + (skipped.size() > LISTED_MAX ? ", and others" : ""));
    this.purgedCount = purgedCount;
    this.skipped = Collections.unmodifiableMap(new LinkedHashMap<>(skipped));
  }

  /** Returns the number of documents that were purged. */
  public long purgedCount() {
    return purgedCount;
  }

  /** Returns the {@code _id} of each skipped document, with the reason and the remedy. */
  public Map<Value, String> skipped() {
    return skipped;
  }
}
