package dev.pleach.benchmark.support;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Measures the processor time of the measured part of an iteration. On a shared machine, processor
 * time is the value to compare, because the elapsed time mostly reflects the other load.
 *
 * <p>JMH attributes every fixture to an iteration; the fixtures of a trial go to the first and the
 * last iteration. Expensive fixtures therefore exclude themselves with {@link #pause} and {@link
 * #resume}. Code that ends threads must pause first, because the last second of an ended thread is
 * lost.
 */
public final class CpuClock {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final OperatingSystemMXBean SYSTEM =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  private static Reading sum = Reading.ZERO;
  private static Map<Long, Long> threadsAtResume = Map.of();

  /** The last known time of each thread since the last resume, including the ended threads. */
  private static final Map<Long, Long> LATEST = new HashMap<>();

  /** The last known time of each thread for {@link #threadsNow}, including the ended threads. */
  private static final Map<Long, Long> SEEN = new HashMap<>();

  private static long seenNanos;
  private static long processAtResume;
  private static boolean isRunning;

  static {
    // A pooled thread ends after some idle seconds, so a sample in each second sees all of its
    // time.
    var _ =
        Executors.newSingleThreadScheduledExecutor(
                task -> {
                  Thread thread = new Thread(task, "cpu-clock");
                  thread.setDaemon(true);
                  return thread;
                })
            .scheduleAtFixedRate(CpuClock::sample, 1, 1, TimeUnit.SECONDS);
  }

  private CpuClock() {}

  private static synchronized void sample() {
    if (isRunning) {
      LATEST.putAll(nanosByThread());
    }
  }

  /**
   * An amount of processor time.
   *
   * @param threadNanos the time of all Java threads, which is fine-grained and excludes the JVM's
   *     own threads
   * @param processNanos the time of the whole process, including the compiler, the garbage
   *     collector and native threads, with a resolution of several milliseconds
   */
  public record Reading(long threadNanos, long processNanos) {
    static final Reading ZERO = new Reading(0, 0);

    Reading plus(Reading more) {
      return new Reading(threadNanos + more.threadNanos, processNanos + more.processNanos);
    }
  }

  /** Resets the clock to zero and starts it. */
  public static synchronized void start() {
    sum = Reading.ZERO;
    isRunning = false;
    resume();
  }

  /** Resumes the clock. Does nothing if the clock is running. */
  public static synchronized void resume() {
    if (!isRunning) {
      LATEST.clear();
      threadsAtResume = nanosByThread();
      processAtResume = processNow();
      isRunning = true;
    }
  }

  /** Pauses the clock. Does nothing if the clock is paused. */
  public static synchronized void pause() {
    if (isRunning) {
      sum =
          sum.plus(new Reading(threadNanosSince(threadsAtResume), processNow() - processAtResume));
      isRunning = false;
    }
  }

  /** Stops the clock and returns the measured time. */
  public static synchronized Reading stop() {
    pause();
    return sum;
  }

  /** Returns the processor time that the process has used since its start, in nanoseconds. */
  public static long processNow() {
    return SYSTEM.getProcessCpuTime();
  }

  /**
   * Returns the processor time of all Java threads so far, in nanoseconds. The time excludes the
   * JIT compiler and the garbage collector. An ended thread counts with its time at the last call.
   */
  public static synchronized long threadsNow() {
    for (Map.Entry<Long, Long> thread : nanosByThread().entrySet()) {
      seenNanos += thread.getValue() - SEEN.getOrDefault(thread.getKey(), 0L);
      SEEN.put(thread.getKey(), thread.getValue());
    }
    return seenNanos;
  }

  /** Returns the processor time of each live Java thread in nanoseconds, by thread id. */
  public static Map<Long, Long> nanosByThread() {
    Map<Long, Long> times = new HashMap<>();
    for (long id : THREADS.getAllThreadIds()) {
      long nanos = THREADS.getThreadCpuTime(id);
      if (nanos >= 0) { // The time is -1 if the thread has ended in the meantime.
        times.put(id, nanos);
      }
    }
    return times;
  }

  private static long threadNanosSince(Map<Long, Long> before) {
    sample();
    return LATEST.entrySet().stream()
        .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
        .sum();
  }
}
