package dev.pleach.test;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.Batch;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.StoreException;
import dev.pleach.simulator.CrashPoint;
import dev.pleach.simulator.ProcessEndedException;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.simulator.SimulatedClock;
import dev.pleach.simulator.SimulatedDisk;
import dev.pleach.simulator.SimulatedNetwork;
import dev.pleach.simulator.SimulatedProcess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Pleach} on a simulated disk and clock in a {@link TestNetwork}. Every start opens a
 * new {@code Pleach}, so databases, collections and listeners from before a restart are invalid.
 * Not thread-safe.
 */
public final class TestDevice {
  private final Environment environment;
  private final String name;
  private final Consumer<PleachOptions.Builder> options;
  private final List<Consumer<Pleach>> startActions = new ArrayList<>();
  private final Set<String> openedFolders = new TreeSet<>();
  private final SeededRandom random;
  private final DeviceKeys keys;
  private final PeerId peerId;
  private final PeerAddress address;
  private final SimulatedClock clock;
  private SimulatedDisk disk;
  private boolean isDiskFull;
  private boolean failsAfterNextWrite;
  private boolean hasCrashed;
  private int starts;
  private @Nullable SimulatedProcess process;
  private @Nullable Running running;

  record Running(Pleach pleach, SimulatedProcess process, DeviceStore store) {}

  TestDevice(
      Environment environment,
      String name,
      SimulatedDisk disk,
      Consumer<PleachOptions.Builder> options) {
    this.environment = environment;
    this.name = name;
    this.disk = disk;
    this.options = options;
    random = environment.random(name);
    keys = new DeviceKeys(random.split("keys"));
    peerId = new PeerId(keys.peerKey().publicKey());
    address = SimulatedNetwork.addressOf(peerId);
    clock = new SimulatedClock(environment.timeline(), Duration.ZERO);
  }

  /** Returns the name of the device. */
  public String name() {
    return name;
  }

  /** Returns the peer id, which stays the same over restarts. */
  public PeerId peerId() {
    return peerId;
  }

  /** Returns the address that other devices dial, which stays the same over restarts. */
  public PeerAddress address() {
    return address;
  }

  /** Returns the time of the device's clock. Every simulation begins at 2026-01-01T00:00Z. */
  public Instant now() {
    return Instant.ofEpochMilli(clock.millis());
  }

  /** Returns true between a start and the next stop or crash. */
  public boolean isRunning() {
    return running != null;
  }

  /**
   * Returns the device's current {@code Pleach}. Call {@link #stop} instead of closing it.
   *
   * @throws IllegalStateException if the device is not running
   */
  public Pleach pleach() {
    return requireRunning().pleach();
  }

  /**
   * Returns true if a block, an index or a record on the device's disk contains a string as UTF-8.
   * Use this method to check an erasure. Compressed data is searched too. Attachments and the
   * blocks of a private database are encrypted, and so do not match.
   */
  public boolean diskContains(String text) {
    return disk.contains(text.getBytes(StandardCharsets.UTF_8));
  }

  SimulatedDisk disk() {
    return disk;
  }

  DeviceKeys keys() {
    return keys;
  }

  Running requireRunning() {
    Running current = running;
    if (current == null) {
      throw new IllegalStateException(
          name + (hasCrashed ? " has crashed" : " is stopped") + "; call start() first",
          hasCrashed ? new ProcessEndedException() : null);
    }
    return current;
  }

  /**
   * Runs an application's startup code after every start, and now if the device is running. Use
   * this method to register listeners, sync folders and hosting.
   *
   * @return this device
   */
  public TestDevice onStart(Consumer<Pleach> action) {
    startActions.add(action);
    if (isRunning()) {
      action.accept(pleach());
    }
    return this;
  }

  /**
   * Starts the device on its current disk. If a scheduled crash interrupts the start, the device
   * starts again. Does nothing if the device is running.
   *
   * @throws StoreException if the disk is full, and Pleach or the startup code has to write
   */
  public void start() {
    if (!isRunning()) {
      environment.log(name + " starts");
      open();
    }
  }

  void open() {
    hasCrashed = false;
    try {
      openOnce();
    } catch (RuntimeException e) {
      if (!hasCrashed) {
        kill();
        hasCrashed = true;
        throw e;
      }
    }
    if (hasCrashed) {
      open();
    }
  }

  private void openOnce() {
    SimulatedProcess started =
        new SimulatedProcess(
            environment.network(), peerId, thrown -> environment.recordUncaught(name, thrown));
    process = started;
    openedFolders.clear();
    Runnable onWrite = () -> environment.recordWrite(name);
    disk.watch(
        batch -> {
          // Periodic maintenance writes only records, and must not keep the network from settling.
          if (!batch.headMoves().isEmpty() || !batch.blocks().isEmpty()) {
            onWrite.run();
          }
          environment.notifyCommit(disk, batch);
        });
    DeviceStore store = new DeviceStore(disk.open(), () -> isDiskFull, this::failIfScheduled);
    PleachOptions.Builder builder =
        PleachOptions.builder(store, keys)
            .scheduler(new DeviceScheduler(started.scheduler(), environment, name))
            .clocks(environment.timeline(), clock)
            .entropy(random.split("entropy").split(++starts))
            .transport(
                new DeviceTransport(started.transport(), environment.broadcasts().of(started)))
            .storages(
                address -> {
                  SharedFolder folder = environment.folder(address, this);
                  openedFolders.add(address);
                  return folder.open(started::isAlive, onWrite);
                });
    options.accept(builder);
    Pleach pleach = ApiBridge.open(builder.build(), environment.thresholds());
    if (started.isAlive()) {
      running = new Running(pleach, started, store);
      List.copyOf(startActions).forEach(action -> action.accept(pleach));
      environment.links().connectReachable();
    }
  }

