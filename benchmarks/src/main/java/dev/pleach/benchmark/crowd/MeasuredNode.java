package dev.pleach.benchmark.crowd;

import dev.pleach.benchmark.support.BadInputException;
import dev.pleach.benchmark.support.NodeLauncher;
import dev.pleach.port.PeerAddress;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs a node in a separate process and reads its resource usage. The process is {@code ./pleach},
 * or, if the class path contains the node, a JVM with the same options. Thread-safe.
 */
final class MeasuredNode implements AutoCloseable {

  private static final int CALL_MILLIS_MAX = 120_000;
  private static final double MEGABYTE = 1e6;

  private final Process process;
  private final Path folder;
  private final String startupLine;
  private final URI http;
  private final double startSeconds;
  private final Thread atExit;
  private final String token = UUID.randomUUID().toString();

  /**
   * Starts the node and waits until it is ready.
   *
   * @param folder contains the node's data directory and logs
   * @param port the port on which the node listens for peers, or 0 for any port
   */
  MeasuredNode(Path folder, int port, List<String> options) throws IOException {
    this.folder = folder;
    List<String> jvm =
        new ArrayList<>(List.of("-Xlog:gc:file=" + folder.resolve("gc.log") + "::filecount=0"));
    jvm.add("-XX:MarkSweepDeadRatio=0"); // Otherwise some garbage would count as live.
    jvm.addAll(NodeLauncher.jvmOptions());
    List<String> command = new ArrayList<>(NodeLauncher.command(jvm));
    command.addAll(List.of("start", "--data", data(folder).toString(), "--http", "127.0.0.1:0"));
    command.addAll(List.of("--listen", "/ip4/127.0.0.1/tcp/" + port));
    command.addAll(options);
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log().toFile()));
    builder.environment().put("PLEACH_HTTP_TOKEN", token);
    builder.environment().put("PLEACH_OPTS", String.join(" ", jvm));
    builder.environment().putIfAbsent("MALLOC_ARENA_MAX", "2");
    long startNanos = System.nanoTime();
    process = builder.start();
    atExit = new Thread(process::destroy);
    Runtime.getRuntime().addShutdownHook(atExit);
    String line = process.inputReader().readLine();
    if (line == null) {
      throw new BadInputException("the node did not start:\n" + Files.readString(log()));
    }
    startSeconds = (System.nanoTime() - startNanos) / 1e9;
    startupLine = line;
    http = URI.create("http://" + find(line, "(127\\.0\\.0\\.1:\\d+)") + "/v1/");
  }

  static Path data(Path folder) {
    return folder.resolve("node");
  }

  Path log() {
    return folder.resolve("node.log");
  }

  /** Returns the first group of the first match, and throws if there is no match. */
  static String find(String text, String pattern) {
    Matcher found = Pattern.compile(pattern).matcher(text);
    if (!found.find()) {
      throw new IllegalStateException("no match for " + pattern + " in " + text);
    }
    return found.group(1);
  }

  ProcessHandle process() {
    return process.toHandle();
  }

  double startSeconds() {
    return startSeconds;
  }

  PeerAddress address() {
    return new PeerAddress(find(startupLine, "(/ip4/127\\.0\\.0\\.1/tcp/\\d+/p2p/\\w+)"));
  }

  int port() {
    return Integer.parseInt(find(address().text(), "/tcp/(\\d+)"));
  }

  /**
   * Makes an HTTP call for the collection of a database. {@code extraFields} contains the other
   * members of the JSON body.
   */
  String call(String path, int database, String extraFields) {
    return call(
        path,
        "{\"database\": \"%s\", \"collection\": \"%s\", %s}"
            .formatted(CrowdData.id(database).address(), CrowdData.COLLECTION, extraFields));
  }

  String call(String path, String body) {
    try {
      HttpURLConnection call = (HttpURLConnection) http.resolve(path).toURL().openConnection();
      call.setReadTimeout(CALL_MILLIS_MAX);
      call.setDoOutput(true);
      call.setRequestProperty("Content-Type", "application/json");
      call.setRequestProperty("Authorization", "Bearer " + token);
      try (OutputStream out = call.getOutputStream()) {
        out.write(body.getBytes(StandardCharsets.UTF_8));
      }
      try (InputStream in = call.getInputStream()) {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(path + ": " + e.getMessage(), e);
    }
  }

  double cpuSeconds() {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
  }

  /**
   * Returns the current or peak resident memory in megabytes. Like the thread and file counts, the
   * result is 0 on systems other than Linux.
   */
  double resident(boolean isPeak) throws IOException {
    return resident(process(), isPeak);
  }

  static double resident(ProcessHandle process, boolean isPeak) throws IOException {
    return status(process, isPeak ? "VmHWM" : "VmRSS") * 1_024 / MEGABYTE;
  }

  long threads() throws IOException {
    return status(process(), "Threads");
  }

  int openFiles() {
    String[] all = proc(process(), "fd").toFile().list();
    return all == null ? 0 : all.length;
  }

  private static Path proc(ProcessHandle process, String name) {
    return Path.of("/proc", "" + process.pid(), name);
  }

  private static long status(ProcessHandle process, String field) throws IOException {
    Path status = proc(process, "status");
    return Files.exists(status)
        ? Long.parseLong(find(Files.readString(status), field + ":\\s*(\\d+)"))
        : 0;
  }

  /**
   * Returns the live heap in megabytes after a full collection, which stops the node. Writes the
   * class histogram to {@code heap.txt}.
   */
  double liveHeap() throws IOException {
    Path classes = folder.resolve("heap.txt");
    new ProcessBuilder(NodeLauncher.jdkTool("jcmd"), "" + process.pid(), "GC.class_histogram")
        .redirectErrorStream(true)
        .redirectOutput(classes.toFile())
        .start()
        .onExit()
        .join();
    return Long.parseLong(find(Files.readString(classes), "Total\\s+\\d+\\s+(\\d+)")) / MEGABYTE;
  }

  /**
   * Returns the longest GC pause in milliseconds, either among the full collections that {@link
   * #liveHeap} requested or among the other collections.
   */
  double longestPause(boolean isRequested) throws IOException {
    return Pattern.compile("Pause .* ([0-9.]+)ms")
        .matcher(Files.readString(folder.resolve("gc.log")))
        .results()
        .filter(pause -> pause.group().contains("Heap Inspection") == isRequested)
        .mapToDouble(pause -> Double.parseDouble(pause.group(1)))
        .max()
        .orElse(0);
  }

  /** Kills the node without letting it shut down cleanly. */
  void kill() {
    process.destroyForcibly().onExit().join();
    close();
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
    Runtime.getRuntime().removeShutdownHook(atExit);
  }
}
