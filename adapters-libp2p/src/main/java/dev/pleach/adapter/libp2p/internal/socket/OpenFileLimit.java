package dev.pleach.adapter.libp2p.internal.socket;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Computes the number of sockets available to peers from the open file limit of the process. */
final class OpenFileLimit {
  /**
   * The number of file descriptors reserved for the store, jars and other servers. If the limit is
   * small, a quarter of it is reserved.
   */
  private static final int RESERVED_MAX = 4_096;

  private static final Pattern LIMIT = Pattern.compile("Max open files +(\\d{1,9}) ");

  private OpenFileLimit() {}

  /**
   * Returns the number of sockets that peers may use, or {@link Integer#MAX_VALUE} if Linux does
   * not report a limit.
   */
  static int socketsMax() {
    try {
      return socketsMax(
          new String(
              Files.readAllBytes(Paths.get("/proc/self/limits")), StandardCharsets.US_ASCII));
    } catch (IOException _) {
      return Integer.MAX_VALUE;
    }
  }

  /**
   * Computes the number of sockets from the contents of {@code /proc/self/limits}. The first number
   * in the line is the effective (soft) limit.
   */
  static int socketsMax(String limits) {
    Matcher found = LIMIT.matcher(limits);
    if (!found.find()) {
      return Integer.MAX_VALUE;
    }
    int files = Integer.parseInt(found.group(1));
    return files - Math.min(RESERVED_MAX, files / 4);
  }
}
