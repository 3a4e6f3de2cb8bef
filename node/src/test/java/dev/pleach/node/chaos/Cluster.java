package dev.pleach.node.chaos;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.adapter.webrtc.WebRtcTransports;
import dev.pleach.node.SignalProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.condition.OS;

/**
 * Four nodes of one private database, with a PostgreSQL server and a signalling server. The nodes
 * form a chain, so no second route can conceal a fault:
 *
 * <pre>
 * folder-only --(shared folder)-- rocksdb --(TCP)-- postgres --(WebRTC)-- sqlite
 * </pre>
 */
final class Cluster implements AutoCloseable {
  final ClusterNode folderOnly;
  final ClusterNode rocksDb;
  final ClusterNode postgres;
  final ClusterNode sqlite;
  final PostgresProcess postgresServer;

  private final Path signalLog;
  private final String signalAddress = "127.0.0.1:" + Processes.freePort();
  private Optional<SignalProcess> signalServer = Optional.empty();

  Cluster(Path folder) {
    signalLog = folder.resolve("signal.log");
    postgresServer = new PostgresProcess(folder.resolve("postgres-server"));
    List<String> via = List.of("--via", "folder:" + folder.resolve("shared"));
    List<String> webRtc =
        List.of("--topic", "chaos", "--signal", "ws://" + signalAddress, "--transport", "webrtc");
    folderOnly = new ClusterNode(folder.resolve("folder-only"), List.of(via, List.of("--no-p2p")));
    rocksDb =
        new ClusterNode(
            folder.resolve("rocksdb"), List.of(via, tcp(), List.of("--store", "rocksdb")));
    postgres =
        new ClusterNode(
            folder.resolve("postgres"),
            List.of(webRtc, tcp(), List.of("--store", postgresServer.store())));
    sqlite =
        new ClusterNode(folder.resolve("sqlite"), List.of(webRtc, List.of("--store", "sqlite")));
  }

  /** Skips the test on a machine that cannot run all processes. */
  static void assumeSupported() {
    Optional<String> missing = WebRtcTransports.missing();
    assumeTrue(missing.isEmpty(), () -> "WebRTC skipped: " + missing.orElse(""));
    assumeTrue(
        OS.LINUX.isCurrentOs() && System.getProperty("os.arch").equals("amd64"),
        "skipped: PostgreSQL needs Linux on x86-64");
  }

  private static List<String> tcp() {
    return List.of(
        "--listen",
        "/ip4/127.0.0.1/tcp/" + Processes.freePort(),
        "--transport",
        "libp2p,MDNS=false");
  }

  List<ClusterNode> nodes() {
    return List.of(rocksDb, folderOnly, postgres, sqlite);
  }

  /** Starts all processes, and waits until every node may write and has the initial documents. */
  void start() throws IOException {
    startSignalServer();
    postgresServer.start();
    rocksDb.start();
    rocksDb.call(
        "database/create", "databaseName", "chaos", "private", true, "name", rocksDb.name());
    Snapshot initial = Snapshot.initial(nodes().stream().map(ClusterNode::name).toList());
    initial
        .collections()
        .forEach(
            (name, documents) -> {
              rocksDb.call("collection/create", "collection", name);
              documents.values().forEach(document -> rocksDb.insert(name, document));
            });
    for (ClusterNode node : List.of(folderOnly, postgres, sqlite)) {
      JsonNode invite = rocksDb.call("database/invite", "role", "write", "name", node.name());
      node.start();
      node.call("database/join", "address", invite.path("link"));
    }
    for (ClusterNode node : nodes()) {
      Processes.await(node + " has joined")
          .until(() -> canWrite(node) && Snapshot.read(node).equals(initial));
    }
  }

  private static boolean canWrite(ClusterNode node) {
    return Set.of("write", "admin", "owner")
        .contains(node.call("database/list").path("role").asText());
  }

  void startSignalServer() throws IOException {
    signalServer = Optional.of(new SignalProcess(signalLog, "--listen", signalAddress));
  }

  void killSignalServer() throws InterruptedException {
    signalServer.orElseThrow().kill();
  }

  @Override
  public void close() throws IOException {
    nodes().forEach(ClusterNode::kill);
    signalServer.ifPresent(SignalProcess::close);
    postgresServer.close();
  }
}
