package dev.pleach.node.chaos;

import dev.pleach.node.chaos.FailureInjector.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs rounds of failures on a cluster, and then the final checks. A round has each kind of failure
 * once, in random order. The seed determines the failures and each client's choices, but not the
 * timing of the processes.
 */
final class ChaosRun {
  /**
   * The lengths of outages. With three writes a second, the last length exceeds the timeouts of
   * connections.
   */
  private static final int[] OUTAGE_WRITES = {3, 3, 15, 45, 135};

  private final long startNanos = System.nanoTime();
  private final CompletableFuture<Void> result = new CompletableFuture<>();
  private final Path folder;
  private final long seed;
  private final Duration soakTime;
  private final Random random;
  private final Cluster cluster;
  private final Workload workload;

  /**
   * Prepares a run.
   *
   * @param soakTime the time after which no further round begins; zero selects one round with short
   *     outages
   */
  ChaosRun(Path folder, long seed, Duration soakTime) {
    this.folder = folder;
    this.seed = seed;
    this.soakTime = soakTime;
    this.random = new Random(seed);
    this.cluster = new Cluster(folder);
    this.workload = new Workload(cluster, random, result::completeExceptionally);
  }

  /**
   * Runs on another thread, so that a client's failed check or a request that hangs also ends the
   * run.
   */
  void assertSucceeds() throws IOException, InterruptedException {
    Thread driver = new Thread(this::run, "chaos");
    try (cluster;
        workload) {
      driver.start();
      try {
        result.get(timeout().toSeconds(), TimeUnit.SECONDS);
      } catch (ExecutionException | TimeoutException | InterruptedException e) {
        workload.log.save(folder.resolve("writes.log"));
        throw new AssertionError("the logs are in " + folder + "; repeat with " + command(), e);
      } finally {
        driver.interrupt();
        driver.join(Duration.ofMinutes(1).toMillis()); // The driver may be starting a process.
      }
    }
  }

  private Duration timeout() {
    Duration lastRound = Processes.TIMEOUT.multipliedBy(2);
    return isSoak() ? soakTime.plus(lastRound).plus(FinalChecks.ATTACHMENTS_TIMEOUT) : lastRound;
  }

  private String command() {
    return "./mvnw -Psoak -pl node -am test -Dtest=ChaosSoakTest"
        + " -Dpleach.soak.from=%d -Dpleach.soak.minutes=%d".formatted(seed, soakTime.toMinutes());
  }

  private void run() {
    try {
      report(command());
      cluster.start();
      workload.clients.forEach(Client::resume);
      do {
        runRound();
      } while (elapsed().compareTo(soakTime) < 0);
      workload.clients.forEach(Client::suspend);
      runFinalChecks();
      result.complete(null);
    } catch (Throwable e) {
      result.completeExceptionally(e);
    }
  }

  private void runRound() throws IOException, InterruptedException {
    workload.awaitRecovery();
    checkCompleteSync();
    FailureInjector injector = new FailureInjector(cluster, workload);
    List<ClusterNode> nodes = shuffled(cluster.nodes());
    for (Failure failure : shuffled(List.of(Failure.values()))) {
      ClusterNode syncing = shuffled(nodes).get(0);
      if (Processes.await(syncing + " answers sync")
          .until(() -> workload.checkSync(syncing), any -> true)) {
        report("checked a complete sync of " + syncing);
      }
      ClusterNode node = affectedNode(failure, nodes.get(failure.ordinal() % nodes.size()));
      int outageWrites = OUTAGE_WRITES[isSoak() ? random.nextInt(OUTAGE_WRITES.length) : 0];
      report(failure + " at " + node + " for " + outageWrites + " writes");
      injector.inject(failure, node, outageWrites);
    }
    if (isSoak()) {
      UsageReport.collectGarbage(cluster);
    }
    UsageReport.print(cluster);
  }

  /**
   * Checks one sync directly after the clients have stopped, because such a sync must complete on
   * any machine.
   */
  private void checkCompleteSync() {
    workload.clients.forEach(Client::startBurst);
    workload.clients.forEach(Client::suspend);
    Processes.await("a sync completes")
        .until(() -> cluster.nodes().stream().anyMatch(workload::checkSync));
    workload.clients.forEach(Client::resume);
  }

  /**
   * Spares the two middle nodes from restarts in the second half of a soak test, so that leaks can
   * accumulate.
   */
  private ClusterNode affectedNode(Failure failure, ClusterNode candidate) {
    boolean isSecondHalf = isSoak() && elapsed().compareTo(soakTime.dividedBy(2)) > 0;
    return switch (failure) {
      case POSTGRES_RESTART, POSTGRES_CRASH, SIGNAL_SERVER_KILL -> cluster.postgres;
      case PAUSE -> candidate;
      case KILL, KILL_WHEN_SAVED, RESTART ->
          isSecondHalf && !candidate.equals(cluster.folderOnly) ? cluster.sqlite : candidate;
    };
  }

  private void runFinalChecks() {
    FinalChecks checks = new FinalChecks(cluster, workload);
    report("the clients have stopped: " + workload.log.counts());
    checks.assertDocumentsConverge();
    report("the nodes have equal documents");
    if (isSoak()) {
      checks.awaitSavedAndComplete();
    } else {
      checks.syncUntilSavedAndComplete();
    }
    checks.assertAttachmentsAreIntact();
    report("the nodes have all attachments");
    checks.stopAndVerify();
    report("the stores are valid");
  }

  private <T> List<T> shuffled(List<T> values) {
    List<T> copy = new ArrayList<>(values);
    Collections.shuffle(copy, random);
    return copy;
  }

  private boolean isSoak() {
    return !soakTime.isZero();
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  private void report(String event) {
    System.out.printf("%4d s: %s%n", elapsed().toSeconds(), event);
  }
}
