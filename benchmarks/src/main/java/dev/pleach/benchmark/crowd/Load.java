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
final class Load {
  /** The maximum number of tasks of one kind in flight. Further tasks are skipped and counted. */
  private static final int UNDER_WAY_MAX = 64;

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
  private final Consumer<String> failed;
  private final String run = Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);
  private final AtomicLong ids = new AtomicLong();
  private final AtomicLong rounds = new AtomicLong();
  private final AtomicLong leftOut = new AtomicLong();
  private final Map<Integer, Queue<String>> acknowledged = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Workers.named("crowd-timer"));
  private final ExecutorService workers =
      Executors.newCachedThreadPool(Workers.named("crowd-worker"));
  private final List<Semaphore> kinds = new ArrayList<>();
  private volatile boolean isResting;

  /**
   * Creates the generator without starting it.
   *
   * @param failed receives the error of each failed task
   */
  Load(CrowdOptions options, Crowd crowd, Consumer<String> failed) {
    this.options = options;
    this.crowd = crowd;
    this.failed = failed;
  }

  List<Timings> timings() {
    return List.of(inserts, finds, coldFinds, connects, writes);
  }

  void begin(MeasuredNode node) {
    repeat(options.callsPerSecond(), () -> call(node));
    repeat(options.churnPerSecond(), () -> crowd.replaceOne((from, to) -> connects.add(to - from)));
    repeat(options.writesPerSecond(), this::write);
  }

  private void repeat(double perSecond, Runnable task) {
    if (perSecond > 0) {
      Semaphore room = new Semaphore(UNDER_WAY_MAX, true);
      kinds.add(room);
      long nanos = (long) (1e9 / perSecond);
      var unused =
          timer.scheduleAtFixedRate(() -> offer(room, task), 0, nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void offer(Semaphore room, Runnable task) {
    if (isResting) {
      return;
    }
    if (!room.tryAcquire()) {
      leftOut.addAndGet(isResting ? 0 : 1);
      return;
    }
    workers.execute(
        () -> {
          try {
            task.run();
          } catch (RuntimeException e) {
            failed.accept(e.toString());
          } finally {
            room.release();
          }
        });
  }

  private void write() {
    String id = run + "-" + ids.incrementAndGet();
    crowd.write(id, (from, to) -> writes.add(to - from), database -> note(database, id));
  }

  private void call(MeasuredNode node) {
    ThreadLocalRandom chance = ThreadLocalRandom.current();
    int database = chance.nextInt(options.inUse());
    String id = run + "-" + ids.incrementAndGet();
    long begun = System.nanoTime();
    node.call("doc/insert", database, "\"document\": " + CrowdData.document(id).toJson());
    inserts.add(System.nanoTime() - begun);
    note(database, id);
    find(node, chance.nextInt(options.inUse()), finds);
    if (options.databases() > options.inUse()
        && rounds.getAndIncrement() % ROUNDS_FOR_UNUSED == 0) {
      find(node, chance.nextInt(options.inUse(), options.databases()), coldFinds);
    }
  }

  private static void find(MeasuredNode node, int database, Timings timings) {
    long begun = System.nanoTime();
    String found = node.call("doc/find", database, "\"filter\": {\"_id\": \"first0\"}");
    timings.add(System.nanoTime() - begun);
    if (!found.contains("first0")) {
      throw new IllegalStateException(
          "database " + database + " lacks its first document: " + found);
    }
  }

  private void note(int database, String id) {
    acknowledged.computeIfAbsent(database, number -> new ConcurrentLinkedQueue<>()).add(id);
  }

  /** Stops starting tasks, and waits for the tasks in flight. */
  void rest() {
    isResting = true;
    kinds.forEach(room -> room.acquireUninterruptibly(UNDER_WAY_MAX));
  }

  /** Resumes the load after {@link #rest}. */
  void resume() {
    kinds.forEach(room -> room.release(UNDER_WAY_MAX));
    isResting = false;
  }

  /** Shuts down the threads. Call {@link #rest} first. */
  void end() {
    timer.shutdownNow();
    workers.shutdown();
  }

  /** Returns the number of tasks that were skipped because too many were in flight. */
  long leftOut() {
    return leftOut.get();
  }

  long acknowledged() {
    return acknowledged.values().stream().mapToLong(Queue::size).sum();
  }

  /** Counts the writes that the node has acknowledged but does not return. */
  long lost(MeasuredNode node) {
    long lost = 0;
    for (Map.Entry<Integer, Queue<String>> database : acknowledged.entrySet()) {
      Set<String> shown =
          Set.copyOf(
              List.of(node.call("doc/find", database.getKey(), "\"filter\": {}").split("\"")));
      lost += database.getValue().stream().filter(id -> !shown.contains(id)).count();
    }
    return lost;
  }
}
