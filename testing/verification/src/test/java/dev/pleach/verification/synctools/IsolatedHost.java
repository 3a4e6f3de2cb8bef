package dev.pleach.verification.synctools;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.verification.Repository;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs programs in a network namespace that has only the loopback interface. Each simulated
 * computer has a name and a home directory of its own, and inherits no environment variable except
 * the path. Closing the host kills all programs. Not thread-safe.
 */
final class IsolatedHost implements AutoCloseable {
  static final String ACCESS_KEY = "test";
  static final String SECRET_KEY = "testsecret";

  private static final Path PROGRAMS = Repository.root().resolve("target/interop/sync-tools/bin");

  private final Path root;

  /** The process that keeps the namespace alive. The process exits at the end of its input. */
  private final Process holder;

  private final List<Process> processes = new ArrayList<>();

  private IsolatedHost(Path root, Process holder) {
    this.root = root;
    this.holder = holder;
  }

  /** Creates the namespace, or skips the test if a program or the privilege is missing. */
  static IsolatedHost createOrSkip(Path root, String... programs) throws IOException {
    for (String program : programs) {
      assumeTrue(
          Files.isExecutable(PROGRAMS.resolve(program)),
          program + " is missing: run .ci/interop-setup --all");
    }
    String script = "unshare -rn sh -c 'ip link set lo up && echo ready && exec cat'";
    Process holder =
        new ProcessBuilder("sh", "-c", "exec " + script).redirectErrorStream(true).start();
    String line = holder.inputReader(UTF_8).readLine();
    if (!"ready".equals(line)) {
      holder.destroy();
      abort("no network namespace can be created here: " + line);
    }
    return new IsolatedHost(root, holder);
  }

  /** Returns the home directory of a computer, which contains the shared folder {@code Cloud}. */
  Path home(String computer) throws IOException {
    Files.createDirectories(root.resolve(computer).resolve("Cloud"));
    return root.resolve(computer);
  }

  /** Starts a program with pipes for its input and output, and appends its errors to a file. */
  Process startWithPipes(String computer, Path log, List<String> command) throws IOException {
    return launch(prepare(computer, command).redirectError(Redirect.appendTo(log.toFile())));
  }

  /** Starts a shell script, and appends its output to the file {@code tool.log}. */
  Process start(String computer, String script) throws IOException {
    return launch(
        prepare(computer, List.of("sh", "-ec", script))
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(home(computer).resolve("tool.log").toFile())));
  }

  /** Runs a shell script, and returns true if the script has succeeded. */
  boolean tryRun(String computer, String script) throws IOException {
    Process process = start(computer, script);
    await(script).until(() -> !process.isAlive());
    return process.exitValue() == 0;
  }

  /** Runs a shell script that must succeed. */
  void run(String computer, String script) throws IOException {
    assertThat(tryRun(computer, script))
        .as("%s%n%s", script, Files.readString(home(computer).resolve("tool.log")))
        .isTrue();
  }

  /** Waits until a server listens on a port. */
  void awaitPort(int port) {
    await("a server on port " + port)
        .until(() -> tryRun("server", "ss -Hltn sport = " + port + " | grep -q ."));
  }

  private ProcessBuilder prepare(String computer, List<String> command) throws IOException {
    List<String> all =
        new ArrayList<>(
            List.of("nsenter", "-t", holder.pid() + "", "-U", "-n", "--preserve-credentials"));
    all.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(all).directory(home(computer).toFile());
    Map<String, String> environment = builder.environment();
    environment.clear();
    environment.put("PATH", PROGRAMS + ":" + System.getenv("PATH"));
    environment.put("HOME", home(computer).toString());
    environment.put("AWS_ACCESS_KEY_ID", ACCESS_KEY);
    environment.put("AWS_SECRET_ACCESS_KEY", SECRET_KEY);
    environment.put("AWS_EC2_METADATA_DISABLED", "true");
    return builder;
  }

  private Process launch(ProcessBuilder builder) throws IOException {
    processes.removeIf(process -> !process.isAlive());
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  /** Kills a process and its children, and waits for their end. */
  static void kill(Process process) {
    List<ProcessHandle> children = process.descendants().toList();
    children.forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    processes.forEach(IsolatedHost::kill);
    holder.destroy();
  }
}
