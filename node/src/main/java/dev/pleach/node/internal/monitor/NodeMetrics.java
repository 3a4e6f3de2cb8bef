package dev.pleach.node.internal.monitor;

import dev.pleach.docdb.HostedUser;
import dev.pleach.node.internal.runtime.Counters;
import dev.pleach.node.internal.runtime.Counters.Count;
import dev.pleach.node.internal.runtime.Durations;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.internal.runtime.Version;
import dev.pleach.node.internal.text.PrometheusText;
import dev.pleach.replica.ReplicaStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Names the metrics of a node. Whoever reaches the address reads them, and a node may have very
 * many peers and databases: no label holds an id or a user's text, and no database is opened.
 */
final class NodeMetrics {
  private NodeMetrics() {}

  static void health(PrometheusText page, Optional<Trouble> trouble, Durations waits) {
    Map<String, Integer> reasons = new LinkedHashMap<>();
    for (Trouble each : Trouble.values()) {
      reasons.put(each.reason(), trouble.equals(Optional.of(each)) ? 1 : 0);
    }
    page.gauge("pleach_unhealthy", "1 for the reason that /health gives.", "reason", reasons);
    page.gauge("pleach_build_info", "The version.", "version", Map.of(Version.text(), 1));
    waits.addTo(
        page, "pleach_engine_wait_seconds", "How long a tiny task took, given once a second.");
  }

  static void counters(PrometheusText page, Counters all) {
    page.gauge(
        "pleach_standby",
        "1 while the node waits for a store that another node holds.",
        all.isStandby() ? 1 : 0);
    page.counter(
        "pleach_document_writes_total",
        "Documents changed in the store, for calls and peers.",
        all.get(Count.WRITES));
    page.counter("pleach_commits_total", "Batches written to the store.", all.get(Count.COMMITS));
    page.counter(
        "pleach_write_errors_total",
        "Batches that the store failed to write.",
        all.get(Count.WRITE_ERRORS));
    all.commits()
        .addTo(page, "pleach_commit_duration_seconds", "How long the store took for a batch.");
    page.counter("pleach_calls_total", "Calls of the HTTP interface.", all.get(Count.CALLS));
    page.counter(
        "pleach_calls_refused_total",
        "Calls with bad input or without the token.",
        all.get(Count.CALLS_REFUSED));
    page.counter(
        "pleach_call_errors_total",
        "Calls that failed for a reason of the node.",
        all.get(Count.CALL_ERRORS));
    all.calls()
        .addTo(page, "pleach_call_duration_seconds", "How long calls took, without streams.");
    page.counter(
        "pleach_problems_total", "What went wrong in the background.", "kind", all.problems());
    page.counter(
        "pleach_connections_total", "Connections made with peers.", all.get(Count.CONNECTIONS));
    page.counter(
        "pleach_received_bytes_total", "Bytes synced from peers.", all.get(Count.BYTES_IN));
    page.counter("pleach_sent_bytes_total", "Bytes synced to peers.", all.get(Count.BYTES_OUT));
  }

  /** Those that begin with {@code process_} have the names that all clients of Prometheus use. */
  static void process(PrometheusText page, Counters counters) {
    page.gauge("pleach_heap_used_bytes", "Heap in use, with garbage.", Resources.heapBytes());
    page.gauge(
        "pleach_heap_kept_bytes",
        "Heap in use after collecting garbage.",
        Resources.heapBytesKept());
    page.gauge("pleach_heap_max_bytes", "What the heap may grow to.", Resources.heapBytesMax());
    page.gauge(
        "process_start_time_seconds",
        "When the node started, in Unix time.",
        counters.started().getEpochSecond());
    Resources.processorSeconds()
        .ifPresent(time -> page.counter("process_cpu_seconds_total", "Processor time.", time));
    Resources.residentBytes()
        .ifPresent(bytes -> page.gauge("process_resident_memory_bytes", "Resident memory.", bytes));
    Resources.openFiles()
        .ifPresent(count -> page.gauge("process_open_fds", "Open files and sockets.", count));
    Resources.openFilesMax()
        .ifPresent(count -> page.gauge("process_max_fds", "How many may be open.", count));
  }

  /** Waits for the disk. */
  static void disk(PrometheusText page, NodeRuntime node) {
    Resources.disk(node.folder())
        .ifPresent(
            disk -> {
              page.gauge(
                  "pleach_disk_free_bytes", "Free on the disk of the data directory.", disk.free());
              page.gauge("pleach_disk_size_bytes", "The size of that disk.", disk.total());
            });
  }

  /** Waits for the engine and the store. */
  static void engine(PrometheusText page, NodeRuntime node) {
    ReplicaStatus status = node.replica().status().toCompletableFuture().join();
    page.gauge("pleach_peers", "Connected peers.", status.peers().size());
    page.gauge("pleach_databases", "Databases, in memory or not.", node.pleach().databaseCount());
    page.gauge(
        "pleach_users_full",
        "Hosted users whose edits are refused for want of room.",
        node.pleach().hostedUsers().stream().filter(HostedUser::isFull).count());
    page.gauge(
        "pleach_peers_behind",
        "Connected peers that are not in sync.",
        status.peers().stream().filter(peer -> !peer.isInSync()).count());
    page.gauge(
        "pleach_replicators_unreachable",
        "Replicators that are neither connected nor paused.",
        status.replicators().stream().filter(one -> !one.isConnected() && !one.isPaused()).count());
    page.gauge(
        "pleach_documents",
        "Documents of all databases, with their catalogues.",
        status.documents());
    page.gauge(
        "pleach_documents_in_memory", "Documents whose state is in memory.", status.documentsHot());
    page.gauge(
        "pleach_documents_damaged",
        "Documents that cannot be read, up to 1,000.",
        status.damaged().size());
    page.gauge(
        "pleach_pending_blocks", "Blocks that wait for earlier ones.", status.pendingBlocks());
    page.gauge("pleach_queued_edits", "Edits that wait to be written.", status.editsQueued());
    node.storeBytes()
        .ifPresent(bytes -> page.gauge("pleach_store_bytes", "The size of the store.", bytes));
  }
}
