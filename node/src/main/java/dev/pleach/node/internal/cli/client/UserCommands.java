package dev.pleach.node.internal.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.cli.console.Confirmation;
import dev.pleach.node.internal.cli.options.SizeOptionParser;
import dev.pleach.node.internal.text.StandardOutput;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code client user}, with which the operator of a host manages users. */
@Command(
    name = "user",
    description = "Manages the users whose databases this node hosts.",
    subcommands = UserMoveCommand.class)
final class UserCommands extends CommandGroup {
  private static final String USER_HELP = "The name of the user, as given to 'pleach host-token'.";

  @Command(name = "list", description = "Lists the users with their usage, sorted by name.")
  void list(
      @Option(
              names = "--prefix",
              paramLabel = "TEXT",
              defaultValue = "",
              description = "Lists only the users whose names start with this text.")
          String prefix,
      @Option(
              names = "--limit",
              paramLabel = "COUNT",
              defaultValue = "100",
              description = "The maximum number of users (default: 100).")
          int limit) {
    AtomicInteger count = new AtomicInteger();
    client().stream(
        "user/list",
        Json.node("prefix", prefix, "limit", limit),
        user -> {
          count.incrementAndGet();
          StandardOutput.printLine(user);
        });
    if (count.get() == limit) {
      System.err.println("pleach: more users may match: use --prefix, or a higher --limit");
    }
  }

  @Command(name = "show", description = "Shows the usage, the limits and the databases of a user.")
  void show(@Parameters(paramLabel = "USER", description = USER_HELP) String user) {
    call("user/show", "user", user);
  }

  @Command(
      name = "quota",
      description = "Changes the limits of one user at once. A lower limit deletes nothing.")
  void quota(
      @Parameters(paramLabel = "USER", description = USER_HELP) String user,
      @Option(
              names = "--bytes",
              paramLabel = "SIZE",
              parameterConsumer = SizeOptionParser.class,
              description = "The storage quota, such as 10GB.")
          @Nullable Long bytes,
      @Option(
              names = "--databases",
              paramLabel = "COUNT",
              description = "The maximum number of databases.")
          @Nullable Integer databases,
      @Option(
              names = "--default",
              description = "Returns to --host-quota and --host-databases for the omitted limits.")
          boolean resets) {
    ObjectNode arguments = Json.node("user", user, "default", resets);
    if (bytes != null) {
      arguments.put("bytesMax", bytes);
    }
    if (databases != null) {
      arguments.put("databasesMax", databases);
    }
    changeSettings("user/quota", arguments);
  }

  @Command(
      name = "block",
      description =
          "Refuses the token of a user, and stops syncing the user's databases. Deletes nothing.")
  void block(@Parameters(paramLabel = "USER", description = USER_HELP) String user) {
    changeSettings("user/block", Json.node("user", user));
  }

  @Command(name = "unblock", description = "Accepts a blocked user again.")
  void unblock(@Parameters(paramLabel = "USER", description = USER_HELP) String user) {
    changeSettings("user/unblock", Json.node("user", user));
  }

  /** The node accepts any name, so only the warning reveals a misspelled name. */
  private void changeSettings(String path, ObjectNode arguments) {
    client().stream(
        path,
        arguments,
        user -> {
          StandardOutput.printLine(user);
          if (user.path("databases").asInt() == 0) {
            System.err.println("pleach: the setting is stored, but this user has no database here");
          }
        });
  }

  @Command(
      name = "delete",
      description = {
        "Deletes all databases of a user from this node, even if this node has the only copy.",
        "Block the user first, or the user's devices can upload the databases again."
      })
  void delete(
      @Parameters(paramLabel = "USER", description = USER_HELP) String user,
      @Mixin Confirmation confirmation) {
    confirmation.require(
        "This deletes all databases of '%s' from this node. Data that exists only on this node will be lost."
            .formatted(user));
    client().stream("user/delete", Json.node("user", user), UserCommands::printDeletion);
  }

  private static void printDeletion(JsonNode result) {
    StandardOutput.printLine(result);
    warnAboutKeptDatabases(result);
    if (result.path("deleted").isEmpty() && result.path("kept").isEmpty()) {
      System.err.println("pleach: this user has no database here, so nothing was deleted");
    } else if (!result.path("blocked").asBoolean()) {
      System.err.println("pleach: the user can upload the databases again, until 'user block'");
    }
  }

  static void warnAboutKeptDatabases(JsonNode result) {
    for (JsonNode address : result.path("kept")) {
      System.err.println(
          "pleach: kept "
              + address.asText()
              + ", which this node had joined before the user's request; 'database delete' deletes it");
    }
  }
}
