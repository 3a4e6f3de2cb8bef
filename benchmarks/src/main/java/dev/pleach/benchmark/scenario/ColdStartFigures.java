package dev.pleach.benchmark.scenario;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.NodeLauncher;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures the processor time and memory of freshly started processes. The program reports the user
 * and system time of a start, of 200 updates that another node receives, and of an empty node that
 * fetches a collection. On Linux, it also reports the peak resident memory.
 *
 * <p>The program runs {@code ./pleach}, whose JVM options come from {@code PLEACH_OPTS}, and {@link
 * Program} in a plain JVM, whose options come from {@code JDK_JAVA_OPTIONS}.
 */
public final class ColdStartFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("ColdStartFigures", "Measures the CPU time and memory of new processes.")
          .positional("DOCUMENTS", "10000", "the number of documents")
          .option("--updates N", "200", "the number of updates that a peer receives")
          .forwarded("OPTION", "options of pleach start, such as --encrypt")
          .details(
              """
        Run the program in the repository root. PLEACH_OPTS passes JVM options to the nodes,
        and JDK_JAVA_OPTIONS to all processes.
        """)
          .build(ColdStartFigures::execute);

  private static final int BATCH = 500;

  /** The polling interval. It is long because each poll itself uses processor time. */
  private static final int POLL_MILLIS = 500;

  private ColdStartFigures() {}

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws IOException, InterruptedException {
    int documents = arguments.count("DOCUMENTS");
    int updates = arguments.count("--updates");
    List<String> options = arguments.texts("OPTION");
    try (ScratchDirectory scratch = ScratchDirectory.create();
        Node alice = Node.start(scratch.path().resolve("alice"), options);
        Node bob = Node.start(scratch.path().resolve("bob"), options, "--peer", alice.address)) {
      System.out.printf("start: %.2f s%n", (alice.cpuSeconds() + bob.cpuSeconds()) / 2);
      String database = alice.call("database/create", "{}");
      alice.call("collection/create", "{\"collection\": \"todos\"}");
      bob.join(database);
      alice.insert(0, 1);
      double before = alice.cpuSeconds() + bob.cpuSeconds();
      for (int i = 1; i <= updates; i++) {
        alice.call(
            "doc/update",
            "{\"collection\": \"todos\", \"filter\": {\"_id\": \"todo0\"},"
                + " \"update\": {\"$set\": {\"times\": "
                + i
                + "}}}");
      }
      bob.await("doc/find", "{\"collection\": \"todos\"}", "\"times\":" + updates);
      System.out.printf(
          "%d updates received by a peer, both nodes: %.2f s%n",
          updates, alice.cpuSeconds() + bob.cpuSeconds() - before);
      bob.close();
      for (int i = 1; i < documents; i += BATCH) {
        alice.insert(i, Math.min(documents, i + BATCH));
      }
      measureFirstSync(scratch.path().resolve("carol"), options, alice, database, documents);
      System.out.printf("the node that wrote the documents: %s%n", memory(alice.process));
      alice.close();
      try (Node restarted = Node.start(scratch.path().resolve("alice"), options)) {
        System.out.printf(
            "restart of that node: %.2f s, %s%n",
            restarted.cpuSeconds(), memory(restarted.process));
      }
      measureProgram(
          "a program writes the documents", scratch.path().resolve("program"), documents);
      measureProgram("restart of that program", scratch.path().resolve("program"), 0);
    }
  }

  private static void measureProgram(String label, Path folder, int documents)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                NodeLauncher.jdkTool("java"),
                "-Dpleach.listen=/ip4/127.0.0.1/tcp/0",
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                folder.toString(),
                "" + documents)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      if (process.inputReader().readLine() == null) {
        throw new IOException("the program exited; see its error output above");
      }
      System.out.printf("%s: %.2f s, %s%n", label, cpuSeconds(process), memory(process));
    } finally {
      process.getOutputStream().close();
      process.waitFor();
    }
  }

  private static double cpuSeconds(Process process) {
    return process.info().totalCpuDuration().orElseThrow().toMillis() / 1_000.0;
  }

  private static String memory(Process process) throws IOException {
    Path status = Path.of("/proc", "" + process.pid(), "status");
    if (!Files.exists(status)) {
      return "memory unknown";
    }
    String kibibytes = Node.field(Node.field(Files.readString(status), "VmHWM:.*"), "\\d+");
    return Long.parseLong(kibibytes) * 1_024 / 1_000_000 + " MB";
  }

  /**
   * Opens a folder with the library's defaults, writes documents, and prints a line after it has
   * read one.
   */
  public static final class Program {
    private Program() {}

    /**
     * Runs the program until its standard input ends. The arguments are the folder and the number
     * of documents to write.
     */
    public static void main(String[] arguments) throws IOException {
      int documents = Integer.parseInt(arguments[1]);
      try (Pleach pleach = Pleach.open(Path.of(arguments[0]))) {
        Collection todos = pleach.database("garden").createCollection("todos");
        for (int from = 0; from < documents; from += BATCH) {
          List<Document> batch = new ArrayList<>();
          for (int i = from; i < Math.min(documents, from + BATCH); i++) {
            batch.add(Document.of("_id", "todo" + i).with("title", "number " + i));
          }
          todos.insertMany(batch);
        }
        System.out.println(todos.findOne(Filter.eq("_id", "todo0")));
        System.in.readAllBytes();
      }
    }
  }

  private static void measureFirstSync(
      Path folder, List<String> options, Node alice, String database, int documents)
      throws IOException, InterruptedException {
    String all = Node.field(alice.call("status", "{}"), "\"documents\":\\d+");
    try (Node carol = Node.start(folder, options, "--peer", alice.address)) {
      double senderSeconds = alice.cpuSeconds();
      double receiverSeconds = carol.cpuSeconds();
      carol.join(database);
      carol.await("status", "{}", all + ",");
      System.out.printf(
          "an empty node fetches %d documents: %.2f s and %s on the receiver, %.2f s on"
              + " the sender%n",
          documents,
          carol.cpuSeconds() - receiverSeconds,
          memory(carol.process),
          alice.cpuSeconds() - senderSeconds);
    }
  }

  /** A running node process, which is controlled through its HTTP API. */
  private static final class Node implements AutoCloseable {
    private final Process process;
    private final URI http;
    private final String address;
    private final HttpClient client = HttpClient.newHttpClient();

    private Node(Process process, String startupLine) {
      this.process = process;
      this.http = URI.create("http://" + field(startupLine, "127\\.0\\.0\\.1:\\d+") + "/v1/");
      this.address = field(startupLine, "/ip4/[^\"]+");
    }

    static Node start(Path data, List<String> options, String... extraOptions) throws IOException {
      List<String> command = new ArrayList<>(NodeLauncher.command(NodeLauncher.jvmOptions()));
      command.addAll(List.of("start", "--data", data.toString()));
      command.addAll(List.of("--listen", "/ip4/127.0.0.1/tcp/0", "--http", "127.0.0.1:0"));
      command.addAll(options);
      command.addAll(List.of(extraOptions));
      Process process =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
      String startupLine = process.inputReader().readLine();
      if (startupLine == null) {
        throw new IOException("./pleach start failed; run it manually to see the error");
      }
      return new Node(process, startupLine);
    }

    static String field(String text, String pattern) {
      Matcher found = Pattern.compile(pattern).matcher(text);
      if (!found.find()) {
        throw new IllegalStateException("no match for " + pattern + " in " + text);
      }
      return found.group();
    }

    double cpuSeconds() {
      return ColdStartFigures.cpuSeconds(process);
    }

    String call(String path, String body) throws IOException, InterruptedException {
      HttpResponse<String> response =
          client.send(
              HttpRequest.newBuilder(http.resolve(path))
                  .header("Content-Type", "application/json")
                  .POST(HttpRequest.BodyPublishers.ofString(body))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() != 200) {
        throw new IOException(path + ": " + response.body());
      }
      return response.body();
    }

    /** Repeats a request until the response contains the given string. */
    void await(String path, String body, String expected) throws IOException, InterruptedException {
      while (!call(path, body).contains(expected)) {
        Thread.sleep(POLL_MILLIS);
      }
    }

    void join(String database) throws IOException, InterruptedException {
      call("database/join", database);
      await("collection/list", "{}", "todos");
    }

    void insert(int from, int to) throws IOException, InterruptedException {
      String documents =
          IntStream.range(from, to)
              .mapToObj(i -> "{\"_id\": \"todo" + i + "\", \"title\": \"number " + i + "\"}")
              .collect(Collectors.joining(", ", "[", "]"));
      call("doc/insert", "{\"collection\": \"todos\", \"document\": " + documents + "}");
    }

    @Override
    public void close() {
      process.destroy();
      process.onExit().join();
    }
  }
}
