package dev.pleach.verification.homes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A {@link Resident} on a host, or a program like it, in a process of its own. */
final class Guest implements AutoCloseable {
  private final Process process;
  private final BufferedReader out;
  private final BufferedWriter in;
  private final Path log = Files.createTempFile("pleach-guest", ".log");

  /** Starts one that listens at the addresses; {@code role} is {@code relay} or {@code peer}. */
  Guest(Internet internet, String host, String role, String... listen) throws IOException {
    this(internet, host, Resident.class, role, listen);
  }

  /** Starts another program, which takes its commands in the same way. */
  Guest(Internet internet, String host, Class<?> program, String role, String... listen)
      throws IOException {
    List<String> java = new ArrayList<>();
    java.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    java.addAll(List.of("-Xmx192m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    java.addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
    java.add(role);
    java.addAll(List.of(listen));
    this.process =
        new ProcessBuilder(internet.on(host, java))
            .redirectError(ProcessBuilder.Redirect.to(log.toFile()))
            .start();
    this.out = process.inputReader(StandardCharsets.UTF_8);
    this.in = process.outputWriter(StandardCharsets.UTF_8);
  }

  /** Gives a command and returns its answer. */
  String ask(String command) throws IOException {
    tell(command);
    return answer();
  }

  /** Gives a command whose {@link #answer} is asked for later. */
  void tell(String command) throws IOException {
    in.write(command + "\n");
    in.flush();
  }

  String answer() throws IOException {
    String line = out.readLine();
    assertThat(line).as("an answer of a node that lives").isNotNull();
    return line;
  }

  /** Where it can be dialled through the relay; its own address, if it listens at none. */
  String address() throws IOException {
    List<String> all = List.of(ask("addresses").split(" "));
    return all.stream().filter(a -> a.contains("/p2p-circuit")).findFirst().orElse(all.get(0));
  }

  String id() throws IOException {
    String address = address();
    return address.substring(address.lastIndexOf('/') + 1);
  }

  String log() throws IOException {
    return Files.readString(log);
  }

  /** Waits until the node has written a line with this text to its log. */
  void awaitLog(String text) throws IOException {
    await()
        .untilAsserted(() -> assertThat(Files.readString(log)).as(log.toString()).contains(text));
  }

  @Override
  public void close() throws IOException {
    in.close(); // it ends with its input
    process.destroy();
    Files.delete(log);
  }
}
