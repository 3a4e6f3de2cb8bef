package dev.pleach.node.internal.cli.options;

import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.node.internal.text.Secrets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Reads the password of an encrypted data directory from a file, the environment or the terminal.
 */
public final class PasswordOptions {
  static final String PASSWORD_REMEDY =
      "pass the password with --password-file FILE or PLEACH_PASSWORD, or run the"
          + " command on a terminal";

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "The file with the password of an encrypted data directory, or a key file (any"
              + " file of at least 32 bytes). Default: PLEACH_PASSWORD, or a prompt on the"
              + " terminal.")
  private @Nullable Path passwordFile;

  /** Returns the data directory, unlocked with its password if the directory is encrypted. */
  public DataDirectory open(Path data) {
    DataDirectory directory = DataDirectory.of(data);
    if (directory.isEncrypted()) {
      return directory.withPassword(password(directory));
    }
    if (passwordFile != null) {
      throw notEncrypted(directory);
    }
    return directory;
  }

  public static Failures.BadInputException notEncrypted(DataDirectory directory) {
    if (!Files.isDirectory(directory.path())) {
      return new Failures.BadInputException("no data directory '" + directory.path() + "'");
    }
    return new Failures.BadInputException(
        "'" + directory.path() + "' is not encrypted: 'pleach start --encrypt' encrypts it");
  }

  /** Returns the password of an encrypted directory, and prompts for the password if necessary. */
  private byte[] password(DataDirectory directory) {
    return configuredPassword()
        .or(() -> Secrets.prompt("Password of '" + directory.path() + "': "))
        .orElseThrow(
            () ->
                new Failures.BadInputException(
                    "'"
                        + directory.path()
                        + "' is encrypted and needs its password: "
                        + PASSWORD_REMEDY));
  }

  /** Returns the password from the password file or the environment, without prompting. */
  Optional<byte[]> configuredPassword() {
    return passwordFile != null
        ? Optional.of(Secrets.read(passwordFile))
        : Secrets.ofEnvironment("PLEACH_PASSWORD");
  }
}
