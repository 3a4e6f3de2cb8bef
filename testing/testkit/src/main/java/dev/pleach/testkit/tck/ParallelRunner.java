package dev.pleach.testkit.tck;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;

/**
 * Runs a task on several threads concurrently. The run fails with the first failure of any thread,
 * or with a description of an adapter call that does not return.
 */
final class ParallelRunner {
  private static final String SUITE_PACKAGE = ParallelRunner.class.getPackageName() + ".";

  /**
   * Matches the JDK's socket classes. The JVM reports a thread that waits for the network as
   * runnable, just like a thread that writes files.
   */
  private static final Pattern NETWORK_CLASSES = Pattern.compile("sun\\.nio\\.ch\\.(Net|Socket).*");

  private ParallelRunner() {}

  static void run(int threads, IntConsumer task) {
    AtomicReference<Throwable> failure = new AtomicReference<>();
    CountDownLatch start = new CountDownLatch(1);
    List<Thread> running = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      int number = i;
      Thread thread =
          new Thread(
              () -> {
                try {
                  start.await();
                  task.accept(number);
                } catch (Throwable e) { // rethrown on the test's own thread
                  failure.compareAndSet(null, e);
                }
              },
              "in-parallel-" + number);
      thread.setDaemon(true);
      thread.start();
      running.add(thread);
    }
    start.countDown();
    running.forEach(thread -> join(thread, failure));
    rethrow(failure);
  }

  /**
   * Waits briefly for a latch inside a listener. The wait must be short, because a single-threaded
   * transport cannot make progress while its thread is in a listener.
   */
  static void awaitBriefly(CountDownLatch latch) {
    try {
      boolean _ = latch.await(500, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted", e);
    }
  }

  private static void rethrow(AtomicReference<Throwable> failure) {
    Throwable failed = failure.get();
    if (failed instanceof RuntimeException e) {
      throw e;
    } else if (failed instanceof Error e) {
      throw e;
    } else if (failed != null) {
      throw new AssertionError(failed.toString(), failed);
    }
  }

  private static void join(Thread thread, AtomicReference<Throwable> failure) {
    IdleTimeout timeout = IdleTimeout.withDefaultDuration();
    StackTraceElement[] before = {};
    try {
      for (thread.join(IdleTimeout.POLL_MILLIS); thread.isAlive(); ) {
        StackTraceElement[] stack = thread.getStackTrace();
        if (isInAdapter(stack) && isWaiting(thread, stack) && Arrays.equals(stack, before)) {
          timeout.recordIdlePoll();
        } else {
          timeout.reset();
        }
        rethrow(failure); // other threads may wait for the failed thread
        if (timeout.isExpired()) {
          throw new AssertionError(describe(stack) + " has not returned for " + timeout);
        }
        before = stack;
        thread.join(IdleTimeout.POLL_MILLIS);
      }
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted", e);
    }
  }

  private static boolean isWaiting(Thread thread, StackTraceElement[] stack) {
    return thread.getState() != Thread.State.RUNNABLE
        || NETWORK_CLASSES.matcher(stack[0].getClassName()).matches();
  }

  private static boolean isInAdapter(StackTraceElement[] stack) {
    return Arrays.stream(stack)
        .filter(frame -> !frame.getClassName().matches("(java|jdk|sun)\\..*"))
        .findFirst()
        .filter(frame -> !frame.getClassName().startsWith(SUITE_PACKAGE))
        .isPresent();
  }

  /** Describes the call that the suite made, and the line at which the adapter is blocked. */
  private static String describe(StackTraceElement[] stack) {
    StackTraceElement call = stack[0];
    StackTraceElement line = stack[0];
    for (StackTraceElement frame : stack) {
      if (frame.getClassName().startsWith(SUITE_PACKAGE)) {
        break;
      }
      if (line.getClassName().matches("(java|jdk|sun)\\..*")) {
        line = frame;
      }
      call = frame;
    }
    return call.getClassName().replaceAll(".*[.]", "")
        + "."
        + call.getMethodName()
        + ", which waits at "
        + line
        + ",";
  }
}
