package dev.pleach.browser.engine;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.Scheduler;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Dispatches the calls of web pages to a Pleach peer, and sends the events that the pages have
 * subscribed to. Must be called from one thread. This class also runs on a JVM.
 */
public final class Engine implements AutoCloseable {
  private final Pleach pleach;
  private final Map<String, Call> calls = new HashMap<>();
  private final Map<String, Call.Late> lateCalls = new HashMap<>();
  private final Openings openings;
  private final ErasingCalls erasing;

  /** Receives the result of a call. */
  @FunctionalInterface
  public interface Answer {
    /**
     * Receives the result or the failure. Called once for each call.
     *
     * @param answer the result as JSON, or an empty string if the call failed
     * @param failure the kind of failure, or an empty string if the call succeeded
     * @param message a human-readable description of the failure
     */
    void give(String answer, String failure, String message);
  }

  /**
   * Opens a peer.
   *
   * @param lane runs deferred tasks, such as sending events, one at a time
   * @param events receives the name of an observation and its event as JSON
   */
  public Engine(PleachOptions options, Scheduler lane, BiConsumer<String, String> events) {
    this.pleach = Pleach.open(options);
    Observations observations = new Observations(lane, events);
    Meetings meetings = new Meetings(pleach, options);
    Links links = new Links(pleach, meetings);
    DatabaseCalls databases = new DatabaseCalls(pleach, meetings, links);
    erasing = new ErasingCalls(pleach, options.store(), lane, databases::collection);
    DocumentCalls documents = new DocumentCalls(databases::collection);
    AttachmentCalls attachments = new AttachmentCalls(pleach.attachments(), observations);
    openings = new Openings(databases::open, observations::later);
    calls.putAll(databases.all());
    calls.putAll(new MemberCalls(databases::database, observations, links).all());
    calls.putAll(new QueryCalls(databases::collection, observations).all());
    calls.putAll(documents.all());
    calls.putAll(new PastCalls(databases::collection).all());
    calls.putAll(new TextCalls(databases, observations).all());
    calls.putAll(erasing.all());
    calls.putAll(attachments.all());
    calls.putAll(new TopicCalls(databases::database, observations).all());
    calls.put("stopObserving", observations::stop);
    lateCalls.putAll(databases.allLate());
    lateCalls.putAll(documents.allLate());
    lateCalls.putAll(attachments.allLate());
    lateCalls.putAll(erasing.allLate());
  }

  /**
   * Runs a call. The result is delivered immediately, unless it depends on other peers.
   *
   * @param arguments a JSON object
   */
  public void call(String name, String arguments, Answer answer) {
    try {
      Arguments in = new Arguments(Document.parse(arguments));
      if (DatabaseCalls.USING_NONE.contains(name)) {
        call(name, in, answer);
      } else {
        openings.run(in, () -> call(name, in, answer));
      }
    } catch (RuntimeException | Error e) {
      fail(answer, e);
    }
  }

  private void call(String name, Arguments in, Answer answer) {
    try {
      Call.Late late = lateCalls.get(name);
      if (late == null) {
        answer.give(Json.write(called(name).answer(in)), "", "");
        return;
      }
      var unused =
          late.answer(in)
              .thenAccept(value -> answer.give(Json.write(value), "", ""))
              .exceptionally(
                  thrown -> {
                    fail(answer, thrown);
                    return null;
                  });
    } catch (RuntimeException | Error e) {
      fail(answer, e);
    }
  }

  private Call called(String name) {
    return Optional.ofNullable(calls.get(name))
        .orElseThrow(() -> new IllegalArgumentException("there is no call '" + name + "'"));
  }

  private static void fail(Answer answer, Throwable thrown) {
    Failure failure = Failure.of(thrown);
    answer.give("", failure.kind(), failure.message());
  }

  @Override
  public void close() {
    erasing.close();
    pleach.close();
  }
}
