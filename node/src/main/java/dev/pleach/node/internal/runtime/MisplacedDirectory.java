package dev.pleach.node.internal.runtime;

import dev.pleach.node.internal.log.Log;
import dev.pleach.node.internal.text.CommandInput;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.event.Level;

/**
 * Finds a data directory that an earlier release has created under a wrong name. When those
 * releases were started without a locale, they replaced each byte of a non-ASCII character in the
 * name of the working directory with a question mark.
 *
 * <p>The directory is not renamed, because Java may be unable to encode the intended name, and
 * because a running node may use the directory.
 */
final class MisplacedDirectory {
  private MisplacedDirectory() {}

  /**
   * Returns the directory that has the data of an absolute path, and logs a warning. Returns empty
   * if the data is not misplaced.
   *
   * @param isUndecodable true if Java cannot represent the intended path in this locale
   */
  static Optional<Path> find(Path intended, boolean isUndecodable) {
    File misplaced = new File(questionMarks(intended.toString()));
    boolean mayBeMisplaced =
        isUndecodable || (!CommandInput.isAscii(intended.toString()) && !Files.exists(intended));
    if (!mayBeMisplaced || !misplaced.exists()) {
      return Optional.empty();
    }
    Log.report(
        Level.WARN,
        ("the data is in '%s', where an earlier release put it because no locale was"
                + " set: stop the node and move the data to the intended directory")
            .formatted(misplaced));
    return Optional.of(misplaced.toPath());
  }

  private static String questionMarks(String name) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = bytes[i] < 0 ? (byte) '?' : bytes[i];
    }
    return new String(bytes, StandardCharsets.US_ASCII);
  }
}
