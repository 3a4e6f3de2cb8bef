package dev.pleach.inspector.internal.http;

/** Counts HTTP requests. The default methods count nothing. Implementations are thread-safe. */
public interface RequestMetrics {
  /** Counts a completed request, with any result. */
  default void countRequest() {}

  /** Counts a request that was rejected because of the caller's input. */
  default void countRefusal() {}

  /** Counts a request that failed because of an error in the server. */
  default void countError() {}

  /** Records the duration of a request whose response is not endless. */
  default void recordDuration(long nanos) {}
}
