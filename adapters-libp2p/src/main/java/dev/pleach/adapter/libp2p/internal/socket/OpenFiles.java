package dev.pleach.adapter.libp2p.internal.socket;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the system lets this process open. */
final class OpenFiles {
  /** Files that are left for the store, jars and other servers; of a small limit a quarter. */
  private static final int SPARED_MAX = 4_096;

  private static final Pattern LIMIT = Pattern.compile("Max open files +(\\d{1,9}) ");

  private OpenFiles() {}

  /** Sockets that peers may take; {@link Integer#MAX_VALUE} where Linux does not tell a limit. */
  static int socketsMax() {
    try {
      return socketsMax(
          new String(
              Files.readAllBytes(Paths.get("/proc/self/limits")), StandardCharsets.US_ASCII));
    } catch (IOException e) {
      return Integer.MAX_VALUE;
    }
  }

  /** The same by the text of {@code /proc/self/limits}, whose first number is the one in force. */
  static int socketsMax(String limits) {
    Matcher found = LIMIT.matcher(limits);
    if (!found.find()) {
      return Integer.MAX_VALUE;
    }
    int files = Integer.parseInt(found.group(1));
    return files - Math.min(SPARED_MAX, files / 4);
  }
}
