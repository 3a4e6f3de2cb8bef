package dev.pleach.test;

import dev.pleach.dag.Digest;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.simulator.ProcessEndedException;
import dev.pleach.simulator.SimulatedDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.opentest4j.TestAbortedException;

/**
 * Simulates a network of devices, each of which runs a real {@link Pleach}. Everything runs on the
 * calling thread in virtual time, and the same seed and the same calls give the same run.
 *
 * <p>Time advances only during {@link #settle}, {@link #meet}, {@link #pass}, {@link #await} and
 * blocking calls that wait for a peer or a timer. Devices sync and listeners run at those times.
 * Devices that can reach each other connect automatically, as on a local network.
 *
 * <p>Not thread-safe: only the thread that created the network may use the network or its devices.
 */
public final class TestNetwork implements AutoCloseable {
  private final Environment environment;
  private final Map<String, TestDevice> devices = new LinkedHashMap<>();

  private TestNetwork(long seed) {
    environment = new Environment(seed);
  }

  Environment environment() {
    return environment;
  }

  /** Creates a network without devices. Prefer {@link #run(long, Test)}, which reports failures. */
  public static TestNetwork of(long seed) {
    return new TestNetwork(seed);
  }

  /** The body of a test. */
  @FunctionalInterface
  public interface Test {
    /** Runs the test on a new network. */
    void run(TestNetwork network) throws Exception;
  }

  /**
   * Runs a test on a new network, and closes the network.
   *
   * @throws ScenarioFailure if the test throws; the message has the seed and the steps so far
   */
  public static void run(long seed, Test test) {
    TestNetwork network = of(seed);
    try (network) {
      test.run(network);
    } catch (ScenarioFailure | TestAbortedException e) {
      throw e;
    } catch (Exception | AssertionError e) {
      throw network.environment.failure(e);
    }
  }

  /** Returns the device with a name. The first call for a name creates and starts the device. */
  public TestDevice device(String name) {
    TestDevice known = devices.get(name);
    return known != null ? known : device(name, _ -> {});
  }

  /**
   * Creates and starts a device with options.
   *
   * @param options is called at every start, and must not replace the store, keys, scheduler,
   *     clocks, entropy or transports
   * @throws IllegalArgumentException if a device has the name already
   */
  public TestDevice device(String name, Consumer<PleachOptions.Builder> options) {
    return add(name, SimulatedDisk.empty(), options);
  }

  /**
   * Creates and starts a device with a copy of another device's store and with new keys, as if a
   * user had copied {@code pleach.db} into an empty folder. The device has the original's options.
   *
   * @throws IllegalArgumentException if a device has the name already
   */
  public TestDevice copy(TestDevice original, String name) {
    environment.log("copy the store of " + original + " to the new device " + name);
    return add(name, original.snapshot().copyDisk(), original.options());
  }

  private TestDevice add(String name, SimulatedDisk disk, Consumer<PleachOptions.Builder> options) {
    if (devices.containsKey(name)) {
      throw new IllegalArgumentException(
          "a device is already named '" + name + "'; call device(name) to get that device");
    }
    TestDevice device = new TestDevice(environment, name, disk, options);
    devices.put(name, device);
    environment.links().add(device);
    device.open();
    return device;
  }

  /** Returns all devices, in the order of their creation. */
  public List<TestDevice> devices() {
    return List.copyOf(devices.values());
  }

  /**
   * Disconnects a group of devices from all other devices until {@link #heal}. Frames in transit
   * are lost. One device is a valid group, and earlier partitions remain.
   */
  public void partition(TestDevice first, TestDevice... more) {
    List<TestDevice> group = group(first, more);
    environment.log("disconnect " + group + " from the other devices");
    environment.links().partition(group);
  }

  /** Disconnects every device from every other until {@link #heal}, including later devices. */
  public void disconnectAll() {
    environment.log("disconnect all devices");
    environment.links().disconnectAll();
  }

  /** Ends all partitions. The devices sync when time advances, for example in {@link #settle}. */
  public void heal() {
    environment.log("heal the network");
    environment.links().heal();
  }

  /**
   * Syncs two devices: connects the devices, calls {@link #settle}, and disconnects the devices
   * again if they were disconnected before. All other connections are unchanged.
   *
   * @throws IllegalStateException if one of the devices is not running
   */
  public void meet(TestDevice one, TestDevice other) {
    environment.log(one + " meets " + other);
    environment.links().connectDuring(one, other, environment::settle);
  }

