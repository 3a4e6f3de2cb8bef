package dev.pleach.test.year;

import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.StoreException;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.Problem;
import dev.pleach.test.TestDevice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Installs, starts and connects the devices of a run, calls their applications, and passes time.
 */
final class Devices<A extends App> {
  /** The running time before a suspension, which exceeds the interval of polling a folder. */
  private static final Duration AWAKE_BEFORE_SUSPENSION = Duration.ofSeconds(330);

  final Crashes crashes = new Crashes();
  private final World world;
  private final List<Device<A>> inUse = new ArrayList<>();
  private final Consumer<Device<A>> afterStart;
  private final BiConsumer<Device<A>, Problem> onProblem;
  private Duration suspended = Duration.ZERO;
  private int installed;
  private int starts;

  /**
   * Creates an empty set.
   *
   * @param afterStart runs after each start of a crashed or stopped device
   * @param onProblem runs at the moment at which a device reports a problem
   */
  Devices(World world, Consumer<Device<A>> afterStart, BiConsumer<Device<A>, Problem> onProblem) {
    this.world = world;
    this.afterStart = afterStart;
    this.onProblem = onProblem;
  }

  /** Adds a device without any connection. */
  Device<A> install(
      String user,
      Rates.OfDevice rates,
      Consumer<PleachOptions.Builder> options,
      Function<Pleach, A> application) {
    TestDevice simulated = world.network.device(user + "-" + installed++, options);
    Device<A> device = new Device<>(user, rates, simulated);
    world.network.partition(simulated);
    if (world.chance(Rates.WRONG_CLOCK_PROBABILITY)) {
      changeClock(device);
    }
    setClock(device);
    simulated.onStart(
        pleach -> {
          if (device.app != null) {
            device.unreadProblems.addAll(device.app.problems);
            device.app.problems.clear();
          }
          starts++;
          device.app = application.apply(pleach);
          device.app.problemListener = problem -> onProblem.accept(device, problem);
        });
    inUse.add(device);
    return device;
  }

  /** Switches a device off for ever. */
  void discard(Device<A> device) {
    inUse.remove(device);
    crashes.cancel(device.simulated);
    device.simulated.crash();
  }

  List<Device<A>> all() {
    return List.copyOf(inUse);
  }

  /** Returns the devices that still belong to the database. */
  List<Device<A>> withAccess() {
    return inUse.stream().filter(device -> !device.hasLostAccess).toList();
  }

  boolean isAnyDiskFull() {
    return inUse.stream().anyMatch(device -> device.hasFullDisk);
  }

  /** Returns true if no device is away or has a full disk. */
  boolean areAllAvailable() {
    return withAccess().stream().noneMatch(one -> one.hasFullDisk || one.isAway(world.day()));
  }

  void changeClock(Device<A> device) {
    device.clockErrorSeconds =
        world.between(-Rates.CLOCK_ERROR_SECONDS_MAX, Rates.CLOCK_ERROR_SECONDS_MAX);
    setClock(device);
  }

  private void setClock(Device<A> device) {
    device.simulated.setClockOffset(suspended.plusSeconds(device.clockErrorSeconds));
  }

  /** Starts the applications that have crashed or were stopped, as their users would. */
  void startCrashed() {
    for (Device<A> device : all()) {
      if (!device.simulated.isRunning()) {
        start(device);
      }
    }
  }

  private void start(Device<A> device) {
    try {
      crashes.allowDuring(device.simulated::start);
    } catch (StoreException e) {
      Symptom symptom = device.hasFullDisk ? Symptom.NO_START_ON_FULL_DISK : Symptom.CALL_THROWS;
      world.findings.add(symptom, device, "open: " + e);
      return;
    }
    afterStart.accept(device);
  }

  /** Returns true if the application runs, and shows its screens. */
  boolean isReady(Device<A> device) {
    return reportException(device, "opening the screens", device.app::openScreens).orElse(false);
  }

  /**
   * Calls an application, and reports an exception that the device's situation does not explain.
   *
   * @return the result, or an empty optional if the call has thrown
   */
  <T> Optional<T> call(Device<A> device, String description, Supplier<T> call) {
    Optional<T> result = reportException(device, description, () -> crashes.allowDuring(call));
    startCrashed();
    return result;
  }

  private <T> Optional<T> reportException(Device<A> device, String description, Supplier<T> call) {
    if (!device.simulated.isRunning()) {
      return Optional.empty();
    }
    try {
      return Optional.of(call.get());
    } catch (RuntimeException e) {
      boolean isExplained =
          !device.simulated.isRunning()
              || (device.hasFullDisk && e instanceof StoreException)
              || (device.hasLostAccess && e instanceof NotAllowedException);
      if (!isExplained) {
        world.findings.add(Symptom.CALL_THROWS, device, description + ": " + e);
      }
      return Optional.empty();
    }
  }

