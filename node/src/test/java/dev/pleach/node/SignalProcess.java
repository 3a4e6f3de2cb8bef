package dev.pleach.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs {@code pleach signal} in a child process. */
public final class SignalProcess implements AutoCloseable {
  private final Process process;
  private final JsonNode firstLine;

  /** Starts the server, and waits until the server listens. */
  public SignalProcess(Path log, String... options) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "signal"));
    command.addAll(List.of(options));
    process =
        new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    process.getOutputStream().close();
    firstLine = Json.parse("the first line", String.valueOf(process.inputReader().readLine()));
    assertThat(url()).as("the address of the server, whose log is %s", log).isNotEmpty();
  }

  public JsonNode firstLine() {
    return firstLine;
  }

  public String url() {
    return firstLine.path("url").asText();
  }

  public int port() {
    return URI.create(url()).getPort();
  }

  /** Asks the process to terminate, and returns the exit code. */
  public int stop() throws InterruptedException {
    process.destroy();
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("ends on SIGTERM").isTrue();
    return process.exitValue();
  }

  public void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
