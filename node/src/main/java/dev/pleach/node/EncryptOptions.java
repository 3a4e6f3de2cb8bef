package dev.pleach.node;

import dev.pleach.node.internal.log.Log;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Secrets;
import java.nio.file.Path;
import org.slf4j.event.Level;
import picocli.CommandLine.Option;

/** The same for commands that write: they can also encrypt a data directory that is not yet. */
final class EncryptOptions extends PasswordOptions {
  @Option(
      names = "--encrypt",
      description =
          "Encrypts the data directory with a password. Existing data takes twice its"
              + " space until that is done. Needed once: later starts ask for the password by"
              + " themselves.")
  private boolean encrypt;

  @Override
  DataDirectory open(Path data) {
    DataDirectory directory = DataDirectory.of(data);
    if (directory.isEncrypted()) {
      return super.open(data);
    }
    if (encrypt) {
      byte[] password =
          given()
              .or(() -> Secrets.askTwice("New password for '" + directory.path() + "': "))
              .orElseThrow(
                  () -> new Failures.BadInputException("--encrypt needs a password: " + SOURCES));
      DataDirectory encrypted = directory.withPassword(password);
      Log.say(
          Level.WARN,
          "'" + directory.path() + "' is encrypted from now on: without the password it is lost");
      return encrypted;
    }
    if (Secrets.isInEnvironment("PLEACH_PASSWORD")) {
      Log.say(
          Level.WARN,
          "PLEACH_PASSWORD is set, but '"
              + directory.path()
              + "' is not encrypted: --encrypt does it");
    }
    return super.open(data);
  }
}
