package dev.pleach.benchmark.crowd;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Generates HTTP calls, device writes and device churn at fixed rates, and records their latencies
 * and outcomes.
 */
final class LoadGenerator {
  /** The maximum number of tasks of one kind in flight. Further tasks are skipped and counted. */
  private static final int IN_FLIGHT_MAX = 64;

  /** One in this many rounds of calls also queries a database that is not in use. */
  private static final int ROUNDS_FOR_UNUSED = 10;

  final Timings arrivals = new Timings("first connect");
  private final Timings inserts = new Timings("HTTP insert");
  private final Timings finds = new Timings("HTTP find");
  private final Timings coldFinds = new Timings("HTTP find, unused");
  private final Timings connects = new Timings("connect");
  private final Timings writes = new Timings("write");

  private final CrowdOptions options;
  private final Crowd crowd;
  private final Consumer<String> failureListener;
  private final String runId = Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);
  private final AtomicLong ids = new AtomicLong();
  private final AtomicLong rounds = new AtomicLong();
  private final AtomicLong skipped = new AtomicLong();
  private final Map<Integer, Queue<String>> acknowledged = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Workers.named("crowd-timer"));
  private final ExecutorService workers =
      Executors.newCachedThreadPool(Workers.named("crowd-worker"));
  private final List<Semaphore> permitsByKind = new ArrayList<>();
  private volatile boolean isPaused;

  /**
   * Creates the generator without starting it.
   *
   * @param failureListener receives the error of each failed task
   */
  LoadGenerator(CrowdOptions options, Crowd crowd, Consumer<String> failureListener) {
    this.options = options;
    this.crowd = crowd;
    this.failureListener = failureListener;
  }

  List<Timings> timings() {
    return List.of(inserts, finds, coldFinds, connects, writes);
  }

  void start(MeasuredNode node) {
    repeat(options.callsPerSecond(), () -> call(node));
    repeat(options.churnPerSecond(), () -> crowd.replaceOne((from, to) -> connects.add(to - from)));
    repeat(options.writesPerSecond(), this::write);
  }

  private void repeat(double perSecond, Runnable task) {
    if (perSecond > 0) {
      Semaphore permits = new Semaphore(IN_FLIGHT_MAX, true);
      permitsByKind.add(permits);
      long nanos = (long) (1e9 / perSecond);
      var _ = timer.scheduleAtFixedRate(() -> offer(permits, task), 0, nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void offer(Semaphore permits, Runnable task) {
    if (isPaused) {
      return;
    }
    if (!permits.tryAcquire()) {
      skipped.addAndGet(isPaused ? 0 : 1);
      return;
    }
    workers.execute(
        () -> {
          try {
            task.run();
          } catch (RuntimeException e) {
            failureListener.accept(e.toString());
          } finally {
            permits.release();
          }
        });
  }

  private void write() {
    String id = runId + "-" + ids.incrementAndGet();
    crowd.write(
        id, (from, to) -> writes.add(to - from), database -> recordAcknowledged(database, id));
  }

  private void call(MeasuredNode node) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    int database = random.nextInt(options.inUse());
    String id = runId + "-" + ids.incrementAndGet();
    long startNanos = System.nanoTime();
    node.call("doc/insert", database, "\"document\": " + CrowdData.document(id).toJson());
    inserts.add(System.nanoTime() - startNanos);
    recordAcknowledged(database, id);
    find(node, random.nextInt(options.inUse()), finds);
    if (options.databases() > options.inUse()
        && rounds.getAndIncrement() % ROUNDS_FOR_UNUSED == 0) {
      find(node, random.nextInt(options.inUse(), options.databases()), coldFinds);
    }
  }

  private static void find(MeasuredNode node, int database, Timings timings) {
    long startNanos = System.nanoTime();
    String found = node.call("doc/find", database, "\"filter\": {\"_id\": \"first0\"}");
    timings.add(System.nanoTime() - startNanos);
    if (!found.contains("first0")) {
      throw new IllegalStateException(
          "database " + database + " lacks its first document: " + found);
    }
  }

  private void recordAcknowledged(int database, String id) {
    acknowledged.computeIfAbsent(database, _ -> new ConcurrentLinkedQueue<>()).add(id);
  }

  /** Stops starting tasks, and waits for the tasks in flight. */
  void pause() {
    isPaused = true;
    permitsByKind.forEach(permits -> permits.acquireUninterruptibly(IN_FLIGHT_MAX));
  }

  /** Resumes the load after {@link #pause}. */
  void resume() {
    permitsByKind.forEach(permits -> permits.release(IN_FLIGHT_MAX));
    isPaused = false;
  }

  /** Shuts down the threads. Call {@link #pause} first. */
  void shutdown() {
    timer.shutdownNow();
    workers.shutdown();
  }

  /** Returns the number of tasks that were skipped because too many were in flight. */
  long skipped() {
    return skipped.get();
  }

  long acknowledged() {
    return acknowledged.values().stream().mapToLong(Queue::size).sum();
  }

  /** Counts the writes that the node has acknowledged but does not return. */
  long countLostWrites(MeasuredNode node) {
    long lost = 0;
    for (Map.Entry<Integer, Queue<String>> database : acknowledged.entrySet()) {
      Set<String> returned =
          Set.copyOf(
              List.of(node.call("doc/find", database.getKey(), "\"filter\": {}").split("\"")));
      lost += database.getValue().stream().filter(id -> !returned.contains(id)).count();
    }
    return lost;
  }
}
