package dev.pleach.docdb.mongodb;

import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/** Runs a MongoDB server as a child process that listens only on the loopback interface. */
record MongoServer(Process process, MongoClient client) implements AutoCloseable {
  static final String SKIP_MESSAGE =
      "MongoDB is not installed. Set PLEACH_MONGOD, or run .ci/interop-setup with micromamba.";

  private static final String HOST = "127.0.0.1";

  /** Searches the variable {@code PLEACH_MONGOD}, {@code target/interop} and the {@code PATH}. */
  static Optional<Path> findExecutable() {
    String configured = System.getenv().getOrDefault("PLEACH_MONGOD", "");
    if (!configured.isEmpty()) {
      return Optional.of(Path.of(configured));
    }
    String folders =
        CaseFolder.ROOT.resolve("target/interop/bin")
            + File.pathSeparator
            + System.getenv().getOrDefault("PATH", "");
    return Arrays.stream(folders.split(File.pathSeparator))
        .map(folder -> Path.of(folder, "mongod"))
        .filter(Files::isExecutable)
        .findFirst();
  }

  static MongoServer start(Path executable, Path folder) throws IOException {
    int port;
    try (var socket = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
      port = socket.getLocalPort();
    }
    Path log = folder.resolve("mongod.log");
    Process process =
        new ProcessBuilder(
                executable.toString(),
                "--dbpath=" + folder,
                "--bind_ip=" + HOST,
                "--port=" + port,
                "--nounixsocket",
                "--quiet",
                "--wiredTigerCacheSizeGB=0.25",
                "--setParameter=diagnosticDataCollectionEnabled=false")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      await("MongoDB accepts connections")
          .until(
              () ->
                  !process.isAlive() || Files.readString(log).contains("Waiting for connections"));
      if (!process.isAlive()) {
        throw new IOException("MongoDB did not start:\n" + Files.readString(log));
      }
      String uri = "mongodb://" + HOST + ":" + port + "/?uuidRepresentation=standard";
      return new MongoServer(process, MongoClients.create(uri));
    } catch (IOException | RuntimeException e) {
      process.destroyForcibly();
      throw e;
    }
  }

  @Override
  public void close() {
    try {
      client.close();
    } finally {
      process.destroyForcibly().onExit().join();
    }
  }
}
