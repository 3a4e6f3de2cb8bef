package dev.pleach.benchmark.peers;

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

/** A running program that does one task again and again, when it is told to. */
final class PeerProcess implements AutoCloseable {
  private static final int LOOK_AGAIN_MILLIS = 500;

  /** So many times the limit may pass on the wall: a node that waits in vain computes nothing. */
  private static final int WAITING_FACTOR = 10;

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

  /** Starts one; what it says on standard error goes into the log. */
  static PeerProcess start(List<String> command, Path folder, File log) throws IOException {
    return new PeerProcess(
        new ProcessBuilder(command).directory(folder.toFile()).redirectError(log).start());
  }

  void say(String line) throws IOException {
    in.write(line + "\n");
    in.flush();
  }

  /**
   * Waits for a line.
   *
   * @param limit of the processor time that the program may take for it
   * @throws TimeoutException if it takes more, or seems to wait for ever
   * @throws IOException if the program has ended
   */
  Document answer(Duration limit) throws IOException, TimeoutException {
    Future<String> line = reader.submit(out::readLine);
    Duration end = cpu().plus(limit);
    long began = System.nanoTime();
    try {
      while (cpu().compareTo(end) <= 0
          && System.nanoTime() - began < WAITING_FACTOR * limit.toNanos()) {
        try {
          String answer = line.get(LOOK_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
          if (answer == null) {
            throw new IOException("the program has ended");
          }
          return Document.parse(answer);
        } catch (TimeoutException e) {
          // It goes on while its processor time lasts.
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

  private Duration cpu() {
    return process.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  /** Ends the program by force. */
  void kill() {
    process.destroyForcibly();
  }

  /** Ends the program by the end of its input, or by force if it is busy. */
  @Override
  public void close() {
    try {
      in.close();
      if (!process.waitFor(5, TimeUnit.SECONDS)) {
        process.destroyForcibly().waitFor();
      }
    } catch (IOException e) {
      process.destroyForcibly();
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    reader.shutdownNow();
  }
}