  /**
   * Makes a {@linkplain #call call} without a result, and returns true if the call has returned.
   */
  boolean run(Device<A> device, String description, Runnable action) {
    Supplier<Boolean> call =
        () -> {
          action.run();
          return true;
        };
    return call(device, description, call).isPresent();
  }

  /**
   * Makes a call that the user repeats if the application crashes.
   *
   * @throws IllegalStateException if the call fails for another reason
   */
  <T> T callUntilDone(Device<A> device, String description, Supplier<T> call) {
    while (true) {
      int earlierStarts = starts;
      Optional<T> result = isReady(device) ? call(device, description, call) : Optional.empty();
      if (result.isPresent() || starts == earlierStarts) {
        return result.orElseThrow(() -> new IllegalStateException(description + " on " + device));
      }
    }
  }

  /** Makes a call without a result, which the user repeats if the application crashes. */
  void runUntilDone(Device<A> device, String description, Runnable action) {
    callUntilDone(
        device,
        description,
        () -> {
          action.run();
          return true;
        });
  }

  /** Lets a group of devices reach each other and a host, and disconnects all other devices. */
  void connect(List<Device<A>> group, Optional<TestDevice> host) {
    world.network.heal();
    for (TestDevice simulated : world.network.devices()) {
      boolean isInGroup = group.stream().anyMatch(device -> device.simulated.equals(simulated));
      boolean mayRun = simulated.isRunning() || isInUse(simulated);
      boolean isServer =
          host.filter(one -> one.equals(simulated) || world.formerShards.contains(simulated))
              .isPresent();
      if (mayRun && !isInGroup && !isServer) {
        world.network.partition(simulated);
      }
    }
    boolean hasPeer = group.size() > 1 || host.isPresent();
    inUse.forEach(device -> device.isConnected = hasPeer && group.contains(device));
    group.forEach(device -> setOnline(device, true));
  }

  private boolean isInUse(TestDevice simulated) {
    return inUse.stream().anyMatch(device -> device.simulated.equals(simulated));
  }

  void disconnectAll() {
    connect(List.of(), Optional.empty());
  }

  void setOnline(Device<A> device, boolean isOnline) {
    run(device, "setOnline", () -> device.app.pleach.setOnline(isOnline));
  }

  void pass(Duration duration) {
    crashes.allowDuring(() -> world.network.pass(duration));
    afterTimeHasPassed();
  }

  void passSeconds(int seconds) {
    pass(Duration.ofSeconds(seconds));
  }

  /** Passes time until the devices have nothing left to do. */
  void settle() {
    crashes.allowDuring(world.network::settle);
    afterTimeHasPassed();
  }

  /** Notes what the connections may have delivered, and starts the devices that have crashed. */
  void afterTimeHasPassed() {
    for (Device<A> device : inUse) {
      if (device.isConnected) {
        device.copy.unsent.forEach(operation -> operation.couldHaveLeft = true);
      }
    }
    startCrashed();
  }

  /** Runs an action that passes time, and repeats the action if a crash has interrupted a sync. */
  void withoutCrash(Runnable action) {
    int earlierStarts;
    do {
      all().forEach(this::isReady);
      earlierStarts = starts;
      action.run();
    } while (starts != earlierStarts);
  }

  /** Sets all devices offline, and lets their timers run until an hour of the current day. */
  void idleUntil(int hour) {
    goOffline();
    pass(timeUntil(hour));
  }

  /**
   * Sets all devices offline, and suspends them and the host, so that only the clocks reach an
   * hour.
   */
  void suspendUntil(int hour) {
    goOffline();
    Duration sleep = timeUntil(hour).minus(AWAKE_BEFORE_SUSPENSION);
    if (!sleep.isNegative()) {
      suspended = suspended.plus(sleep);
      world.network.devices().stream()
          .filter(TestDevice::isRunning)
          .forEach(any -> any.setClockOffset(suspended));
      inUse.forEach(this::setClock);
    }
    pass(timeUntil(hour));
  }

  private void goOffline() {
    disconnectAll();
    all().forEach(device -> setOnline(device, false));
  }

  private Duration timeUntil(int hour) {
    Duration left =
        Duration.ofDays(world.day())
            .plusHours(hour)
            .minus(world.network.elapsed())
            .minus(suspended);
    return left.isNegative() ? Duration.ZERO : left;
  }
}
