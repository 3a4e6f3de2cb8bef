package dev.pleach.node.signal;

import dev.pleach.node.internal.text.PrometheusText;
import java.util.Map;
import java.util.TreeMap;

/**
 * Holds the counters of the signalling server.
 *
 * <p>Not thread-safe.
 */
final class Metrics {
  int connections;
  int rooms;
  long accepted;
  long joins;
  long messages;
  long signals;
  private final Map<String, Long> refusals = new TreeMap<>();

  void refused(String code) {
    refusals.merge(code, 1L, Long::sum);
  }

  long refusals(String code) {
    return refusals.getOrDefault(code, 0L);
  }

  /** Returns the counters in the Prometheus text format. */
  String text() {
    PrometheusText page = new PrometheusText();
    page.gauge("pleach_signal_connections", "Connected clients.", connections);
    page.gauge("pleach_signal_rooms", "Rooms with at least one client.", rooms);
    page.counter("pleach_signal_arrivals_total", "Accepted client connections.", accepted);
    page.counter("pleach_signal_joins_total", "Room joins.", joins);
    page.counter("pleach_signal_messages_total", "Messages received from clients.", messages);
    page.counter("pleach_signal_signals_total", "Forwarded signals.", signals);
    page.counter(
        "pleach_signal_refused_total", "Rejected connections and requests.", "reason", refusals);
    return page.toString();
  }
}
