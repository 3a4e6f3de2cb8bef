package dev.pleach.node.internal.cli.options;

import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.node.internal.log.Log;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.node.internal.text.Secrets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.event.Level;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Adds {@code --encrypt} to the password options, so that commands that write can encrypt an
 * unencrypted data directory.
 */
public final class EncryptOptions {
  @Mixin private PasswordOptions passwords = new PasswordOptions();

  @Option(
      names = "--encrypt",
      description =
          "Encrypts the data directory with a password. Existing data needs twice its"
              + " disk space until the encryption is complete. The option is needed only once:"
              + " later starts ask for the password automatically.")
  private boolean encrypt;

  /** Returns the directory for a restore. A new directory gets the password of the backup. */
  public DataDirectory open(Path data, Optional<byte[]> backupPassword) {
    if (encrypt || backupPassword.isEmpty() || Files.exists(data)) {
      return open(data);
    }
    Log.report(Level.WARN, "'" + data + "' is encrypted with the password of the backup");
    return DataDirectory.of(data).withPassword(backupPassword.orElseThrow());
  }

  public PasswordOptions passwords() {
    return passwords;
  }

  /** Returns the unlocked data directory, which is encrypted if {@code --encrypt} is set. */
  public DataDirectory open(Path data) {
    DataDirectory directory = DataDirectory.of(data);
    if (directory.isEncrypted()) {
      return passwords.open(data);
    }
    if (encrypt) {
      byte[] password =
          passwords
              .configuredPassword()
              .or(() -> Secrets.promptTwice("New password for '" + directory.path() + "': "))
              .orElseThrow(
                  () ->
                      new Failures.BadInputException(
                          "--encrypt needs a password: " + PasswordOptions.PASSWORD_REMEDY));
      DataDirectory encrypted = directory.withPassword(password);
      Log.report(
          Level.WARN,
          "'"
              + directory.path()
              + "' is encrypted from now on: the data cannot be recovered without the password");
      return encrypted;
    }
    if (Secrets.isInEnvironment("PLEACH_PASSWORD")) {
      Log.report(
          Level.WARN,
          "PLEACH_PASSWORD is set, but '"
              + directory.path()
              + "' is not encrypted: use --encrypt to encrypt the directory");
    }
    return passwords.open(data);
  }
}
