package dev.pleach.node.internal.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Groups the {@code client subscription} commands. */
@Command(
    name = "subscription",
    description = "Chooses which documents of a collection this node stores.")
final class SubscriptionCommands extends CommandGroup {
  private static final String FILTER_HELP = "A filter as JSON, such as '{\"region\": 1}'.";

  @Command(
      name = "add",
      description = {
        "Subscribes to the documents that match a filter, or replaces a subscription.",
        "The node then evicts all other documents of the collection, once a peer with the whole collection has them. With --wait, the command waits for the matching documents."
      })
  void add(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "NAME") String name,
      @Parameters(paramLabel = "FILTER", description = FILTER_HELP) String filter) {
    client().stream(
        "subscription/add",
        Json.node(
            "collection",
            collection,
            "name",
            name,
            "filter",
            JsonArguments.read("the filter", filter)),
        result -> {
          Json.print(result);
          if (result.path("waited").asBoolean()) {
            requireComplete(result, "the subscription is stored, but ");
          }
        });
  }

  @Command(
      name = "remove",
      description = "Ends a subscription, and evicts its documents from this node only.")
  void remove(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "NAME") String name) {
    call("subscription/remove", "collection", collection, "name", name);
  }

  @Command(
      name = "list",
      description =
          "Prints the subscriptions of a collection, and whether their documents are complete.")
  void list(@Parameters(paramLabel = "COLLECTION") String collection) {
    call("subscription/list", "collection", collection);
  }

  @Command(
      name = "sync-all",
      description = "Ends all subscriptions, and downloads the whole collection.")
  void syncAll(@Parameters(paramLabel = "COLLECTION") String collection) {
    call("subscription/sync-all", "collection", collection);
  }

  @Command(
      name = "cache",
      description = "Sets how many fetched documents stay on this node and receive updates.")
  void cache(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "DOCUMENTS") int documents) {
    call("subscription/cache", "collection", collection, "documents", documents);
  }

  @Command(
      name = "peer",
      description =
          "Syncs only the matching documents with one peer. The filter {} syncs all documents again.")
  void peer(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "PEER_ID") String peer,
      @Parameters(paramLabel = "FILTER", description = FILTER_HELP) String filter) {
    call(
        "subscription/peer",
        "collection",
        collection,
        "peer",
        peer,
        "filter",
        JsonArguments.read("the filter", filter));
  }

  @Command(
      name = "fetch",
      description =
          "Gets one document from the peers, and keeps the document up to date. Fails if the result is incomplete.")
  void fetch(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "ID", description = JsonArguments.ID_HELP) String id) {
    client().stream(
        "subscription/fetch",
        Json.node("collection", collection, "id", JsonArguments.id(id)),
        SubscriptionCommands::print);
  }

  @Command(
      name = "query",
      description =
          "Asks the peers once for the matching documents. Fails if the result is incomplete.")
  void query(
      @Parameters(paramLabel = "COLLECTION") String collection,
      @Parameters(paramLabel = "FILTER", description = FILTER_HELP) String filter) {
    client().stream(
        "subscription/query",
        Json.node("collection", collection, "filter", JsonArguments.read("the filter", filter)),
        SubscriptionCommands::print);
  }

  private static void print(JsonNode result) {
    result.path("documents").forEach(Json::print);
    requireComplete(result, "");
  }

  private static void requireComplete(JsonNode result, String prefix) {
    if (!result.path("complete").asBoolean()) {
      throw new Failures.FailedException(
          prefix
              + "documents may be missing or outdated ("
              + result.path("coverage").asText()
              + "): "
              + result.path("remedy").asText());
    }
  }
}
