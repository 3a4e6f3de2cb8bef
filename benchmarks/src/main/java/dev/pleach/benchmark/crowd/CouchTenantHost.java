package dev.pleach.benchmark.crowd;

import static com.google.common.base.Verify.verify;
import static java.util.stream.Collectors.joining;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.pleach.benchmark.support.BadInputException;
import dev.pleach.docdb.Document;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Runs CouchDB 3.3 as a single node with one shard for each database. A device sends the requests
 * of a live replication in both directions.
 */
final class CouchTenantHost implements TenantHost {
  private static final String ADMIN = "admin";

  private final Path folder;
  private final int port = FreePorts.next();
  private final ProcessBuilder command;
  private Optional<Process> server = Optional.empty();

  /** Creates a host that is not started yet. The program is {@code bin/couchdb} of a release. */
  CouchTenantHost(Path folder, Path program) throws IOException {
    this.folder = folder.toAbsolutePath();
    Path settings =
        Files.writeString(
            this.folder.resolve("local.ini"),
            """
            [couchdb]
            database_dir=%1$s
            view_index_dir=%1$s
            single_node=true
            [cluster]
            q=1
            n=1
            [chttpd]
            bind_address=127.0.0.1
            port=%2$d
            [log]
            level=warning
            [admins]
            admin=admin
            """
                .formatted(data(), port));
    // These are the defaults, except that the node needs no port mapper.
    Path erlangOptions =
        Files.writeString(
            this.folder.resolve("vm.args"),
            """
            -name couchdb@127.0.0.1 -setcookie %s -start_epmd false -erl_epmd_port %d
            -kernel inet_dist_use_interface {127,0,0,1} -kernel error_logger silent
            -sasl sasl_error_logger false -kernel prevent_overlapping_partitions false
            +SDio 16 +zdbbl 32768 +Bd -noinput +sbwt none +sbwtdcpu none +sbwtdio none
            """
                .formatted(randomHex(), FreePorts.next())
                .replace(" -", "\n-"));
    Path defaults = program.toRealPath().resolveSibling("../etc/default.ini").normalize();
    command = new ProcessBuilder(program.toAbsolutePath().toString()).redirectErrorStream(true);
    command.redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
    command.environment().put("COUCHDB_ARGS_FILE", erlangOptions.toString());
    command.environment().put("COUCHDB_INI_FILES", defaults + " " + settings);
    command.environment().put("HOME", this.folder.toString());
  }

  private Path log() {
    return folder.resolve("couchdb.log");
  }

  @Override
  public void start() throws IOException {
    server = Optional.of(command.start());
    while (!isReady()) {
      if (!process().isAlive()) {
        throw new BadInputException("CouchDB did not start:\n" + Files.readString(log()));
      }
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(200));
    }
  }

  private boolean isReady() {
    try (HttpConnection admin = new HttpConnection(port, ADMIN)) {
      return admin.call("GET", "/_users", "").contains("db_name");
    } catch (UncheckedIOException _) {
      return false;
    }
  }

  @Override
  public ProcessHandle process() {
    return server.orElseThrow().toHandle();
  }

  @Override
  public Path data() {
    return folder.resolve("data");
  }

  @Override
  public Device signUp(String user) {
    try (HttpConnection admin = new HttpConnection(port, ADMIN)) {
      Document account =
          Document.of("name", user, "password", user, "type", "user", "roles", List.of());
      admin.call("PUT", "/_users/org.couchdb.user:" + user, account.toJson());
      admin.call("PUT", "/" + user, "");
      admin.call("PUT", "/" + user + "/_security", "{\"members\":{\"names\":[\"" + user + "\"]}}");
    }
    Replicator device = new Replicator(user);
    try (HttpConnection push = new HttpConnection(port, user)) {
      device.upload(push, INITIAL_DOCUMENTS);
    }
    return device;
  }

  @Override
  public void scrape() {
    try (HttpConnection admin = new HttpConnection(port, ADMIN)) {
      verify(admin.call("GET", "/_node/_local/_prometheus", "").contains("couchdb_"));
    }
  }

  @Override
  public void stop() {
    server.ifPresent(
        running -> {
          running.destroy();
          running.onExit().join();
        });
    server = Optional.empty();
  }

  @Override
  public void close() {
    stop();
  }

  private static String randomHex() {
    return UUID.randomUUID().toString().replace("-", "");
  }

  private record Connections(HttpConnection push, HttpConnection pull) {}

  private final class Replicator implements Device {
    private final String user;
    private final Map<String, Object> checkpoint = new HashMap<>(Map.of("last_seq", 1));
    private Optional<Connections> connections = Optional.empty();
    private int documents;

    Replicator(String user) {
      this.user = user;
    }

    @Override
    public void connect() {
      Connections open =
          new Connections(new HttpConnection(port, user), new HttpConnection(port, user));
      connections = Optional.of(open);
      open.push.call("GET", path("_local/push"), "");
      open.pull.call("GET", path("_local/pull"), "");
      follow(open.pull, open.pull.call("GET", path("_changes?style=all_docs&since=now"), ""));
    }

    private void follow(HttpConnection pull, String changes) {
      String since = MeasuredNode.find(changes, "\"last_seq\":\"([^\"]+)");
      pull.send(
          "GET", path("_changes?feed=longpoll&style=all_docs&heartbeat=30000&since=" + since), "");
    }

    @Override
    public void write() {
      Connections open = connections.orElseThrow();
      upload(open.push, 1);
      follow(open.pull, open.pull.receive());
    }

    void upload(HttpConnection push, int count) {
      List<Document> notes =
          IntStream.range(documents, documents + count)
              .mapToObj(number -> TenantHost.note(number).with("_rev", "1-" + randomHex()))
              .toList();
      documents += count;
      String revisions =
          notes.stream()
              .map(
                  note ->
                      "\"%s\":[\"%s\"]"
                          .formatted(
                              note.text("_id").orElseThrow(), note.text("_rev").orElseThrow()))
              .collect(joining(",", "{", "}"));
      push.call("POST", path("_revs_diff"), revisions);
      String all = notes.stream().map(Document::toJson).collect(joining(",", "[", "]"));
      String errors =
          push.call("POST", path("_bulk_docs"), "{\"new_edits\":false,\"docs\":" + all + "}");
      verify(errors.strip().equals("[]"), "CouchDB has refused documents: %s", errors);
      checkpoint.put("session_id", randomHex());
      String stored = push.call("PUT", path("_local/push"), Document.of(checkpoint).toJson());
      checkpoint.put("_rev", MeasuredNode.find(stored, "\"rev\":\"([^\"]+)"));
    }

    private String path(String route) {
      return "/" + user + "/" + route;
    }

    @Override
    public void disconnect() {
      connections.ifPresent(
          open -> {
            open.push.close();
            open.pull.close();
          });
      connections = Optional.empty();
    }
  }
}
