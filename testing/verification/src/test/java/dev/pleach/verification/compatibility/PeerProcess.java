package dev.pleach.verification.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.verification.Repository;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a program on a {@link Build} of Pleach as a child process. The program is one source file of
 * this module, which the child compiles against that build, so the file may use only the JDK and
 * the public API of that build.
 *
 * <p>Each line of the program's input is a command with its arguments, separated by tabs. The
 * program prints one line as the response, and exits when its input ends. Its errors go to the
 * output of the test. Not thread-safe.
 */
final class PeerProcess implements AutoCloseable {
  private final Build build;
  private final Process process;
  private final PrintWriter commands;
  private final BufferedReader responses;

  /** Starts the main method of a program. Skips the test if the build is missing. */
  PeerProcess(Build build, Class<?> program, String... arguments) throws IOException {
    Path source =
        Repository.root()
            .resolve("testing/verification/src/test/java")
            .resolve(program.getName().replace('.', '/') + ".java");
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                build.classPath(),
                source.toString()));
    command.addAll(List.of(arguments));
    this.build = build;
    this.process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    this.commands = new PrintWriter(process.outputWriter(UTF_8));
    this.responses = process.inputReader(UTF_8);
  }

  /** Sends a command to the program, and returns the response. */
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

  /** Ends the input of the program, and asserts that the program exits with the status 0. */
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
