package dev.pleach.node.internal.http;

import dev.pleach.docdb.WholeFile;
import dev.pleach.inspector.internal.http.AccessPolicy;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.node.internal.log.Log;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import org.slf4j.event.Level;

/**
 * The file with the token that a node generates for its HTTP API, unless the operator sets a token.
 * Only the owner of the file can read the token.
 */
public record TokenFile(Path path) {
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  /** Returns the token file of a data directory. The file need not exist. */
  public static TokenFile in(Path dataDirectory) {
    return new TokenFile(dataDirectory.resolve("http-token"));
  }

  /** Returns the token, or empty if the file is missing or blank. */
  public Optional<String> read() {
    try {
      return Files.exists(path)
          ? Optional.of(Files.readString(path).strip()).filter(token -> !token.isEmpty())
          : Optional.empty();
    } catch (IOException e) {
      throw failure("read", e);
    }
  }

  /** Returns the stored token, or else generates and stores a token. */
  public String readOrGenerate() {
    Optional<String> stored = read();
    try {
      String token = stored.isPresent() ? stored.get() : write(AccessPolicy.generateToken());
      restrictToOwner();
      return token;
    } catch (IOException e) {
      throw failure("write", e);
    }
  }

  /** Writes the file atomically, and returns the token. */
  String write(String token) throws IOException {
    return WholeFile.writePrivate(
        path,
        out -> {
          out.write((token + "\n").getBytes(StandardCharsets.UTF_8));
          return token;
        });
  }

  /** A copy, or a mount with the {@code fsGroup} of Kubernetes, can add permissions. */
  private void restrictToOwner() {
    try {
      if (!OWNER_ONLY.containsAll(Files.getPosixFilePermissions(path))) {
        Files.setPosixFilePermissions(path, OWNER_ONLY);
      }
    } catch (UnsupportedOperationException _) {
      // The file system has no POSIX permissions, and its own access rules apply.
    } catch (IOException e) {
      Log.report(
          Level.WARN,
          "other users may be able to read the HTTP token in '%s' (%s): set PLEACH_HTTP_TOKEN"
              .formatted(path, e.getMessage()));
    }
  }

  private Failures.FailedException failure(String action, IOException cause) {
    return new Failures.FailedException(
        "cannot %s the HTTP token in '%s' (%s): correct the cause, or set PLEACH_HTTP_TOKEN"
            .formatted(action, path, cause));
  }
}
