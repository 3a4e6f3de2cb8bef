package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.EphemeralValues;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Combines the ephemeral values of all pages under one topic. Each page receives the values of all
 * other pages and peers.
 */
final class SharedValues {
  private final EphemeralValues values;
  private final ObservationRegistry observations;
  private final Map<String, Document> pages = new LinkedHashMap<>();
  private Set<String> names = Set.of();

  SharedValues(EphemeralValues values, ObservationRegistry observations) {
    this.values = values;
    this.observations = observations;
    var _ = values.watch(_ -> notifyPages());
  }

  /**
   * Sets the values that a page shares. If several pages share the same name, other peers see the
   * latest value.
   *
   * @throws IllegalArgumentException if the values are too large; the page then continues to share
   *     its previous values
   */
  synchronized void set(String page, Document own) {
    Document before = pages.getOrDefault(page, Document.EMPTY);
    pages.remove(page);
    pages.put(page, own);
    try {
      publishToPeers();
    } catch (IllegalArgumentException e) {
      pages.put(page, before);
      publishToPeers();
      throw e;
    }
    notifyPages();
  }

  /** Removes the values of a page. Returns true if no page remains. */
  synchronized boolean leave(String page) {
    pages.remove(page);
    if (pages.isEmpty()) {
      values.close();
      return true;
    }
    publishToPeers();
    notifyPages();
    return false;
  }

  private void publishToPeers() {
    Map<String, Value> all = new LinkedHashMap<>();
    pages.values().forEach(own -> all.putAll(own.fields()));
    Set<String> removed = new HashSet<>(names);
    removed.removeAll(all.keySet());
    removed.forEach(values::remove);
    all.forEach(values::set);
    names = Set.copyOf(all.keySet());
  }

  private synchronized void notifyPages() {
    for (String page : pages.keySet()) {
      List<Value> others = new ArrayList<>();
      pages.forEach(
          (other, own) -> {
            if (!other.equals(page) && !own.isEmpty()) {
              others.add(Document.of("values", own).toValue());
            }
          });
      values
          .others()
          .forEach(
              (peer, peerValues) ->
                  others.add(Document.of("peer", peer.toString(), "values", peerValues).toValue()));
      observations.send(page, Value.of(others));
    }
  }
}
