package dev.pleach.node.internal.runtime;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.runtime.Counters.Count;
import java.nio.file.Path;

/**
 * Builds the part of a node's status that is available without querying the engine or the store.
 */
final class ProcessStatus {
  private ProcessStatus() {}

  static ObjectNode of(Counters counters, Path folder) {
    ObjectNode json =
        Json.node("version", Version.text(), "uptimeSeconds", counters.uptime().toSeconds());
    json.set(
        "memory",
        Json.node(
            "heap", ProcessResources.heapBytes(),
            "heapMax", ProcessResources.heapBytesMax(),
            "resident", ProcessResources.residentBytes()));
    ProcessResources.disk(folder)
        .ifPresent(disk -> json.set("disk", Json.node("free", disk.free(), "total", disk.total())));
    json.set(
        "counters",
        Json.node(
            "writes", counters.get(Count.WRITES),
            "commits", counters.get(Count.COMMITS),
            "writeErrors", counters.get(Count.WRITE_ERRORS),
            "calls", counters.get(Count.CALLS),
            "callsRefused", counters.get(Count.CALLS_REFUSED),
            "callErrors", counters.get(Count.CALL_ERRORS),
            "connections", counters.get(Count.CONNECTIONS),
            "bytesIn", counters.get(Count.BYTES_IN),
            "bytesOut", counters.get(Count.BYTES_OUT),
            "problems", counters.problems()));
    return json;
  }
}
