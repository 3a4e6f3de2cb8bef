package dev.pleach.adapter.ipfs;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the IPNS name of another device and lists the latest folder of that device that can be
 * found.
 */
final class Followed {
  private static final Logger LOG = LoggerFactory.getLogger(Followed.class);
  private static final String TIMEOUT = "30s";

  private final Kubo node;
  private final String name;
  private final long lookAgainNanos;

  private Optional<String> root = Optional.empty();
  private long lookedAt;
  private boolean hasLooked;
  private boolean isAway;

  Followed(Kubo node, String name, Duration lookAgain) {
    this.node = node;
    this.name = name;
    this.lookAgainNanos = lookAgain.toNanos();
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
    if (!hasLooked || System.nanoTime() - lookedAt >= lookAgainNanos) {
      look();
    }
    if (isAway || root.isEmpty()) {
      return Map.of();
    }
    Kubo.Answer answer =
        node.ask("ls", "arg", "/ipfs/" + root.get() + "/" + folder, "timeout", TIMEOUT);
    if (answer.message().contains("no link")) {
      return Map.of();
    }
    if (answer.isMissing()) {
      away(answer);
      return Map.of();
    }
    Map<String, String> files = new TreeMap<>();
    for (Map<String, String> link : node.good("ls", answer).objects()) {
      if (link.containsKey("Name") && !"1".equals(link.get("Type"))) {
        files.put(link.getOrDefault("Name", ""), link.getOrDefault("Hash", ""));
      }
    }
    return files;
  }

  private void look() {
    Kubo.Answer answer = node.ask("name/resolve", "arg", name, "timeout", TIMEOUT);
    lookedAt = System.nanoTime();
    hasLooked = true;
    if (!answer.isGood()) { // The node also searches for a name that is invalid.
      away(answer);
      return;
    }
    root =
        answer.objects().stream()
            .flatMap(object -> Optional.ofNullable(object.get("Path")).stream())
            .map(path -> path.replaceFirst("^/ipfs/", ""))
            .findFirst();
    isAway = false;
  }

  private void away(Kubo.Answer answer) {
    if (!isAway) {
      LOG.warn(
          "{} cannot be found in IPFS ({}): its node is offline, or the name differs from"
              + " the name that the device logs",
          name,
          answer.message());
    }
    isAway = true;
  }
}
