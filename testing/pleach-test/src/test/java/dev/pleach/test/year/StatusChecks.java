package dev.pleach.test.year;

import dev.pleach.docdb.SyncState;
import dev.pleach.replica.Direction;
import dev.pleach.replica.Problem;
import dev.pleach.replica.SyncResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks the status bar, the problems and the results of {@code sync} that a user sees. */
final class StatusChecks<A extends App> {
  static final Duration SYNC_TIMEOUT = Duration.ofSeconds(30);
  private static final int PROBLEMS_PER_FULL_DISK_MAX = 10;

  /** The parts of the sync state that the status bar displays. */
  record Displayed(boolean isSaved, boolean isInFolder, boolean isComplete, Optional<?> reason) {
    static Displayed of(SyncState state) {
      return new Displayed(state.isSaved(), state.isInFolder(), state.isComplete(), state.reason());
    }
  }

  private final World world;
  private final Findings findings;
  private final Devices<A> devices;
  private final DataChecks<A> data;
  private final Map<Device<A>, Integer> fullDiskProblems = new HashMap<>();

  StatusChecks(World world, Devices<A> devices, DataChecks<A> data) {
    this.world = world;
    this.findings = world.findings;
    this.devices = devices;
    this.data = data;
  }

  /** Lets a user look at the status bar, whose promises must hold at any time. */
  void checkStatusBar(Device<A> device) {
    readProblems(device);
    if (device.hasLostAccess || !devices.isReady(device) || device.app.statusBar().isEmpty()) {
      return;
    }
    findings.count("checks of the status bar");
    SyncState shown = device.app.statusBar().orElseThrow();
    for (Operation operation : device.copy.unsent) {
      if (shown.isSaved() && operation.state == Operation.State.ACKNOWLEDGED) {
        operation.wasShownAsSaved = true;
        if (!operation.couldHaveLeft) {
          findings.add(
              Symptom.FALSE_SAVED, device, "the write cannot have left the device: " + operation);
        }
      }
    }
  }

  /** Checks the status of a device that has joined a database, but has had no connection yet. */
  void checkBeforeFirstContact(Device<A> device) {
    if (device.syncState().isComplete()) {
      findings.add(Symptom.FALSE_COMPLETE, device, "before any contact: " + device.syncState());
    }
  }

  /**
   * Checks the status of a device that has had time to sync.
   *
   * @param situation describes the peers, for the known failures
   */
  List<Finding> compareAfterSync(Device<A> device, Expected expected, String situation) {
    List<Finding> found = new ArrayList<>();
    SyncState state = device.syncState();
    String name = device.toString();
    String detail = situation + ": " + state;
    boolean isSaved = expected.hasSentPhotos() ? state.isSaved() : state.unsentDocuments() == 0;
    if (expected.hasSentDocuments() && !isSaved) {
      found.add(new Finding(Symptom.NOT_SAVED, name, detail));
    }
    if (expected.isComplete() && !state.isComplete()) {
      found.add(new Finding(Symptom.NOT_COMPLETE, name, detail));
    }
    if (expected.canEvict() && !device.app.pleach.pendingRemovals().isEmpty()) {
      String pending = "after an eviction: " + device.app.pleach.pendingRemovals();
      found.add(new Finding(Symptom.REMOVAL_PENDING, name, pending));
    }
    if (expected.equals(Expected.SYNCED) && state.reason().isPresent()) {
      found.add(new Finding(Symptom.NEEDLESS_REASON, name, state.reason().get() + " " + detail));
    }
    Optional<Displayed> shown = device.app.statusBar().map(Displayed::of);
    if (!shown.equals(Optional.of(Displayed.of(state)))) {
      found.add(new Finding(Symptom.STALE_STATUS, name, shown + " instead of " + state));
    }
    return found;
  }

  /**
   * The status that the connected peers make possible.
   *
   * @param hasSentDocuments false if no connected peer syncs a collection that the device stores
   * @param hasSentPhotos false if no connected peer has a photo that the device has added or
   *     accepted
   * @param isComplete false if only absent peers have a collection or photo that the device wants
   * @param canEvict false if no connected peer may accept a collection that the device has evicted,
   *     or if the peers lack room for its photos
   */
  record Expected(
      boolean hasSentDocuments, boolean hasSentPhotos, boolean isComplete, boolean canEvict) {
    static final Expected SYNCED = new Expected(true, true, true, true);
  }

