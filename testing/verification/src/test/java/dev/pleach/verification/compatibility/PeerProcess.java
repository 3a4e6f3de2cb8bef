package dev.pleach.verification.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.docdb.Document;
import dev.pleach.verification.Repository;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs a {@link Build} of Pleach as a child process that listens on loopback. The peer has one
 * database with one collection, and writes its errors to the output of the test. To add an
 * operation, add a method here and a command to {@link PeerProgram}. Not thread-safe.
 */
final class PeerProcess implements AutoCloseable {
  private final Build build;
  private final Process process;
  private final PrintWriter commands;
  private final BufferedReader responses;

  /** Starts a peer that stores its data in a folder. Skips the test if the build is missing. */
  PeerProcess(Build build, Path folder) throws IOException {
    this(build, folder, 0);
  }

  /** Starts a peer whose clock is some days ahead. */
  PeerProcess(Build build, Path folder, int days) throws IOException {
    this(build, PeerProgram.class, folder, Integer.toString(days));
  }

  /** Starts another program, which receives the folder and an option as its arguments. */
  PeerProcess(Build build, Class<?> program, Path folder, String option) throws IOException {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    Path source =
        Repository.root()
            .resolve("testing/verification/src/test/java")
            .resolve(program.getName().replace('.', '/') + ".java");
    this.build = build;
    this.process =
        new ProcessBuilder(
                java.toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-cp",
                build.classPath(),
                source.toString(),
                folder.toString(),
                option)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    this.commands = new PrintWriter(process.outputWriter(UTF_8));
    this.responses = process.inputReader(UTF_8);
  }

  void createDatabase(boolean isPrivate) throws IOException {
    request(isPrivate ? "createPrivate" : "createPublic");
  }

  /** Returns a link that lets one other peer join as a writer. */
  String invite() throws IOException {
    return request("invite");
  }

  /** Joins the database of a link, and waits until the collection exists. */
  void join(String link) throws IOException {
    request("join", link);
  }

  void setOnline(boolean isOnline) throws IOException {
    request("setOnline", Boolean.toString(isOnline));
  }

  void insert(List<Document> documents) throws IOException {
    request("insert", documents.stream().map(Document::toJson).toArray(String[]::new));
  }

  /** Applies update operators to a document, which must exist. */
  void update(String id, Document operators) throws IOException {
    assertThat(request("update", id, operators.toJson())).as("matches of %s", id).isEqualTo("1");
  }

  /** Deletes a document, which must exist. */
  void delete(String id) throws IOException {
    assertThat(request("delete", id)).as("matches of %s", id).isEqualTo("1");
  }

  void deleteAndUndo(String id) throws IOException {
    assertThat(request("deleteAndUndo", id)).isEqualTo("true");
  }

  /** Syncs once, and returns the outcome and the state of the collection. */
  String sync() throws IOException {
    return request("sync");
  }

  /** Evicts the collection, and waits until its documents are deleted. */
  void evict() throws IOException {
    request("evict");
    await("the eviction by the build " + build).until(() -> request("pendingRemovals").equals("0"));
  }

  List<Document> documents() throws IOException {
    return Stream.of(request("documents").split("\t"))
        .filter(json -> !json.isEmpty())
        .map(Document::parse)
        .toList();
  }

  /** Waits until the collection contains exactly the given documents. */
  void awaitDocuments(List<Document> expected) {
    await("the documents of the build " + build)
        .untilAsserted(() -> assertThat(documents()).containsExactlyInAnyOrderElementsOf(expected));
  }

  /** Waits until the member log of the peer gives the peer a role. */
  void awaitOwnRole(String role) {
    await("the role of the build " + build).until(() -> request("role").equals(role));
  }

  /** Runs a command of {@link PeerProgram}, and returns its response. */
  String request(String command, String... arguments) throws IOException {
    commands.print(command + "\t" + String.join("\t", arguments) + "\n");
    commands.flush();
    await("the build " + build + " responds to " + command)
        .until(() -> responses.ready() || !process.isAlive());
    String response = responses.readLine();
    if (response == null) {
      throw new IOException("the build " + build + " exited during the command " + command);
    }
    return response;
  }

  /** Closes the database, and waits until the process has exited. */
  @Override
  public void close() {
    commands.close();
    try {
      await("the build " + build + " exits").until(() -> !process.isAlive());
      assertThat(process.exitValue()).as("exit status of the build %s", build).isZero();
    } finally {
      process.destroyForcibly();
    }
  }
}
