package dev.pleach.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.node.internal.text.Json;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Indexes. */
@Command(
    name = "index",
    description = "Indexes of a collection on this node, which make queries faster.")
final class IndexCommands extends CommandGroup {
  private static final String PATHS_HELP =
      "Fields, such as city,age; the second orders documents that are equal in the first.";
  private static final String TEXT_HELP =
      "The index of the words in these fields, which 'doc find --search' then looks at.";

  private static ObjectNode named(String collection, List<String> paths, boolean isText) {
    return Json.node("collection", collection, "paths", paths, "text", isText);
  }

  @Command(
      name = "create",
      description =
          "Creates an index and waits until it is ready; the node continues if you interrupt this.")
  void create(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "PATHS", split = ",", description = PATHS_HELP) List<String> paths,
      @Option(names = "--text", description = TEXT_HELP) boolean isText) {
    client().stream("index/create", named(collection, paths, isText), IndexCommands::print);
  }

  private static void print(JsonNode status) {
    if (status.path("ready").asBoolean()) {
      Json.print(status);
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
      @Option(names = "--text", description = TEXT_HELP) boolean isText) {
    call("index/drop", named(collection, paths, isText));
  }
}
