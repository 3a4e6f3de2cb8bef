package dev.pleach.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs a node from a built distribution, for tests. */
final class NodeProcess implements AutoCloseable {
  /** Creates the process for the {@code pleach} command of a distribution. */
  interface Launcher {
    ProcessBuilder with(List<String> arguments) throws IOException;
  }

  /** Options that load the WebRTC library. Without a topic, the node dials no server. */
  static final List<String> WEBRTC_OPTIONS = List.of("--signal", "ws://127.0.0.1:1");

  private final Launcher launcher;
  private final Process process;
  private final String http;

  /** Starts the node on the loopback interface, regardless of its settings. */
  NodeProcess(Launcher launcher, List<String> start, Path log) throws IOException {
    this.launcher = launcher;
    List<String> arguments = new ArrayList<>(start);
    arguments.addAll(List.of("--listen", "/ip4/127.0.0.1/tcp/0", "--http", "127.0.0.1:0"));
    process = launcher.with(arguments).redirectError(log.toFile()).start();
    String startupLine = process.inputReader(UTF_8).readLine();
    if (startupLine == null || !startupLine.startsWith("{")) {
      close();
      throw new AssertionError("the node printed " + startupLine + " and " + Files.readString(log));
    }
    http = new ObjectMapper().readTree(startupLine).required("http").asText();
  }

  /** Returns a launcher whose environment has neither Java nor a locale. */
  static Launcher withoutJava(Path launcher, Path scratch) throws IOException {
    Path tools = Files.createDirectories(scratch.resolve("tools"));
    for (String name : "cksum env find locale mkdir mv readlink rm touch wc".split(" ")) {
      Optional<Path> tool = BuildOutput.program(name);
      if (tool.isPresent()) {
        String script = "#!/bin/sh\nexec '" + tool.get() + "' \"$@\"\n";
        assertThat(Files.writeString(tools.resolve(name), script).toFile().setExecutable(true))
            .isTrue();
      }
    }
    return arguments -> {
      ProcessBuilder builder = new ProcessBuilder(launcher.toString());
      builder.command().addAll(arguments);
      builder.environment().clear();
      builder.environment().put("PATH", tools.toString());
      return builder;
    };
  }

  String client(String... arguments) throws IOException {
    List<String> all = new ArrayList<>(List.of("client", "--http", http));
    all.addAll(List.of(arguments));
    return BuildOutput.run(launcher.with(all));
  }

  void assertWritesAndReads() throws IOException {
    client("database", "create");
    client("collection", "create", "todos");
    client("doc", "insert", "todos", "{\"_id\": \"hedge\", \"title\": \"water the hedge\"}");
    assertContainsWrittenDocument();
  }

  void assertContainsWrittenDocument() throws IOException {
    assertThat(client("doc", "find", "todos")).contains("water the hedge");
  }

  /** Returns the process that the launcher was started as. */
  ProcessHandle handle() {
    return process.toHandle();
  }

  void assertExitsCleanlyOnSigterm(ProcessHandle receiver) {
    receiver.destroy();
    assertThat(process.onExit().join().exitValue()).isZero();
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