  /**
   * Starts to {@linkplain #meet(TestDevice, TestDevice) sync two devices}, and drops every frame
   * between them after the first {@code frames}, counted in both directions. The connection then
   * breaks. Devices that were not disconnected before connect again when time advances.
   */
  public void meet(TestDevice one, TestDevice other, int frames) {
    if (frames < 0) {
      throw new IllegalArgumentException("frames must not be negative, but is " + frames);
    }
    environment.log(one + " meets " + other + " for " + frames + " frames");
    environment.links().connectForFrames(one, other, frames, environment::settle);
  }

  /**
   * Sets the probability that a frame is lost inside an open connection; the default is 0.
   *
   * @throws IllegalArgumentException unless the probability is at least 0 and less than 1
   */
  public void setFrameLoss(double probability) {
    environment.links().setLoss(probability);
    environment.log("lose frames with probability " + probability);
  }

  /**
   * Sets the range of the time that a frame takes; the default is 5 to 15 milliseconds.
   *
   * @throws IllegalArgumentException if {@code min} is negative or greater than {@code max}
   */
  public void setFrameDelay(Duration min, Duration max) {
    if (min.isNegative() || max.compareTo(min) < 0) {
      throw new IllegalArgumentException(
          "the delays must satisfy 0 <= min <= max, but are " + min + " and " + max);
    }
    environment.links().setDelay(min, max.minus(min));
    environment.log("delay frames by " + StepLog.format(min) + " to " + StepLog.format(max));
  }

  /**
   * Limits the bandwidth of each direction of each connection. The default is {@link
   * Long#MAX_VALUE}, which means no limit. Frames in transit keep their arrival times.
   *
   * @throws IllegalArgumentException if the bandwidth is not positive
   */
  public void limitBandwidth(long bytesPerSecond) {
    if (bytesPerSecond < 1) {
      throw new IllegalArgumentException(
          "bytesPerSecond must be positive, but is " + bytesPerSecond);
    }
    environment.links().setBandwidth(bytesPerSecond);
    environment.log("limit the bandwidth to " + bytesPerSecond + " bytes per second");
  }

  /**
   * Stops all open connections for a duration that starts now, as in a short loss of the mobile
   * signal. The connections stay open, and no frame is lost. The call does not advance the time.
   *
   * @throws IllegalArgumentException if the duration is negative
   */
  public void pauseConnections(Duration duration) {
    environment.network().pause(duration);
    environment.log("pause the connections for " + StepLog.format(duration));
  }

  /**
   * Returns the cloud drive that has an address. After the first call, {@code
   * pleach.syncThrough(address)} opens the device's own copy of that drive, instead of one folder
   * that all devices share.
   *
   * @throws IllegalArgumentException if the address names no kind of storage, such as {@code
   *     folder:}
   * @throws IllegalStateException if a device has already opened the address as a shared folder
   */
  public CloudFolder cloudFolder(String address) {
    return environment.cloudFolder(address);
  }

  /** Returns the bytes of all frames that the devices have sent, including lost frames. */
  public long bytesSent() {
    return environment.network().traffic().bytes();
  }

