package dev.pleach.test;

import dev.pleach.port.NameSystem.Named;
import dev.pleach.port.Scheduler.Cancellation;
import dev.pleach.simulator.SeededRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Simulates a cloud drive such as Dropbox or Nextcloud. Each device has its own copy of the folder,
 * and a sync tool copies each changed file to and from the cloud after a random delay. Files can
 * therefore arrive in any order. If two devices change the same file, the later upload becomes a
 * conflict copy. Get an instance from {@link TestNetwork#cloudFolder}.
 *
 * <p>The sync tool is a separate program: the tool runs while the device's {@code Pleach} is
 * stopped or has crashed, and ignores partitions and full disks. Only {@link #setOnline} stops the
 * tool. A device's copy is not part of a {@link DeviceSnapshot}. Not thread-safe.
 */
public final class CloudFolder {
  private static final Duration DEFAULT_DELAY_MIN = Duration.ofSeconds(1);
  private static final Duration DEFAULT_DELAY_MAX = Duration.ofSeconds(5);

  /** An upload, a download and the same way back must fit into {@link Environment#WAIT_MAX}. */
  private static final Duration DELAY_LIMIT = Duration.ofHours(1);

  private final Environment environment;
  private final String address;
  private final SeededRandom random;
  private final Map<String, Named> cloud = new TreeMap<>();
  private final Map<TestDevice, SyncTool> tools = new LinkedHashMap<>();
  private Duration delayMin = DEFAULT_DELAY_MIN;
  private Duration delayMax = DEFAULT_DELAY_MAX;
  private Duration lastCopyTime = Duration.ZERO;
  private int conflictCopies;

  CloudFolder(Environment environment, String address, SeededRandom random) {
    this.environment = environment;
    this.address = address;
    this.random = random;
  }

  /**
   * Connects a device's sync tool to the cloud, or disconnects the tool. Tools are online by
   * default. An offline device still reads and writes its own copy, and its tool copies the changes
   * in both directions after the device has come online. The call does not advance the time.
   */
  public void setOnline(TestDevice device, boolean isOnline) {
    environment.log(device + (isOnline ? " connects to " : " disconnects from ") + address);
    tool(device).setOnline(isOnline);
  }

  /**
   * Sets the range of the time that each upload and each download of a file takes; the default is 1
   * to 5 seconds. Files in transit keep their arrival times.
   *
   * @throws IllegalArgumentException if {@code min} is negative or greater than {@code max}, or if
   *     {@code max} exceeds one hour; use {@link #setOnline} for longer delays
   */
  public void setDelay(Duration min, Duration max) {
    if (min.isNegative() || max.compareTo(min) < 0 || max.compareTo(DELAY_LIMIT) > 0) {
      throw new IllegalArgumentException(
          String.format(
              "the delays must satisfy 0 <= min <= max <= 1 hour, but are %s and %s;"
                  + " call setOnline to stop a sync tool for longer",
              min, max));
    }
    environment.log(
        "delay the files of "
            + address
            + " by "
            + StepLog.format(min)
            + " to "
            + StepLog.format(max));
    delayMin = min;
    delayMax = max;
  }

  /**
   * Returns true if the cloud has every change that a device has made to its copy of the folder.
   * Pleach writes to the folder some seconds after a document has changed.
   */
  public boolean isUploaded(TestDevice device) {
    return !tools.containsKey(device) || tool(device).changedLocally.isEmpty();
  }

  SharedFolder localFolder(TestDevice device) {
    return tool(device).folder;
  }

  /** Returns true if a file is in transit, or has arrived after a time. */
  boolean hasCopiedSince(Duration start) {
    return lastCopyTime.compareTo(start) > 0
        || tools.values().stream().anyMatch(tool -> !tool.inTransit.isEmpty());
  }

  /** Describes why a device's copy may differ from the cloud. */
  Optional<String> describe(TestDevice device) {
    return Optional.ofNullable(tools.get(device))
        .filter(tool -> !tool.isOnline || !tool.outdated.isEmpty())
        .map(
            tool ->
                String.format(
                    "%s the cloud folder %s, with %d file(s) to upload and %d to download",
                    tool.isOnline ? "is copying" : "is disconnected from",
                    address,
                    tool.changedLocally.size(),
                    tool.outdated.size() - tool.changedLocally.size()));
  }

  void recover() {
    delayMin = DEFAULT_DELAY_MIN;
    delayMax = DEFAULT_DELAY_MAX;
    tools.values().forEach(tool -> tool.setOnline(true));
  }

  private SyncTool tool(TestDevice device) {
    SyncTool tool = tools.get(device);
    if (tool == null) {
      tool = new SyncTool();
      tools.put(device, tool);
      cloud.keySet().forEach(tool::markOutdated);
    }
    return tool;
  }

  private void storeInCloud(String path, Optional<Named> file) {
    file.ifPresentOrElse(present -> cloud.put(path, present), () -> cloud.remove(path));
  }

  private static Optional<String> version(Optional<Named> file) {
    return file.map(Named::version);
  }

  /** Keeps one device's copy equal to the cloud. */
  private final class SyncTool {
    final SharedFolder folder = new SharedFolder(address, this::markChangedLocally);

    /** The paths whose files have changed on the device or in the cloud since their last copy. */
    final Set<String> outdated = new LinkedHashSet<>();

    final Set<String> changedLocally = new LinkedHashSet<>();
    final Map<String, Cancellation> inTransit = new LinkedHashMap<>();

    /** The version of each file at its last copy, which reveals concurrent changes. */
    final Map<String, String> copiedVersions = new HashMap<>();

    boolean isOnline = true;

    void setOnline(boolean newIsOnline) {
      isOnline = newIsOnline;
      if (isOnline) {
        outdated.forEach(this::scheduleCopy);
      } else {
        inTransit.values().forEach(Cancellation::cancel);
        inTransit.clear();
      }
    }

    void markChangedLocally(String path) {
      changedLocally.add(path);
      markOutdated(path);
    }

    void markOutdated(String path) {
      outdated.add(path);
      scheduleCopy(path);
    }

    private void scheduleCopy(String path) {
      if (isOnline && !inTransit.containsKey(path)) {
        Duration delay = random.between(delayMin, delayMax);
        inTransit.put(path, environment.timeline().after(delay, () -> copy(path)));
      }
    }

    private void copy(String path) {
      inTransit.remove(path);
      outdated.remove(path);
      lastCopyTime = environment.timeline().elapsed();
      if (changedLocally.remove(path)) {
        upload(path);
      }
      Optional<Named> remote = Optional.ofNullable(cloud.get(path));
      version(remote)
          .ifPresentOrElse(one -> copiedVersions.put(path, one), () -> copiedVersions.remove(path));
      if (!version(remote).equals(version(folder.file(path)))) {
        folder.replace(path, remote);
      }
    }

    private void upload(String path) {
      Optional<Named> local = folder.file(path);
      Optional<String> remote = version(Optional.ofNullable(cloud.get(path)));
      if (remote.equals(version(local))) {
        return;
      }
      if (remote.isEmpty() || remote.equals(Optional.ofNullable(copiedVersions.get(path)))) {
        storeInCloud(path, local);
        tools.values().stream()
            .filter(other -> !other.equals(this))
            .forEach(other -> other.markOutdated(path));
      } else if (local.isPresent()) {
        String copy = path + " (conflicted copy " + ++conflictCopies + ")";
        storeInCloud(copy, local);
        tools.values().forEach(tool -> tool.markOutdated(copy));
      }
    }
  }
}
