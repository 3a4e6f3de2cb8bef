package dev.pleach.replica.internal.commit;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tracks the dependencies between documents that have parts of incomplete transactions. A document
 * waits while a part that it refers to is missing, or while a document that it refers to waits.
 * Documents that wait only for each other are therefore ready. Not thread-safe.
 */
final class Waits {
  private final Map<DocumentId, Waiting> waiting = new HashMap<>();
  private final Map<DocumentId, Set<DocumentId>> namedBy = new HashMap<>();

  /** A required part of a transaction, and the author of the transaction. */
  record Need(TransactionMark.Part part, AuthorId author) {}

  private static final class Waiting {
    final Set<DocumentId> named = new LinkedHashSet<>();
    final Map<DocumentId, List<Need>> missing = new HashMap<>();
  }

  /**
   * Records that a document refers to another document. The caller must then pass the document to
   * {@link #takeReady}.
   */
  void add(DocumentId document, Need need, boolean isMissing) {
    DocumentId other = need.part().document();
    Waiting own = waiting.computeIfAbsent(document, any -> new Waiting());
    own.named.add(other);
    namedBy.computeIfAbsent(other, any -> new LinkedHashSet<>()).add(document);
    if (isMissing) {
      own.missing.computeIfAbsent(other, any -> new ArrayList<>()).add(need);
    }
  }

  boolean contains(DocumentId document) {
    return waiting.containsKey(document);
  }

  Set<DocumentId> named() {
    return namedBy.keySet();
  }

  /**
   * Checks again which parts are missing from a changed document. Returns the documents that refer
   * to the changed document.
   */
  List<DocumentId> moved(DocumentId document, Predicate<Need> isMissing) {
    List<DocumentId> namers = List.copyOf(namedBy.getOrDefault(document, Set.of()));
    for (DocumentId namer : namers) {
      Objects.requireNonNull(waiting.get(namer))
          .missing
          .computeIfPresent(
              document,
              (same, needs) -> {
                needs.removeIf(isMissing.negate());
                return needs.isEmpty() ? null : needs;
              });
    }
    return namers;
  }

  /**
   * Removes and returns those of the given documents that need not wait, and all documents that
   * waited only for them.
   */
  Set<DocumentId> takeReady(Collection<DocumentId> changed) {
    Set<DocumentId> ready = new LinkedHashSet<>();
    Set<DocumentId> blocked = new HashSet<>();
    Deque<DocumentId> next = new ArrayDeque<>(changed);
    while (!next.isEmpty()) {
      DocumentId first = next.remove();
      for (DocumentId one :
          contains(first) ? reachedIfWhole(first, blocked) : Set.<DocumentId>of()) {
        ready.add(one);
        next.addAll(remove(one));
      }
    }
    return ready;
  }

  /**
   * Returns all waiting documents that are reachable from a document, or an empty set if one of
   * them lacks a part.
   */
  private Set<DocumentId> reachedIfWhole(DocumentId first, Set<DocumentId> blocked) {
    Map<DocumentId, DocumentId> reachedFrom = new LinkedHashMap<>(Map.of(first, first));
    Deque<DocumentId> next = new ArrayDeque<>(List.of(first));
    while (!next.isEmpty()) {
      DocumentId at = next.remove();
      Waiting own = Objects.requireNonNull(waiting.get(at));
      if (!own.missing.isEmpty() || blocked.contains(at)) {
        do {
          at = Objects.requireNonNull(reachedFrom.get(at));
        } while (blocked.add(at)); // Later searches can stop at this path.
        return Set.of();
      }
      for (DocumentId other : own.named) {
        if (contains(other) && reachedFrom.putIfAbsent(other, at) == null) {
          next.add(other);
        }
      }
    }
    return reachedFrom.keySet();
  }

  /** Removes a document, and returns the documents that refer to it. */
  List<DocumentId> remove(DocumentId document) {
    Waiting gone = waiting.remove(document);
    for (DocumentId other : gone == null ? Set.<DocumentId>of() : gone.named) {
      namedBy.computeIfPresent(
          other, (same, namers) -> namers.remove(document) && namers.isEmpty() ? null : namers);
    }
    return List.copyOf(namedBy.getOrDefault(document, Set.of()));
  }
}