  /** Advances virtual time by at least a duration, and runs everything that becomes due. */
  public void pass(Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException(
          "time cannot go back by " + duration + "; use TestDevice.setClockOffset");
    }
    environment.log("let " + StepLog.format(duration) + " pass");
    environment.advanceBy(duration);
  }

  /**
   * Advances virtual time until the devices have nothing left to do: all listeners have run, and
   * all connected devices are in sync, or no device has changed a document or a sync folder for
   * longer than any retry interval. This takes between 15 virtual seconds and about 17 virtual
   * minutes after the last change, or after the end of a transfer that {@link #limitBandwidth} or a
   * {@link CloudFolder} delays.
   *
   * @throws ScenarioFailure if the devices still write after one virtual day or 10,000 writes
   */
  public void settle() {
    environment.log("settle");
    environment.settle(() -> false);
  }

  /**
   * Advances virtual time until a stage completes, and returns the stage's result. Use this method
   * instead of {@code join()} or {@code get()}, which would block the only thread forever.
   *
   * @throws RuntimeException the exception with which the stage failed
   * @throws ScenarioFailure if the stage does not complete within one virtual day
   */
  public <T> T await(CompletionStage<T> stage) {
    return environment.await(stage);
  }

  /** Returns the virtual time since the network was created. */
  public Duration elapsed() {
    return environment.timeline().elapsed();
  }

  /**
   * Asserts that {@linkplain #assertConverged(TestDevice, TestDevice, TestDevice...) all devices
   * agree}.
   */
  public void assertConverged() {
    assertConverged(devices());
  }

  /**
   * Calls {@link #settle}, and asserts that devices return the same documents and conflicts in each
   * collection that they share. A collection that a device does not sync or has dropped is not
   * compared on that device, and neither is a database that the device may not read. This method
   * does not end partitions.
   *
   * <p>Documents of custom data types are compared between the devices that have joined their
   * scope: by state if both devices know the type, and otherwise by commits.
   *
   * @throws ScenarioFailure if a device is not running or shares no database, or if the devices
   *     differ; the message names the first document and field that differ, and what each device is
   *     waiting for
   */
  public void assertConverged(TestDevice first, TestDevice second, TestDevice... more) {
    List<TestDevice> group = group(second, more);
    group.add(0, first);
    assertConverged(group);
  }

  private void assertConverged(List<TestDevice> group) {
    environment.settle(() -> false);
    Optional<String> difference = new Convergence(environment).firstDifference(group);
    if (difference.isPresent()) {
      StringBuilder message = new StringBuilder("the devices have not converged: ");
      message.append(difference.orElseThrow());
      for (TestDevice device : group) {
        List<String> reasons = device.waitingFor();
        message.append("\n  ").append(device).append(": ");
        message.append(reasons.isEmpty() ? "waits for nothing" : String.join("; ", reasons));
      }
      throw environment.failure(message.toString());
    }
  }

  private static List<TestDevice> group(TestDevice first, TestDevice... more) {
    List<TestDevice> group = new ArrayList<>(List.of(first));
    group.addAll(List.of(more));
    return group;
  }

  /** Adds a line to the list of steps that a failure prints. Faults add their own lines. */
  public void log(String step) {
    environment.log(step);
  }

  /**
   * Runs steps in order, and logs each step. A step that ends because a device crashes during the
   * step, or because of a full disk, is logged as such and is not a failure. Crashed devices are
   * started after each step; if a full disk prevents the start, the disk is freed.
   *
   * @throws ScenarioFailure if a step throws any other exception, or uses a {@code Pleach} from
   *     before a restart
   */
  public void perform(List<Step> steps) {
    startCrashedDevices();
    for (Step step : steps) {
      environment.logStep(step.toString(), () -> perform(step));
      startCrashedDevices();
    }
  }

  private void perform(Step step) {
    int crashesBefore = environment.crashes();
    try {
      step.action().run(this);
    } catch (ScenarioFailure | TestAbortedException e) {
      throw e;
    } catch (Exception | AssertionError e) {
      if (Environment.hasCause(e, DiskFullException.class)) {
        environment.logEvent("the step was not completed: the disk is full");
      } else if (Environment.hasCause(e, InDoubtCommitException.class)) {
        environment.logEvent("the step was not completed: a commit is in doubt");
      } else if (environment.crashes() > crashesBefore && Environment.isCausedByCrash(e)) {
        environment.logEvent("the step was not completed: the device crashed");
      } else {
        throw environment.failure(e);
      }
    }
  }

  private void startCrashedDevices() {
    for (TestDevice device : devices()) {
      try {
        if (device.hasCrashed()) {
          device.start();
        }
      } catch (RuntimeException e) {
        if (Environment.hasCause(e, DiskFullException.class)) {
          device.freeDisk();
        } else if (!Environment.hasCause(e, InDoubtCommitException.class)) {
          throw e;
        }
        device.start();
      }
    }
  }

  /**
   * Ends all faults, so that the devices can converge: heals the network, resets frame loss, delay
   * and bandwidth, connects the cloud folders with their default delay, cancels scheduled crashes,
   * frees full disks, corrects the clocks, and starts or restarts the devices that need it.
   */
  public void recover() {
    environment.logStep(
        "end all faults",
        () -> {
          environment.links().resetConditions();
          environment.cloudFolders().forEach(CloudFolder::recover);
          devices().forEach(TestDevice::recover);
          environment.links().heal();
        });
  }

  /** Returns a hash of every frame and connection so far. Equal runs have equal hashes. */
  public Digest traceHash() {
    return environment.network().traceHash();
  }

  /**
   * Runs the pending listeners, and discards all devices. Later blocking calls throw {@link
   * ProcessEndedException}.
   *
   * @throws ScenarioFailure if a background task has thrown, and no call has reported the failure
   */
  @Override
  public void close() {
    try {
      environment.runPendingListeners();
    } finally {
      devices.values().forEach(TestDevice::kill);
    }
  }
}
