package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Queries a node like an operator, at the {@code --metrics} address from the node's log. Also finds
 * and runs operator tools.
 */
record OperatorClient(String address) {
  static OperatorClient fromLog(Path log) throws IOException {
    return new OperatorClient(
        Pattern.compile("the node is up: .*metrics at ([0-9.:]+)")
            .matcher(Files.readString(log))
            .results()
            .reduce((earlier, later) -> later)
            .orElseThrow()
            .group(1));
  }

  /** Sends a GET request, and returns the status, a space, and the body. */
  String get(String path) throws IOException {
    HttpURLConnection call =
        (HttpURLConnection) URI.create("http://" + address + path).toURL().openConnection();
    int status = call.getResponseCode();
    try (InputStream in = status == 200 ? call.getInputStream() : call.getErrorStream()) {
      return status + " " + new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Waits until a response contains the given string, and returns the response. */
  String await(String path, String text) throws IOException {
    return Awaitility.await(path + " contains " + text)
        .until(() -> get(path), response -> response.contains(text));
  }

  /**
   * Returns the path of a file in {@code docs}. Tests can run in the module directory or in its
   * parent.
   */
  static Path docsFile(String name) {
    Path here = Path.of("docs", name);
    return Files.exists(here) ? here : Path.of("..").resolve(here);
  }

  /** Returns the path of an installed program, or skips the test if the program is missing. */
  static String program(String name, String debianPackage) {
    String folders = System.getenv().getOrDefault("PATH", "") + File.pathSeparator + "/usr/sbin";
    Optional<File> found =
        Stream.of(folders.split(File.pathSeparator))
            .map(folder -> new File(folder, name))
            .filter(File::canExecute)
            .findFirst();
    assumeTrue(found.isPresent(), "skipped: no " + name + " (Debian: " + debianPackage + ")");
    return found.orElseThrow().toString();
  }

  /** Runs a program, asserts that the program succeeds, and returns its output. */
  static String run(ProcessBuilder program) throws IOException, InterruptedException {
    Process process = program.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
