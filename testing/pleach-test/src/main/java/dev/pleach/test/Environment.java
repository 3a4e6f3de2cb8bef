package dev.pleach.test;

import dev.pleach.port.Batch;
import dev.pleach.port.StoreException;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.ReplicaStatus;
import dev.pleach.replica.internal.Thresholds;
import dev.pleach.simulator.ApiBridge;
import dev.pleach.simulator.NetworkConditions;
import dev.pleach.simulator.ProcessEndedException;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.simulator.SimulatedDisk;
import dev.pleach.simulator.SimulatedNetwork;
import dev.pleach.simulator.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Contains the state that the devices of a network share, and advances virtual time. Not
 * thread-safe.
 */
final class Environment {
  /** The longest virtual time that one call may wait. */
  static final Duration WAIT_MAX = Duration.ofDays(1);

  /** The maximum number of writes by all devices during one call that advances time. */
  private static final int WRITES_MAX = 10_000;

  /**
   * The quiet period for devices that are known to be in sync. It exceeds the delay of each
   * background task that follows a write.
   */
  private static final Duration QUIET_PERIOD_IN_SYNC = Duration.ofSeconds(15);

  /**
   * The default quiet period. It exceeds the longest interval at which Pleach dials, compares its
   * state with a peer or reads a folder.
   */
  private static final Duration QUIET_PERIOD = Duration.ofMinutes(6);

  /** A quiet period that exceeds the longest interval between requests for a missing attachment. */
  private static final Duration QUIET_PERIOD_WITH_ATTACHMENTS = Duration.ofMinutes(17);

  private final long seed;
  private final SeededRandom random;
  private final Timeline timeline = new Timeline();
  private final SimulatedNetwork network;
  private final Links links;
  private final Broadcasts broadcasts;
  private final Map<String, SharedFolder> folders = new HashMap<>();
  private final Map<String, CloudFolder> cloudFolders = new LinkedHashMap<>();
  private final StepLog steps = new StepLog();
  private final List<ScenarioFailure> uncaught = new ArrayList<>();
  private BiConsumer<SimulatedDisk, Batch> commitListener = (_, _) -> {};

  private Duration lastWriteTime = Duration.ZERO;
  private String lastWriter = "";

  /** The number of nested calls that are advancing time. */
  private int depth;

  private Duration deadline = WAIT_MAX;
  private int writes;
  private int crashes;
  private Thresholds thresholds = Thresholds.DEFAULT;
  private boolean hasFailed;

  Environment(long seed) {
    this.seed = seed;
    random = SeededRandom.of(seed);
    NetworkConditions conditions =
        NetworkConditions.ideal(Duration.ZERO)
            .withWindowBytes(NetworkConditions.WINDOW_BYTES_DEFAULT);
    network = new SimulatedNetwork(timeline, random.split("network"), conditions);
    links = new Links(timeline, network);
    links.resetConditions();
    broadcasts = new Broadcasts(timeline, network);
  }

  Timeline timeline() {
    return timeline;
  }

  SimulatedNetwork network() {
    return network;
  }

  Links links() {
    return links;
  }

  Broadcasts broadcasts() {
    return broadcasts;
  }

  Thresholds thresholds() {
    return thresholds;
  }

  /** Sets the thresholds of each device that starts later. */
  void setThresholds(Thresholds newThresholds) {
    thresholds = newThresholds;
  }

  SeededRandom random(String device) {
    return random.split("device").split(device);
  }

  SharedFolder folder(String address) {
    requireKind(address);
    return folders.computeIfAbsent(address, SharedFolder::new);
  }

  /** Returns a device's copy of a cloud folder, or else the folder that all devices share. */
  SharedFolder folder(String address, TestDevice device) {
    CloudFolder cloud = cloudFolders.get(address);
    return cloud != null ? cloud.localFolder(device) : folder(address);
  }

  CloudFolder cloudFolder(String address) {
    requireKind(address);
    if (folders.containsKey(address)) {
      throw new IllegalStateException(
          "a device has already opened '"
              + address
              + "' as a shared folder; call cloudFolder before syncThrough");
    }
    return cloudFolders.computeIfAbsent(
        address, key -> new CloudFolder(this, key, random.split("cloud").split(key)));
  }

