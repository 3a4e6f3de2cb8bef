package dev.pleach.node.internal.cli;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.node.internal.cli.options.PasswordOptions;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.node.internal.text.Secrets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code pleach password}, which changes the password of an encrypted data directory.
 */
@Command(
    name = "password",
    description = {
      "Changes the password of an encrypted data directory, also while a node uses it.",
      "Old copies of the directory can still be read with the old password."
    })
public final class PasswordCommand implements Callable<Integer> {
  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The data directory. Default: the same directory as for 'pleach start'.")
  private @Nullable Path data;

  @Mixin private PasswordOptions currentPassword = new PasswordOptions();

  @Option(
      names = "--new-password-file",
      paramLabel = "FILE",
      description = "The file with the new password. Default: prompts on the terminal.")
  private @Nullable Path newPasswordFile;

  @Override
  public Integer call() {
    DataDirectory directory =
        currentPassword.open(Optional.ofNullable(data).orElseGet(DataDirectory::defaultPath));
    FileKeyStore keys =
        directory.keyStore().orElseThrow(() -> PasswordOptions.notEncrypted(directory));
    byte[] password =
        Optional.ofNullable(newPasswordFile)
            .map(Secrets::read)
            .or(() -> Secrets.promptTwice("New password: "))
            .orElseThrow(
                () ->
                    new Failures.BadInputException(
                        "pass the new password with --new-password-file"
                            + " FILE, or run the command on a"
                            + " terminal"));
    keys.changePassword(password);
    System.err.println("pleach: '" + directory.path() + "' has the new password");
    return 0;
  }
}
