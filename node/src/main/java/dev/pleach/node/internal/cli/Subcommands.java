package dev.pleach.node.internal.cli;

import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Registers subcommands lazily. A subcommand that appears in the arguments is registered
 * completely, and the other subcommands only by name. Introspecting the options of all subcommands
 * takes longer than most commands run.
 */
public final class Subcommands {
  /** The help output and the completion script need all subcommands. */
  private static final Set<String> HELP_ARGUMENTS =
      Set.of("help", "--help", "-h", CompletionCommand.NAME);

  private final List<String> arguments;
  private final boolean isAllNeeded;

  public Subcommands(String... arguments) {
    this.arguments = List.of(arguments);
    this.isAllNeeded =
        this.arguments.isEmpty()
            || this.arguments.stream()
                .anyMatch(one -> HELP_ARGUMENTS.contains(one) || isArgumentFile(one));
  }

  /**
   * Returns true for an argument file. Picocli expands such a file, and the file can contain any
   * command.
   */
  private static boolean isArgumentFile(String argument) {
    return argument.startsWith("@") && !argument.startsWith("@@");
  }

  /**
   * Adds classes that are annotated with {@link Command} as subcommands, and returns the parent
   * command.
   */
  public CommandLine addTo(CommandLine command, Class<?>... subcommands) {
    for (Class<?> subcommand : subcommands) {
      String name = subcommand.getAnnotation(Command.class).name();
      boolean isNeeded = isAllNeeded || arguments.contains(name);
      command.addSubcommand(name, isNeeded ? subcommand : CommandSpec.create());
    }
    return command;
  }
}
