package dev.pleach.node.internal.process;

import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.http.AdminClient;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.node.internal.runtime.NodeAdapters;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.port.support.internal.RetryingFiles;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Creates the startup cache of the launcher. A node runs briefly on loopback, hosts one device and
 * answers one client, while the JVM records the classes of the node and of the client.
 *
 * <p>The results are the ahead-of-time caches {@code node.aot} and {@code client.aot}, and the
 * folder {@code native} if the node had to unpack RocksDB's library. Each file gets its name only
 * when it is complete and on disk, because a truncated file could crash every start. The caller
 * deletes the folder {@code work}.
 */
public final class TrainingRun {
  private static final long TIMEOUT_MINUTES = 5;

  private final Path folder;
  private final Path work;

  /** Prevents other users of this machine from using the node. */
  private final String secret = UUID.randomUUID().toString();

  private TrainingRun(Path folder) throws IOException {
    this.folder = folder;
    this.work = Files.createDirectory(folder.resolve("work"));
  }

  /** Writes the cache into the folder that the argument names, for the options of this JVM. */
  public static void main(String[] arguments) throws IOException {
    Runnable killChildren =
        () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly);
    Runtime.getRuntime().addShutdownHook(new Thread(killChildren));
    CompletableFuture.delayedExecutor(TIMEOUT_MINUTES, TimeUnit.MINUTES).execute(killChildren);

    TrainingRun run = new TrainingRun(Path.of(arguments[0]).toAbsolutePath());
    run.recordNodeAndClient();
    run.createCache("node");
    run.createCache("client");
  }

  private void recordNodeAndClient() throws IOException {
    Path libraries = Files.createDirectory(work.resolve("native"));
    ProcessBuilder command =
        recordedCommand(
            "node", "start --data node --listen /ip4/127.0.0.1/tcp/0 --http 127.0.0.1:0");
    command.environment().put("ROCKSDB_SHAREDLIB_DIR", libraries.toString());
    Process node = command.redirectOutput(Redirect.PIPE).start();
    try {
      String line = node.inputReader().readLine();
      if (line == null) {
        throw new IOException("the node of the training run did not start");
      }
      Document addresses = Document.parse(line);
      syncDevice(addresses.text("listen.0").orElseThrow());
      runClient(addresses.text("http").orElseThrow());
      try (Stream<Path> unpacked = Files.list(libraries)) {
        for (Path library : unpacked.toList()) {
          publish(library, folder.resolve("native"));
        }
      }
    } finally {
      node.toHandle().destroy(); // Process.destroy would close the node's output.
      node.onExit().join();
    }
  }

  /** Signs up at the node, and then reconnects. */
  private void syncDevice(String host) {
    for (int run = 0; run < 2; run++) {
      try (NodeRuntime device =
          NodeRuntime.open(
              DataDirectory.of(work.resolve("device")),
              NodeAdapters.defaults(List.of()),
              List.of(),
              List.of(),
              options -> options.findsPeers(false))) {
        Database database = device.pleach().privateDatabase("training");
        database.createCollection("notes").insertOne(Document.of("run", run));
        if (run == 0) {
          database.hostAt(host, secret);
        }
        var _ = database.sync(Duration.ofSeconds(20));
      }
    }
  }

  private void runClient(String http) throws IOException {
    AdminClient client = new AdminClient(HostPort.parse(http), Optional.of(secret));
    client.call("database/create", Json.node("databaseName", "garden"));
    client.call("collection/create", Json.node("database", "garden", "collection", "todos"));
    client.call(
        "doc/insert",
        Json.node("database", "garden", "collection", "todos", "document", Json.node("hours", 2)));
    run(recordedCommand("client", "client --http " + http + " --database garden doc find todos"));
  }

  /** Omits the machine code of adapters, which would crash the JVM on an older processor. */
  private void createCache(String name) throws IOException {
    run(
        java(
            name,
            "-XX:AOTMode=create -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching"
                + (" -XX:AOTCache=" + name + ".aot")));
    publish(work.resolve(name + ".aot"), folder);
  }

  private ProcessBuilder recordedCommand(String name, String arguments) {
    ProcessBuilder builder = java(name, "-XX:AOTMode=record");
    builder.command().addAll(List.of(arguments.split(" ")));
    builder.environment().put("PLEACH_HTTP_TOKEN", secret);
    builder.environment().put("PLEACH_HOST_FOR", secret);
    return builder;
  }

  private ProcessBuilder java(String name, String options) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of(options.split(" ")));
    command.add("-XX:AOTConfiguration=" + name + ".classes");
    command.addAll(List.of("-jar", System.getProperty("java.class.path")));
    return new ProcessBuilder(command).directory(work.toFile()).inheritIO();
  }

  private static void run(ProcessBuilder command) throws IOException {
    int status = command.start().onExit().join().exitValue();
    if (status != 0) {
      throw new IOException(command.command() + " ended with the exit code " + status);
    }
  }

  private static void publish(Path file, Path target) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      channel.force(true);
    }
    RetryingFiles.move(file, Files.createDirectories(target).resolve(file.getFileName()));
  }
}
