package dev.pleach.node.internal.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** Implements {@code pleach help}. Picocli's own help command accepts only one command name. */
@Command(name = "help", helpCommand = true, description = "Prints the help of a command.")
public final class HelpCommand implements Runnable {
  @Spec private @Nullable CommandSpec spec;

  @Parameters(paramLabel = "COMMAND", description = "The command, such as 'client doc find'.")
  private List<String> names = new ArrayList<>();

  @Override
  public void run() {
    CommandLine command = Objects.requireNonNull(spec).root().commandLine();
    for (String name : names) {
      CommandLine subcommand = command.getSubcommands().get(name);
      if (subcommand == null) {
        throw new UnmatchedArgumentException(command, List.of(name));
      }
      command = subcommand;
    }
    command.usage(command.getOut());
  }
}
