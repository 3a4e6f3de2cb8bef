package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.Database;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.port.PeerId;
import dev.pleach.replica.MissingData;
import dev.pleach.replica.SyncResult;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Runs a one-time sync for the commands and the HTTP endpoint. */
public final class SyncApi {
  public static final int DEFAULT_SECONDS = 60;
  public static final String TIMEOUT_HELP =
      "The time limit of the sync. Default: " + DEFAULT_SECONDS + ".";
  private static final int SECONDS_MIN = 2;
  private static final int SECONDS_MAX = 86_400;

  private SyncApi() {}

  /** Validates a time limit in seconds. */
  public static Duration timeout(long seconds) {
    if (seconds < SECONDS_MIN || seconds > SECONDS_MAX) {
      throw new Failures.BadInputException(
          "the timeout must be %d to %d seconds, got %d"
              .formatted(SECONDS_MIN, SECONDS_MAX, seconds));
    }
    return Duration.ofSeconds(seconds);
  }

  static Map<String, AdminServer.Handler> handlers(
      ServedNode node, Function<JsonNode, Database> databases) {
    return Map.of(
        "sync",
        (in, out) -> out.send(toJson(node, node.pleach().sync(timeout(in)))),
        "database/sync",
        (in, out) -> out.send(toJson(node, databases.apply(in).sync(timeout(in)))));
  }

  private static Duration timeout(JsonNode in) {
    return timeout(in.has("timeout") ? in.path("timeout").asLong() : DEFAULT_SECONDS);
  }

  /** Returns the result of a sync as JSON. */
  public static ObjectNode toJson(ServedNode node, SyncResult result) {
    DatabaseApi databases = new DatabaseApi(node);
    ObjectNode json =
        Json.node(
            "outcome",
            result.outcome().name().toLowerCase(Locale.ROOT),
            "delivered",
            result.isDelivered(),
            "current",
            result.isCurrent(),
            "synced",
            result.synced().stream().map(PeerId::toString).toList());
    ArrayNode unfinished = json.putArray("unfinished");
    for (SyncResult.UnfinishedPeer peer : result.unfinished()) {
      unfinished.add(
          Json.node(
              "peer",
              peer.peer().toString(),
              "collections",
              databases.collectionsOf(Set.copyOf(peer.scopes())),
              "documents",
              peer.documents()));
    }
    result.unreachable().forEach(json.putObject("unreachable")::put);
    ArrayNode waiting = json.putArray("waiting");
    for (MissingData missing : result.waiting()) {
      waiting.add(
          Json.node(
              "document",
              missing.document().hex(),
              "ancestors",
              DatabaseApi.toStrings(missing.ancestors()),
              "awaitsTransaction",
              missing.awaitsTransaction()));
    }
    return json;
  }
}
