package dev.pleach.benchmark.support;

import dev.pleach.docdb.Document;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Controls a child process that runs one task each time it receives a line. */
public final class PeerProcess implements AutoCloseable {
  private static final int POLL_MILLIS = 500;

  /**
   * The elapsed-time limit as a multiple of the processor-time limit. A node that hangs uses no
   * processor time.
   */
  private static final int ELAPSED_LIMIT_FACTOR = 10;

  private final Process process;
  private final BufferedReader out;
  private final Writer in;
  private final ExecutorService reader =
      Executors.newSingleThreadExecutor(
          task -> {
            Thread thread = new Thread(task, "reader");
            thread.setDaemon(true);
            return thread;
          });

  private PeerProcess(Process process) {
    this.process = process;
    this.out = process.inputReader();
    this.in = process.outputWriter();
  }

  /** Starts the process and redirects its standard error to the log file. */
  public static PeerProcess start(List<String> command, Path folder, File log) throws IOException {
    return new PeerProcess(
        new ProcessBuilder(command).directory(folder.toFile()).redirectError(log).start());
  }

  /** Writes a line to the standard input of the process. */
  public void send(String line) throws IOException {
    in.write(line + "\n");
    in.flush();
  }

  /**
   * Waits for the next response line.
   *
   * @param limit the processor time that the process may use for the response
   * @throws TimeoutException if the process exceeds the limit or appears to hang
   * @throws IOException if the process has exited
   */
  public Document awaitResponse(Duration limit) throws IOException, TimeoutException {
    Future<String> line = reader.submit(out::readLine);
    Duration end = cpu().plus(limit);
    long startNanos = System.nanoTime();
    try {
      while (cpu().compareTo(end) <= 0
          && System.nanoTime() - startNanos < ELAPSED_LIMIT_FACTOR * limit.toNanos()) {
        try {
          String response = line.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
          if (response == null) {
            throw new IOException("the process has exited");
          }
          return Document.parse(response);
        } catch (TimeoutException _) {
          // Keep waiting until the process has used up its processor time.
        }
      }
      throw new TimeoutException();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  public long pid() {
    return process.pid();
  }

  /** Returns the processor time that the process has used, or zero if the time is unknown. */
  public Duration cpu() {
    return process.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  /** Kills the process. */
  public void kill() {
    process.destroyForcibly();
  }

  /** Stops the process by closing its input, and kills the process if it is still busy. */
  @Override
  public void close() {
    try {
      in.close();
      if (!process.waitFor(5, TimeUnit.SECONDS)) {
        process.destroyForcibly().waitFor();
      }
    } catch (IOException _) {
      process.destroyForcibly();
    } catch (InterruptedException _) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    reader.shutdownNow();
  }
}
