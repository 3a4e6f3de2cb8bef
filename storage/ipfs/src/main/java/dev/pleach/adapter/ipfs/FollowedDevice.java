package dev.pleach.adapter.ipfs;

import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the IPNS name of another device and lists the latest folder of that device that can be
 * found.
 */
final class FollowedDevice {
  private static final Logger LOG = LoggerFactory.getLogger(FollowedDevice.class);
  private static final String TIMEOUT = "30s";

  private final KuboClient node;
  private final String name;
  private final long refreshIntervalNanos;

  private Optional<String> root = Optional.empty();
  private long resolvedAtNanos;
  private boolean hasResolved;
  private boolean isUnreachable;

  /** The folders that were not read completely since their last listing began. */
  private final Set<String> unreadFolders = new HashSet<>();

  FollowedDevice(KuboClient node, String name, Duration refreshInterval) {
    this.node = node;
    this.name = name;
    this.refreshIntervalNanos = refreshInterval.toNanos();
  }

  String name() {
    return name;
  }

  /**
   * Returns the CIDs of the files in a folder, keyed by file name. If the device is unreachable,
   * returns an empty map and does not query the device again for a while, because each query would
   * wait for a timeout.
   */
  synchronized Map<String, String> files(String folder) {
    if (!hasResolved || System.nanoTime() - resolvedAtNanos >= refreshIntervalNanos) {
      resolve();
    }
    unreadFolders.remove(folder);
    if (isUnreachable || root.isEmpty()) {
      unreadFolders.add(folder);
      return Map.of();
    }
    KuboClient.Response response =
        node.call("ls", "arg", "/ipfs/" + root.get() + "/" + folder, "timeout", TIMEOUT);
    if (response.message().contains("no link")) {
      return Map.of();
    }
    if (response.isMissing()) {
      onReadFailed(folder, response);
      return Map.of();
    }
    Map<String, String> files = new TreeMap<>();
    for (Map<String, String> link : node.requireSuccess("ls", response).objects()) {
      if (link.containsKey("Name") && !"1".equals(link.get("Type"))) {
        files.put(link.getOrDefault("Name", ""), link.getOrDefault("Hash", ""));
      }
    }
    return Collections.unmodifiableMap(files);
  }

  /** Records that the node could not get a folder of this device, or a file in the folder. */
  synchronized void onReadFailed(String folder, KuboClient.Response response) {
    unreadFolders.add(folder);
    markUnreachable(response);
  }

  /** Returns true if the device is unreachable now, or was during the last read of a folder. */
  synchronized boolean isUnread(String folder) {
    return isUnreachable || unreadFolders.contains(folder);
  }

  private void resolve() {
    KuboClient.Response response = node.call("name/resolve", "arg", name, "timeout", TIMEOUT);
    resolvedAtNanos = System.nanoTime();
    hasResolved = true;
    if (!response.isSuccess()) { // The node also searches for a name that is invalid.
      markUnreachable(response);
      return;
    }
    root =
        response.objects().stream()
            .flatMap(object -> Optional.ofNullable(object.get("Path")).stream())
            .map(path -> path.replaceFirst("^/ipfs/", ""))
            .findFirst();
    isUnreachable = false;
  }

  private void markUnreachable(KuboClient.Response response) {
    if (!isUnreachable) {
      LOG.warn(
          "{} cannot be found in IPFS ({}): its node is offline, or the name differs from"
              + " the name that the device logs",
          name,
          response.message());
    }
    isUnreachable = true;
  }
}
