package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.MessageTopic;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Watch;
import dev.pleach.docdb.internal.MessageQueue;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.port.PeerId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Implements the HTTP endpoints that publish short messages to a topic and subscribe to a topic.
 */
final class PubsubApi {
  private static final long HEARTBEAT_SECONDS = 15;

  private final Pleach pleach;

  PubsubApi(Pleach pleach) {
    this.pleach = pleach;
  }

  Map<String, AdminServer.Handler> handlers() {
    return Map.of(
        "p2p/pubsub/publish",
        this::publish,
        "p2p/pubsub/subscribe",
        (AdminServer.WaitingHandler) this::subscribe);
  }

  /**
   * Returns the topic of a request. If the request specifies a database, the topic is limited to
   * the members of that database.
   */
  private MessageTopic topic(JsonNode in) {
    String name = AdminApi.requiredString(in, "topic");
    MessageTopic topic =
        in.hasNonNull("database")
            ? NamedDatabases.find(pleach, AdminApi.requiredString(in, "database")).topic(name)
            : pleach.topic(name);
    if (!topic.isCarried()) {
      throw new Failures.BadInputException(
          "no transport of this node carries messages: start the node with --transport"
              + " libp2p, and without --no-p2p and --no-pubsub");
    }
    return topic;
  }

  private void publish(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    if (in.has("text") && in.has("base64")) {
      throw new Failures.BadInputException("use either 'text' or 'base64', not both");
    }
    byte[] message =
        in.hasNonNull("base64")
            ? bytes(in.path("base64").asText())
            : in.path("text").asText().getBytes(StandardCharsets.UTF_8);
    topic(in).publish(message);
    out.send(Json.node("topic", AdminApi.requiredString(in, "topic"), "bytes", message.length));
  }

  private static byte[] bytes(String base64) {
    try {
      return Base64.getDecoder().decode(base64.strip());
    } catch (IllegalArgumentException e) {
      throw new Failures.BadInputException("the message is not base64: " + e.getMessage());
    }
  }

  /**
   * Streams each message as it arrives. A periodic empty object detects a client that has
   * disconnected.
   */
  private void subscribe(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    MessageQueue messages = new MessageQueue();
    Semaphore added = new Semaphore(0);
    Watch watch =
        topic(in)
            .subscribe(
                (from, message) -> {
                  if (messages.offer(from, message)) {
                    added.release();
                  }
                });
    try (watch) {
      out.markEndless();
      out.send(Json.node("subscribed", AdminApi.requiredString(in, "topic")));
      while (true) {
        out.send(RequestLimiter.current().await(() -> nextLine(messages, added)));
      }
    } finally {
      messages.shrink();
    }
  }

  private static JsonNode nextLine(MessageQueue messages, Semaphore added)
      throws InterruptedException {
    added.drainPermits();
    Optional<MessageQueue.Message> next = messages.poll();
    while (next.isEmpty() && added.tryAcquire(HEARTBEAT_SECONDS, TimeUnit.SECONDS)) {
      next = messages.poll();
    }
    return next.map(message -> json(message.from(), message.bytes())).orElseGet(Json::node);
  }

  private static ObjectNode json(PeerId from, byte[] message) {
    ObjectNode node = Json.node("from", from.toString());
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(message)).toString();
      return node.put("text", text);
    } catch (CharacterCodingException _) {
      return node.put("base64", Base64.getEncoder().encodeToString(message));
    }
  }
}
