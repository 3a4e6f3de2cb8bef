package dev.pleach.node;

import dev.pleach.docdb.Invite;
import dev.pleach.node.internal.text.TextDecoder;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Joins a database by its invite and runs as {@link StartCommand} does. */
@Command(
    name = "join",
    description = {
      "Joins a database by its invite and runs a node as 'pleach start' does.",
      "'pleach client database share' prints the invite. The first line is that of"
          + " 'start'. The node stays a member: 'pleach start' continues with its data"
          + " directory."
    })
final class JoinCommand extends StartCommand {
  static final String LINK_HELP =
      "The invite; in several parts if a mail has broken it. Or - to read it from standard input,"
          + " which other users of the machine do not see.";

  static final String KEEP_HELP =
      "Keeps only collections of this name, in which * stands for any characters: 'house-5/*'. May"
          + " be given several times, and is remembered; 'client database keep' changes it. Others"
          + " come when they are asked for.";

  static final String NAME_HELP =
      "What this node calls the database; --database takes it in place of the address.";

  /** Far more than any link has, with whatever a mail puts around it. */
  private static final int LINK_BYTES_MAX = 1 << 20;

  @Parameters(paramLabel = "LINK", arity = "1..*", description = LINK_HELP)
  private List<String> link = List.of();

  @Option(names = "--collection", paramLabel = "PATTERN", description = KEEP_HELP)
  private @Nullable List<String> patterns;

  @Option(names = "--name", paramLabel = "NAME", description = NAME_HELP)
  private @Nullable String name;

  @Override
  Optional<String> databaseName() {
    return Optional.ofNullable(name);
  }

  @Override
  Optional<List<String>> kept() {
    return Optional.ofNullable(patterns);
  }

  @Override
  public Integer call() throws InterruptedException {
    return run(Optional.of(Invite.parse(text(link))));
  }

  /** The text of an invite that was given in parts, or by a {@code -} on standard input. */
  static String text(List<String> link) {
    return link.equals(List.of("-"))
        ? TextDecoder.standardInput(LINK_BYTES_MAX)
        : String.join("", link);
  }

  /**
   * Lets an option that takes several values take one at a time, so that the link may stand behind
   * it.
   */
  static CommandLine withOneValueForEachOption(CommandLine all) {
    all.getSubcommands().values().stream()
        .filter(command -> command.getCommand() instanceof JoinCommand)
        .forEach(command -> takeOneValueForEachOption(command.getCommandSpec()));
    return all;
  }

  private static void takeOneValueForEachOption(CommandSpec join) {
    for (OptionSpec option : List.copyOf(join.options())) {
      if (option.arity().isVariable()) {
        join.remove(option);
        join.addOption(OptionSpec.builder(option).arity("1").build());
      }
    }
  }
}
