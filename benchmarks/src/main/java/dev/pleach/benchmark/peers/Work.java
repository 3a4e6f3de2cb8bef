package dev.pleach.benchmark.peers;

/** A {@link Task} that is ready to run repeatedly. Only {@link #run} is timed. */
interface Work extends AutoCloseable {
  /** Performs the setup for the next run. */
  default void prepare() {}

  void run();

  /** Returns the content that the last run produced, for comparison with {@link History#text}. */
  String result();

  /** Returns the number of bytes that the last run wrote or read, or 0 if no bytes are counted. */
  default long bytes() {
    return 0;
  }

  @Override
  default void close() {}
}