  /** Closes the device's {@code Pleach} normally. Does nothing if the device is not running. */
  public void stop() {
    if (isRunning()) {
      environment.log(name + " stops");
      close();
    }
  }

  private void close() {
    try {
      if (isRunning()) {
        pleach().close();
      }
    } catch (RuntimeException e) {
      if (!hasCrashed) {
        throw e;
      }
    } finally {
      kill();
      hasCrashed = false;
    }
  }

  /** Stops the device if it is running, and starts it. */
  public void restart() {
    environment.log(name + " restarts");
    close();
    open();
  }

  /** Simulates a power failure. The disk retains its committed writes, and the device stays off. */
  public void crash() {
    environment.log(name + " crashes");
    simulatePowerFailure();
  }

  private void simulatePowerFailure() {
    kill();
    hasCrashed = true;
    environment.recordCrash();
  }

  /**
   * Schedules a {@linkplain #crash crash} at a later write to the store, in place of any crash that
   * is already scheduled. Writes of the sync and of background tasks are counted too. A blocking
   * call during the crash throws {@link ProcessEndedException}.
   *
   * @param writesFromNow 1 for the next write
   * @param point whether the write is lost, or is durable but not acknowledged
   */
  public void crashAtWrite(int writesFromNow, CrashPoint point) {
    if (writesFromNow < 1) {
      throw new IllegalArgumentException(
          "writesFromNow must be at least 1, which is the next write, but is " + writesFromNow);
    }
    disk.crashAt(
        writesFromNow,
        point,
        () -> {
          environment.logEvent(name + " crashed");
          simulatePowerFailure();
        });
    environment.log(name + " " + describeCrash(writesFromNow, point));
  }

  static String describeCrash(int writesFromNow, CrashPoint point) {
    String when = point == CrashPoint.BEFORE_COMMIT ? "before" : "after";
    return "will crash " + when + " write " + writesFromNow + " from now";
  }

  /** Returns the number of writes to the store since the device was created or last restored. */
  public long writeCount() {
    return disk.commits();
  }

  /**
   * Copies the device's store and keys as a backup of its folder would. The device keeps running.
   */
  public DeviceSnapshot snapshot() {
    return new DeviceSnapshot(this, disk, keys.authorKey());
  }

  /**
   * Replaces the device's store and keys by a snapshot, and starts the device. Later writes that no
   * peer has received are lost. A snapshot can be restored any number of times.
   *
   * @throws IllegalArgumentException if the snapshot is of another device
   */
  public void restore(DeviceSnapshot snapshot) {
    if (!snapshot.device().equals(this)) {
      throw new IllegalArgumentException(
          "the snapshot is of "
              + snapshot.device()
              + ", not of "
              + name
              + "; use TestNetwork.copy");
    }
    environment.log(name + " is restored from a snapshot");
    kill();
    disk = snapshot.copyDisk();
    keys.restore(snapshot.authorKey());
    open();
  }

  /** Makes every write to the store fail with a {@link StoreException} until {@link #freeDisk}. */
  public void fillDisk() {
    environment.log(name + " fills its disk");
    isDiskFull = true;
  }

  /** Ends {@link #fillDisk}. Writes succeed again without a restart, as with the SQLite store. */
  public void freeDisk() {
    environment.log(name + " frees its disk");
    isDiskFull = false;
  }

  /** Makes the store write its next batch with blocks or rows, and then throw once. */
  void failAfterNextWrite() {
    environment.log(name + " will get a store failure after its next write");
    failsAfterNextWrite = true;
  }

  /** Cancels {@link #failAfterNextWrite}. Returns true if the failure was still scheduled. */
  boolean cancelFailureAfterWrite() {
    boolean wasScheduled = failsAfterNextWrite;
    failsAfterNextWrite = false;
    return wasScheduled;
  }

  private void failIfScheduled(Batch written) {
    boolean hasData = !written.blocks().isEmpty() || !written.indexRows().isEmpty();
    if (hasData && cancelFailureAfterWrite()) {
      environment.logEvent("the store of " + name + " failed after a write");
      throw new InDoubtCommitException(name);
    }
  }

  /**
   * Sets the difference of the device's time of day from the right time. Timers are not affected.
   */
  public void setClockOffset(Duration offset) {
    environment.log(name + " has a clock that is off by " + StepLog.format(offset));
    clock.setSkew(offset);
  }

  /**
   * Describes everything that may prevent this device from returning the same documents as its
   * peers, such as a partition or an incomplete transaction. Returns an empty list if no reason is
   * known.
   */
  public List<String> waitingFor() {
    if (!isRunning()) {
      return List.of(hasCrashed ? "has crashed" : "is stopped");
    }
    return new WaitReasons(environment, this, isDiskFull).list();
  }

  void recover() {
    disk.crashNoMore();
    failsAfterNextWrite = false;
    isDiskFull = false;
    clock.setSkew(Duration.ZERO);
    if (!isRunning()) {
      restart();
    }
  }

  boolean isDiskFull() {
    return isDiskFull;
  }

  boolean hasMissingAttachments() {
    return isRunning() && ApiBridge.hasMissingAttachments(pleach());
  }

  Set<String> openedFolders() {
    return openedFolders;
  }

  boolean hasCrashed() {
    return hasCrashed;
  }

  Consumer<PleachOptions.Builder> options() {
    return options;
  }

  CompletionStage<PeerId> dial(TestDevice other) {
    return requireRunning().process().transport().dial(other.address());
  }

  void kill() {
    running = null;
    disk.closeStore();
    if (process != null) {
      process.kill();
    }
  }

  /** Returns the name of the device. */
  @Override
  public String toString() {
    return name;
  }
}
