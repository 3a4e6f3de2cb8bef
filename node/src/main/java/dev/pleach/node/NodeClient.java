package dev.pleach.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.Document;
import dev.pleach.node.internal.http.AdminClient;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.Json;
import dev.pleach.node.internal.text.NodeUrl;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The node that the options of {@code pleach client} name. */
final class NodeClient {
  static final String SUBSCRIBE = "p2p/pubsub/subscribe";
  static final String WATCH = "watch";

  /** Calls that last until interrupted; the node sends an empty object while nothing happens. */
  private static final Set<String> STREAMS = Set.of(SUBSCRIBE, WATCH);

  @Option(
      names = "--http",
      scope = ScopeType.INHERIT,
      paramLabel = "HOST:PORT",
      converter = NodeUrl.OrHostPort.class,
      description =
          "Required: address of the node, which its first line names as 'http'; or its URL behind"
              + " a proxy, such as https://node.example.org/admin.")
  private @Nullable NodeUrl http;

  @Option(
      names = "--token",
      scope = ScopeType.INHERIT,
      paramLabel = "TOKEN",
      defaultValue = "${env:PLEACH_HTTP_TOKEN}",
      description = "The node's --http-token, if it has one; or set PLEACH_HTTP_TOKEN.")
  private @Nullable String token;

  @Option(
      names = "--database",
      scope = ScopeType.INHERIT,
      paramLabel = "NAME",
      description = "The name or address of the database, if the node has several.")
  private @Nullable String database;

  @Option(
      names = "--wait",
      scope = ScopeType.INHERIT,
      paramLabel = "SECONDS",
      description = "How long to wait for a collection that this node has to fetch first (10).")
  private @Nullable Integer wait;

  @Option(
      names = "--partial",
      scope = ScopeType.INHERIT,
      description = "Does not wait for such a collection, and works with what is here of it.")
  private boolean isPartial;

  private @Nullable AdminClient connected;

  /** Calls the node, and prints each value of the answer as it comes. */
  void call(String path, ObjectNode arguments) {
    stream(
        path,
        arguments,
        value -> {
          boolean isSignOfLife = STREAMS.contains(path) && value.isEmpty();
          if (!isSignOfLife) {
            Json.print(value);
          }
        });
  }

  /** Calls the node, and hands over each value of the answer as it comes. */
  void stream(String path, ObjectNode arguments, Consumer<JsonNode> consumer) {
    if (database != null) {
      arguments.put("database", database);
    }
    if (wait != null) {
      arguments.put("wait", wait);
    }
    if (isPartial) {
      arguments.put("partial", true);
    }
    connected().stream(path, arguments, consumer);
  }

  /** Returns the document with an {@code _id}, if there is one. */
  Optional<Document> find(String collection, JsonNode id) {
    List<Document> found = new ArrayList<>();
    stream(
        "doc/find",
        Json.node("collection", collection, "filter", Json.node(Document.ID, id)),
        one -> found.add(Document.parse(one.toString())));
    return found.stream().findFirst();
  }

  /** One for all calls: each has a thread and buffers of its own, and long files take many. */
  AdminClient connected() {
    if (http == null) {
      throw new Failures.BadInputException("--http HOST:PORT is needed");
    }
    if (connected == null) {
      connected = new AdminClient(http, Optional.ofNullable(token));
    }
    return connected;
  }
}
