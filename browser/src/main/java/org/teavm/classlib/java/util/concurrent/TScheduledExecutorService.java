package org.teavm.classlib.java.util.concurrent;

import java.util.concurrent.TimeUnit;

/** Declares the part of {@code ScheduledExecutorService} that Pleach uses. */
public interface TScheduledExecutorService extends TExecutorService {
  TScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit);
}
