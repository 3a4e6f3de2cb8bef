package dev.pleach.node.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.docdb.Document;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.http.AdminClient;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A node that keeps its options and its data across restarts. Any thread may send requests, which
 * throw {@link RequestFailedException} on failure.
 */
final class ClusterNode {
  private final Path data;
  private final String monitor = "127.0.0.1:" + Processes.freePort();
  private final List<String> options = new ArrayList<>(List.of("--metrics", monitor));
  private volatile Optional<NodeProcess> running = Optional.empty();

  ClusterNode(Path data, List<List<String>> optionGroups) {
    this.data = data;
    optionGroups.forEach(options::addAll);
  }

  String name() {
    return data.getFileName().toString();
  }

  Path data() {
    return data;
  }

  Path log() {
    return data.resolveSibling(name() + ".log");
  }

  boolean isStarted() {
    return running.isPresent();
  }

  NodeProcess process() {
    return running.orElseThrow(() -> new RequestFailedException(this, "the node is stopped"));
  }

  void start() {
    // A killed node leaves its extracted native libraries in the temporary folder.
    List<String> java =
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Xmx256m",
            "-Djava.io.tmpdir=" + data.getParent());
    running = Optional.of(NodeProcess.start(java, data, log(), options));
  }

  /** Kills the node, unless the node is stopped. */
  void kill() {
    if (isStarted()) {
      detach().kill();
    }
  }

  void stop() {
    NodeProcess stopping = detach();
    try {
      Optional<Integer> exitCode =
          Processes.await(this + " ends on SIGTERM").until(stopping::stop, Optional::isPresent);
      assertThat(exitCode).as("the exit code of %s", this).contains(0);
    } finally {
      stopping.kill();
    }
  }

  /** Prevents further requests, because another test may get the HTTP port of the process. */
  private NodeProcess detach() {
    NodeProcess process = process();
    running = Optional.empty();
    return process;
  }

  void awaitHealthy() {
    assertThat(ProcessHandle.of(process().pid())).as("the process of %s", this).isPresent();
    Processes.await(this + " is healthy").until(() -> monitor("/health").strip().equals("ok"));
  }

  /** Returns a page of the monitoring port. */
  String monitor(String path) {
    try (InputStream in = URI.create("http://" + monitor + path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new RequestFailedException(this, e.toString());
    }
  }

  JsonNode call(String route, Object... namesAndValues) {
    return list(route, namesAndValues).get(0);
  }

  List<JsonNode> list(String route, Object... namesAndValues) {
    return request(
        client -> {
          List<JsonNode> values = new ArrayList<>();
          client.stream(route, Json.node(namesAndValues), values::add);
          return values;
        });
  }

  /** Returns the documents of a collection by id. */
  Map<String, JsonNode> find(String collection) {
    return list("doc/find", "collection", collection).stream()
        .collect(Collectors.toMap(document -> document.path("_id").asText(), document -> document));
  }

  void insert(String collection, JsonNode document) {
    list("doc/insert", "collection", collection, "document", document);
  }

  JsonNode upload(byte[] content) {
    return request(
        client ->
            client.putAttachment(
                new ByteArrayInputStream(content), content.length, AdminClient.UNKNOWN_TYPE));
  }

  byte[] download(JsonNode attachment) {
    Document holder = Document.parse(Json.object("file", attachment));
    return request(
        client -> {
          try (InputStream in = client.getAttachment(holder.get("file").orElseThrow())) {
            return in.readAllBytes();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private <T> T request(Function<AdminClient, T> request) {
    AdminClient client = process().client();
    try {
      return request.apply(client);
    } catch (RuntimeException e) {
      throw new RequestFailedException(this, String.valueOf(e.getMessage()));
    }
  }

  @Override
  public String toString() {
    return name();
  }
}
