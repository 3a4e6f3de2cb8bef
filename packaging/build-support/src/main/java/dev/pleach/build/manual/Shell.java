package dev.pleach.build.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs commands with {@code sh} in a folder. The commands {@code pleach} and {@code ./pleach} run
 * the node from the class path of the test, or with the JVM arguments in the file that the system
 * property {@code pleach.node.argumentFile} names. Closing the shell stops all jobs. Not
 * thread-safe.
 */
public final class Shell implements AutoCloseable {
  private static final String LAUNCHER =
      """
      #!/bin/sh
      exec '%s/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC %s "$@"
      """
          .formatted(System.getProperty("java.home"), programArguments());

  private final Path folder;
  private final Map<String, String> environment = new HashMap<>();
  private final List<ShellJob> jobs = new ArrayList<>();

  /** Creates a shell, and writes the script {@code pleach} into the existing folder. */
  public Shell(Path folder) throws IOException {
    this.folder = folder;
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve("pleach"), LAUNCHER),
        PosixFilePermissions.fromString("rwx------"));
    prependToPath(folder);
  }

  private static String programArguments() {
    String argumentFile = System.getProperty("pleach.node.argumentFile");
    return argumentFile == null
        ? "-cp '" + System.getProperty("java.class.path") + "' dev.pleach.node.Main"
        : "'@" + argumentFile + "'";
  }

  /** Sets an environment variable for the later commands. */
  public void export(String name, String value) {
    environment.put(name, value);
  }

  /** Lets the later commands find the programs in a folder. */
  public void prependToPath(Path programs) {
    export("PATH", programs + ":" + environment.getOrDefault("PATH", System.getenv("PATH")));
  }

  /** Returns whether the shell finds a program. */
  public boolean has(String program) throws IOException {
    return !run("command -v " + program + " || true").isEmpty();
  }

  /**
   * Runs a script, and returns its standard output without surrounding whitespace.
   *
   * @throws AssertionError if a command of the script fails
   */
  public String run(String script) throws IOException {
    ShellJob job = start(script);
    assertThat(job.awaitExit()).as("the exit code of %s: %s", script, job.messages()).isZero();
    return job.output().strip();
  }

  /** Starts a script in the background, as in another terminal. */
  public ShellJob start(String script) throws IOException {
    ProcessBuilder builder = new ProcessBuilder("sh", "-ec", script).directory(folder.toFile());
    builder.environment().putAll(environment);
    ShellJob job = new ShellJob(builder, folder.resolve("job-" + jobs.size()));
    jobs.add(job);
    return job;
  }

  @Override
  public void close() {
    jobs.forEach(ShellJob::kill);
  }
}
