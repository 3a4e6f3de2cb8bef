package dev.pleach.browser.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Scheduler;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Simulates a web page with its own peer, by making the same calls as the npm package. */
final class SimulatedPage implements AutoCloseable {
  private static final int TIMEOUT_SECONDS = 60;

  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final PageEngine engine;
  private String target = "";

  SimulatedPage(InMemNetwork network) {
    KeyStore keys = InMemKeyStore.create();
    engine =
        new PageEngine(
            PleachOptions.builder(InMemStore.create(), keys)
                .transport(network.transport(keys.peerKey()))
                .build(),
            Scheduler.onOwnThread("page", e -> events.add("failed: " + e)),
            (name, event) -> events.add(name + ": " + event));
  }

  /** Sets the database, and optionally the collection, that all further calls refer to. */
  void select(String database, String collection) {
    target =
        "\"database\": \""
            + database
            + "\""
            + (collection.isEmpty() ? "" : ", \"collection\": \"" + collection + "\"");
  }

  /** Creates a public database for all further calls, and returns its address. */
  String create() {
    return select(call("publicDatabase", "'name': 'database'"));
  }

  /** Creates a private database for all further calls, and returns its address. */
  String createPrivate(String memberName) {
    return select(
        call("privateDatabase", "'name': 'database', 'memberName': '" + memberName + "'"));
  }

  private String select(String description) {
    String database = Document.parse(description).text("address").orElseThrow();
    select(database, "notes");
    return database;
  }

  /**
   * Starts a call. The future completes with the result, or with the kind of failure and its
   * message.
   */
  CompletableFuture<String> callAsync(String name, String arguments) {
    String allArguments =
        target + (target.isEmpty() || arguments.isEmpty() ? "" : ", ") + arguments;
    CompletableFuture<String> answer = new CompletableFuture<>();
    engine.call(
        name,
        "{" + allArguments.replace('\'', '"') + "}",
        (result, failure, message) ->
            answer.complete(failure.isEmpty() ? result : failure + ": " + message));
    return answer;
  }

  /** Makes a call, and waits for its result or failure. */
  String call(String name, String arguments) {
    CompletableFuture<String> answer = callAsync(name, arguments);
    assertThat(answer).succeedsWithin(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    return answer.join();
  }

  /** Makes a call whose result is a string, and returns the string. */
  String callForString(String name, String arguments) {
    return Document.parse("{\"it\":" + call(name, arguments) + "}").text("it").orElseThrow();
  }

  /** Waits for the next event that the page receives, and returns it. */
  String nextEvent() throws InterruptedException {
    String event = events.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertThat(event).as("an event").isNotNull();
    return event;
  }

  /** Waits until the page receives the expected event. */
  void awaitEvent(String expected) throws InterruptedException {
    String event = nextEvent();
    while (!event.equals(expected)) {
      event = nextEvent();
    }
  }

  @Override
  public void close() {
    engine.close();
  }
}
