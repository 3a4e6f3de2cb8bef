package org.teavm.classlib.java.util.concurrent;

/**
 * Creates executors that all run on the page's event loop, because a web page has only one thread.
 */
public final class TExecutors {
  private TExecutors() {}

  public static TExecutorService newSingleThreadExecutor(TThreadFactory f) {
    return new TEventLoop();
  }

  public static TScheduledExecutorService newSingleThreadScheduledExecutor(TThreadFactory f) {
    return new TEventLoop();
  }
}
