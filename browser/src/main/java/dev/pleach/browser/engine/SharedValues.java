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
  private final Observations observations;
  private final Map<String, Document> pages = new LinkedHashMap<>();
  private Set<String> names = Set.of();

  SharedValues(EphemeralValues values, Observations observations) {
    this.values = values;
    this.observations = observations;
    var unused = values.watch(others -> tell());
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
      say();
    } catch (IllegalArgumentException e) {
      pages.put(page, before);
      say();
      throw e;
    }
    tell();
  }

  /** Removes the values of a page. Returns true if no page remains. */
  synchronized boolean leave(String page) {
    pages.remove(page);
    if (pages.isEmpty()) {
      values.close();
      return true;
    }
    say();
    tell();
    return false;
  }

  private void say() {
    Map<String, Value> all = new LinkedHashMap<>();
    pages.values().forEach(own -> all.putAll(own.fields()));
    Set<String> gone = new HashSet<>(names);
    gone.removeAll(all.keySet());
    gone.forEach(values::remove);
    all.forEach(values::set);
    names = Set.copyOf(all.keySet());
  }

  private synchronized void tell() {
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
              (peer, its) ->
                  others.add(Document.of("peer", peer.toString(), "values", its).toValue()));
      observations.tell(page, Value.of(others));
    }
  }
}
