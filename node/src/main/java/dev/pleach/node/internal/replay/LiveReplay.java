package dev.pleach.node.internal.replay;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.StateRoot;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.inspector.internal.http.AdminApi;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.process.Pause;
import dev.pleach.node.internal.process.ProcessCpu;
import dev.pleach.node.internal.process.ScratchFolder;
import dev.pleach.node.internal.runtime.NodeAdapters;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Replays a sequential trace into a local document, one durable block at a time, while a node in a
 * second process receives the blocks over libp2p on loopback.
 */
public final class LiveReplay {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final String COLLECTION = "replay";
  private static final String ID = "trace";
  private static final Path TEXT = Path.of("text");

  private final String name;
  private final Trace trace;
  private final int opsPerBlock;

  private LiveReplay(String name, Trace trace, int opsPerBlock) {
    this.name = name;
    this.trace = trace;
    this.opsPerBlock = opsPerBlock;
  }

  public static ObjectNode run(String name, Trace trace, int opsPerBlock) {
    if (trace.isConcurrent()) {
      throw new Failures.BadInputException("--live replays one writer; this trace is concurrent");
    }
    return new LiveReplay(name, trace, opsPerBlock).run();
  }

  private ObjectNode run() {
    List<PeerAddress> loopback = List.of(new PeerAddress("/ip4/127.0.0.1/tcp/0"));
    try (ScratchFolder folder = new ScratchFolder("pleach-live-");
        NodeRuntime local =
            NodeRuntime.open(
                folder.path().resolve("here"), NodeAdapters.defaults(loopback), List.of());
        NodeProcess remote =
            NodeProcess.startToMeasure(
                folder.path().resolve("there"),
                folder.path().resolve("there.log"),
                List.of("--listen", "/ip4/127.0.0.1/tcp/0"))) {
      return replay(local, remote);
    }
  }

  private ObjectNode replay(NodeRuntime local, NodeProcess remote) {
    DatabaseId database = local.createDatabase(COLLECTION);
    Replica replica = local.replica();
    remote.client().call("database/join", Json.node("address", database.address()));
    String address = replica.listenAddresses().get(0).text();
    remote.client().call("p2p/replicator/add", Json.node("address", address));
    Pause.until("the second process joins", TIMEOUT, () -> hasCollection(remote));

    DocumentName document = document(database);
    long wireBefore = wireBytes(replica);
    long cpuBefore = ProcessCpu.nanos();
    long started = System.nanoTime();
    edit(replica, document, editor -> editor.set(Path.of("_id"), Value.of(ID)));
    edit(replica, document, editor -> editor.make(TEXT, ContainerType.TEXT));
    long blocks =
        2
            + new PatchGroups(trace, opsPerBlock)
                .forEach(
                    patches ->
                        edit(
                            replica, document, editor -> PatchGroups.apply(editor, TEXT, patches)));
    long committedMillis = (System.nanoTime() - started) / 1_000_000;
    Pause.until("the second process has all blocks", TIMEOUT, () -> isEqual(replica, remote));
    long wallMillis = (System.nanoTime() - started) / 1_000_000;
    long cpuMillis = (ProcessCpu.nanos() - cpuBefore) / 1_000_000;
    long wireBytes = wireBytes(replica) - wireBefore;
    String localValue =
        AdminApi.await(replica.read(document.documentId()))
            .flatMap(snapshot -> snapshot.text(TEXT))
            .orElse("");
    String remoteText = readRemoteText(remote);
    String expected = ReplayRun.sha256(trace.endContent());
    return Json.node(
        "trace",
        name,
        "mode",
        "live",
        "edits",
        trace.edits(),
        "blocks",
        blocks,
        "ok",
        ReplayRun.sha256(localValue).equals(expected)
            && ReplayRun.sha256(remoteText).equals(expected),
        "sha256",
        ReplayRun.sha256(localValue),
        "peerSha256",
        ReplayRun.sha256(remoteText),
        "wireBytes",
        wireBytes,
        "wireBytesPerEdit",
        Math.round(100.0 * wireBytes / trace.edits()) / 100.0,
        "committedMillis",
        committedMillis,
        "wallMillis",
        wallMillis,
        "cpuMillis",
        cpuMillis,
        "peerCpuMillis",
        remote.cpuMillis());
  }

  private static DocumentName document(DatabaseId database) {
    ScopeSecret secret = database.scopeSecret(COLLECTION);
    return new DocumentName(
        ScopeMembership.open(secret).scopeId(),
        ContainerType.MAP.number(),
        secret.idHash(DagCbor.encode(Value.of(ID))));
  }

  private static void edit(
      Replica replica, DocumentName document, Consumer<DocumentEditor> change) {
    AdminApi.await(replica.edit(document, (editor, _) -> change.accept(editor)));
  }

  private static long wireBytes(Replica replica) {
    return AdminApi.await(replica.status()).peers().stream().mapToLong(LiveReplay::wireBytes).sum();
  }

  private static long wireBytes(PeerStatus peer) {
    return peer.bytesIn() + peer.bytesOut();
  }

  private static boolean hasCollection(NodeProcess node) {
    boolean[] found = {false};
    node.client().stream(
        "collection/list",
        Json.node(),
        value -> found[0] |= value.path("name").asText().equals(COLLECTION));
    return found[0];
  }

  private static boolean isEqual(Replica replica, NodeProcess remote) {
    String localValue = StateRoot.text(AdminApi.await(replica.roots()).stateRoot());
    return remote
        .client()
        .call("status", Json.node())
        .path("stateRoot")
        .asText()
        .equals(localValue);
  }

  private static String readRemoteText(NodeProcess remote) {
    JsonNode document =
        remote
            .client()
            .call("doc/find", Json.node("collection", COLLECTION, "filter", Json.node("_id", ID)));
    return document.path("text").asText();
  }
}
