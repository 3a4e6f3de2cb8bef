package dev.pleach.node.internal.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.text.StandardOutput;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the {@code client index} commands, which manage the indexes of a collection. */
@Command(
    name = "index",
    description = "Manages the indexes of a collection on this node. Indexes make queries faster.")
final class IndexCommands extends CommandGroup {
  private static final String PATHS_HELP =
      "The indexed fields, such as city,age. The second field orders documents whose"
          + " first field is equal.";
  private static final String TEXT_HELP =
      "Selects the text index of the words in these fields, which 'doc find --search' uses.";

  private static ObjectNode indexArguments(String collection, List<String> paths, boolean isText) {
    return Json.node("collection", collection, "paths", paths, "text", isText);
  }

  @Command(
      name = "create",
      description =
          "Creates an index and waits until the index is ready. If you interrupt the"
              + " command, the node continues to build the index.")
  void create(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "PATHS", split = ",", description = PATHS_HELP) List<String> paths,
      @Option(names = "--text", description = TEXT_HELP) boolean isText,
      @Option(
              names = "--collation",
              paramLabel = "LANGUAGE",
              description = DocCommands.COLLATION_HELP)
          @Nullable String language) {
    client().stream(
        "index/create",
        DocCommands.withCollation(indexArguments(collection, paths, isText), language),
        IndexCommands::print);
  }

  private static void print(JsonNode status) {
    if (status.path("ready").asBoolean()) {
      StandardOutput.printLine(status);
    } else {
      System.err.println(
          status.path("documents").asLong() + " of " + status.path("of").asLong() + " documents");
    }
  }

  @Command(name = "list", description = "Lists the indexes of a collection and their progress.")
  void list(@Parameters(paramLabel = "COLLECTION") String collection) {
    call("index/list", "collection", collection);
  }

  @Command(name = "drop", description = "Deletes an index.")
  void drop(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "PATHS", split = ",", description = PATHS_HELP) List<String> paths,
      @Option(names = "--text", description = TEXT_HELP) boolean isText,
      @Option(
              names = "--collation",
              paramLabel = "LANGUAGE",
              description = DocCommands.COLLATION_HELP)
          @Nullable String language) {
    call(
        "index/drop",
        DocCommands.withCollation(indexArguments(collection, paths, isText), language));
  }
}
