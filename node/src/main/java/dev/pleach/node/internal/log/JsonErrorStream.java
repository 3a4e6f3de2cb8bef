package dev.pleach.node.internal.log;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.slf4j.event.Level;

/**
 * Replaces standard error while the log format is JSON, and converts each line that a library
 * prints into a warning event.
 */
final class JsonErrorStream extends PrintStream {
  /** The maximum length of a line. A longer line is split into several events. */
  private static final int LINE_BYTES_MAX = 65_536;

  private final PrintStream target;

  JsonErrorStream(PrintStream target) {
    super(new LineSplitter(), false, StandardCharsets.UTF_8);
    this.target = target;
  }

  void printEvent(LogEvent event) {
    target.println(event.json());
  }

  private static final class LineSplitter extends OutputStream {
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    @Override
    public void write(byte[] bytes, int from, int length) {
      for (int i = from; i < from + length; i++) {
        write(bytes[i]);
      }
    }

    @Override
    public void write(int value) {
      line.write(value);
      if (value == '\n' || line.size() >= LINE_BYTES_MAX) {
        String text = line.toString(StandardCharsets.UTF_8).stripTrailing();
        line.reset();
        if (!text.isEmpty()) {
          Log.write(Level.WARN, "stderr", text, Optional.empty());
        }
      }
    }
  }
}
