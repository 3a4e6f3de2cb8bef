package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs a js-libp2p peer as a child process and controls it with JSON lines; see {@code
 * src/test/js/peer.mjs}.
 */
final class JsPeer implements AutoCloseable {
  private static final Path ROOT = Path.of(System.getProperty("pleach.root", ".."));
  private static final Path FIXTURE = ROOT.resolve("adapters-libp2p/src/test/js");
  private static final Path NODE = ROOT.resolve("target/interop/bin/node");

  private final Process process;
  private final BufferedWriter in;
  private final AtomicInteger ids = new AtomicInteger();
  private final Map<String, CompletableFuture<Map<String, Object>>> pendingCommands =
      new ConcurrentHashMap<>();
  private final CompletableFuture<Map<String, Object>> startupInfo = new CompletableFuture<>();

  /**
   * The events that the peer has reported: {@code open <peer>} and {@code close <peer>} for its
   * connections, and {@code message <author> <topic> <bytes> <sha256>}.
   */
  final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  private JsPeer(Process process) {
    this.process = process;
    this.in = process.outputWriter();
  }

  private static void assumeInstalled() {
    assumeTrue(
        Files.isExecutable(NODE) && Files.isDirectory(FIXTURE.resolve("node_modules")),
        "js-libp2p is not installed: run .ci/interop-setup, or build with -Pinterop");
  }

  /**
   * Returns the command that runs a module of the fixture. Skips the test under the same condition
   * as {@link #start}.
   */
  static List<String> command(String module, String... arguments) {
    assumeInstalled();
    List<String> command = new ArrayList<>();
    command.add(NODE.toAbsolutePath().toString());
    command.add(FIXTURE.resolve(module).toAbsolutePath().toString());
    command.addAll(List.of(arguments));
    return command;
  }

  /**
   * Bundles a module and all its imports into one file for a web page. Skips the test under the
   * same condition as {@link #start}.
   */
  static byte[] bundle(String module, Path into) throws Exception {
    assumeInstalled();
    Process esbuild =
        new ProcessBuilder(
                FIXTURE.resolve("node_modules/.bin/esbuild").toAbsolutePath().toString(),
                module,
                "--bundle",
                "--format=esm",
                "--log-level=error",
                "--outfile=" + into)
            .directory(FIXTURE.toFile())
            .inheritIO()
            .start();
    assertThat(esbuild.waitFor()).isZero();
    return Files.readAllBytes(into);
  }

  /** Starts a peer, or skips the test with a message that explains what is missing. */
  static JsPeer start() throws Exception {
    return start("/ip4/127.0.0.1/tcp/0");
  }

  static JsPeer start(String listen) throws Exception {
    return start(listen, "");
  }

  /**
   * Starts a peer with one of the gossip modes of {@code peer.mjs}, or without gossip if the mode
   * is empty.
   */
  static JsPeer start(String listen, String gossip) throws Exception {
    assumeInstalled();
    Process process =
        new ProcessBuilder(NODE.toAbsolutePath().toString(), "peer.mjs", listen, gossip)
            .directory(FIXTURE.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    JsPeer peer = new JsPeer(process);
    Thread reader = new Thread(peer::read, "js-peer");
    reader.setDaemon(true);
    reader.start();
    peer.startupInfo.get(60, TimeUnit.SECONDS);
    return peer;
  }

  String id() {
    return String.valueOf(startupInfo.join().get("peerId"));
  }

  String address() {
    return String.valueOf(((List<?>) startupInfo.join().get("addrs")).get(0));
  }

  /**
   * Runs a command and waits for its result. The arguments alternate between names and JSON values.
   */
  Map<String, Object> run(String command, String... arguments) throws Exception {
    Map<String, Object> result = runAsync(command, arguments).get(180, TimeUnit.SECONDS);
    assertThat(result).describedAs(command).doesNotContainKey("error");
    return result;
  }

  CompletableFuture<Map<String, Object>> runAsync(String command, String... arguments)
      throws IOException {
    String id = "\"" + ids.incrementAndGet() + "\"";
    StringBuilder line = new StringBuilder("{\"id\":" + id + ",\"do\":\"" + command + "\"");
    for (int i = 0; i < arguments.length; i += 2) {
      line.append(",\"").append(arguments[i]).append("\":").append(arguments[i + 1]);
    }
    CompletableFuture<Map<String, Object>> result = new CompletableFuture<>();
    pendingCommands.put(id.replace("\"", ""), result);
    synchronized (in) {
      in.write(line.append("}\n").toString());
      in.flush();
    }
    return result;
  }

  static String quoted(Object text) {
    return "\"" + text + "\"";
  }

  private void read() {
    try (BufferedReader out = process.inputReader()) {
      for (String line = out.readLine(); line != null; line = out.readLine()) {
        Map<String, Object> output = parse(line);
        if (output.containsKey("peerId")) {
          startupInfo.complete(output);
        } else if (output.containsKey("event")) {
          events.add(output.get("event") + " " + output.get("peer"));
        } else {
          pendingCommands.remove(String.valueOf(output.get("id"))).complete(output);
        }
      }
    } catch (IOException e) {
      startupInfo.completeExceptionally(e);
    }
    pendingCommands
        .values()
        .forEach(f -> f.completeExceptionally(new IOException("the js peer ended")));
  }

  private static Map<String, Object> parse(String line) throws IOException {
    try (JsonParser parser = new JsonFactory().createParser(line)) {
      parser.nextToken();
      Map<String, Object> map = new LinkedHashMap<>();
      while (parser.nextToken() != JsonToken.END_OBJECT) {
        String key = parser.currentName();
        if (parser.nextToken() == JsonToken.START_ARRAY) {
          List<String> list = new ArrayList<>();
          while (parser.nextToken() != JsonToken.END_ARRAY) {
            list.add(parser.getText());
          }
          map.put(key, list);
        } else {
          map.put(key, parser.getText());
        }
      }
      return map;
    }
  }

  @Override
  public void close() throws Exception {
    process.destroy();
    assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
  }
}
