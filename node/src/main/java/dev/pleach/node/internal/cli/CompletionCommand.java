package dev.pleach.node.internal.cli;

import dev.pleach.node.internal.text.StandardOutput;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Implements {@code pleach completion}, which prints picocli's completion script. */
@Command(
    name = CompletionCommand.NAME,
    description = {
      "Prints a script that completes commands and options in Bash and Zsh.",
      "Load the script with 'source <(pleach completion)'."
    })
public final class CompletionCommand implements Runnable {
  static final String NAME = "completion";

  @Spec private @Nullable CommandSpec spec;

  @Override
  public void run() {
    CommandSpec root = Objects.requireNonNull(spec).root();
    StandardOutput.stream().print(AutoComplete.bash(root.name(), root.commandLine()));
  }
}
