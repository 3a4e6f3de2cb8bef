package dev.pleach.node.internal.monitor;

import dev.pleach.node.internal.runtime.Counters;
import dev.pleach.node.internal.runtime.Counters.Count;
import dev.pleach.node.internal.runtime.DurationHistogram;
import dev.pleach.node.internal.runtime.NodeRuntime;
import dev.pleach.node.internal.runtime.ProcessResources;
import dev.pleach.node.internal.runtime.Version;
import dev.pleach.node.internal.text.PrometheusText;
import dev.pleach.replica.OngoingProblem;
import dev.pleach.replica.Problem;
import dev.pleach.replica.ReplicaStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Defines the Prometheus metrics of a node. No label contains an id or user data, and no database
 * is opened, because anyone who reaches the address can read the metrics and a node can have very
 * many peers and databases.
 */
final class NodeMetrics {
  private NodeMetrics() {}

  static void health(
      PrometheusText page, Optional<HealthFailure> failure, DurationHistogram waits) {
    Map<String, Integer> reasons = new LinkedHashMap<>();
    for (HealthFailure each : HealthFailure.values()) {
      reasons.put(each.reason(), failure.equals(Optional.of(each)) ? 1 : 0);
    }
    page.gauge("pleach_unhealthy", "1 for the reason that /health reports.", "reason", reasons);

    waits.addTo(
        page,
        "pleach_engine_wait_seconds",
        "Latency of a small probe task that is submitted to the engine once per second.");
  }

  static void build(PrometheusText page, String buildId) {
    page.info(
        "pleach_build_info",
        "The version of the node, and a checksum of its program files.",
        Map.of("version", Version.text(), "build", buildId));
  }

  static void counters(PrometheusText page, Counters all) {
    page.gauge(
        "pleach_standby",
        "1 while the node waits for a store that another node has locked.",
        all.isStandby() ? 1 : 0);
    page.counter(
        "pleach_document_writes_total",
        "Documents changed in the store, by HTTP requests and by peers.",
        all.get(Count.WRITES));
    page.counter("pleach_commits_total", "Batches written to the store.", all.get(Count.COMMITS));
    page.counter(
        "pleach_write_errors_total",
        "Batches that the store failed to write.",
        all.get(Count.WRITE_ERRORS));
    all.commits()
        .addTo(
            page, "pleach_commit_duration_seconds", "Time that the store took to write a batch.");
    page.counter("pleach_calls_total", "Requests to the HTTP API.", all.get(Count.CALLS));
    page.counter(
        "pleach_calls_refused_total",
        "Requests rejected for invalid input or a missing token.",
        all.get(Count.CALLS_REFUSED));
    page.counter(
        "pleach_call_errors_total",
        "Requests that failed because of an error in the node.",
        all.get(Count.CALL_ERRORS));
    all.calls()
        .addTo(page, "pleach_call_duration_seconds", "Duration of requests, excluding streams.");
    page.counter("pleach_problems_total", "Failures in background tasks.", "kind", all.problems());
    page.counter(
        "pleach_connections_total", "Connections made with peers.", all.get(Count.CONNECTIONS));
    page.counter(
        "pleach_received_bytes_total", "Bytes synced from peers.", all.get(Count.BYTES_IN));
    page.counter("pleach_sent_bytes_total", "Bytes synced to peers.", all.get(Count.BYTES_OUT));
  }

  /**
   * Adds the process metrics. The metrics that start with {@code process_} have the standard names
   * that all Prometheus clients use.
   */
  static void process(PrometheusText page, Counters counters) {
    page.gauge(
        "pleach_heap_used_bytes", "Heap in use, including garbage.", ProcessResources.heapBytes());
    page.gauge(
        "pleach_heap_kept_bytes",
        "Heap in use after garbage collection.",
        ProcessResources.heapBytesAfterGc());
    page.gauge("pleach_heap_max_bytes", "Maximum heap size.", ProcessResources.heapBytesMax());
    page.gauge(
        "process_start_time_seconds",
        "When the node started, in Unix time.",
        counters.started().getEpochSecond());
    ProcessResources.processorSeconds()
        .ifPresent(time -> page.counter("process_cpu_seconds_total", "Processor time.", time));
    ProcessResources.residentBytes()
        .ifPresent(bytes -> page.gauge("process_resident_memory_bytes", "Resident memory.", bytes));
    ProcessResources.openFiles()
        .ifPresent(count -> page.gauge("process_open_fds", "Open files and sockets.", count));
    ProcessResources.openFilesMax()
        .ifPresent(
            count ->
                page.gauge("process_max_fds", "Maximum number of open files and sockets.", count));
  }

  /** Adds the disk metrics. May block on the disk. */
  static void disk(PrometheusText page, NodeRuntime node) {
    ProcessResources.disk(node.folder())
        .ifPresent(
            disk -> {
              page.gauge(
                  "pleach_disk_free_bytes",
                  "Free space on the disk of the data directory.",
                  disk.free());
              page.gauge(
                  "pleach_disk_size_bytes",
                  "Size of the disk of the data directory.",
                  disk.total());
            });
  }

  /** Adds the engine and store metrics. Blocks until the engine and the store respond. */
  static void engine(PrometheusText page, NodeRuntime node) {
    ReplicaStatus status = node.replica().status().toCompletableFuture().join();
    page.gauge("pleach_peers", "Connected peers.", status.peers().size());
    page.gauge(
        "pleach_ongoing_problems",
        "Problems whose cause still exists.",
        "kind",
        ongoingProblems(node));
    page.gauge("pleach_databases", "Databases, in memory or not.", node.pleach().databaseCount());
    page.gauge(
        "pleach_users_full",
        "Hosted users whose edits are rejected because their quota is used up.",
        node.pleach().hosting().fullUserCount());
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
        "Stored documents of all databases, including deleted and internal documents.",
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

  private static Map<String, Long> ongoingProblems(NodeRuntime node) {
    List<OngoingProblem> ongoing = node.replica().ongoingProblems();
    Map<String, Long> counts = new LinkedHashMap<>();
    for (Problem.Kind kind : Problem.Kind.values()) {
      counts.put(
          kind.name().toLowerCase(Locale.ROOT),
          ongoing.stream().filter(one -> one.problem().kind() == kind).count());
    }
    return counts;
  }
}
