package dev.pleach.test.year;

import dev.pleach.docdb.Diagnosis;
import dev.pleach.docdb.PeerTimeoutException;
import dev.pleach.replica.Problem;
import dev.pleach.test.year.StatusChecks.Expected;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs the days of one application. A subclass describes what the users do on a day. */
abstract class Year<A extends App> implements Screens<A> {
  private static final int DAYS_PER_DIAGNOSIS = 5;

  final World world;
  final Ledger ledger;
  final Findings findings;
  final Devices<A> devices;
  final StatusChecks<A> status;
  final DataChecks<A> data;
  private final DeviceEvents<A> events;
  private final DiagnosisChecks<A> diagnoses;

  /** The last write of a device, if the call has thrown, and the user has not looked since. */
  private final Map<Device<A>, Operation> interrupted = new HashMap<>();

  Year(World world) {
    this.world = world;
    ledger = world.ledger;
    findings = world.findings;
    devices = new Devices<>(world, this::resolveInterruptedWrite, this::onProblem);
    data = new DataChecks<>(world, this);
    status = new StatusChecks<>(world, devices, data);
    diagnoses = new DiagnosisChecks<>(world, devices, this::explains);
    events = new DeviceEvents<>(world, this, devices);
  }

  /** Installs the devices, and creates the database. */
  abstract void setUp();

  /** Performs the work of the current day. */
  abstract void spendDay();

  /** Connects all devices after the last day, and checks all documents and photos. */
  abstract void finish();

  /**
   * Begins to replace a device, unless the users are busy with another replacement.
   *
   * @param isLost true if the device is gone, and false if the user can hand the data over
   */
  abstract void replace(Device<A> device, boolean isLost);

  /** Returns the status that a device must show after syncing with a group. */
  Expected expectedStatus(Device<A> device) {
    return Expected.SYNCED;
  }

  /** Returns the interval at which all users ask for a diagnosis. */
  int daysPerDiagnosis() {
    return DAYS_PER_DIAGNOSIS;
  }

  /** Returns true if an event of this application explains a hidden or refused write. */
  boolean explains(Device<A> device, Diagnosis.Write write) {
    return false;
  }

  /** Runs before a device is reset or restored, while its data can still be inspected. */
  void beforeDataLoss(Device<A> device) {
    status.readProblems(device);
    interrupted.remove(device);
    data.forget(device);
  }

  final void run() {
    setUp();
    for (int day = 0; day < world.plan.days(); day++) {
      findings.beginDay(day, devices.all().size());
      devices.all().forEach(events::draw);
      spendDay();
      devices.all().forEach(status::readProblems);
      if (day % daysPerDiagnosis() == 0) {
        working(devices.all()).forEach(diagnoses::check);
      }
      devices.all().forEach(events::freeDisk);
    }
    findings.beginDay(world.plan.days(), 0);
    devices.all().forEach(device -> device.lastDayAway = -1);
    devices.startCrashed();
    finish();
  }

  /** Runs at the moment at which a device reports a problem. */
  void onProblem(Device<A> device, Problem problem) {
    if (!device.simulated.isRunning() && problem.kind() == Problem.Kind.STORE_FAILED) {
      // A simulated process finishes its current task after a power cut, but a real one does not.
      device.app.problems.remove(problem);
    }
    status.confirmSplit(device, problem);
  }

  /** Records and makes one write of a user, and returns true if the call has returned. */
  final boolean write(Device<A> device, Operation operation, Runnable call) {
    return writeIfPresent(
        device,
        operation,
        () -> {
          call.run();
          return true;
        });
  }

  /** Makes a {@linkplain #write write} whose call returns false if it has found no document. */
  final boolean writeIfPresent(Device<A> device, Operation operation, BooleanSupplier call) {
    resolveInterruptedWrite(device);
    if (!devices.isReady(device)) {
      return false;
    }
    ledger.record(operation, device.copy, world.day());
    operation.state = Operation.State.UNCERTAIN;
    devices
        .call(device, operation.description, () -> findsDocument(device, call))
        .ifPresentOrElse(
            hasMatched -> recordResult(device, operation, hasMatched),
            () -> interrupted.put(device, operation));
    boolean isDone = operation.state == Operation.State.ACKNOWLEDGED;
    if (device.hasLostAccess) {
      interrupted.remove(device);
      operation.state = Operation.State.VOID;
    }
    resolveInterruptedWrite(device);
    return isDone;
  }

