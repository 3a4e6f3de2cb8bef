package dev.pleach.node.signal;

import dev.pleach.node.internal.text.PrometheusText;
import java.util.Map;
import java.util.TreeMap;

/** What the server counts; for one thread. */
final class Metrics {
  int connections;
  int rooms;
  long arrived;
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

  /** Returns the text form of Prometheus. */
  String text() {
    PrometheusText page = new PrometheusText();
    page.gauge("pleach_signal_connections", "Connected clients.", connections);
    page.gauge("pleach_signal_rooms", "Rooms that somebody is in.", rooms);
    page.counter("pleach_signal_arrivals_total", "Clients that have come.", arrived);
    page.counter("pleach_signal_joins_total", "Joins of rooms.", joins);
    page.counter("pleach_signal_messages_total", "Messages of clients.", messages);
    page.counter("pleach_signal_signals_total", "Signals passed on.", signals);
    page.counter("pleach_signal_refused_total", "What was refused.", "reason", refusals);
    return page.toString();
  }
}
