package dev.pleach.benchmark.databases;

import dev.pleach.benchmark.support.CheckFailedException;
import dev.pleach.benchmark.support.PeerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeoutException;

/**
 * Runs steps in the process of a database. The operating system's clock measures the process from
 * the outside, so the method is the same for the JVM and for Node. Not thread-safe.
 */
final class MeasuredProcess implements AutoCloseable {
  private static final Duration STEP_CPU_LIMIT = Duration.ofHours(1);

  /** The CPU time and the elapsed time since the start of the process, in nanoseconds. */
  record Times(long cpu, long elapsed) {}

  private final ComparedDatabase database;
  private final Path log;
  private final long startNanos = System.nanoTime();
  private final PeerProcess process;

  /** Starts a process whose steps name files relative to the folder. */
  MeasuredProcess(ComparedDatabase database, List<String> command, Path folder) throws IOException {
    this.database = database;
    this.log = folder.resolve("errors.log");
    this.process = PeerProcess.start(command, folder, log.toFile());
  }

  /** Runs a step that has no result. */
  void run(String step) throws IOException {
    run(step, 0);
  }

  /** Runs a step, and throws {@link CheckFailedException} unless the step has the given result. */
  void run(String step, long expected) throws IOException {
    String failure = database.title() + " failed in the step " + step.split(" ", 2)[0] + ": ";
    long result;
    try {
      process.send(step);
      result = process.awaitResponse(STEP_CPU_LIMIT).int64("result").orElseThrow();
    } catch (IOException | TimeoutException e) {
      throw new CheckFailedException(failure + e + "\n" + Files.readString(log));
    }
    if (result != expected) {
      throw new CheckFailedException(failure + "the result is " + result + ", not " + expected);
    }
  }

  Times times() {
    return new Times(process.cpu().toNanos(), System.nanoTime() - startNanos);
  }

  /** Returns the resident memory in bytes, or empty on systems other than Linux. */
  OptionalLong residentBytes() throws IOException {
    Path status = Path.of("/proc", Long.toString(process.pid()), "status");
    if (!Files.exists(status)) {
      return OptionalLong.empty();
    }
    return Files.readAllLines(status).stream()
        .filter(line -> line.startsWith("VmRSS:"))
        .mapToLong(line -> 1_024 * Long.parseLong(line.replaceAll("[^0-9]", "")))
        .findFirst();
  }

  @Override
  public void close() {
    process.close();
  }
}
