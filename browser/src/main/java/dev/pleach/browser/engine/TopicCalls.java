package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.InvalidJsonException;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.MessageTopic;
import dev.pleach.docdb.Watch;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Handles the calls for topic messages and ephemeral values, which are not stored. Other peers see
 * all pages of a browser as one peer. The pages see each other individually.
 */
final class TopicCalls {
  /** The time for which other peers still see the values of a disconnected browser. */
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(15);

  private final Function<Arguments, Database> databases;
  private final ObservationRegistry observations;

  /** The topic of each subscription, by the name of its observation. */
  private final Map<String, String> listening = new ConcurrentHashMap<>();

  private final Map<String, SharedValues> shared = new ConcurrentHashMap<>();

  TopicCalls(Function<Arguments, Database> databases, ObservationRegistry observations) {
    this.databases = databases;
    this.observations = observations;
  }

  Map<String, CallHandler> handlers() {
    return Map.of(
        "publish", this::publish, "subscribe", this::subscribe, "shareValues", this::share);
  }

  private MessageTopic topic(Arguments in) {
    return databases.apply(in).topic(in.string("topic"));
  }

  private static String topicKey(Arguments in) {
    return in.string("database") + " " + in.string("topic");
  }

  private Value publish(Arguments in) {
    Value message = in.value("message");
    topic(in).publish(Json.write(message));
    String page = in.string("page");
    listening.forEach(
        (name, topicKey) -> {
          if (topicKey.equals(topicKey(in)) && !ObservationRegistry.page(name).equals(page)) {
            observations.send(name, Value.of(List.of(message)));
          }
        });
    return CallHandler.noResult();
  }

  private Value subscribe(Arguments in) {
    String name = ObservationRegistry.name(in);
    Watch peerSubscription =
        topic(in)
            .subscribe(
                (from, message) ->
                    observations.send(
                        name, Value.of(List.of(parseMessage(message), Value.of(from.toString())))));
    listening.put(name, topicKey(in));
    observations.begin(
        name,
        () -> {
          peerSubscription.close();
          listening.remove(name);
        });
    return CallHandler.noResult();
  }

  /**
   * Parses a message as JSON, or returns it as a string. Programs in other languages may send
   * messages that are not JSON.
   */
  private static Value parseMessage(byte[] message) {
    String text = new String(message, StandardCharsets.UTF_8);
    try {
      return Json.parse(text);
    } catch (InvalidJsonException _) {
      return Value.of(text);
    }
  }

  /** Starts sharing the values of a page, or replaces the values that the page shares. */
  private Value share(Arguments in) {
    String name = ObservationRegistry.name(in);
    String topicKey = topicKey(in);
    SharedValues values =
        shared.computeIfAbsent(
            topicKey, _ -> new SharedValues(topic(in).shareValues(TIME_TO_LIVE), observations));
    if (!observations.isOpen(name)) {
      observations.begin(
          name,
          () -> {
            if (values.leave(name)) {
              shared.remove(topicKey);
            }
          });
    }
    values.set(name, in.document("values"));
    return CallHandler.noResult();
  }
}