  List<CloudFolder> cloudFolders() {
    return List.copyOf(cloudFolders.values());
  }

  private static void requireKind(String address) {
    if (address.indexOf(':') < 2) {
      throw new IllegalArgumentException(
          "'" + address + "' does not name a kind of storage; write folder:" + address);
    }
  }

  /**
   * Describes the sync folders that a device has opened since its start, if any device uses one.
   */
  Optional<String> describeFolders(Set<String> opened) {
    return folders.isEmpty() && cloudFolders.isEmpty()
        ? Optional.empty()
        : Optional.of(
            opened.isEmpty()
                ? "has opened no sync folder since its start"
                : "has opened the sync folders " + opened);
  }

  void log(String step) {
    steps.add(step);
  }

  void logStep(String step, Runnable action) {
    steps.add(step, action);
  }

  void logEvent(String event) {
    steps.addEvent(event);
  }

  /** Sets the listener that receives each batch that becomes durable on any device. */
  void onCommit(BiConsumer<SimulatedDisk, Batch> listener) {
    commitListener = listener;
  }

  void notifyCommit(SimulatedDisk disk, Batch batch) {
    commitListener.accept(disk, batch);
  }

  /** Records that a device has changed a document or a folder, which restarts the quiet period. */
  void recordWrite(String device) {
    lastWriteTime = timeline.elapsed();
    lastWriter = device;
    writes++;
  }

  /**
   * Runs an action that advances time. Listeners that block call this method again from inside the
   * action, so a listener that never ends is detected even though the outer call cannot continue.
   *
   * @param expected the time that the action is meant to take
   */
  <T, E extends Exception> T advance(Duration expected, Action<T, E> action) throws E {
    if (depth == 0) {
      deadline = timeline.elapsed().plus(expected).plus(WAIT_MAX);
      writes = 0;
    }
    requireProgress();
    depth++;
    try {
      return action.run();
    } finally {
      depth--;
    }
  }

  interface Action<T, E extends Exception> {
    T run() throws E;
  }

  private void requireProgress() {
    if (timeline.elapsed().compareTo(deadline) > 0 || writes > WRITES_MAX) {
      if (writes <= WRITES_MAX && hasTransferredSince(lastWriteTime)) {
        throw failure(
            "the network does not settle: a transfer has not ended after one virtual day; raise the bandwidth");
      }
      throw failure(
          "the network does not settle: "
              + lastWriter
              + " still writes after "
              + (writes > WRITES_MAX ? WRITES_MAX + " writes" : "one virtual day")
              + "; look for a listener that reacts to its own writes");
    }
  }

  void advanceBy(Duration duration) {
    Duration end = timeline.elapsed().plus(duration);
    advance(duration, () -> runTo(end, () -> false));
  }

  /** Advances time until no device has written for the quiet period, or a condition holds. */
  void settle(BooleanSupplier stopEarly) {
    lastWriteTime = timeline.elapsed();
    links.connectReachable();
    advance(QUIET_PERIOD, () -> runUntilQuiet(stopEarly));
  }

  private boolean runUntilQuiet(BooleanSupplier stopEarly) {
    while (!hasBeenQuietFor(quietPeriod())) {
      requireProgress();
      if (hasBeenQuietFor(QUIET_PERIOD_IN_SYNC) && isKnownToBeInSync()) {
        break;
      }
      if (runTo(timeline.elapsed().plus(QUIET_PERIOD_IN_SYNC), stopEarly)) {
        return false;
      }
    }
    return true;
  }

  private Duration quietPeriod() {
    return mayFetchAttachments() ? QUIET_PERIOD_WITH_ATTACHMENTS : QUIET_PERIOD;
  }

  /** Returns true if a device lacks an attachment, and has a peer or folder to ask. */
  private boolean mayFetchAttachments() {
    return links.devices().stream()
        .filter(TestDevice::hasMissingAttachments)
        .anyMatch(
            device -> !device.openedFolders().isEmpty() || !links.reachableFrom(device).isEmpty());
  }

