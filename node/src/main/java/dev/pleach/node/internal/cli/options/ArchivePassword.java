package dev.pleach.node.internal.cli.options;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.node.internal.text.Secrets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Reads the password of an encrypted backup from a file, the environment or the terminal. */
public final class ArchivePassword {
  @Option(
      names = "--archive-password-file",
      paramLabel = "FILE",
      description =
          "The file with the password of an encrypted backup. Default: --password-file,"
              + " PLEACH_PASSWORD, or a prompt on the terminal.")
  private @Nullable Path file;

  private Optional<byte[]> password = Optional.empty();

  /** Returns the password, if {@link #decrypt} has found an encrypted backup. */
  public Optional<byte[]> password() {
    return password;
  }

  /** Returns the plain archives of a stream, and asks for the password only if it is needed. */
  public InputStream decrypt(InputStream in, PasswordOptions directory) throws IOException {
    return ApiBridge.decryptIfEncrypted(
        in,
        encrypted -> {
          password = Optional.of(read(directory));
          return FileKeyStore.backupCipher(password.orElseThrow()).decrypt(encrypted);
        });
  }

  private byte[] read(PasswordOptions directory) {
    return Optional.ofNullable(file)
        .map(Secrets::read)
        .or(directory::configuredPassword)
        .or(() -> Secrets.prompt("Password of the backup: "))
        .orElseThrow(
            () ->
                new Failures.BadInputException(
                    "the backup is encrypted: pass the password of its data directory with"
                        + " --archive-password-file FILE or PLEACH_PASSWORD, or run the command on"
                        + " a terminal"));
  }
}
