package dev.pleach.adapter.libp2p;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Runs a program on one host of a {@link LocalNetwork}. The program's first output line is its
 * name.
 */
final class HostProcess implements AutoCloseable {
  private final Process process;
  private final BufferedReader out;
  private final String name;

  HostProcess(LocalNetwork network, int host, List<String> command) throws IOException {
    process =
        new ProcessBuilder(network.commandOnHost(host, command))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    out = process.inputReader(StandardCharsets.UTF_8);
    name = readLine();
  }

  static HostProcess java(LocalNetwork network, int host, Class<?> main, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(arguments));
    return new HostProcess(network, host, command);
  }

  String name() {
    return name;
  }

  /** Returns the next output line of the program. */
  String readLine() throws IOException {
    return Optional.ofNullable(out.readLine()).orElse("the end");
  }

  /**
   * Closes the program's input so that the program can exit cleanly, and kills the program if it
   * does not exit.
   */
  @Override
  public void close() throws IOException {
    process.getOutputStream().close();
    out.close();
    try {
      process.waitFor(5, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      process.destroyForcibly(); // A leftover process would keep the build's output open.
    }
  }
}
