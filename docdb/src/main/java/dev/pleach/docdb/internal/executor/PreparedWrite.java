package dev.pleach.docdb.internal.executor;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A write that is ready to start.
 *
 * @param documents the keys of all documents that the write reads or changes in its only commit;
 *     empty if the write searches for its documents or needs several commits
 * @param fields present if the write searches for one document, and only changes known fields
 * @param start starts the write, on any thread
 */
public record PreparedWrite<T>(
    List<?> documents, Optional<Fields> fields, Function<WriteTurn, CompletionStage<T>> start) {
  /**
   * The top-level fields that determine the result of a search, and those that the write changes.
   */
  public record Fields(Set<String> searched, Set<String> changed) {}

  public PreparedWrite(List<?> documents, Function<WriteTurn, CompletionStage<T>> start) {
    this(documents, Optional.empty(), start);
  }
}
