package dev.pleach.node.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.node.chaos.WriteLog.Outcome;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Writes to one node on its own thread, follows the node's change feeds, and checks the node's
 * documents. Thread-safe.
 */
final class Client implements AutoCloseable {
  /** The delay between two writes, which leaves the processors to other tests. */
  static final Duration WRITE_DELAY = Duration.ofSeconds(1);

  private static final int WRITES_PER_READ = 6;
  private static final int BURST_WRITES = 10;

  final ClusterNode node;
  final List<Follower> followers;

  private final WriteLog log;
  private final WriteGenerator generator;
  private final Consumer<Throwable> onViolation;
  private final Set<Write> shown = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger steps = new AtomicInteger();
  private volatile boolean isActive;

  /** Creates a suspended client. */
  Client(
      ClusterNode node, WriteLog log, WriteGenerator generator, Consumer<Throwable> onViolation) {
    this.node = node;
    this.log = log;
    this.generator = generator;
    this.onViolation = onViolation;
    this.followers = Snapshot.COLLECTIONS.stream().map(name -> new Follower(node, name)).toList();
    var _ =
        thread.scheduleWithFixedDelay(
            () -> attempt(this::step), 0, WRITE_DELAY.toMillis(), TimeUnit.MILLISECONDS);
  }

  void resume() {
    isActive = true;
  }

  /** Stops sending requests, and waits for the running request. */
  void suspend() {
    isActive = false;
    CompletableFuture.runAsync(() -> {}, thread).join();
  }

  /**
   * Starts writes without delays, and returns in their midst, so that a failure can interrupt a
   * write.
   */
  void startBurst() {
    CompletableFuture<Void> first = CompletableFuture.runAsync(() -> attempt(this::write), thread);
    for (int i = 1; i < BURST_WRITES; i++) {
      thread.execute(() -> attempt(this::write));
    }
    // The polling interval varies the point within a write at which this method returns.
    Processes.await(node + " answers").pollInterval(Duration.ofMillis(20)).until(first::isDone);
  }

  List<Write> acknowledged() {
    return log.acknowledgedBy(node.name());
  }

  private void attempt(Runnable requests) {
    try {
      if (isActive && node.isStarted()) {
        requests.run();
      }
    } catch (RequestFailedException e) {
      System.out.println("a request has failed at " + e.getMessage());
    } catch (RuntimeException | AssertionError e) {
      onViolation.accept(e);
    }
  }

  private void step() {
    write();
    if (steps.incrementAndGet() % WRITES_PER_READ == 0) {
      followers.forEach(Follower::poll);
      read();
    }
  }

  private void write() {
    Write write = generator.next();
    boolean hasChanged = write.sendTo(node);
    log.end(write, hasChanged ? Outcome.ACKNOWLEDGED : Outcome.NO_EFFECT);
    assertThat(hasChanged || write.kind() == Write.Kind.DELETE)
        .as("%s has an effect", write)
        .isTrue();
  }

  /**
   * Reads all documents, and asserts that the node still has every write that the node has
   * acknowledged or shown.
   */
  SnapshotCheck read() {
    Set<Write> expected = new HashSet<>(shown);
    expected.addAll(acknowledged());
    SnapshotCheck check = new SnapshotCheck(node.name(), Snapshot.read(node), log);
    check.assertContains(expected);
    shown.addAll(check.shown());
    return check;
  }

  /** Calls {@link #read} until the node answers. */
  SnapshotCheck awaitRead() {
    return Processes.await(node + " answers queries").until(this::read, check -> true);
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
