package dev.pleach.node.internal.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.pleach.node.CommandRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the output of the client for streaming responses. */
@Tag("integration")
class ClientStreamTest {
  private static final String CHANGE = "{\"change\":\"added\"}\n";

  /**
   * Runs {@code watch} against a stub node that sends {@code response}. The connection breaks early
   * if the declared length exceeds the length of the response.
   */
  private static CommandRun watch(String response, int declaredLength) throws IOException {
    return run("watch todos", response, declaredLength);
  }

  private static CommandRun run(String command, String response, int declaredLength)
      throws IOException {
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, declaredLength);
          exchange.getResponseBody().write(response.getBytes(StandardCharsets.UTF_8));
          exchange.getResponseBody().flush(); // JDK 25 discards the buffer of an incomplete body.
          exchange.close();
        });
    node.start();
    try {
      String http = "127.0.0.1:" + node.getAddress().getPort();
      return CommandRun.of(("client --http " + http + " " + command).split(" ", -1));
    } finally {
      node.stop(0);
    }
  }

  @Test
  @Tag("long")
  void subscriptionAdd_duringAScan_printsProgressOnStandardError() throws IOException {
    String result = "{\"complete\":true,\"waited\":true}\n";
    List<String> polls = new CopyOnWriteArrayList<>();
    ExecutorService threads = Executors.newCachedThreadPool();
    HttpServer node =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.setExecutor(threads);
    node.createContext(
        "/",
        exchange -> {
          String response = "{\"scan\":{\"checked\":32,\"total\":500}}\n";
          if (exchange.getRequestURI().getPath().endsWith("subscription/list")) {
            polls.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
          } else {
            await().until(() -> polls.size() > 1); // The second poll follows the first line.
            response = result;
          }
          exchange.sendResponseHeaders(200, response.length());
          exchange.getResponseBody().write(response.getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    node.start();
    try {
      String command = "client --http 127.0.0.1:%s --database firm subscription add jobs mine {}";
      CommandRun run =
          CommandRun.of(
              (command.formatted(node.getAddress().getPort()) + " --wait 60").split(" ", -1));

      assertThat(run.exitCode()).isZero();
      assertThat(run.output()).isEqualTo(result);
      assertThat(run.messages()).startsWith("checked 32 of 500 documents of a host");
      assertThat(polls).containsOnly("{\"collection\":\"jobs\",\"database\":\"firm\"}");
    } finally {
      node.stop(0);
      threads.shutdownNow();
    }
  }

  @Test
  void watch_heartbeats_areNotPrinted() throws IOException {
    String response = "{}\n" + CHANGE + "{}\n";
    assertThat(watch(response, response.length()).output()).isEqualTo(CHANGE);
  }

  @Test
  void watchSyncState_heartbeats_areNotPrinted() throws IOException {
    String state = "{\"saved\":true,\"complete\":true,\"current\":true}\n";
    String response = state + "{}\n";
    assertThat(run("database sync-state --watch", response, response.length()).output())
        .isEqualTo(state);
    assertThat(run("database sync-state --watch --text", response, response.length()).output())
        .isEqualTo("All saved, complete, never synced\n");
  }

  @Test
  void watch_nodeStopsDuringResponse_printsError() throws IOException {
    CommandRun run = watch(CHANGE, 1_000);
    assertThat(run.exitCode()).isEqualTo(1);
    assertThat(run.output()).isEqualTo(CHANGE);
    assertThat(run.commandMessages()).hasSize(1);
    assertThat(run.commandMessages().get(0)).contains("has stopped");
  }

  @Test
  void watch_nodeStopsBeforeResponse_printsError() throws IOException {
    try (ServerSocket node = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      Thread closer =
          new Thread(
              () -> {
                try {
                  node.accept().close();
                } catch (IOException e) {
                  // The client never connected, which the assertions below detect.
                }
              });
      closer.start();
      CommandRun run =
          CommandRun.of("client", "--http", "127.0.0.1:" + node.getLocalPort(), "watch", "todos");
      assertThat(run.exitCode()).isEqualTo(1);
      assertThat(run.commandMessages()).singleElement().asString().contains("has stopped");
    }
  }
}
