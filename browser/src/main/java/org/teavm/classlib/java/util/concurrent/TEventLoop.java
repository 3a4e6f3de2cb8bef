package org.teavm.classlib.java.util.concurrent;

import dev.pleach.browser.page.EventLoop;
import dev.pleach.port.Scheduler.Cancellation;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Implements an executor service on the page's event loop. Tasks run in order, and never inside
 * {@code execute}.
 */
public class TEventLoop implements TScheduledExecutorService {
  private boolean isShutdown;

  private void requireOpen() {
    if (isShutdown) {
      throw new TRejectedExecutionException("ended");
    }
  }

  @Override
  public void execute(Runnable command) {
    requireOpen();
    EventLoop.execute(command);
  }

  @Override
  public TScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
    requireOpen();
    return new Timer(command, unit.toMillis(delay));
  }

  @Override
  public void shutdown() {
    isShutdown = true;
  }

  @Override
  public List<Runnable> shutdownNow() {
    isShutdown = true;
    return List.of();
  }

  @Override
  public boolean isShutdown() {
    return isShutdown;
  }

  private static final class Timer implements TScheduledFuture<Object> {
    private final Cancellation timer;
    private boolean done;
    private boolean cancelled;

    Timer(Runnable command, long millis) {
      timer =
          EventLoop.schedule(
              millis,
              () -> {
                if (!done) {
                  done = true;
                  command.run();
                }
              });
    }

    @Override
    public boolean cancel(boolean now) {
      if (done) {
        return false;
      }
      done = true;
      cancelled = true;
      timer.cancel();
      return true;
    }

    @Override
    public boolean isCancelled() {
      return cancelled;
    }

    @Override
    public boolean isDone() {
      return done;
    }

    @Override
    public Object get() {
      throw new IllegalStateException("a web page cannot wait for a timer");
    }

    @Override
    public Object get(long time, TimeUnit unit) {
      return get();
    }
  }
}
