package dev.pleach.node.internal.cli;

import dev.pleach.docdb.Invite;
import dev.pleach.node.internal.text.CommandInput;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code pleach join}, which joins a database by an invite and then runs a node like
 * {@link StartCommand}.
 */
@Command(
    name = "join",
    description = {
      "Joins a database by its invite and runs a node as 'pleach start' does.",
      "'pleach client database invite' prints the invite, or 'share' for a public database. The first line of output is"
          + " the same as for 'start'. The node stays a member, so 'pleach start' can later"
          + " use the same data directory."
    })
public final class JoinCommand extends AbstractStartCommand {
  public static final String LINK_HELP =
      "The invite. Pass several parts if an email has split the invite. Pass - to"
          + " read the invite from standard input, which other users of the machine cannot"
          + " see.";

  public static final String SYNCED_COLLECTIONS_HELP =
      "Automatically syncs only collections that match this pattern, in which *"
          + " matches any characters: 'house-5/*'. Can be repeated. The patterns are"
          + " stored, and 'client database synced-collections' changes them. Other collections are"
          + " downloaded on demand.";

  public static final String NAME_HELP =
      "The name of the database on this node. --database accepts the name instead of"
          + " the address.";

  /**
   * The input limit is far larger than any link, including text that an email adds around the link.
   */
  private static final int LINK_BYTES_MAX = 1 << 20;

  @Parameters(paramLabel = "LINK", arity = "1..*", description = LINK_HELP)
  private List<String> link = List.of();

  @Option(names = "--collection", paramLabel = "PATTERN", description = SYNCED_COLLECTIONS_HELP)
  private @Nullable List<String> patterns;

  @Option(names = "--name", paramLabel = "NAME", description = NAME_HELP)
  private @Nullable String name;

  @Override
  Optional<String> databaseName() {
    return Optional.ofNullable(name);
  }

  @Override
  Optional<List<String>> syncedCollections() {
    return Optional.ofNullable(patterns);
  }

  @Override
  public Integer call() throws InterruptedException {
    return run(Optional.of(Invite.parse(readLink(link))));
  }

  /**
   * Returns the invite link: the concatenated parts, or standard input if the only part is {@code
   * -}.
   */
  public static String readLink(List<String> link) {
    return link.equals(List.of("-"))
        ? CommandInput.standardInput(LINK_BYTES_MAX)
        : String.join("", link);
  }

  /**
   * Limits the multi-value options of {@code join} to one value per occurrence, so that the link
   * can follow an option.
   */
  public static CommandLine withOneValueForEachOption(CommandLine all) {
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
