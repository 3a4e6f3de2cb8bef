package dev.pleach.browser.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * Detects whether the build inputs have changed since the last build. Compiling takes more than a
 * minute, and most builds change none of the inputs.
 */
final class BuildInputs {
  private final Path hashFile;
  private final String currentHash;

  /**
   * Hashes the class path of this process and the options.
   *
   * @param hashFile the file that stores the hash of the last build
   */
  BuildInputs(Path hashFile, String options) {
    this.hashFile = hashFile;
    this.currentHash = hash(options);
  }

  private static String hash(String options) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(options.getBytes(UTF_8));
      String classPath = System.getProperty("java.class.path");
      for (String entry : classPath.split(File.pathSeparator)) {
        for (Path file : files(Path.of(entry))) {
          digest.update(file.getFileName().toString().getBytes(UTF_8));
          digest.update(Files.readAllBytes(file));
        }
      }
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    } catch (IOException e) {
      throw new UncheckedIOException("the class path cannot be read", e);
    }
  }

  private static List<Path> files(Path entry) throws IOException {
    try (Stream<Path> all = Files.walk(entry)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  boolean areUnchanged() throws IOException {
    return Files.exists(hashFile) && Files.readString(hashFile).equals(currentHash);
  }

  void saveHash() throws IOException {
    Files.writeString(hashFile, currentHash);
  }
}