  private boolean hasBeenQuietFor(Duration duration) {
    Duration start = timeline.elapsed().minus(duration);
    return lastWriteTime.compareTo(start) <= 0
        && !hasTransferredSince(start)
        && cloudFolders.values().stream().noneMatch(cloud -> cloud.hasCopiedSince(start));
  }

  /** Returns true if a slow link was busy. A transfer to a full disk is repeated without end. */
  private boolean hasTransferredSince(Duration start) {
    return ApiBridge.congestedUntil(network).compareTo(start) > 0
        && links.devices().stream().noneMatch(TestDevice::isDiskFull);
  }

  /**
   * Returns true if no retry is pending, so that the quiet period can end early. Idle heartbeats
   * would otherwise take half of a test's run time.
   */
  private boolean isKnownToBeInSync() {
    return !mayFetchAttachments()
        && links.devices().stream().filter(TestDevice::isRunning).allMatch(this::isInSync);
  }

  private boolean isInSync(TestDevice device) {
    if (!device.openedFolders().isEmpty()) {
      return false;
    }
    List<TestDevice> reachable = links.reachableFrom(device);
    if (reachable.isEmpty()) {
      return true;
    }
    if (network.conditions().loss() > 0) {
      return false; // Both sides may report being in sync after a lost frame.
    }
    CompletableFuture<ReplicaStatus> status =
        device.pleach().replica().status().toCompletableFuture();
    if (!runTo(timeline.elapsed(), status::isDone) || status.isCompletedExceptionally()) {
      return false;
    }
    List<PeerStatus> peers = status.join().peers();
    return peers.size() == reachable.size() && peers.stream().allMatch(PeerStatus::isInSync);
  }

  /** Advances to a time, and returns false; or returns true as soon as a condition holds. */
  private boolean runTo(Duration end, BooleanSupplier condition) {
    boolean holds =
        timeline.runUntil(
            () -> !uncaught.isEmpty() || condition.getAsBoolean(), end.minus(timeline.elapsed()));
    throwUncaught();
    if (!holds) {
      timeline.runFor(end.minus(timeline.elapsed()));
    }
    return holds;
  }

  <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    Duration end = timeline.elapsed().plus(WAIT_MAX);
    if (!advance(WAIT_MAX, () -> runTo(end, future::isDone))) {
      throw failure(
          "the stage has not completed after one virtual day; a stage of a device that has crashed never completes");
    }
    try {
      return future.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Records the exception of a background task, because application code might swallow it. */
  void recordUncaught(String device, Throwable thrown) {
    if (!hasCause(thrown, DiskFullException.class)
        && !hasCause(thrown, InDoubtCommitException.class)
        && uncaught.isEmpty()) {
      uncaught.add(
          thrown instanceof ScenarioFailure known
              ? known
              : failure("a background task of " + device + " threw " + thrown, thrown));
    }
  }

  void throwUncaught() {
    if (!uncaught.isEmpty()) {
      throw uncaught.remove(0);
    }
  }

  /** Runs the listeners that are due now, unless the test has already failed. */
  void runPendingListeners() {
    if (!hasFailed) {
      advanceBy(Duration.ZERO);
    }
    throwUncaught();
  }

  void recordCrash() {
    crashes++;
  }

  int crashes() {
    return crashes;
  }

  /** Returns true for the exceptions of blocked calls and of reads on a crashed device. */
  static boolean isCausedByCrash(Throwable thrown) {
    return hasCause(thrown, ProcessEndedException.class) || hasCause(thrown, StoreException.class);
  }

  static boolean hasCause(Throwable thrown, Class<? extends Throwable> type) {
    return Stream.iterate(thrown, cause -> cause != null, Throwable::getCause)
        .anyMatch(type::isInstance);
  }

  ScenarioFailure failure(String message) {
    hasFailed = true;
    return new ScenarioFailure(message, seed, steps.lines());
  }

  ScenarioFailure failure(Throwable cause) {
    boolean isAssertion = cause instanceof AssertionError && cause.getMessage() != null;
    return failure(isAssertion ? String.valueOf(cause.getMessage()) : cause.toString(), cause);
  }

  private ScenarioFailure failure(String message, Throwable cause) {
    ScenarioFailure failure = failure(message);
    failure.initCause(cause);
    return failure;
  }
}