  /**
   * Calls {@code sync} while every peer that the call needs is connected, and has a working disk.
   *
   * @return true if the sync is complete
   */
  boolean sync(Device<A> device, String situation) {
    return completeSync(device, situation).isPresent();
  }

  /** Makes a {@linkplain #sync sync}, and returns its result if the sync is complete. */
  Optional<SyncResult> completeSync(Device<A> device, String situation) {
    List<SyncResult> results = new ArrayList<>();
    devices.withoutCrash(
        () -> {
          results.clear();
          devices
              .call(device, "sync", () -> device.app.pleach.sync(SYNC_TIMEOUT))
              .ifPresent(results::add);
          devices.afterTimeHasPassed();
        });
    findings.count("calls of sync");
    results.stream()
        .filter(result -> !result.isComplete() && !awaitsAbsentTransaction(device, result))
        .map(result -> result.outcome() + " " + situation + ": " + result)
        .forEach(detail -> findings.add(Symptom.SYNC_INCOMPLETE, device, detail));
    return results.stream().filter(SyncResult::isComplete).findFirst();
  }

  /** An admin's sync must not be complete while an absent device has a part of a transaction. */
  private boolean awaitsAbsentTransaction(Device<A> device, SyncResult result) {
    return result.outcome() == SyncResult.Outcome.PARTIAL
        && !result.waiting().isEmpty()
        && result.unreachable().values().stream()
            .allMatch(reason -> reason.contains("rest of a transaction"))
        && data.mayLackTransaction(device);
  }

  /** Reads the new problems of a device. A problem needs a cause that the run has produced. */
  void readProblems(Device<A> device) {
    List<Problem> problems = new ArrayList<>(device.unreadProblems);
    problems.addAll(device.app.problems);
    device.unreadProblems.clear();
    device.app.problems.clear();
    for (Problem problem : problems) {
      if (isCausedByFullDisk(device, problem)) {
        if (fullDiskProblems.merge(device, 1, Integer::sum) > PROBLEMS_PER_FULL_DISK_MAX) {
          findings.add(Symptom.REPEATED_PROBLEM, device, problem.kind() + ": " + problem.message());
        }
      } else if (!isCausedBySplit(device, problem) && !isCausedByRemoval(device, problem)) {
        boolean isBesideFullDisk = devices.all().stream().anyMatch(this::hadFullDisk);
        String detail =
            problem.kind()
                + ": "
                + problem.message()
                + (isBesideFullDisk ? ", beside a full disk" : "");
        findings.add(Symptom.NEEDLESS_PROBLEM, device, detail);
      }
    }
    if (devices.all().stream().noneMatch(this::hadFullDisk)) {
      fullDiskProblems.clear();
    }
  }

  /**
   * Accepts the report of a split if the screens show half a transaction at the moment of the
   * report. The missing part can arrive before the user {@linkplain #readProblems reads} the
   * report.
   */
  void confirmSplit(Device<A> device, Problem problem) {
    if (problem.kind() == Problem.Kind.TRANSACTION_SPLIT
        && devices.isReady(device)
        && data.acceptSplitReport(device)) {
      device.app.problems.remove(problem);
    }
  }

  /** The screens of a device that is not running cannot refute the report. */
  private boolean isCausedBySplit(Device<A> device, Problem problem) {
    return problem.kind() == Problem.Kind.TRANSACTION_SPLIT
        && (!devices.isReady(device) || data.acceptSplitReport(device));
  }

  private boolean isCausedByFullDisk(Device<A> device, Problem problem) {
    return switch (problem.kind()) {
      case STORE_FAILED -> hadFullDisk(device);
      case EXCHANGE_FAILED -> namesPeerWithFullDisk(problem);
      default -> false;
    };
  }

  /** A healthy device may report a full disk only if the report says where space is needed. */
  private boolean namesPeerWithFullDisk(Problem problem) {
    return problem.direction() == Direction.PUSH
        && problem.message().contains("disk is full")
        && devices.all().stream()
            .filter(this::hadFullDisk)
            .anyMatch(full -> problem.peer().equals(Optional.of(full.simulated.peerId())));
  }

  /** Includes yesterday, because a report can be on its way when the disk is freed at midnight. */
  private boolean hadFullDisk(Device<A> device) {
    return device.lastDayWithFullDisk >= world.day() - 1;
  }

  private boolean isCausedByRemoval(Device<A> device, Problem problem) {
    return device.hasLostAccess
        || (problem.kind() == Problem.Kind.MEMBER_WRITES_REVOKED
            && world.ledger.hasRevokedWrites());
  }
}
