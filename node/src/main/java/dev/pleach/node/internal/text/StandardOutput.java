package dev.pleach.node.internal.text;

import dev.pleach.inspector.internal.text.Failures;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.slf4j.LoggerFactory;

/**
 * Turns the errors of standard output into failures of the command. {@code System.out} only records
 * an error, so a command would report success after a full disk has truncated its output.
 */
public final class StandardOutput {
  private StandardOutput() {}

  /**
   * Returns standard output as a UTF-8 stream that throws {@link Failures.FailedException} at the
   * first error.
   */
  public static PrintStream stream() {
    return new PrintStream(new CheckedStream(), false, StandardCharsets.UTF_8);
  }

  /** Prints one line. */
  public static void printLine(Object line) {
    stream().println(line);
  }

  /**
   * Flushes standard output.
   *
   * @throws Failures.FailedException if any write has failed
   */
  public static void flush() {
    if (System.out.checkError()) {
      throw new Failures.FailedException(
          "cannot write to standard output: the disk is full, or the output was closed");
    }
  }

  /**
   * Prints the first line of a server. An error is only logged, because the server can still work.
   */
  public static void printStartupLine(Object line) {
    try {
      stream().println(line);
    } catch (Failures.FailedException e) {
      LoggerFactory.getLogger(StandardOutput.class).warn("{}", e.getMessage());
    }
  }

  private static final class CheckedStream extends OutputStream {
    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) {
      System.out.write(bytes, from, length);
      StandardOutput.flush();
    }
  }
}
