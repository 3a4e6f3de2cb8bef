package org.teavm.classlib.java.util.concurrent;

import java.util.List;
import java.util.concurrent.Executor;

/** Declares the part of {@code ExecutorService} that Pleach uses. */
public interface TExecutorService extends Executor {
  void shutdown();

  List<Runnable> shutdownNow();

  boolean isShutdown();
}