  /** Returns false also if a subscriber without a peer refuses to write an evicted document. */
  private boolean findsDocument(Device<A> device, BooleanSupplier call) {
    try {
      return call.getAsBoolean();
    } catch (PeerTimeoutException e) {
      if (!isPartial(device) || device.isConnected) {
        throw e;
      }
      return false;
    }
  }

  private void recordResult(Device<A> device, Operation operation, boolean hasMatched) {
    operation.state = hasMatched ? Operation.State.ACKNOWLEDGED : Operation.State.VOID;
    if (hasMatched) {
      findings.count("writes");
    } else if (!device.hasLostAccess) {
      findings.add(Symptom.DOCUMENT_EVICTED, device, operation);
    }
  }

  /**
   * Lets a user look whether an interrupted write is stored. From then on, the answer must hold.
   */
  private void resolveInterruptedWrite(Device<A> device) {
    if (interrupted.containsKey(device) && devices.isReady(device)) {
      Operation operation = interrupted.remove(device);
      if (!operation.facts.isEmpty()) {
        boolean isStored = data.shows(device, operation);
        operation.state = isStored ? Operation.State.ACKNOWLEDGED : Operation.State.VOID;
      }
    }
  }

  /** Takes a device out of use with all its data. */
  final void discard(Device<A> device) {
    beforeDataLoss(device);
    ledger.destroy(device.copy);
    devices.discard(device);
  }

  /** Returns the devices of a group that can sync and show their screens. */
  final List<Device<A>> working(List<Device<A>> group) {
    return group.stream()
        .filter(device -> !device.hasFullDisk && !device.hasLostAccess && devices.isReady(device))
        .toList();
  }

  /**
   * Checks devices that have been connected for long enough to sync.
   *
   * @param servers the hosts or cloud drives that the devices have reached
   * @param reachesEveryCopy true if no absent device can have the only copy of saved work
   */
  final void checkAfterSync(
      List<Device<A>> connected, List<Copy> servers, boolean reachesEveryCopy) {
    List<Device<A>> group = working(connected);
    List<Copy> copies =
        Stream.concat(group.stream().map(device -> device.copy), servers.stream()).toList();
    if (group.isEmpty() || copies.size() < 2) {
      return;
    }
    group.forEach(status::checkStatusBar);
    ledger.sync(copies);
    List<Operation> unprotected = reachesEveryCopy ? ledger.resolveUndelivered(copies) : List.of();
    String situation = servers.isEmpty() ? "without a server" : "with a server";
    reportUnlessLate(() -> compare(working(group), situation));
    for (Device<A> device : working(group)) {
      device.hasSynced = true;
      data.markChecked(device);
      findings.count("checks of a device");
    }
    working(group).stream()
        .filter(device -> !isPartial(device))
        .findFirst()
        .ifPresent(
            fullDevice -> unprotected.forEach(operation -> reportIfLost(operation, fullDevice)));
  }

  private List<Finding> compare(List<Device<A>> group, String situation) {
    group.forEach(status::readProblems);
    List<Finding> found = new ArrayList<>(data.compare(group));
    group.forEach(
        device -> found.addAll(status.compareAfterSync(device, expectedStatus(device), situation)));
    return found;
  }

  /** Runs a check. New findings count only if they remain after the devices have become idle. */
  final void reportUnlessLate(Supplier<List<Finding>> check) {
    List<Finding> first = check.get();
    if (first.stream().allMatch(findings::continuesCase)) {
      first.forEach(findings::add);
      return;
    }
    devices.withoutCrash(devices::settle);
    List<Finding> second = check.get();
    second.forEach(findings::add);
    first.stream()
        .filter(early -> second.stream().noneMatch(early::isSameCaseAs))
        .findFirst()
        .ifPresent(late -> findings.add(Symptom.LATE, late.subject(), late));
  }

  private void reportIfLost(Operation operation, Device<A> fullDevice) {
    if (operation.facts.isEmpty() || data.shows(fullDevice, operation)) {
      return;
    }
    if (operation.wasShownAsSaved) {
      findings.add(
          Symptom.SAVED_WORK_LOST,
          operation.origin,
          "the write cannot have left the device: " + operation);
    } else {
      findings.add(Symptom.UNSAVED_WORK_LOST, operation.origin, operation);
    }
  }
}
