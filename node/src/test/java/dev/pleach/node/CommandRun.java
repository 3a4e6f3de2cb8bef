package dev.pleach.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Json;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;

/** Runs a command in this process, and holds its exit code, standard output and standard error. */
public record CommandRun(int exitCode, String output, String messages) {
  public static CommandRun of(String... args) {
    PrintStream outBefore = System.out;
    PrintStream errBefore = System.err;
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
    try {
      int exitCode = Main.execute(args);
      return new CommandRun(
          exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    } finally {
      System.setOut(outBefore);
      System.setErr(errBefore);
    }
  }

  /** Returns the command's own messages on standard error, without the log lines. */
  public List<String> commandMessages() {
    return messages.lines().filter(line -> line.startsWith("pleach:")).toList();
  }

  /** Parses each line of standard output as a JSON value. */
  public List<JsonNode> values() {
    return output.lines().map(line -> Json.parse("output", line)).toList();
  }

  /** Runs a command without capturing the output, and returns the exit code. */
  public static int execute(String... args) {
    return Main.execute(args);
  }

  /** Builds the command line that parses these arguments. */
  public static CommandLine commandLine(String... args) {
    return Main.commandLine(args);
  }
}
