package dev.pleach.inspector.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a limiter that allows one running request for each route, and one waiting request. */
class RequestLimiterTest {
  private final CountDownLatch released = new CountDownLatch(1);
  private RequestLimiter limiter = new RequestLimiter(1, 1, Duration.ofDays(1));

  private enum Client implements RequestLimiter.Client {
    CONNECTED,
    DISCONNECTED,
    STALLED;

    @Override
    public boolean hasStoppedSending() {
      return this == DISCONNECTED;
    }

    @Override
    public boolean hasStoppedReading(Duration time) {
      return this == STALLED;
    }
  }

  @AfterEach
  void release() {
    released.countDown();
  }

  private String block() {
    try {
      return released.await(1, TimeUnit.DAYS) ? "done" : "timeout";
    } catch (InterruptedException e) {
      return "interrupted";
    }
  }

  private String follow() {
    return RequestLimiter.current().await(this::block);
  }

  /** Starts a request, and returns its future outcome as soon as the request blocks or ends. */
  private CompletableFuture<String> start(String route, Client client, Supplier<String> handler) {
    CompletableFuture<String> outcome = new CompletableFuture<>();
    Thread thread = new Thread(() -> outcome.complete(run(route, client, handler)));
    thread.start();
    Awaitility.await()
        .until(() -> outcome.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
    return outcome;
  }

  private String run(String route, Client client, Supplier<String> handler) {
    try (RequestLimiter.Request request = limiter.open(route, client)) {
      request.acquireRoutePermit();
      return handler.get();
    } catch (OverloadException | IllegalStateException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private String call(String route) {
    return run(route, Client.CONNECTED, () -> "done");
  }

  @Test
  void acquireRoutePermit_busyRoute_queuesAndThenRejectsOnlyThatRoute() {
    var running = start("sync", Client.CONNECTED, this::block);
    var queued = start("sync", Client.CONNECTED, () -> "done");
    assertThat(queued).isNotDone();
    assertThat(call("sync")).contains("already waiting");
    assertThat(call("status")).isEqualTo("done");
    release();
    assertThat(List.of(running.join(), queued.join())).containsOnly("done");
  }

  @Test
  void acquireRoutePermit_timeout_rejects() {
    limiter = new RequestLimiter(1, 1, Duration.ZERO);
    var _ = start("sync", Client.CONNECTED, this::block);
    assertThat(call("sync")).contains("already running");
  }

  @Test
  void acquireRoutePermit_stalledClients_disconnectsOnlyOnTheBusyRoute() {
    var find = start("find", Client.STALLED, this::block);
    var download = start("download", Client.STALLED, this::block);
    assertThat(call("find")).isEqualTo("done");
    release();
    assertThat(find.join()).isEqualTo("interrupted");
    assertThat(download.join()).isEqualTo("done");
  }

  @Test
  void await_limitReached_replacesOnlyADisconnectedClient() {
    var abandoned = start("poll", Client.DISCONNECTED, this::follow);
    assertThat(call("poll")).isEqualTo("done");
    assertThat(abandoned).isNotDone();
    var connected = start("poll", Client.CONNECTED, this::follow);
    assertThat(abandoned.join()).contains("already waiting");
    assertThat(run("poll", Client.CONNECTED, this::follow)).contains("already waiting");
    release();
    assertThat(connected.join()).isEqualTo("done");
  }

  @Test
  void interruptWaits_queuedRequest_doesNotRun() {
    var running = start("insert", Client.CONNECTED, this::block);
    var queued = start("insert", Client.CONNECTED, () -> "done");
    limiter.interruptWaits();
    release();
    assertThat(queued.join()).contains("interrupted");
    assertThat(running.join()).isEqualTo("done");
  }
}
