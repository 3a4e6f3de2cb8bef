package dev.pleach.inspector.internal.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.ChangeListener;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.WatchStart;
import dev.pleach.docdb.internal.EventQueue;
import dev.pleach.docdb.internal.PullListener;
import dev.pleach.docdb.internal.QueueBudget;
import dev.pleach.inspector.internal.text.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Implements the HTTP endpoint that streams the changes of a collection. */
final class WatchApi {
  /**
   * The maximum number of changes that are buffered for a slow client. One more change ends the
   * response.
   */
  private static final int CHANGES_MAX = 65_536;

  private static final Duration HEARTBEAT = Duration.ofSeconds(15);

  private final EventBuffer buffer = new EventBuffer(CHANGES_MAX, QueueBudget.PROCESS);
  private final DatabaseApi databases;
  private final Executor listenerExecutor;

  WatchApi(DatabaseApi databases, Executor listenerExecutor) {
    this.databases = databases;
    this.listenerExecutor = listenerExecutor;
  }

  Map<String, AdminServer.Handler> handlers() {
    return Map.of("watch", (AdminServer.WaitingHandler) this::watch);
  }

  /**
   * Streams each change as it occurs. A periodic empty object detects a client that has
   * disconnected.
   */
  private void watch(JsonNode in, AdminServer.ResponseWriter out) throws IOException {
    Collection collection = databases.collection(in);
    awaitEarlierEvents();
    EventBuffer.Source source =
        sink -> collection.watch(Filter.all(), WatchStart.NOW, listenerOf(sink));
    try (EventBuffer.Reader changes = buffer.open(databases.scope(in), source)) {
      out.markEndless();
      out.send(Json.node("watching", AdminApi.requiredString(in, "collection")));
      if (in.path("existing").asBoolean()) {
        out.runOnPlatformThread(() -> sendExisting(collection, out));
      }
      while (true) {
        sendNext(changes, out);
      }
    }
  }

  private static void sendExisting(Collection collection, AdminServer.ResponseWriter out)
      throws IOException {
    try (Stream<Document> all = collection.find().stream()) {
      out.sendEach(all::iterator, WatchApi::existing);
    }
  }

  private ChangeListener listenerOf(EventBuffer.Sink sink) {
    return new PullListener() {
      @Override
      public void available(Supplier<Optional<ChangeEvent>> events) {
        Runnable resume = () -> listenerExecutor.execute(() -> available(events));
        while (!sink.tryPause(resume)) {
          ChangeEvent change = events.get().orElse(null);
          if (change == null) {
            return;
          }
          sink.add(() -> json(change), EventQueue.Size.of(change.before(), change.after()));
        }
      }

      @Override
      public void failed(RuntimeException failure) {
        sink.fail();
      }
    };
  }

  /** A shared watch may not have delivered the changes that were committed before this request. */
  private void awaitEarlierEvents() {
    CountDownLatch delivered = new CountDownLatch(1);
    listenerExecutor.execute(delivered::countDown);
    try {
      delivered.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted while starting the watch", e);
    }
  }

  private static void sendNext(EventBuffer.Reader changes, AdminServer.ResponseWriter out)
      throws IOException {
    EventBuffer.Batch batch = RequestLimiter.current().await(() -> changes.read(HEARTBEAT));
    if (batch.isAfterGap()) {
      throw new IllegalStateException(
          "the client reads too slowly and changes were lost; run find again, then watch");
    } else if (changes.hasEnded()) {
      throw new IllegalStateException(
          "the watch has ended, because the collection was removed from this node or closed");
    } else if (batch.events().isEmpty()) {
      out.send(Json.node());
    } else {
      out.sendEncoded(batch.events().stream().map(Supplier::get)::iterator);
    }
  }

  private static ObjectNode existing(Document document) {
    ObjectNode node = Json.node("change", "added", "local", false);
    node.set("id", DatabaseApi.json(document.id().orElseThrow()));
    node.set("after", DatabaseApi.json(document));
    return node;
  }

  private static ObjectNode json(ChangeEvent change) {
    ObjectNode node =
        Json.node(
            "change", change.kind().name().toLowerCase(Locale.ROOT), "local", change.isLocal());
    node.set("id", DatabaseApi.json(change.id()));
    change.before().ifPresent(document -> node.set("before", DatabaseApi.json(document)));
    change.after().ifPresent(document -> node.set("after", DatabaseApi.json(document)));
    return node;
  }
}
